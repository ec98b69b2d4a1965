package io.holdfast.server.cli.admin;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Schema;
import io.holdfast.driver.admin.SchemaFinding;
import io.holdfast.driver.admin.Schemas;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.layers.ProfileLayers;
import io.holdfast.formats.schema.ApplicationSchema;
import io.holdfast.formats.schema.SchemaJson;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.formats.text.FileText;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.access.Reasons;
import io.holdfast.server.cli.text.Table;
import io.holdfast.server.cli.text.TerminalText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast schema}: the schemas that writes are checked against. */
@Command(
    name = "schema",
    description = "Manage the schemas that writes are checked against.",
    footer = {
      "",
      "Examples:",
      "  holdfast schema list",
      "  holdfast schema set routes/ route.schema.json",
      "  holdfast schema mode config/shop/ warn",
      "  holdfast schema check",
      "",
      "Applications publish their own schema by default. To store a"
          + " value that only their next version accepts, use holdfast schema set --next first."
    })
public final class SchemaCommand extends Group {
  private static final String TARGET = "PREFIX";
  private static final String TARGET_HELP = "A prefix that ends with a slash, or one key.";
  private static final String ID_HELP = "Only this schema of an application; see `schema list`.";
  private static final int FILE_BYTES_MAX = 512 << 10;

  /** What the store does with a write that violates a schema, as named on the command line. */
  enum Mode {
    enforce,
    warn,
    off;

    Schemas.Mode forDriver() {
      return Schemas.Mode.valueOf(name().toUpperCase(Locale.ROOT));
    }
  }

  /**
   * The options that give a deployment's profiles and environment variables, which an application's
   * schema file cannot know.
   */
  static final class Deployment {
    @Option(
        names = "--profile",
        paramLabel = "name",
        split = ",",
        description = "The deployment's profiles; later ones win. Default: those in the file.")
    private List<String> profiles = new ArrayList<>();

    @Option(
        names = "--env",
        paramLabel = "name",
        split = ",",
        description = "The name of an environment variable that the deployment sets.")
    private List<String> environment = new ArrayList<>();

    boolean isGiven() {
      return !profiles.isEmpty() || !environment.isEmpty();
    }

    Schemas.Version of(Bytes document) {
      return new Schemas.Version(document, profiles, environment);
    }
  }

  @Command(
      name = "set",
      description = "Set a schema, and list the stored keys that violate it.",
      footer = {
        "",
        "Examples:",
        "  holdfast schema set routes/ route.schema.json      # each value under routes/",
        "  holdfast schema set app/limits.yaml limits.schema.yaml --mode warn",
        "  holdfast schema set config/shop/ target/schema.json  # written by the application",
        "  holdfast schema set config/shop/ target/schema.json --next  # before its deployment",
        "",
        "Stored keys stay as they are; only changed keys are checked afterwards."
      })
  int set(
      @Mixin StoreOptions store,
      @Parameters(index = "0", paramLabel = TARGET, description = TARGET_HELP) String target,
      @Parameters(
              index = "1",
              paramLabel = "FILE",
              description =
                  "A JSON Schema in JSON or YAML, or an application's schema; - for standard input.")
          String file,
      @Option(
              names = "--mode",
              paramLabel = "mode",
              description = "Also set the mode: ${COMPLETION-CANDIDATES}.")
          Mode mode,
      @Option(
              names = "--next",
              description =
                  "The schema is of an application's next version: enforce it beside the current"
                      + " one, until that version publishes its own or --ttl has passed.")
          boolean next,
      @Option(names = "--ttl", paramLabel = "duration", description = "With --next (default: 24h).")
          String ttl,
      @Mixin Deployment deployment) {
    if (next ? mode != null : ttl != null || deployment.isGiven()) {
      throw CommandFailure.usage(
          next ? "--mode cannot be used with --next" : "--ttl, --profile and --env need --next",
          "See holdfast schema set --help.");
    }
    // Resolve the credentials first, because standard input may begin with the password.
    store.access();
    Bytes document = read(file);
    if (next) {
      return setNext(store, target, deployment.of(document), ttl == null ? "24h" : ttl);
    }
    boolean ofApplication = document.asUtf8().contains("\"holdfastSchema\"");
    String scope =
        target.endsWith("/") || ofApplication
            ? "the keys under " + ProfileLayers.asFolder(target)
            : "the one key " + target + " (a prefix ends with a slash)";
    return change(
        store,
        "set",
        target,
        schemas -> {
          List<SchemaFinding> findings =
              mode == null
                  ? schemas.set(target, document)
                  : schemas.set(target, document, mode.forDriver());
          Map<String, Object> unchecked =
              ofApplication
                  ? unchecked(store, schemas.get(ProfileLayers.asFolder(target)))
                  : Map.of();
          return answer("Schema set for " + scope + "\n", unchecked, findings);
        });
  }

