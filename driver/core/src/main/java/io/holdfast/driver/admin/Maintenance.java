package io.holdfast.driver.admin;

import io.holdfast.driver.HoldfastException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;

/**
 * Status and maintenance operations for individual members and the whole cluster.
 *
 * <p>An {@code endpoint} is {@code host:port} or one of {@link Member#clientUrls()}. It need not be
 * an endpoint of the connection, but it receives the same user, password and certificate, and the
 * same settings apply. Only that member is contacted, without retries: a call fails as soon as the
 * member is known to be unreachable.
 */
public interface Maintenance {
  /** Returns the status of one member. Does not require a quorum. */
  MemberStatus status(String endpoint);

  /**
   * Returns a hash of one member's keys and their history up to {@code revision}. Members with the
   * same history and the same compactions have the same hash.
   *
   * @param revision the last revision to include; 0 for the member's latest
   */
  HistoryHash hash(String endpoint, long revision);

  /**
   * Releases unused space in one member's files to the file system. An etcd member serves no
   * requests meanwhile, so defragment one member at a time, the leader last.
   *
   * <p>Waits without a timeout. Closing the connection or interrupting the thread ends the wait,
   * but not the defragmentation. Idempotent.
   */
  void defragment(String endpoint);

  /**
   * Erases removed values, and the plaintext of encrypted ones, from one member's files while it
   * serves requests. If earlier versions of encrypted keys are unencrypted, the cluster's history
   * is first compacted past them. Requires root.
   *
   * <p>Waits without a timeout, like {@link #defragment}. Idempotent.
   *
   * @throws HoldfastException with state {@code 0A000} on etcd
   */
  Erasure erase(String endpoint);

  /**
   * Writes a snapshot of one member's entire store to {@code target}, which stays open. The
   * snapshot contains every key and all password hashes.
   *
   * <p>Has no timeout, and reads no faster than {@code target} accepts data. The snapshot is
   * complete and its checksum verified only when this method returns; discard it after a failure.
   *
   * @return the number of bytes written
   * @throws io.holdfast.driver.HoldfastException with state {@code XX001} if the snapshot was
   *     corrupted in transit
   * @throws IOException if {@code target} cannot be written
   */
  long snapshot(String endpoint, OutputStream target) throws IOException;

  /**
   * Like {@link #snapshot(String, OutputStream)}, but writes a file that only its owner can read.
   * The file is created or replaced only once the snapshot is complete, verified and synced.
   *
   * @return the size of the file
   * @throws IOException if the file cannot be written
   */
  long snapshot(String endpoint, Path file) throws IOException;

  /** Returns the active alarms, if any. */
  List<Alarm> alarms();

  /** Disarms an alarm. Fix its cause first: the store does not check that. Idempotent. */
  void disarm(Alarm alarm);

  /**
   * Compacts history below {@code revision}, like {@link io.holdfast.driver.Connection#compact},
   * and waits until the responding member has physically removed the records.
   */
  void compact(long revision);
}
