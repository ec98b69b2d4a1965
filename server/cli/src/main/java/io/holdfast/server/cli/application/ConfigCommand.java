package io.holdfast.server.cli.application;

import io.holdfast.driver.Connection;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.ApplicationProperties;
import io.holdfast.driver.admin.ApplicationProperties.Declaration;
import io.holdfast.driver.admin.ApplicationProperties.Property;
import io.holdfast.driver.admin.ApplicationProperties.Source;
import io.holdfast.driver.admin.Schemas;
import io.holdfast.driver.rollout.Deadline;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.flags.FlagDocument;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.DialectSigns;
import io.holdfast.formats.keys.KnownDialect;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.parse.ProfileExpression;
import io.holdfast.formats.schema.UndeclaredNames;
import io.holdfast.formats.text.ShortList;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.admin.CommandOutput;
import io.holdfast.server.cli.admin.ConfigHistoryCommand;
import io.holdfast.server.cli.admin.ConfigRollbackCommand;
import io.holdfast.server.cli.admin.DeadlineText;
import io.holdfast.server.cli.admin.Group;
import io.holdfast.server.cli.admin.Instances;
import io.holdfast.server.cli.admin.RivalKeys;
import io.holdfast.server.cli.admin.StoreOptions;
import io.holdfast.server.cli.admin.ValueOptions;
import io.holdfast.server.cli.content.Folder;
import io.holdfast.server.cli.content.StoredFolders;
import io.holdfast.server.cli.plan.DialectOption;
import io.holdfast.server.cli.plan.Plans;
import io.holdfast.server.cli.plan.PublishedDialects;
import io.holdfast.server.cli.text.Table;
import io.holdfast.server.cli.text.TerminalText;
import io.holdfast.server.input.CommaList;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast config}: the keys as an application sees them. */
@Command(
    name = "config",
    mixinStandardHelpOptions = true,
    description = "Show or change the properties of an application, or roll them back.",
    subcommands = {
      PropertyCommands.Get.class,
      PropertyCommands.Set.class,
      PropertyCommands.Unset.class,
      ConfigHistoryCommand.class,
      ConfigRollbackCommand.class,
      ConfigHistoryCommand.Purge.class,
      ConfigHistoryCommand.Recording.class
    },
    footer = {
      "",
      "Examples:",
      "  holdfast config show shop --profile prod",
      "  holdfast config set shop pool.size 20 --profile prod"
    })
public final class ConfigCommand extends Group {
  private static final List<String> HEADS =
      List.of("PROPERTY", "VALUE", "LAYER", "REVISION", "TYPE", "DEFAULT", "NOTES");
  private static final String MASK = "***";
  private static final String DEFAULT_PREFIX = "config/";
  private static final int INVALID_FLAGS_MAX = 3;
  private static final int VALUE_CHARS_MAX = 60;

  /** Returns {@code config show} for a command line that was parsed without picocli. */
  public static Callable<Integer> plainShow(
      StoreOptions store, String application, String profiles) {
    return () ->
        new ConfigCommand()
            .show(
                store,
                new DialectOption(),
                application,
                profiles,
                DEFAULT_PREFIX,
                new ValueOptions());
  }

