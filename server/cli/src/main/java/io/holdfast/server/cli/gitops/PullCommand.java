package io.holdfast.server.cli.gitops;

import io.holdfast.api.internal.PlatformFiles;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.ApplicationProperties;
import io.holdfast.driver.admin.Schemas;
import io.holdfast.formats.importing.ApplicationFile;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.Secrets;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.access.Output;
import io.holdfast.server.cli.access.Reasons;
import io.holdfast.server.cli.content.Folder;
import io.holdfast.server.cli.content.LastingValues;
import io.holdfast.server.cli.content.SecretValues;
import io.holdfast.server.cli.gitops.Unmanaged.Property;
import io.holdfast.server.cli.plan.PublishedDialects;
import io.holdfast.server.cli.plan.RevealHint;
import io.holdfast.server.cli.plan.SecretKeys;
import io.holdfast.server.cli.rpc.KeyContent;
import io.holdfast.server.cli.text.Notes;
import io.holdfast.server.cli.text.TerminalText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast pull}: writes the folder that {@code plan} and {@code apply} read. */
@Command(
    name = "pull",
    description = "Write the stored applications into a folder of configuration files.",
    footer = {
      "",
      "Examples:",
      "  holdfast pull config-repo",
      "  holdfast pull config-repo --application orders --force",
      "",
      "Each layer becomes a file such as orders/application-prod.yaml. Files that already give the"
          + " stored properties are left as they are. Secrets and temporary changes are left out. Exits with 1 if an application was not written."
    })
public final class PullCommand implements Callable<Integer> {
  /**
   * Matches an application or profile name that is safe to use in a file name on every platform. It
   * must not start with a dot either, because {@code holdfast plan} skips hidden entries.
   */
  private static final Pattern FILE_NAME =
      Pattern.compile(
          "(?i)(?!(con|prn|aux|nul|com\\d|lpt\\d)(\\..*)?$|[. ])[^\\\\/:*?\"<>|,\\p{Cntrl}]{1,100}(?<![. ])");

  /**
   * Matches a line of a YAML or properties file whose whole value is a property reference without a
   * default, such as {@code password: ${DB_PASSWORD}}.
   */
  private static final Pattern PLACEHOLDER_LINE =
      Pattern.compile(
          "(?m)^[ \\t]*+[\\w.%-]++[ \\t]*+[:=][ \\t]*+[\"']?"
              + SecretValues.PLACEHOLDER
              + "[\"']?[ \\t]*+$");

  /**
   * What the store has of one application, read on another thread.
   *
   * @param stored its lasting values; empty if the user may not read them all
   */
  private record Found(
      Optional<StoredApplication> stored, Map<String, Boolean> secretKeys, List<String> notes) {}

  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FolderOptions options;

  @Parameters(paramLabel = "DIR", description = "The folder to write; it is created if necessary.")
  private Path directory;

  @Option(
      names = {"-o", "--format"},
      paramLabel = "format",
      defaultValue = "yaml",
      description =
          "File format: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}). Names that it cannot"
              + " hold are written as properties.")
  private Syntax syntax;

  @Option(
      names = "--force",
      description = "Replace an application's files if they differ from the store.")
  private boolean force;

  @Option(names = "--with-secrets", description = "Also write the secrets into the files.")
  private boolean withSecrets;

  @Option(
      names = "--no-secrets",
      description = "Leave out the secrets, and list them in " + Unmanaged.FILE + " (default).")
  private boolean withoutSecrets;

  private final Set<String> foldedNames = new HashSet<>();
  private boolean incomplete;
  private boolean declaredSecrets;

  /**
   * For each key of the application being pulled, whether the store considers its value a secret.
   */
  private Map<String, Boolean> secretKeys = Map.of();

  /**
   * The secrets of the current application that are left out of the pulled files. Each is a line
   * for the file of unmanaged properties, so that {@code apply --prune} does not delete it.
   */
  private final Set<String> omitted = new TreeSet<>();

  private String unmanagedText;

