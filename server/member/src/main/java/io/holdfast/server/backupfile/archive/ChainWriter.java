package io.holdfast.server.backupfile.archive;

import io.holdfast.server.backupfile.StateFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;

/**
 * Writes one chain of the WAL archive: a base snapshot, and then numbered files (pieces) with the
 * log entries after it.
 */
public final class ChainWriter {
  private static final int BASE_PART_BYTES = 4 << 20;

  private final ArchiveStore store;
  private final ChainName name;
  private final PendingEntries pending;
  private final Piece first;
  private volatile Piece written;

  /**
   * The log entries whose upload failed. The upload may still have reached the archive, so the
   * retry writes exactly the same file.
   */
  private Optional<PendingEntries.Batch> unconfirmed = Optional.empty();

  public ChainWriter(ArchiveStore store, ChainName name, PendingEntries pending) {
    this.store = store;
    this.name = name;
    this.pending = pending;
    this.first = new Piece(0, pending.start());
    this.written = first;
  }

  public ChainName name() {
    return name;
  }

  public PendingEntries pending() {
    return pending;
  }

  /**
   * Returns the log position up to which entries have been archived. Thread-safe, and does not
   * block.
   */
  public Position written() {
    return written.end();
  }

  /**
   * Writes the base snapshot as files of about 4 MiB, and then an empty log file (piece 0) that
   * marks it as complete. Call it only once.
   */
  public void writeBase(StateFile base, Interlude betweenParts) throws IOException {
    Parts parts = new Parts(betweenParts);
    base.writeTo(parts);
    parts.put();
    put(first, List.of());
  }

  /** Returns whether the file that marks the base snapshot as complete is still in the archive. */
  public boolean isStillThere() throws IOException {
    return store.get(name.text(), first.name()).isPresent();
  }

  /**
   * Writes all pending entries. Thread-safe.
   *
   * @return whether anything was written
   */
  public synchronized boolean flush() throws IOException {
    Position goal = pending.reached();
    long before = written.number();
    while (written().index() < goal.index() || written().millis() < goal.millis()) {
      PendingEntries.Batch batch = unconfirmed.orElseGet(pending::take);
      unconfirmed = Optional.of(batch);
      Piece next = new Piece(written.number() + 1, batch.end());
      put(next, batch.entries());
      written = next;
      unconfirmed = Optional.empty();
    }
    return written.number() > before;
  }

  /** Returns the size of the file of log entries whose upload has failed; 0 if there is none. */
  public synchronized long unconfirmedBytes() throws IOException {
    if (unconfirmed.isEmpty()) {
      return 0;
    }
    Piece next = new Piece(written.number() + 1, unconfirmed.get().end());
    return PieceFormat.encode(name.text(), next, unconfirmed.get().entries()).length;
  }

  private void put(Piece piece, List<ArchivedEntry> entries) throws IOException {
    store.put(name.text(), piece.name(), PieceFormat.encode(name.text(), piece, entries));
  }

  private final class Parts extends OutputStream {
    private final ByteArrayOutputStream part = new ByteArrayOutputStream();
    private final Interlude between;
    private int number;

    Parts(Interlude between) {
      this.between = between;
    }

    @Override
    public void write(int value) {
      part.write(value);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      if (part.size() > 0 && part.size() + length > BASE_PART_BYTES) {
        put();
        between.run();
      }
      part.write(bytes, offset, length);
    }

    void put() throws IOException {
      store.put(name.text(), Chain.basePart(number++), part.toByteArray());
      part.reset();
    }
  }
}