  @Command(
      name = "show",
      description = "Show each property with its value, its layer, its type and its problems.",
      footer = {
        "",
        "Examples:",
        "  holdfast config show shop --profile prod",
        "  holdfast config show shop -w json      # with values that are not shortened",
        "  holdfast config show shop --profile prod --format env --reveal",
        "",
        "Types and defaults come from the application's schema, and instances from their reports."
      })
  int show(
      @Mixin StoreOptions store,
      @Mixin DialectOption option,
      @Parameters(paramLabel = "APPLICATION", description = "The application's name.")
          String application,
      @Option(
              names = "--profile",
              paramLabel = "name,...",
              defaultValue = "",
              description = "The active profiles; later ones take precedence.")
          String profiles,
      @Option(
              names = "--prefix",
              paramLabel = "prefix",
              defaultValue = DEFAULT_PREFIX,
              description = "What the layers start with (default: ${DEFAULT-VALUE}).")
          String prefix,
      @Mixin ValueOptions values) {
    ApplicationKeys keys = new ApplicationKeys(prefix, application);
    String folder = keys.target();
    return store
        .access()
        .use(
            new Action("read", "the keys under " + folder, "read " + folder + " --prefix"),
            connection -> {
              Schemas schemas = Administration.of(connection).schemas();
              List<String> active = CommaList.of(profiles);
              Function<Dialect, ApplicationProperties> read =
                  rules -> values.read(schemas, keys, active, rules);
              KnownDialect stored = new PublishedDialects(connection).of(folder);
              Optional<Dialect> known = stored.published().or(option::given).or(stored::presumed);
              if (option.given().isPresent() && !option.given().equals(known)) {
                throw CommandFailure.usage(
                    application + " uses the dialect " + known.get(), "Leave out --dialect.");
              }
              Dialect first = known.orElse(Dialect.SMALLRYE);
              ApplicationProperties found = read.apply(first);
              Dialect dialect = known.isPresent() ? first : guess(connection, folder, found, store);
              if (dialect != first) {
                found = read.apply(dialect);
              }
              Plans.warnings(connection, keys.root(), application, active)
                  .forEach(text -> store.complain(TerminalText.line(text)));
              DeadlineText.withoutRow(found)
                  .forEach(text -> store.complain(TerminalText.line(text)));
              if (found.properties().isEmpty()) {
                throw new CommandFailure(
                    ExitCodes.FAILED,
                    "no properties under " + String.join(", ", found.layers()),
                    "Check the application's name, --profile and --prefix.");
              }
              for (String layer : found.unreadableLayers()) {
                store.complain("warning: " + layer + " is left out: no permission to read it");
              }
              if (values.isFile()) {
                values.printFile(found, store);
                return 0;
              }
              noteUndeclared(found, store);
              Instances instances =
                  Instances.read(
                      () -> schemas.instanceStates(prefix, application, active, dialect.toString()),
                      application,
                      store::complain);
              store.print(answer(found, instances, RivalKeys.read(connection, found, dialect)));
              store.explainMasks(values.masksAny(found));
              return 0;
            });
  }

  /**
   * Prints a note that lists the properties that no schema declares. Those that the store reports
   * as unknown are left out, because the table marks them.
   */
  private static void noteUndeclared(ApplicationProperties found, StoreOptions store) {
    if (!found.versions().isEmpty()) {
      UndeclaredNames.note(
              found.properties().stream()
                  .filter(one -> one.declared().isEmpty() && !one.unknown())
                  .map(Property::name)
                  .toList())
          .ifPresent(line -> store.explain("not checked: " + TerminalText.line(line) + "\n"));
    }
  }

  /**
   * Infers from the property names whether Spring Boot or SmallRye Config reads the keys, for an
   * application whose dialect the store has not found within its limit on work.
   */
  private static Dialect guess(
      Connection connection, String folder, ApplicationProperties found, StoreOptions store) {
    // Infer the framework only from the property names in the application's own layers, because a
    // shared layer may serve both Spring Boot and SmallRye Config applications.
    List<String> signs =
        found.properties().stream()
            .filter(
                one ->
                    one.source()
                        .filter(source -> ApplicationKeys.of(folder).isOwn(source.layer()))
                        .isPresent())
            .map(Property::name)
            .toList();
    Optional<Dialect> known = DialectSigns.of(signs);
    if (known.isEmpty()
        && differsForSpring(
            connection, found, ApplicationKeys.of(folder).layer(ProfileExpression.DEFAULT))) {
      store.complain(
          "the application has no schema, and Spring Boot reads these keys differently from SmallRye Config; "
              + DialectSigns.REMEDY);
    }
    return known.orElse(Dialect.SMALLRYE);
  }

  private static boolean differsForSpring(
      Connection connection, ApplicationProperties found, String defaultLayer) {
    Set<String> names = new HashSet<>();
    StoredFolders unread = new StoredFolders();
    return found.properties().stream()
            .map(Property::name)
            .anyMatch(name -> name.contains("\"") || !names.add(Dialect.SPRING.visible(name)))
        || (!found.layers().contains(defaultLayer)
            && unread.readIfPermitted(connection, Folder.of(defaultLayer), 0)
            && !unread.isEmpty());
  }

  private static CommandOutput answer(
      ApplicationProperties found, Instances instances, RivalKeys rivals) {
    Map<String, Deadline> deadlines = DeadlineText.byProperty(found);
    List<List<String>> rows =
        found.properties().stream().map(one -> row(one, instances, rivals, deadlines)).toList();
    Map<String, Object> json =
        JsonText.object(
            "revision", found.revision(),
            "layers", found.layers(),
            "schemas", found.versions(),
            "properties",
                found.properties().stream()
                    .map(one -> json(one, instances, rivals, deadlines))
                    .toList());
    Table table = new Table(HEADS, rows);
    return new CommandOutput(table.columns(), json, Optional.of(table));
  }

