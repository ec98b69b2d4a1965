package io.holdfast.server.cli.content;

import io.holdfast.server.cli.Output;
import io.holdfast.server.cli.access.ConnectionOptions;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast export}: the keys of a folder as a file. */
@Command(
    name = "export",
    description = "Print the keys of a folder as a file.",
    footer = {
      "",
      "Examples:",
      "  holdfast export config/shop > shop.yaml",
      "  holdfast export config/shop --format properties",
      "  holdfast export \"\" --rev 120000                  everything, as it was"
    })
public final class ExportCommand implements Callable<Integer> {
  @Mixin private ConnectionOptions connection;

  @Parameters(
      paramLabel = "FOLDER",
      description = "What keys begin with, up to a slash; \"\" for every key.")
  private String folder;

  @Option(
      names = {"-o", "--format"},
      paramLabel = "form",
      defaultValue = "yaml",
      description = "${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
  private KeyFile form;

  @Option(
      names = "--rev",
      paramLabel = "revision",
      defaultValue = "0",
      description = "As of this revision; 0 for now.")
  private long revision;

  @Override
  public Integer call() {
    Folder wanted = Folder.of(folder);
    return connection
        .access()
        .use(
            wanted.action("read", "read"),
            store -> {
              Output.print(form.write(wanted, wanted.read(store, revision)));
              return 0;
            });
  }
}