  @Override
  public Integer call() {
    if (options.searchPaths().isPresent()) {
      throw CommandFailure.usage(
          "pull writes only its own layout", "Pull into another folder, without --search-paths.");
    }
    if (withSecrets && withoutSecrets) {
      throw CommandFailure.usage(
          "--with-secrets contradicts --no-secrets", "Use only one of them.");
    }
    Access access = connection.access();
    try {
      Files.createDirectories(directory);
    } catch (IOException failed) {
      throw CommandFailure.usage(
          "cannot create the folder " + directory + ": " + Reasons.of(failed), "");
    }
    ConfigurationFolder folder = new ConfigurationFolder(directory, options);
    unmanagedText = folder.unmanagedText();
    return access.use(
        Folder.of(options.root()).action("read", "read"),
        store -> {
          if (!folder.applications().isEmpty()) {
            new FolderLevel(folder, options, store).check();
          }
          SortedSet<String> names = applications(store);
          names.addAll(folder.applications().stream().filter(options::hasApplication).toList());
          options.requireProfiles(store, names);
          if (names.isEmpty()) {
            note("there is no application under " + options.root());
          }
          PublishedDialects published = new PublishedDialects(store);
          // Pull the shared layer first. The other applications' files are interpreted together
          // with the shared files, which this pull may replace.
          if (names.remove(Layer.SHARED)) {
            pullAll(store, access, published, List.of(Layer.SHARED));
          }
          pullAll(store, access, published, names);
          if (declaredSecrets) {
            note(
                "listed these secrets in "
                    + Unmanaged.FILE
                    + "; commit it, so that --prune keeps them");
          }
          return incomplete ? ExitCodes.FAILED : 0;
        });
  }

  private void pullAll(
      Connection store, Access access, PublishedDialects published, Collection<String> names) {
    ConfigurationFolder folder = new ConfigurationFolder(directory, options);
    SpringPrecedence spring =
        new SpringPrecedence(folder, options.dialectOf(Layer.SHARED, published));
    published.load(names.stream().map(options::target).toList());
    Lookahead.forEach(
        names,
        name ->
            LastingValues.around(
                store, prefixesOf(name), lasting -> read(store, access, name, lasting)),
        found -> {
          found.notes().forEach(this::note);
          incomplete |= found.stored().isEmpty();
          secretKeys = found.secretKeys();
          found
              .stored()
              .ifPresent(
                  stored ->
                      pull(
                          folder,
                          stored,
                          options
                              .givenDialect()
                              .or(published.of(options.target(stored.name()))::effective),
                          spring));
        });
  }

  private List<String> prefixesOf(String name) {
    ApplicationKeys place = new ApplicationKeys(options.root(), name);
    return options.profiles().isEmpty()
        ? place.ownPrefixes()
        : options.profiles().stream().map(place::layer).toList();
  }

  private Found examine(Connection store, StoredApplication stored, LastingValues lasting) {
    if (lasting.byKey().isEmpty()) {
      return new Found(Optional.of(stored), secretKeys(store, stored), List.of());
    }
    SortedMap<Bytes, KeyContent> keys = stored.contents();
    lasting.applyTo(keys);
    StoredApplication restored = StoredApplication.of(stored.place(), keys);
    Map<String, Boolean> secrets = secretKeys(store, restored);
    SecretValues.among(store, keys, Optional.of(options.root()))
        .forEach(key -> secrets.put(key, true));
    return new Found(Optional.of(restored), secrets, lasting.notes());
  }

  /**
   * Reads an application's stored keys. If the user may read only some of them, this fails if
   * {@code --application} is given. Otherwise it returns the error as a note, so that the other
   * applications are still pulled.
   */
  private Found read(Connection store, Access access, String name, LastingValues lasting) {
    StoredApplication stored;
    try {
      stored =
          StoredApplication.read(
              store, layers -> layers.read(store, 0), access, options, name, Set.of(), true);
    } catch (CommandFailure failed) {
      if (failed.exitCode() != ExitCodes.REFUSED || !options.applications().isEmpty()) {
        throw failed;
      }
      String error =
          "error: " + name + " is not written: " + failed.getMessage() + ". " + failed.remedy();
      return new Found(Optional.empty(), Map.of(), List.of(error));
    }
    return examine(store, stored, lasting);
  }

  private SortedSet<String> applications(Connection store) {
    if (!options.applications().isEmpty()) {
      return new TreeSet<>(options.applications());
    }
    return StoredApplication.names(store, options.root())
        .orElseThrow(
            () ->
                new CommandFailure(
                    ExitCodes.REFUSED,
                    "this user may not list the applications under " + options.root(),
                    "Name them with --application."));
  }

  /**
   * Asks the store which of an application's keys hold a secret. A key that the store does not
   * classify is absent from the result.
   */
  private Map<String, Boolean> secretKeys(Connection store, StoredApplication stored) {
    Map<String, Boolean> keys = new HashMap<>();
    for (String profile : stored.layers().keySet()) {
      List<String> active = profile.isEmpty() ? List.of() : List.of(profile);
      try {
        Schemas schemas = Administration.of(store).schemas();
        for (ApplicationProperties.Property one :
            schemas
                .propertiesToShow(options.root(), stored.name(), active, true, "")
                .properties()) {
          Stream.concat(one.source().stream(), one.hidden().stream())
              .filter(source -> source.value().filter(SecretValues::isPlaceholder).isEmpty())
              .forEach(source -> keys.merge(source.key(), one.secret(), Boolean::logicalOr));
        }
      } catch (HoldfastException failed) {
        // With etcd, only names and the forms of values count. So they do for a file that may have
        // secrets anyway, where they decide only whether it is private.
        if (!withSecrets && failed.errorState() != ErrorState.NOT_SUPPORTED) {
          throw failed;
        }
      }
    }
    if (stored.name().equals(Layer.SHARED)) {
      // A shared key is also a secret if any application's secret refers to it with ${...}.
      List<Bytes> shared =
          stored.model().values().keySet().stream()
              .map(key -> Bytes.of(key.toByteArray()))
              .toList();
      SecretKeys.of(store, shared, options.root())
          .filter(value -> value.value().filter(SecretValues::isPlaceholder).isEmpty())
          .forEach(value -> keys.put(value.key(), true));
    }
    return keys;
  }

