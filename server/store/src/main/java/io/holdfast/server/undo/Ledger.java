package io.holdfast.server.undo;

import io.holdfast.server.mvcc.Key;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.function.ToLongFunction;

/**
 * The undo log's statistics for one layer. Changed only by the event loop thread, through {@link
 * Ledgers}.
 */
final class Ledger {
  private static final int BYTES = 7 * Long.BYTES + 1;

  static final Comparator<Ledger> BY_SIZE =
      (one, other) ->
          one.bytes == other.bytes
              ? one.layer.compareTo(other.layer)
              : Long.compare(one.bytes, other.bytes);
  static final Comparator<Ledger> BY_CREATION = orderedBy(ledger -> ledger.created);
  static final Comparator<Ledger> BY_LAST_ENTRY = orderedBy(ledger -> ledger.newestLast);

  final Key layer;
  final long created;

  /** The oldest revision at which the layer can be restored. */
  long floor;

  /** The first and the last revision of the newest entry. */
  long newestFirst;

  long newestLast;

  /**
   * The last revision that changed a value in the layer, as opposed to writing it again unchanged.
   */
  long lastChange;

  long entries;
  long bytes;

  /** Whether keys were deleted since the layer was last seen to have some. */
  boolean mayBeEmpty;

  /**
   * The {@link Account} whose usage of the undo log includes this layer's history, normally that of
   * its application. It is not persisted.
   */
  Account account;

  Ledger(Key layer, long created, long floor) {
    this.layer = layer;
    this.created = created;
    this.floor = floor;
  }

  private static Comparator<Ledger> orderedBy(ToLongFunction<Ledger> figure) {
    return Comparator.comparingLong(figure).thenComparing(ledger -> ledger.layer);
  }

  static Ledger decode(Key layer, byte[] record) {
    ByteBuffer in = ByteBuffer.wrap(record);
    Ledger ledger = new Ledger(layer, in.getLong(), in.getLong());
    ledger.newestFirst = in.getLong();
    ledger.newestLast = in.getLong();
    ledger.lastChange = in.getLong();
    ledger.entries = in.getLong();
    ledger.bytes = in.getLong();
    ledger.mayBeEmpty = in.get() != 0;
    return ledger;
  }

  byte[] encode() {
    return ByteBuffer.allocate(BYTES)
        .putLong(created)
        .putLong(floor)
        .putLong(newestFirst)
        .putLong(newestLast)
        .putLong(lastChange)
        .putLong(entries)
        .putLong(bytes)
        .put((byte) (mayBeEmpty ? 1 : 0))
        .array();
  }
}