  private static List<String> row(
      Property property, Instances instances, RivalKeys rivals, Map<String, Deadline> deadlines) {
    Optional<Declaration> declared = property.declared();
    return List.of(
        TerminalText.line(property.name()),
        property.source().map(source -> shown(source.value().orElse(MASK))).orElse("-"),
        property.source().map(source -> TerminalText.line(source.layer())).orElse("-"),
        property.source().map(source -> Long.toString(source.modRevision())).orElse("-"),
        declared.map(one -> TerminalText.line(one.javaType())).orElse("-"),
        declared
            .flatMap(one -> one.required() ? Optional.of("(required)") : one.defaultValue())
            .map(ConfigCommand::shown)
            .orElse("-"),
        TerminalText.line(String.join("; ", notes(property, instances, rivals, deadlines))));
  }

  /**
   * Formats a value for the table. Quotes reveal whitespace at either end, and long flag
   * definitions are summarized instead of truncated.
   */
  private static String shown(String value) {
    if (value.length() > VALUE_CHARS_MAX && FlagDocument.mayBeIn(value)) {
      FlagDocument document = FlagDocument.read(value);
      if (!document.flagNames().isEmpty()) {
        return TerminalText.line(summary(document));
      }
    }
    String start =
        value.codePointCount(0, value.length()) <= VALUE_CHARS_MAX
            ? value
            : value.substring(0, value.offsetByCodePoints(0, VALUE_CHARS_MAX)) + "...";
    boolean plain = !value.isEmpty() && value.equals(value.strip());
    return TerminalText.line(plain ? start : '"' + start + '"');
  }

  private static String summary(FlagDocument document) {
    int count = document.flagNames().size();
    List<String> invalid = List.copyOf(document.invalidFlags().keySet());
    return count
        + (count == 1 ? " feature flag" : " feature flags")
        + (invalid.isEmpty() ? "" : " (invalid: " + ShortList.of(invalid, INVALID_FLAGS_MAX) + ")");
  }

  private static List<String> notes(
      Property property, Instances instances, RivalKeys rivals, Map<String, Deadline> deadlines) {
    List<String> notes = new ArrayList<>();
    Optional.ofNullable(deadlines.get(property.name()))
        .map(DeadlineText::withRollout)
        .ifPresent(notes::add);
    property.problem().ifPresent(problem -> notes.add("invalid: " + problem));
    if (property.unknown()) {
      notes.add(
          "unknown" + property.suggestion().map(name -> ", did you mean " + name + "?").orElse(""));
    }
    if (!property.hidden().isEmpty()) {
      notes.add(
          property.hidden().stream()
              .map(source -> shown(source.value().orElse(MASK)) + " in " + source.key())
              .collect(Collectors.joining(", ", "hides ", "")));
    }
    rivals.of(property.name()).forEach(one -> notes.add(one.note()));
    if (property.declared().filter(Declaration::restartRequired).isPresent()) {
      notes.add("read at startup");
    }
    notes.addAll(instances.notes(property.name()));
    return notes;
  }

  private static Map<String, Object> json(
      Property property, Instances instances, RivalKeys rivals, Map<String, Deadline> deadlines) {
    Map<String, Object> json =
        JsonText.object(
            "name", property.name(), "secret", property.secret(), "unknown", property.unknown());
    property.source().ifPresent(source -> json.putAll(json(source)));
    json.put("hidden", property.hidden().stream().map(ConfigCommand::json).toList());
    property
        .declared()
        .ifPresent(
            declared -> {
              json.put("type", declared.javaType());
              json.put("required", declared.required());
              json.put("restart_required", declared.restartRequired());
              declared.defaultValue().ifPresent(value -> json.put("default", value));
            });
    Optional.ofNullable(deadlines.get(property.name()))
        .ifPresent(one -> json.put("deadline", DeadlineText.json(one)));
    property.suggestion().ifPresent(name -> json.put("suggestion", name));
    property.problem().ifPresent(problem -> json.put("problem", problem));
    json.put("overlaps", rivals.of(property.name()).stream().map(RivalKeys.Group::json).toList());
    json.put("instances", instances.byState(property.name()));
    json.put("overridden_by", instances.overriding(property.name()));
    return json;
  }

  private static Map<String, Object> json(Source source) {
    Map<String, Object> json =
        JsonText.object(
            "key", source.key(), "layer", source.layer(), "mod_revision", source.modRevision());
    source.value().ifPresent(value -> json.put("value", value));
    return json;
  }
}
