package io.holdfast.driver.internal;

import io.holdfast.api.etcdserverpb.ResponseHeader;
import io.holdfast.driver.Consistency;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.internal.wire.Page;

/**
 * What a watch remembers of its store, to notice when another one answers at the same addresses.
 *
 * <p>Another cluster id settles it, but the same id proves little: it is made of addresses and a
 * token, so a store that was wiped or restored where it stood has it again. Its revisions may have
 * gone back, which is visible at once, or may have passed the old ones meanwhile; then only its
 * keys tell. So after every interruption the store is asked for the keys as of the last revision
 * delivered. The answer comes from a quorum: a member that lags must not look like another store.
 * Not thread-safe.
 */
final class KnownStore {
  private final KnownKeys keys;
  private final int pageSize;
  private long clusterId;
  private long revision;

  KnownStore(KnownKeys keys, int pageSize) {
    this.keys = keys;
    this.pageSize = pageSize;
  }

  /** Whether an answer is from a cluster of another id. */
  boolean isOther(ResponseHeader header) {
    return isOther(header.getClusterId());
  }

  boolean isOther(long answeringId) {
    return clusterId != 0 && answeringId != 0 && answeringId != clusterId;
  }

  void note(ResponseHeader header) {
    note(header.getClusterId(), Math.max(revision, header.getRevision()));
  }

  /** Takes note of a listing, which may be the first answer of another store. */
  void note(long listedId, long listedRevision) {
    clusterId = listedId == 0 ? clusterId : listedId;
    revision = listedRevision;
  }

  /** Whether anything is known that another store could contradict. */
  boolean isKnown() {
    return revision > 0;
  }

  /** Asks for what this store must hold if it is the same one. */
  RangeRequest question(KeyRange range, long nextRevision) {
    return RangeRequest.of(keys.sample(range, pageSize))
        .atRevision(Math.min(nextRevision - 1, revision))
        .limit(pageSize)
        .consistency(Consistency.LINEARIZABLE);
  }

  /**
   * Fails if the history begins with a revision: some versions of etcd have forgotten what was
   * deleted there, and do not say so.
   */
  static RangeRequest historyBefore(KeyRange range, long revision) {
    return RangeRequest.of(range)
        .atRevision(revision - 1)
        .limit(1)
        .keysOnly()
        .consistency(Consistency.LINEARIZABLE);
  }

  /** Whether a listing of the present state cannot be from the same store. */
  boolean isContradictedBy(PagedRange listing) {
    return isOther(listing.clusterId()) || listing.revision() < revision;
  }

  /** Whether the answer to the question cannot be from the same store. */
  boolean isContradictedBy(KeyRange sample, Page answer) {
    return isOther(answer.clusterId())
        || answer.result().revision() < revision
        || keys.contradict(sample, answer.result());
  }
}
