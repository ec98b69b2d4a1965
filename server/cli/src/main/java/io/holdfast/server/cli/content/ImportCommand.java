package io.holdfast.server.cli.content;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.formats.importing.ImportPlan;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.layers.Layer;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.plan.PublishedDialects;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast import}: writes a file's content to the keys of a folder. */
@Command(
    name = "import",
    description = "Import a configuration file into a folder and show the changes.",
    footer = {
      "",
      "Examples:",
      "  holdfast import config/shop application.yaml --dry-run",
      "  holdfast import config/shop application-prod.properties   # imports into"
          + " config/shop,prod",
      "  holdfast import config/shop shop.yaml --replace           # deletes keys"
          + " not in the file",
      "",
      "Applications get the same properties as from the file. Profile sections go"
          + " to the profile's layer, and a list replaces the stored list. Up to 10,000"
          + " keys and 8 MiB are written in one revision. A key that another"
          + " client modifies during the import is not overwritten."
    })
public final class ImportCommand implements Comparison {
  @Spec private CommandSpec spec;
  @Mixin private FileOptions fileOptions;
  @Mixin private ConnectionOptions connection;
  @Mixin private ApplyOptions undertaking;
  @Mixin private StepsOption inSteps;

  @Parameters(
      index = "0",
      paramLabel = "FOLDER",
      description = "The destination folder: a key prefix, to which a slash is appended.")
  private String folder;

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description =
          "Properties, YAML, JSON, .env, a Consul export or a ConfigMap; - for standard input.")
  private String file;

  @Option(names = "--replace", description = "Delete keys in the folder that are not in the file.")
  private boolean replace;

  @Option(
      names = "--replace-profiles",
      description = "Like --replace, but also in the layers of the file's profile sections.")
  private boolean replaceProfiles;

  @Option(
      names = "--saved-values",
      description =
          "FILE is an application's local cache: write back its keys that are in FOLDER, such as"
              + " config. The passphrase is read from HOLDFAST_CONFIG_SAVED_VALUES_KEY.")
  private boolean savedValues;

  @Override
  public ApplyOptions undertaking() {
    return undertaking;
  }

  @Override
  public Integer call() {
    // Read the credentials before the file, because standard input may begin with the password.
    Access access = connection.access();
    if (savedValues) {
      return importSavedValues(access);
    }
    ImportPlan plan =
        ImportedFile.read(
            file,
            Folder.of(folder),
            fileOptions
                .forFile(file)
                .withReplace(replace, replaceProfiles)
                .withRoot(undertaking.root().orElse(null)));
    List<Folder> targets = plan.folders().stream().map(Folder::of).toList();
    undertaking.afterWriting(store -> recordDialect(plan, store));
    return undertaking.runInSteps(
        inSteps,
        access,
        writing(targets),
        store -> {
          Changes changes = changes(plan, access, store);
          if (plan.dialect() == Dialect.SPRING || fileOptions.dialect().isPresent()) {
            undertaking.preview().assume(plan.dialect());
          }
          plan.notes().forEach(note -> Notes.print(spec, ImportedFile.label(file) + ": " + note));
          return changes;
        });
  }

  /**
   * Records in the store that the application reads its keys by Spring's rules, if the imported
   * file does. A dialect that the store already knows is kept, because one file may be only a small
   * part of an application.
   */
  private void recordDialect(ImportPlan plan, Connection store) {
    PublishedDialects dialects = new PublishedDialects(store);
    undertaking
        .layers()
        .prefixOf(Folder.of(folder).path())
        .flatMap(Layer::baseOf)
        .filter(target -> plan.dialect() == Dialect.SPRING)
        .ifPresent(
            target ->
                dialects.record(
                    Map.of(target, Dialect.SPRING), false, note -> Notes.print(spec, note)));
  }

  private int importSavedValues(Access access) {
    if (replace
        || replaceProfiles
        || spec.mixins().get("fileOptions").options().stream()
            .anyMatch(spec.commandLine().getParseResult()::hasMatchedOption)) {
      throw CommandFailure.usage(
          "--saved-values writes keys back as they were stored",
          "Omit --replace, --replace-profiles and the options for reading a file.");
    }
    SavedValuesImport saved = new SavedValuesImport(file, Folder.of(folder));
    return undertaking.runInSteps(
        inSteps,
        access,
        writing(saved.targets()),
        store -> saved.changes(store, note -> Notes.print(spec, note)));
  }

  /** Returns the changes that an import would make to the store's current keys. */
  public static Changes changes(ImportPlan plan, Access access, Connection store) {
    return stored(plan, access, store).changes(plan);
  }

  /**
   * Reads the stored keys that an import is compared with, after adapting the import to the
   * application's dialect and encryption settings.
   */
  static StoredFolders stored(ImportPlan plan, Access access, Connection store) {
    try {
      plan.schemaTarget()
          .map(new PublishedDialects(store)::of)
          .flatMap(plan::dialectFrom)
          .ifPresent(plan::followSchema);
    } catch (IllegalArgumentException unfit) {
      throw CommandFailure.usage(
          "in the application's dialect: " + unfit.getMessage(), "See --dialect.");
    }
    if (plan.usesLayers()) {
      keepEncrypted(plan, store);
    }
    return read(plan, access, store);
  }

  private static void keepEncrypted(ImportPlan plan, Connection store) {
    try {
      List<KeyRange> ranges = Administration.of(store).encryption().status().keys();
      plan.keepEncrypted(
          Optional.of(
              key -> ranges.stream().anyMatch(one -> one.contains(Bytes.of(key.toByteArray())))));
    } catch (IllegalArgumentException exposed) {
      throw new CommandFailure(ExitCodes.FAILED, exposed.getMessage(), "");
    } catch (HoldfastException failed) {
      if (failed.errorState() == ErrorState.PERMISSION_DENIED) {
        plan.keepEncrypted(Optional.empty());
      } else if (failed.errorState() != ErrorState.NOT_SUPPORTED) {
        // Rethrow everything but NOT_SUPPORTED. That error comes from an etcd server, which
        // encrypts no keys, so there is nothing to check.
        throw failed;
      }
    }
  }

  /**
   * Reads the stored keys under each prefix that an import writes to. A file's profile sections
   * normally go to the prefixes of those profiles. If the user may not read one of them, the import
   * is changed to store these sections under the prefix that is being imported to.
   */
  private static StoredFolders read(ImportPlan plan, Access access, Connection store) {
    StoredFolders stored = new StoredFolders();
    for (String name : plan.folders()) {
      try {
        stored.readWithLayer(store, Folder.of(name), plan.layers(), 0);
      } catch (HoldfastException failed) {
        if (failed.errorState() == ErrorState.PERMISSION_DENIED
            && plan.inlineProfiles("this user has no permission for " + name)) {
          return read(plan, access, store);
        }
        throw access.explain(Folder.of(name).action("write", "readwrite"), failed);
      }
    }
    return stored;
  }

  private static Action writing(List<Folder> targets) {
    Action last = targets.get(targets.size() - 1).action("write", "readwrite");
    return targets.size() == 1
        ? last
        : new Action(
            last.verb(),
            "keys under " + targets.stream().map(Folder::path).collect(Collectors.joining(" and ")),
            last.permission());
  }
}
