package io.holdfast.driver.admin;

import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;

/**
 * The state and upkeep of single members, and what concerns all of them.
 *
 * <p>An {@code endpoint} is {@code host:port}, or one of {@link Member#clientUrls()}. It need not
 * be among the connection's own, and is reached with the same settings: user, password and
 * certificate go there too. That member alone is asked, once: a call fails as soon as it is known
 * that the member does not answer.
 */
public interface Maintenance {
  /** How one member is doing; answered without a quorum, too. */
  MemberStatus status(String endpoint);

  /**
   * A hash of one member's keys and their history up to {@code revision}. Members with the same
   * history and the same compactions have the same hash.
   *
   * @param revision the last revision to include; 0 for the member's latest
   */
  HistoryHash hash(String endpoint, long revision);

  /**
   * Gives unused space of one member's files back to the file system. On etcd the member serves
   * nobody meanwhile: take one after the other, the leader last.
   *
   * <p>Waits for as long as it takes; closing the connection or interrupting the thread ends the
   * wait, not the work. Repeatable.
   */
  void defragment(String endpoint);

  /**
   * Writes a copy of the whole store, as one member has it, to {@code target}, which stays open.
   * The copy holds every key and the hashes of all passwords.
   *
   * <p>Takes as long as it takes, and reads no faster than {@code target} is written. Only once it
   * returns is the copy whole and its checksum right; whatever was written before a failure is of
   * no use.
   *
   * @return how many bytes were written
   * @throws io.holdfast.driver.HoldfastException with state {@code XX001} if the copy was damaged
   *     on its way
   * @throws IOException if {@code target} cannot be written
   */
  long snapshot(String endpoint, OutputStream target) throws IOException;

  /**
   * Like {@link #snapshot(String, OutputStream)}, into a file, which appears or is replaced only
   * when the copy is whole, checked and on the disk. Only its owner may read it.
   *
   * @return the size of the file
   * @throws IOException if the file cannot be written
   */
  long snapshot(String endpoint, Path file) throws IOException;

  /** The alarms that are raised; empty when all is well. */
  List<Alarm> alarms();

  /**
   * Takes an alarm back, once its reason is gone: the store does not look whether it is.
   * Repeatable.
   */
  void disarm(Alarm alarm);

  /**
   * Removes history below {@code revision}, as {@link io.holdfast.driver.Connection#compact} does,
   * and waits until the member that answers has given the records up.
   *
   * @throws HoldfastException with state {@code 0A000} if the driver cannot wait for it
   */
  default void compact(long revision) {
    throw new HoldfastException(
        ErrorState.NOT_SUPPORTED,
        getClass().getName() + " does not support waiting for a compaction");
  }
}
