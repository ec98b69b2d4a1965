package io.holdfast.server.cli.content;

import io.holdfast.driver.Bytes;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.ConnectionOptions;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast import}: puts what a file says into a folder. */
@Command(
    name = "import",
    description = "Put what a file says into a folder, and show what that changes.",
    footer = {
      "",
      "Examples:",
      "  holdfast import config/shop shop.yaml --dry-run",
      "  holdfast import config/shop application.properties",
      "  holdfast import config/shop shop.yaml --replace      what the file lacks is deleted",
      "",
      "Names that are nested in YAML or JSON are joined by slashes. More than 64 keys, or 1 MiB, change in",
      "several transactions. None is overwritten that somebody else has changed meanwhile."
    })
public final class ImportCommand implements Callable<Integer> {
  @Mixin private ConnectionOptions connection;
  @Mixin private Undertaking undertaking;

  @Parameters(
      index = "0",
      paramLabel = "FOLDER",
      description = "What the keys are to begin with; a slash is added.")
  private String folder;

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description = "YAML, JSON or properties, as its ending says; - for standard input.")
  private String file;

  @Option(
      names = {"-o", "--format"},
      paramLabel = "form",
      description = "${COMPLETION-CANDIDATES}, whatever the file's ending says.")
  private KeyFile form;

  @Option(names = "--replace", description = "Delete the folder's keys that the file lacks.")
  private boolean replace;

  @Override
  public Integer call() {
    Folder target = Folder.of(folder);
    // First, since standard input may begin with the password.
    Access access = connection.access();
    SortedMap<Bytes, Held> wanted = KeyFile.read(file, Optional.ofNullable(form));
    return undertaking.runInSteps(
        access,
        target.action("write", "readwrite"),
        store -> {
          SortedMap<Bytes, Held> now = target.read(store, 0);
          Held.keepTypes(now, wanted);
          return Changes.between(target, now, wanted, replace);
        });
  }
}