  private void pull(
      ConfigurationFolder folder,
      StoredApplication all,
      Optional<Dialect> dialect,
      SpringPrecedence spring) {
    String name = all.name();
    if (all.layers().isEmpty()) {
      boolean hasFiles = folder.applications().contains(name);
      note(
          name
              + " has no keys in the selected layers"
              + (hasFiles ? "; its files are left alone" : ""));
      incomplete |= !hasFiles && !options.applications().isEmpty();
      return;
    }
    omitted.clear();
    Unmanaged unmanaged = folder.unmanaged().of(name, Set.of());
    StoredApplication managed =
        all.without((layer, key) -> isUnmanaged(unmanaged, layer, key) || isLeftOut(layer, key));
    Function<StoredApplication, PulledFiles> filesOf =
        stored -> new PulledFiles(stored, options, unmanaged, dialect, spring);
    List<ApplicationFile> present = folder.read(folder.files(name), dialect);
    List<ApplicationFile> replaced =
        present.stream().filter(file -> options.hasProfile(file.source().profile())).toList();
    try {
      // Files that already have the stored secrets stay as they are, unless they are to be
      // replaced.
      boolean asStored =
          withSecrets || (!force && !withoutSecrets && filesOf.apply(managed).areGivenBy(present));
      PulledFiles pulled =
          filesOf.apply(
              asStored ? managed : managed.without((layer, key) -> omitsSecret(name, layer, key)));
      if (pulled.areGivenBy(present)) {
        declareOmitted();
        Output.print(TerminalText.line(name) + ": unchanged\n");
        return;
      }
      checkNames(pulled.stored());
      if (!replaced.isEmpty() && !force) {
        throw new IllegalArgumentException(
            "its files differ from the store; holdfast plan shows how, and --force replaces them");
      }
      List<ApplicationFile> files =
          pulled.files(syntax, present.stream().filter(file -> !replaced.contains(file)).toList());
      pulled.stored().layers().values().forEach(layer -> checkDocuments(layer, unmanaged));
      if (!omitted.isEmpty()
          && pulled.stored().layers().values().stream()
              .allMatch(layer -> layer.names().isEmpty())) {
        note(RevealHint.UNMASK);
      }
      declareOmitted();
      // The profile file of an imported file is not deleted, as other applications may read it.
      write(
          pulled.stored(),
          files,
          replaced.stream().filter(file -> folder.files(name).contains(file.source())).toList());
    } catch (IllegalArgumentException unfit) {
      note("error: " + name + " is not written: " + unfit.getMessage());
      incomplete = true;
    }
  }

  /**
   * Declares the omitted secrets as unmanaged, so that {@code apply --prune} does not delete them.
   */
  private void declareOmitted() {
    if (omitted.isEmpty()) {
      return;
    }
    unmanagedText +=
        (unmanagedText.isEmpty() || unmanagedText.endsWith("\n") ? "" : "\n")
            + String.join("\n", omitted)
            + "\n";
    Path file = directory.resolve(Unmanaged.FILE);
    try {
      Files.writeString(file, unmanagedText);
    } catch (IOException failed) {
      throw CommandFailure.failed("cannot write " + file + ": " + Reasons.of(failed), "");
    }
    declaredSecrets = true;
  }

  /** Returns whether a key is unmanaged. A document is unmanaged if all its entries are. */
  private static boolean isUnmanaged(Unmanaged unmanaged, StoredLayer layer, Octets key) {
    StoredKey document = layer.documents().get(key);
    if (document == null) {
      return unmanaged.has(layer, key);
    }
    Map<Property, Octets> entries = unmanaged.in(layer.profile(), document);
    return !entries.isEmpty() && entries.equals(Property.in(layer.profile(), document));
  }

  private boolean isLeftOut(StoredLayer layer, Octets key) {
    if (!layer.isLeased(key) && !layer.others().contains(key)) {
      return false;
    }
    String reason = layer.isLeased(key) ? "has a lease" : "gives no property";
    note(layer.prefix() + key + " " + reason + " and is left out");
    return true;
  }