  private static int setNext(
      StoreOptions store, String target, Schemas.Version version, String ttl) {
    Duration time = RolloutCommand.time("--ttl", ttl);
    String folder = ProfileLayers.asFolder(target);
    return change(
        store,
        "set",
        folder,
        schemas -> {
          String heading =
              "Schema of the next version set for " + folder + "; it expires in " + ttl;
          return answer(heading + "\n", Map.of(), schemas.setNext(folder, version, time));
        });
  }

  /**
   * Prints, on standard error, the notes on what these schemas cannot check. Returns the same notes
   * as a field for the JSON output.
   */
  private static Map<String, Object> unchecked(StoreOptions store, List<Schema> schemas) {
    List<String> lines =
        schemas.stream().flatMap(one -> one.unchecked().stream()).distinct().toList();
    explain(store, lines);
    return Map.of("unchecked", lines);
  }

  private static void explain(StoreOptions store, List<String> unchecked) {
    unchecked.forEach(line -> store.explain("not checked: " + TerminalText.line(line) + "\n"));
  }

  private static Bytes read(String file) {
    try (InputStream input = file.equals("-") ? System.in : Files.newInputStream(Path.of(file))) {
      byte[] content = input.readNBytes(FILE_BYTES_MAX + 1);
      if (content.length > FILE_BYTES_MAX) {
        throw CommandFailure.usage(file + " is larger than 512 KiB", "Minify or split the schema.");
      }
      return Bytes.of(content);
    } catch (IOException unreadable) {
      throw CommandFailure.usage(file + ": " + Reasons.of(unreadable), "");
    }
  }

  private static int change(
      StoreOptions store, String verb, String target, Function<Schemas, CommandOutput> work) {
    Action action =
        new Action(
            verb, "the schema of " + target, "write " + SchemaKey.prefixOf(target) + " --prefix");
    return store.ask(action, all -> work.apply(all.schemas()));
  }

  private static CommandOutput answer(
      String heading, Map<String, Object> fields, List<SchemaFinding> findings) {
    List<List<String>> rows =
        findings.stream()
            .map(one -> List.of(one.violation() ? "error" : "warning", one.key(), one.message()))
            .toList();
    String lines = TerminalText.lines(rows.stream().map(row -> String.join(": ", row)).toList());
    List<Map<String, Object>> json =
        findings.stream()
            .map(
                one ->
                    JsonText.object(
                        "key", one.key(),
                        "property", one.property(),
                        "message", one.message(),
                        "violation", one.violation()))
            .toList();
    Map<String, Object> all = new LinkedHashMap<>(fields);
    all.put("findings", json);
    return new CommandOutput(
        heading + lines, all, Optional.of(new Table(List.of("KIND", "KEY", "MESSAGE"), rows)));
  }

  @Command(
      name = "mode",
      description = "Refuse, log or ignore the writes that violate the schemas of a prefix.",
      footer = {"", "Examples:", "  holdfast schema mode config/shop/ warn"})
  int mode(
      @Mixin StoreOptions store,
      @Parameters(index = "0", paramLabel = TARGET, description = TARGET_HELP) String target,
      @Parameters(index = "1", paramLabel = "MODE", description = "${COMPLETION-CANDIDATES}.")
          Mode mode) {
    return change(
        store,
        "change",
        target,
        schemas -> {
          String actual = resolve(schemas, target);
          schemas.setMode(actual, mode.forDriver());
          boolean none = schemas.get(actual).isEmpty();
          return CommandOutput.line(
              "The mode of " + actual + " is " + mode + (none ? "; it has no schema yet" : ""),
              JsonText.object("target", actual, "mode", mode));
        });
  }

  /**
   * Returns {@code target} with a slash appended if only that form has a schema. So {@code
   * config/shop} finds the schema of the prefix {@code config/shop/}, just as other commands accept
   * a prefix without its trailing slash.
   */
  private static String resolve(Schemas schemas, String target) {
    boolean folder =
        !target.endsWith("/")
            && schemas.get(target).isEmpty()
            && !schemas.get(target + "/").isEmpty();
    return folder ? target + "/" : target;
  }

