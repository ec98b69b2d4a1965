package io.holdfast.server.cli.content;

import io.holdfast.api.internal.PlatformFiles;
import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.formats.exporting.Export;
import io.holdfast.formats.exporting.Export.Style;
import io.holdfast.formats.importing.ImportOptions;
import io.holdfast.formats.importing.ImportOptions.Format;
import io.holdfast.formats.importing.ImportOptions.Names;
import io.holdfast.formats.importing.ImportPlan;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.platform.ChildProcesses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code holdfast edit}: opens a folder as YAML in an editor. */
@Command(
    name = "edit",
    description = "Edit a folder as YAML in your editor.",
    footer = {
      "",
      "Examples:",
      "  holdfast edit config/shop",
      "  EDITOR='code --wait' holdfast edit config/shop",
      "",
      "The file has one key per line; deleting a line deletes the key. The changes"
          + " are applied in one revision, which fails if another client has modified"
          + " one of the changed keys. Secrets are in the file only with --reveal."
    })
public final class EditCommand implements Callable<Integer> {
  @Mixin private ConnectionOptions connection;
  @Mixin private ApplyOptions undertaking;

  @Parameters(
      paramLabel = "FOLDER",
      description = "The folder: a key prefix that ends at a slash; \"\" for every key.")
  private String name;

  @Override
  public Integer call() {
    Folder folder = Folder.of(name);
    Access access = connection.access();
    Action action = folder.action("change", "readwrite");
    return access.use(
        action,
        undertaking.override(),
        store -> edit(store, folder, failure -> access.explain(action, failure)));
  }

  private int edit(
      Connection store, Folder folder, Function<HoldfastException, CommandFailure> explain) {
    StoredFolders now = new StoredFolders().read(store, folder, 0);
    Set<String> secrets =
        undertaking.preview().reveals() ? Set.of() : now.secrets(store, undertaking.root());
    SortedMap<Octets, StoredValue> shown = now.values();
    shown.keySet().removeIf(key -> secrets.contains(key.toString()));
    String text =
        secrets.isEmpty()
            ? ""
            : "# The keys with secrets are left out, and stay as they are. To edit them, add --reveal.\n";
    try {
      text += new Export(folder.path(), Style.FLAT, Syntax.YAML, false).write(shown);
    } catch (IllegalArgumentException unfit) {
      throw CommandFailure.failed(unfit.getMessage(), "");
    }
    try {
      Path file =
          PlatformFiles.createPrivateTempFile(
              Path.of(System.getProperty("java.io.tmpdir")), "holdfast-", ".yaml");
      Files.writeString(file, text);
      open(file);
      try {
        apply(store, folder, now, secrets, file);
      } catch (HoldfastException failed) {
        throw kept(file, Changes.exceedsTransaction(failed) ? tooMuch() : explain.apply(failed));
      } catch (CommandFailure failed) {
        throw kept(file, failed);
      }
      Files.delete(file);
      return 0;
    } catch (IOException unusable) {
      throw new UncheckedIOException(unusable);
    }
  }

  private void apply(
      Connection store, Folder folder, StoredFolders now, Set<String> secrets, Path file) {
    ImportOptions asWritten =
        new ImportOptions("")
            .withFormat(Format.YAML)
            .withNames(Names.KEYS)
            .withAsWritten(true)
            .withWording(remedy -> Optional.empty())
            .withReplace(true, false)
            .withRoot(undertaking.root().orElse(null));
    ImportPlan edited = ImportedFile.read(file.toString(), folder, asWritten);
    // A secret that the file lacks is not deleted, but the user may have added a line that sets it.
    Set<String> untouched = new HashSet<>(secrets);
    new StoredFolders().changes(edited).all().forEach(one -> untouched.remove(one.key().asUtf8()));
    undertaking.runAtOnce(store, now.without(untouched).changes(edited));
  }

  private static CommandFailure tooMuch() {
    return CommandFailure.failed(
        "the changes do not fit in one transaction (--max-txn-ops,"
            + " --max-request-bytes); nothing was changed",
        "To apply them in several transactions, run holdfast import FOLDER FILE"
            + " --replace, first with --dry-run.");
  }

  /** Adds to a failure where the edits are saved, so that the user need not type them again. */
  private static CommandFailure kept(Path file, CommandFailure failed) {
    return new CommandFailure(
        failed.exitCode(),
        failed.getMessage(),
        (failed.remedy() + " Your edits are saved in " + file + ".").strip());
  }

  private static void open(Path file) throws IOException {
    String editor =
        Stream.of(System.getenv("VISUAL"), System.getenv("EDITOR"))
            .filter(Objects::nonNull)
            .filter(named -> !named.isBlank())
            .findFirst()
            .orElse(ChildProcesses.defaultEditor());
    // Run the editor through a shell, because the variable may also contain options.
    Process process = ChildProcesses.shell(editor, file.toString()).inheritIO().start();
    int code = process.onExit().join().exitValue();
    if (code != 0) {
      throw CommandFailure.failed(
          "the editor " + editor + " exited with code " + code + "; nothing was changed",
          "Your edits are saved in "
              + file
              + ". To use another editor: EDITOR=nano holdfast edit ...");
    }
  }
}
