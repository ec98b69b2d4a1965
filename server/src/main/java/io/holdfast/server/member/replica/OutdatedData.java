package io.holdfast.server.member.replica;

import io.holdfast.server.error.StartupException;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.node.port.FatalHandler;
import io.holdfast.server.raft.RaftInvariantError;

/** Explains the Raft invariants that break when an earlier copy of a data directory is used. */
record OutdatedData(MemberConfig config, FatalHandler exit) implements FatalHandler {
  @Override
  public void fail(Throwable cause) {
    exit.fail(cause instanceof RaftInvariantError broken ? explain(broken) : cause);
  }

  private Throwable explain(RaftInvariantError broken) {
    return switch (broken.invariant()) {
      case "durability of acknowledged entries" -> new StartupException(ofThisMember(broken));
      case "log matching", "state machine safety", "election safety" ->
          new StartupException(ofAMajority(broken));
      default -> broken;
    };
  }

  private String ofThisMember(RaftInvariantError broken) {
    return "this member lacks writes that it has acknowledged, so "
        + config.dataDirectory()
        + config.walDirectory().map(wal -> " or " + wal).orElse("")
        + " is an earlier copy, or its disk has lost writes ("
        + broken.getMessage()
        + "). Put the latest directory back, or "
        + (config.statefulSet().isPresent()
            ? "delete this pod and its volume claim, so that it joins as a new member"
            : "move this one away and replace the member: run `holdfast cluster replace "
                + config.name()
                + "`, or see docs/operations/membership.md")
        + ". To return the whole cluster to an earlier state, restore a backup";
  }

  private static String ofAMajority(RaftInvariantError broken) {
    return "the members' logs contradict each other ("
        + broken.getMessage()
        + "). This happens if members were started on earlier copies of their data directories, or"
        + " beside one that ran with --force-new-cluster. Stop all members and keep their data."
        + " Then force a new cluster from the member that has the writes you need, or restore a"
        + " backup: see docs/operations/disaster-recovery.md. If neither happened, report a bug";
  }
}
