package io.holdfast.server.cli.content;

import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.RangeRequest;
import io.holdfast.formats.exporting.Export;
import io.holdfast.formats.exporting.Export.Style;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.access.Output;
import io.holdfast.server.cli.plan.DialectOption;
import io.holdfast.server.cli.plan.Plans;
import io.holdfast.server.cli.plan.PrintedSecrets;
import io.holdfast.server.cli.plan.PublishedDialects;
import io.holdfast.server.cli.text.Notes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast export}: the keys of a folder as a file. */
@Command(
    name = "export",
    description = "Export a folder as a configuration file.",
    footer = {
      "",
      "Examples:",
      "  holdfast export config/shop > shop.yaml",
      "  holdfast export config/shop --style application > application.yaml",
      "  holdfast export config --style exact --format json --reveal > config.json",
      "  holdfast export \"\" --rev 120000                  # all keys at an" + " earlier revision",
      "",
      "If the folder has secrets, add --reveal or --no-secrets."
    })
public final class ExportCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private DialectOption dialect;
  @Mixin private PrintedSecrets secrets;

  @Parameters(
      paramLabel = "FOLDER",
      description = "The folder: a key prefix that ends at a slash; \"\" for every key.")
  private String folder;

  @Option(
      names = {"-o", "--format"},
      paramLabel = "format",
      defaultValue = "yaml",
      description = "File format: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
  private Syntax syntax;

  @Option(
      names = "--style",
      paramLabel = "style",
      defaultValue = "flat",
      description =
          "Layout of the file: flat has one line per key (default); application has"
              + " properties as in an application's configuration file; exact includes binary"
              + " data and content types, for restoring the keys.")
  private Style style;

  @Option(
      names = "--no-profiles",
      description = "With --style application, omit the profile layers.")
  private boolean noProfiles;

  @Option(
      names = "--profile",
      paramLabel = "profile",
      split = ",",
      description = "With --style application, include only the layers of these profiles.")
  private List<String> profiles = new ArrayList<>();

  @Option(
      names = "--rev",
      paramLabel = "revision",
      defaultValue = "0",
      description = "Read at this revision; 0 for the current one.")
  private long revision;

  @Override
  public Integer call() {
    Folder wanted = Folder.of(folder);
    Export export;
    List<String> prefixes;
    try {
      export = new Export(wanted.path(), style, syntax, !noProfiles);
      prefixes = export.prefixes(profiles);
    } catch (IllegalArgumentException unfit) {
      throw CommandFailure.usage(unfit.getMessage(), "");
    }
    Access access = connection.access();
    return access.use(
        wanted.action("read", "read"),
        store -> {
          export
              .schemaTarget()
              .filter(any -> !profiles.isEmpty())
              .ifPresent(
                  target -> Plans.requireProfiles(store, ApplicationKeys.of(target), profiles));
          StoredFolders stored = readLasting(access, store, prefixes);
          if (stored.isEmpty() && !wanted.path().isEmpty()) {
            throw CommandFailure.failed("there are no keys under " + wanted.path(), "");
          }
          if (!secrets.areRevealed()) {
            Set<String> found = stored.secrets(store, Optional.empty());
            secrets.requireOmissionOf(List.copyOf(found));
            found.forEach(key -> Notes.print(spec, key + " holds a secret and is left out"));
            stored.without(found);
            for (String key : stored.removeRestOfLists(found, wanted)) {
              Notes.print(spec, key + " is left out, as its list holds a secret");
            }
          }
          if (style == Style.FLAT) {
            stored.withoutEmptyLayerKey(wanted.path());
          }
          export.withDialect(
              dialect
                  .given()
                  .or(
                      () ->
                          export
                              .schemaTarget()
                              .flatMap(
                                  target -> new PublishedDialects(store).of(target).published())));
          print(export, stored);
          List<String> left =
              style == Style.APPLICATION ? List.of() : wanted.profileLayers(store, revision);
          if (!left.isEmpty()) {
            Notes.print(
                spec,
                "the profile layers "
                    + String.join(" and ", left)
                    + " are not in this file; --style application includes them");
          }
          return 0;
        });
  }

  private StoredFolders readLasting(Access access, Connection store, List<String> prefixes) {
    if (revision > 0) {
      return read(access, store, prefixes);
    }
    return LastingValues.around(
        store,
        prefixes,
        lasting -> {
          lasting.notes().forEach(note -> Notes.print(spec, note));
          return read(access, store, prefixes).with(lasting);
        });
  }

  /** Reads the folder and the layers of its profiles, at one revision. */
  private StoredFolders read(Access access, Connection store, List<String> prefixes) {
    Folder own = Folder.startingWith(prefixes.get(0));
    if (prefixes.size() == 1) {
      return new StoredFolders().read(store, own, revision);
    }
    long at =
        revision > 0
            ? revision
            : store.range(RangeRequest.of(KeyRange.single(own.path())).keysOnly()).revision();
    StoredFolders stored = new StoredFolders().read(store, own, at);
    for (String prefix : prefixes.subList(1, prefixes.size())) {
      Folder layers = Folder.startingWith(prefix);
      try {
        stored = stored.read(store, layers, at);
      } catch (HoldfastException failed) {
        CommandFailure reason = access.explain(layers.action("read", "read"), failed);
        throw new CommandFailure(
            reason.exitCode(),
            reason.getMessage(),
            ("Use --no-profiles to omit the profile layers, or --profile to select yours. "
                    + reason.remedy())
                .strip());
      }
    }
    return stored;
  }

  private void print(Export export, StoredFolders stored) {
    try {
      Output.print(export.write(stored.values()));
    } catch (IllegalArgumentException unfit) {
      throw CommandFailure.failed(unfit.getMessage(), "");
    }
    export.notes().forEach(note -> Notes.print(spec, note));
  }
}
