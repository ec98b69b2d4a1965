package io.holdfast.server.cli.content;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.formats.importing.ImportPlan;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.layers.Layer;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.plan.Plans;
import io.holdfast.server.cli.plan.PublishedDialects;
import io.holdfast.server.cli.rpc.ApplicationNames;
import io.holdfast.server.cli.text.Notes;
import io.holdfast.server.cli.text.TerminalText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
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
      "Applications get the same properties as from the file. Profile sections, and the profile"
          + " files beside it, go to the profile's layer, and a list replaces the stored list. Up to 10,000"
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
      description = "Like --replace, but also in the layers of the profile sections and files.")
  private boolean replaceProfiles;

  @Option(names = "--yes", description = "Change the values of running instances without asking.")
  private boolean confirmed;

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
    ImportedFiles files =
        new ImportedFiles(
            file,
            Folder.of(folder),
            name -> fileOptions.forFile(name).withRoot(undertaking.root().orElse(null)),
            replace,
            replaceProfiles);
    ImportPlan plan = files.plan();
    if (!confirmed) {
      undertaking.beforeWriting(RunningValues::confirm);
    }
    if (!undertaking.isDryRun()) {
      undertaking.preview().summarizeImportInto(Folder.of(folder));
    }
    List<Folder> targets = plan.folders().stream().map(Folder::of).toList();
    undertaking.afterWriting(store -> recordDialect(plan, store));
    return undertaking.runInSteps(
        inSteps,
        access,
        writing(targets),
        store -> {
          requireFolder(store);
          Consumer<String> notes = note -> Notes.print(spec, note);
          Changes changes =
              undertaking.comparesOnly()
                  ? files.changes(access, store, notes)
                  : files.lastingChanges(access, store, notes);
          if (plan.dialect() == Dialect.SPRING || fileOptions.dialect().isPresent()) {
            undertaking.preview().assume(plan.dialect());
          }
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

  /** Refuses the name of an application in place of a folder that does not exist. */
  private void requireFolder(Connection store) {
    String name = Folder.of(folder).path().split("[,/]", -1)[0];
    String layer = Layer.DEFAULT_ROOT + Folder.of(folder).path();
    if (undertaking.root().isEmpty()
        && Layer.isName(folder.replaceFirst(",", "").replaceFirst("/$", ""))
        && store
            .range(RangeRequest.of(Folder.of(folder).range()).keysOnly().limit(1))
            .keyValues()
            .isEmpty()
        && Plans.ifAvailable(() -> ApplicationNames.under(store, Layer.DEFAULT_ROOT))
            .orElse(Set.of())
            .contains(name)) {
      throw CommandFailure.usage(
              TerminalText.line(name + " is an application, but " + folder + " is not its folder"),
              TerminalText.line(
                  "Import into "
                      + layer
                      + ". If you mean the folder "
                      + folder
                      + ", add --prefix ''."))
          .unchanged();
    }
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