  /** Returns whether a key is a secret, and if so, notes that it is left out. */
  private boolean omitsSecret(String application, StoredLayer layer, Octets key) {
    if (!isSecret(layer, key)) {
      return false;
    }
    Property.of(List.of(layer.profile()), layer.names().get(key))
        .lines(application)
        .forEach(omitted::add);
    note(layer.prefix() + key + " is a secret and is left out");
    return true;
  }

  private boolean isSecret(StoredLayer layer, Octets key) {
    if (!layer.names().containsKey(key)) {
      return false;
    }
    String value = StoredLayer.valueOf(key, layer.all().get(key)).orElseThrow();
    return !SecretValues.isPlaceholder(value)
        && secretKeys.getOrDefault(
            layer.prefix() + key, Secrets.isKey(layer.names().get(key), Stream.of(value)));
  }

  private boolean hasSecret(StoredLayer layer, StoredKey document) {
    return secretKeys.getOrDefault(layer.prefix() + document.key(), false)
        || Secrets.isName(document.key().toString())
        || Secrets.isIn(PLACEHOLDER_LINE.matcher(layer.textOf(document)).replaceAll(""));
  }

  private void checkDocuments(StoredLayer layer, Unmanaged unmanaged) {
    for (StoredKey document : layer.documents().values()) {
      if (!unmanaged.in(layer.profile(), document).isEmpty()) {
        throw new IllegalArgumentException(
            "the document %s also has unmanaged properties; give these keys of their own"
                .formatted(layer.prefix() + document.key()));
      }
      if (!withSecrets && hasSecret(layer, document)) {
        throw new IllegalArgumentException(
            "the document %s has a secret; give that a key of its own, or add --with-secrets"
                .formatted(layer.prefix() + document.key()));
      }
    }
  }

  /**
   * Checks that the stored names are safe as file names: they must not lead out of the folder or
   * onto another file.
   */
  private void checkNames(StoredApplication stored) {
    checkName("", stored.name());
    stored.layers().keySet().stream()
        .filter(profile -> !profile.isEmpty())
        .forEach(profile -> checkName(stored.name() + "/", profile));
  }

  private void checkName(String scope, String name) {
    if (!FILE_NAME.matcher(name).matches()) {
      throw new IllegalArgumentException("a file cannot be named after \"" + name + "\"");
    }
    if (!foldedNames.add((scope + name).toLowerCase(Locale.ROOT))) {
      throw new IllegalArgumentException(name + " differs from another name only in case");
    }
  }

  private void write(
      StoredApplication stored, List<ApplicationFile> files, List<ApplicationFile> replaced) {
    Set<String> written = new HashSet<>();
    try {
      for (ApplicationFile file : files) {
        write(file, stored.layer(file.source().profile()));
        written.add(file.source().path());
      }
      for (ApplicationFile file : replaced) {
        Path path = directory.resolve(file.source().path());
        if (!isOneOf(path, written)) {
          Files.delete(path);
          Output.print("deleted " + TerminalText.line(file.source().path()) + "\n");
        }
      }
    } catch (IOException failed) {
      throw CommandFailure.failed(
          "cannot write the files of " + stored.name() + ": " + Reasons.of(failed), "");
    }
    for (StoredLayer layer : stored.layers().values()) {
      for (StoredKey document : layer.documents().values()) {
        if (!layer.wholeDocument().equals(Optional.of(document))) {
          note("the document " + layer.prefix() + document.key() + " is written as its properties");
        }
      }
    }
  }

  /**
   * Returns whether a path is one of the written files. On a case-insensitive file system,
   * application.YAML may be one.
   */
  private boolean isOneOf(Path path, Set<String> written) throws IOException {
    for (String other : written) {
      Path file = directory.resolve(other);
      if (path.toString().equalsIgnoreCase(file.toString()) && Files.isSameFile(path, file)) {
        return true;
      }
    }
    return false;
  }

  private void write(ApplicationFile file, StoredLayer layer) throws IOException {
    Path path = directory.resolve(file.source().path());
    Files.createDirectories(path.getParent());
    boolean secret =
        layer.names().keySet().stream().anyMatch(key -> isSecret(layer, key))
            || layer.documents().values().stream().anyMatch(one -> hasSecret(layer, one));
    // Delete first, so that a symbolic link is replaced and not written through.
    Files.deleteIfExists(path);
    if (secret) {
      PlatformFiles.createPrivateFile(path);
      note(
          "warning: " + file.source().path() + " contains secrets; review it before you commit it");
    }
    Files.writeString(path, file.text());
    Output.print("wrote " + TerminalText.line(file.source().path()) + "\n");
  }

  private void note(String text) {
    Notes.print(spec, text);
  }
}