  @Command(
      name = "secrets",
      description = "Declare properties secret or ordinary, or list those that are declared.",
      footer = {
        "",
        "Examples:",
        "  holdfast schema secrets config/shop/ card.pin partner   # also partner.id",
        "  holdfast schema secrets config/application/ license     # in all applications",
        "  holdfast schema secrets config/shop/ partner --remove",
        "  holdfast schema secrets config/shop/ llm.max-tokens --ordinary",
        "",
        "Plans, diffs, the history and the console mask their values for every user."
      })
  int secrets(
      @Mixin StoreOptions store,
      @Parameters(index = "0", paramLabel = TARGET, description = "The application's prefix.")
          String prefix,
      @Parameters(
              index = "1..*",
              arity = "0..*",
              paramLabel = "NAME",
              description = "A property. Those below it are included, and so are all spellings.")
          List<String> names,
      @Option(names = "--remove", description = "Remove the declarations of these names.")
          boolean remove,
      @Option(names = "--ordinary", description = "Exactly these names are not those of secrets.")
          boolean ordinary) {
    return new DeclaredSecrets(ProfileLayers.asFolder(prefix), ordinary)
        .run(store, names == null ? List.of() : names, remove);
  }

  @Command(
      name = "get",
      description = "Print the newest schema of a prefix.",
      footer = {"", "Examples:", "  holdfast schema get config/shop/"})
  int get(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = TARGET, description = TARGET_HELP) String target,
      @Option(names = "--id", paramLabel = "id", description = ID_HELP) String id) {
    return store.ask(
        Action.ofUser("read", "the schema of " + target),
        all -> {
          Schemas schemas = all.schemas();
          Schema newest =
              schemas.get(resolve(schemas, target)).stream()
                  .filter(schema -> id == null || schema.id().equals(id))
                  .filter(schema -> schema.document().isPresent())
                  .findFirst()
                  .orElseThrow(() -> missing(target, id, " in effect"));
          String text =
              FileText.detect(newest.document().orElseThrow().toByteArray(), false).text();
          Map<String, Object> json = JsonText.object("document", text);
          json.putAll(unchecked(store, List.of(newest)));
          return new CommandOutput(text.endsWith("\n") ? text : text + "\n", json);
        });
  }

  private static CommandFailure missing(String target, String id, String state) {
    return CommandFailure.failed(
        target + " has no schema" + (id == null ? "" : " " + id) + state,
        "Run holdfast schema list to see the schemas that you may read.");
  }

  @Command(
      name = "list",
      description = "List the schemas with their modes and running instances.",
      footer = {"", "Examples:", "  holdfast schema list -w table"})
  int list(@Mixin StoreOptions store) {
    return store.ask(
        Action.ofUser("list", "the schemas"),
        all -> {
          List<Schema> schemas =
              all.schemas().list().stream().sorted(Comparator.comparing(Schema::target)).toList();
          return CommandOutput.rows(
              List.of("PREFIX", "SCHEMA", "PROFILES", "STATE"),
              schemas.stream().map(SchemaCommand::row).toList(),
              Map.of("schemas", schemas.stream().map(SchemaCommand::json).toList()));
        });
  }

  private static List<String> row(Schema schema) {
    String state =
        schema
            .problem()
            .map(problem -> "ignored: " + problem)
            .orElse(schema.active() ? modeOf(schema) : "superseded");
    return List.of(
        schema.target(),
        schema.id().isEmpty() ? "JSON Schema" : schema.id(),
        schema.profiles().isEmpty() ? "-" : String.join(",", schema.profiles()),
        state + (schema.running() > 0 ? " (" + schema.running() + " running)" : ""));
  }

  private static String modeOf(Schema schema) {
    return schema.mode().name().toLowerCase(Locale.ROOT);
  }

  private static Map<String, Object> json(Schema schema) {
    return JsonText.object(
        "target", schema.target(),
        "id", schema.id(),
        "version", schema.version(),
        "profiles", schema.profiles(),
        "running", schema.running(),
        "active", schema.active(),
        "mode", modeOf(schema),
        "mod_revision", schema.modRevision(),
        "problem", schema.problem().orElse(""));
  }

  @Command(
      name = "check",
      description = {
        "Check the stored keys. Exits with 1 if one violates a schema.",
        "With a file, check whether that version of an application would start; exits with 9 if not."
      },
      footer = {
        "",
        "Examples:",
        "  holdfast schema check",
        "  holdfast schema check config/shop/",
        "  holdfast schema check config/shop/ target/schema.json --env DB_PASSWORD",
        "",
        "To check a configuration file before it is stored, use holdfast import --dry-run."
      })
  int check(
      @Mixin StoreOptions store,
      @Parameters(
              index = "0",
              arity = "0..1",
              paramLabel = TARGET,
              description = "Only the schemas that are set for this prefix, or below it.")
          String prefix,
      @Parameters(
              index = "1",
              arity = "0..1",
              paramLabel = "FILE",
              description = "The schema that an application wrote; - for standard input.")
          String file,
      @Mixin Deployment deployment) {
    if (file != null) {
      return checkVersion(store, ProfileLayers.asFolder(prefix), file, deployment);
    }
    if (deployment.isGiven()) {
      throw CommandFailure.usage(
          "--profile and --env need a schema file",
          "Example: holdfast schema check config/shop/ target/schema.json --profile prod");
    }
    return store
        .access()
        .use(
            Action.ofUser("check", "the keys"),
            connection -> {
              Schemas schemas = Administration.of(connection).schemas();
              Schemas.Verdict verdict = schemas.check(prefix == null ? "" : prefix);
              if (prefix != null && !verdict.checked()) {
                throw missing(prefix, null, "");
              }
              String heading = verdict.checked() ? "No violations\n" : "No schemas\n";
              Map<String, Object> unchecked =
                  prefix == null || prefix.isEmpty()
                      ? Map.of()
                      : unchecked(store, schemas.get(ProfileLayers.asFolder(prefix)));
              store.print(answer(verdict.isValid() ? heading : "", unchecked, verdict.findings()));
              return verdict.isValid() ? 0 : ExitCodes.FAILED;
            });
  }

  private static int checkVersion(
      StoreOptions store, String target, String file, Deployment deployment) {
    // Resolve the credentials first, because standard input may begin with the password.
    Access access = store.access();
    Schemas.Version version = deployment.of(read(file));
    return access.use(
        new Action(
            "check",
            "the layers of " + target,
            "--prefix read "
                + target
                + ", and the same on the layers of its profiles and the shared ones"),
        connection -> {
          Schemas.Verdict verdict = Administration.of(connection).schemas().check(target, version);
          store.print(outcome(store, version, verdict));
          return verdict.isValid() ? 0 : ExitCodes.WOULD_NOT_START;
        });
  }

  /**
   * Formats whether an application version would start. The text names the profiles that were
   * checked. By default they come from the schema file, and may not be those of production if the
   * file was generated in a test run.
   */
  private static CommandOutput outcome(
      StoreOptions store, Schemas.Version version, Schemas.Verdict verdict) {
    ApplicationSchema schema =
        SchemaJson.read(FileText.detect(version.document().toByteArray(), false).text())
            .orElseThrow();
    List<String> profiles = new ArrayList<>(schema.profiles());
    Collections.reverse(profiles);
    profiles = version.profiles().isEmpty() ? profiles : version.profiles();
    String heading =
        (schema.application() + " " + schema.version()).strip()
            + (verdict.isValid() ? " would start" : " would not start")
            + (profiles.isEmpty() ? " without a profile" : " with profile ")
            + String.join(",", profiles);
    explain(store, schema.unchecked());
    return answer(
        TerminalText.line(heading) + "\n",
        JsonText.object(
            "application", schema.application(),
            "version", schema.version(),
            "profiles", profiles,
            "would_start", verdict.isValid(),
            "unchecked", schema.unchecked()),
        verdict.findings());
  }

  @Command(
      name = "delete",
      description = "Delete the schemas and the mode of a prefix.",
      footer = {
        "",
        "Examples:",
        "  holdfast schema delete routes/",
        "  holdfast schema delete config/shop/ --id 1.4.0-9f86d081",
        "",
        "An application that publishes its schema does so again when it starts."
      })
  int delete(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = TARGET, description = TARGET_HELP) String target,
      @Option(names = "--id", paramLabel = "id", description = ID_HELP) String id) {
    return change(
        store,
        "delete",
        target,
        schemas -> {
          String actual = resolve(schemas, target);
          if (!(id == null ? schemas.delete(actual) : schemas.delete(actual, id))) {
            throw missing(actual, id, "");
          }
          return CommandOutput.line("Schema of " + actual + " deleted", Map.of("target", actual));
        });
  }
}
