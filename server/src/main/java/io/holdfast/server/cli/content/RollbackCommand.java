package io.holdfast.server.cli.content;

import io.holdfast.server.cli.access.ConnectionOptions;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast rollback}: makes keys hold again what they held. */
@Command(
    name = "rollback",
    description = "Make a key or a folder what it was at a revision, and show what that changes.",
    footer = {
      "",
      "Examples:",
      "  holdfast rollback config/shop/greeting 120000",
      "  holdfast rollback config/shop/ 120000 --dry-run     with a slash: whatever lies below it",
      "",
      "`history` shows the revisions of a key. Those below the last compaction are gone."
    })
public final class RollbackCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private Undertaking undertaking;

  @Parameters(
      index = "0",
      paramLabel = "KEY",
      description = "The key; one that ends in a slash stands for all below it.")
  private String key;

  @Parameters(index = "1", paramLabel = "REVISION", description = "When it was right.")
  private long revision;

  @Override
  public Integer call() {
    if (revision < 1) {
      throw new ParameterException(spec.commandLine(), "a REVISION is at least 1");
    }
    Folder folder = Folder.orKey(key);
    return undertaking.runInSteps(
        connection.access(),
        folder.action("bring back", "readwrite"),
        store ->
            Changes.between(folder, folder.read(store, 0), folder.read(store, revision), true));
  }
}
