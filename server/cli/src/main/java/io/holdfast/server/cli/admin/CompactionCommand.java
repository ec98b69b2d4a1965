package io.holdfast.server.cli.admin;

import io.holdfast.driver.Connection;
import io.holdfast.driver.admin.Administration;
import io.holdfast.server.cli.access.Action;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast compaction}: discards the history before a revision. */
@Command(
    name = "compaction",
    aliases = "compact",
    description = "Discard the history before a revision.",
    footer = {
      "",
      "Examples:",
      "  holdfast compaction 120000",
      "",
      "Current values are not affected. `endpoint status -w json` shows the current"
          + " revision. Members compact automatically when the store is nearly full, or as"
          + " --auto-compaction-retention says."
    })
public final class CompactionCommand implements Callable<Integer> {
  @Mixin private StoreOptions store;

  @Parameters(paramLabel = "REVISION", description = "The oldest revision to keep.")
  private long revision;

  @Option(
      names = "--physical",
      description = "Wait until the contacted member has removed the compacted records.")
  private boolean physical;

  @Override
  public Integer call() {
    return store.use(
        Action.ofRoot("compact", "the history before revision " + revision),
        connection -> {
          compact(connection);
          return CommandOutput.line("compacted revision " + revision, Map.of("revision", revision));
        });
  }

  private void compact(Connection connection) {
    if (physical) {
      Administration.of(connection).maintenance().compact(revision);
    } else {
      connection.compact(revision);
    }
  }
}
