package io.holdfast.server.backupfile.archive;

import io.holdfast.server.raft.log.Entry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;

/**
 * The queue of applied log entries that wait to be written to the WAL archive. The Raft loop adds
 * to it and never blocks: if the queue grows too large, it stops accepting entries, and archiving
 * must resume from a new base snapshot. Thread-safe.
 */
public final class PendingEntries {
  private static final int PIECE_BYTES = 4 << 20;

  /** The heap overhead of one queued entry, beyond its data. */
  private static final int ENTRY_OVERHEAD_BYTES = 96;

  private final long bytesMax;
  private final Position start;
  private final Queue<ArchivedEntry> entries = new ArrayDeque<>();
  private Position reached;
  private long bytes;
  private Optional<String> ended = Optional.empty();

  /** The log entries for one archive file, and the position at which that file ends. */
  record Batch(List<ArchivedEntry> entries, Position end) {}

  /**
   * Creates an empty queue.
   *
   * @param start the log position of the base snapshot that the entries follow
   */
  public PendingEntries(Position start, long bytesMax) {
    this.start = start;
    this.reached = start;

    this.bytesMax = bytesMax;
  }

  /**
   * Queues an applied Raft log entry for the WAL archive. If the queue has grown too large, the
   * entry is dropped, as are all later ones.
   *
   * @param revision the store's revision after the entry
   * @param millis when the entry was applied, in epoch milliseconds
   */
  public synchronized void add(Entry entry, long revision, long millis) {
    if (bytes > bytesMax) {
      end("more than " + bytesMax + " bytes of entries were waiting to be archived");
    }
    if (ended.isEmpty()) {
      ArchivedEntry archived =
          new ArchivedEntry(entry, revision, Math.max(reached.millis(), millis));
      entries.add(archived);
      bytes += size(archived);
      reached = archived.position();
    }
  }

  /** Records that no further entry was committed up to a wall-clock time. */
  public synchronized void advanceTo(long millis) {
    if (ended.isEmpty() && millis > reached.millis()) {
      reached = reached.at(millis);
    }
  }

  /**
   * Stops accepting entries; those in the queue can still be written. Only the first reason is
   * kept.
   */
  public synchronized void end(String reason) {
    if (ended.isEmpty()) {
      ended = Optional.of(reason);
    }
  }

  /** Returns why the queue stopped accepting entries, or empty if it still accepts them. */
  public synchronized Optional<String> ended() {
    return ended;
  }

  public synchronized long bytes() {
    return bytes;
  }

  /**
   * Returns whether the queue is so large that it should be archived before {@code
   * --archive-interval} has passed.
   */
  public synchronized boolean isUrgent() {
    return bytes >= Math.min(PIECE_BYTES, bytesMax / 2);
  }

  public Position start() {
    return start;
  }

  synchronized Position reached() {
    return reached;
  }

  synchronized Batch take() {
    List<ArchivedEntry> taken = new ArrayList<>();
    long before = bytes;
    while (!entries.isEmpty() && before - bytes < PIECE_BYTES) {
      bytes -= size(entries.element());
      taken.add(entries.remove());
    }
    return new Batch(taken, entries.isEmpty() ? reached : taken.get(taken.size() - 1).position());
  }

  private static int size(ArchivedEntry archived) {
    return archived.entry().data().length + ENTRY_OVERHEAD_BYTES;
  }
}
