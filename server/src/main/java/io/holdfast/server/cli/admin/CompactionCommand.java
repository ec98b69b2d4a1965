package io.holdfast.server.cli.admin;

import io.holdfast.driver.Connection;
import io.holdfast.driver.admin.Administration;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast compaction}: gives up history. */
@Command(
    name = "compaction",
    aliases = "compact",
    description = "Give up the history below a revision; what keys hold now stays.",
    footer = {
      "",
      "Examples:",
      "  holdfast compaction 120000",
      "",
      "`endpoint status` shows the present revision. Members do this by themselves when they are",
      "started with --auto-compaction-retention."
    })
public final class CompactionCommand implements Callable<Integer> {
  @Mixin private StoreOptions store;

  @Parameters(
      paramLabel = "REVISION",
      description = "The first revision that can still be read afterwards.")
  private long revision;

  @Option(
      names = "--physical",
      description = "Wait until the member that is asked has given the records up.")
  private boolean physical;

  @Override
  public Integer call() {
    return store.use(
        "give up",
        "the history below revision " + revision,
        connection -> {
          compact(connection);
          return Answer.line("compacted revision " + revision, Map.of("revision", revision));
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
