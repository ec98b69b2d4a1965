package io.holdfast.server.mvcc;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Remembers the most recent {@code HashKV} results that clients were given. Thread-safe.
 *
 * <p>A client may ask for the hash of a revision again after a compaction at that revision. By then
 * some of the hashed records are gone, so the same hash can only come from memory. etcd computes
 * and keeps it during each compaction. Holdfast's compaction does not read the history, so only
 * hashes that a client requested earlier are known.
 */
final class ReportedHashes {
  static final int REVISIONS_MAX = 1024;

  /** The hashes by revision, in order of last use. */
  private final Map<Long, HashKv> byRevision = new LinkedHashMap<>(16, 0.75f, true);

  /**
   * Remembers a hash. One at the store's compaction revision is skipped, because it can still be
   * recomputed.
   */
  synchronized void add(HashKv hash) {
    if (hash.hashRevision() == hash.compactRevision()) {
      return;
    }
    byRevision.put(hash.hashRevision(), hash);
    if (byRevision.size() > REVISIONS_MAX) {
      byRevision.remove(byRevision.keySet().iterator().next());
    }
  }

  /**
   * Returns the hash that a client was given for a revision before the store was compacted at that
   * revision, if it is still remembered.
   */
  synchronized Optional<HashKv> beforeCompactionAt(long revision) {
    return Optional.ofNullable(byRevision.get(revision));
  }
}
