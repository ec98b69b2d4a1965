package io.holdfast.server.apply;

import io.holdfast.server.mvcc.CommittedRevision;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.raft.log.Entry;
import java.util.List;

/** Follows the applier, on the loop thread; must be short. */
@FunctionalInterface
public interface AppliedListener {
  /**
   * Entries have been applied and their requests answered. Also called inside a batch before a
   * compaction, so that what happened before it can be told in full.
   *
   * @param committed the revisions that came of them, in order; not to be kept as a list
   */
  void batchApplied(List<CommittedRevision> committed);

  /**
   * History is about to be compacted, after {@link #batchApplied}: whoever still has changes of
   * before to tell does so now.
   */
  default void compacting() {}

  /** A command is about to be executed, or refused. Other threads can read its effect at once. */
  default void executing(Command command) {}

  /** One entry has been applied, and has left the store at this revision. */
  default void entryApplied(Entry entry, long revision) {}

  /** A snapshot has replaced the whole state; the store of before must not be read any more. */
  default void stateReplaced(MvccStore store) {}

  /**
   * The membership is another, or members have told their names; the requests for it are answered
   * afterwards.
   */
  default void membershipApplied(Membership membership) {}
}
