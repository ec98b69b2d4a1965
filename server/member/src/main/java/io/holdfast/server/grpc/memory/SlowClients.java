package io.holdfast.server.grpc.memory;

import io.holdfast.server.logging.SparseLog;
import io.holdfast.server.memory.MemoryBudget;

/** Logs the clients that are dropped because they hold memory and make no progress. */
public final class SlowClients {
  private static final SparseLog LOG = SparseLog.of(System.getLogger(SlowClients.class.getName()));

  private SlowClients() {}

  /** Logs a dropped client, at most once a second. */
  public static void dropped(Object client, long bytes) {
    LOG.say(
        () ->
            "dropped a stream of client "
                + client
                + ": it held "
                + bytes
                + " bytes and did not read or send for "
                + MemoryBudget.STALL_TIME.toSeconds()
                + " s while memory was short");
  }
}
