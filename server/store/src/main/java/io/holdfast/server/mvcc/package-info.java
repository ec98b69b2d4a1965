/**
 * The multi-version key space: revisions, the index of keys in memory and its checkpoints, reads,
 * history and compaction. {@link io.holdfast.server.mvcc.MvccStore} is the way in.
 *
 * <p>One thread writes, the loop's; readers are any threads and take no lock.
 */
package io.holdfast.server.mvcc;
