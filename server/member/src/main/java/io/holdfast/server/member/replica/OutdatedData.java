package io.holdfast.server.member.replica;

import io.holdfast.server.disk.Disk;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.node.port.FatalHandler;
import io.holdfast.server.raft.RaftInvariantError;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Turns the Raft invariant violations that an outdated copy of a data directory causes into error
 * messages with the cause and the remedy.
 */
public record OutdatedData(MemberConfig config, Disk disk, FatalHandler exit)
    implements FatalHandler {
  /** This empty file in the data directory tells {@code doctor} why the member last stopped. */
  public static final String MARKER = "member/outdated";

  /**
   * Creates the handler, and deletes any {@link #MARKER} file with which an earlier run reported
   * outdated data. That report need not apply to this run, because the member may be able to catch
   * up under another leader.
   */
  static OutdatedData atStart(MemberConfig config, Disk disk, FatalHandler exit) {
    Path marker = config.dataDirectory().resolve(MARKER);
    try {
      if (disk.exists(marker)) {
        disk.delete(marker);
      }
    } catch (IOException e) {
      throw new StartupException("cannot delete " + marker + " (" + e + "): check the disk", e);
    }
    return new OutdatedData(config, disk, exit);
  }

  @Override
  public void fail(Throwable cause) {
    exit.fail(cause instanceof RaftInvariantError broken ? explain(broken) : cause);
  }

  private Throwable explain(RaftInvariantError broken) {
    return switch (broken.invariant()) {
      case "durability of acknowledged entries" ->
          marked(new StartupException(ofThisMember(broken)));
      case "log matching", "state machine safety", "election safety" ->
          new StartupException(ofAMajority(broken));
      default -> broken;
    };
  }

  private Throwable marked(Throwable failure) {
    try {
      disk.open(config.dataDirectory().resolve(MARKER), Disk.Mode.CREATE).close();
    } catch (IOException e) {
      failure.addSuppressed(e);
    }
    return failure;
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
                + "`, or see docs/operate/members.md")
        + ". To return the whole cluster to an earlier state, restore a backup";
  }

  private static String ofAMajority(RaftInvariantError broken) {
    return "the members' logs contradict each other ("
        + broken.getMessage()
        + "). This happens if members were started on earlier copies of their data directories, or"
        + " beside one that ran with --force-new-cluster. Stop all members and keep their data."
        + " Then force a new cluster from the member that has the writes you need, or restore a"
        + " backup: see docs/operate/recover.md. If neither happened, report a bug";
  }
}
