package io.holdfast.server.mvcc;

import io.holdfast.server.mvcc.index.KeyVersion;
import java.util.Objects;
import java.util.Optional;

/**
 * One change of one key. A delete carries only the key and the revision that deleted it.
 *
 * <p>Safe to share between threads.
 */
public final class Event {
  /** The objects of an event beside its bytes; also more than its other fields take on the wire. */
  private static final int OVERHEAD_BYTES = 128;

  private final EventType type;
  private final KeyValue keyValue;

  /** Where what was before can be found: an MvccStore, a KeyVersion, a KeyValue, or null. */
  private final Object previous;

  private final byte[] previousValue;
  private volatile byte[] encoded;

  /**
   * What an event has replaced, without its value.
   *
   * @param sizeBytes of its key and its value as it was written
   */
  public record Replaced(long sizeBytes, long leaseId) {
    static Replaced of(KeyValue pair) {
      return new Replaced((long) pair.key().length + pair.value().length, pair.leaseId());
    }
  }

  /** An event on a key that did not exist before. */
  Event(EventType type, KeyValue keyValue) {
    this(type, keyValue, null, null);
  }

  /** An event that looks up in the store what was before. */
  Event(EventType type, KeyValue keyValue, MvccStore store) {
    this(type, keyValue, store, null);
  }

  /** An event that replaced a version whose value is at hand. */
  Event(EventType type, KeyValue keyValue, KeyVersion previous, byte[] previousValue) {
    this(type, keyValue, (Object) previous, previousValue);
  }

  private Event(EventType type, KeyValue keyValue, Object previous, byte[] previousValue) {
    this.type = Objects.requireNonNull(type, "type");
    this.keyValue = Objects.requireNonNull(keyValue, "keyValue");
    this.previous = previous;
    this.previousValue = previousValue;
  }

  /** An event on a key that did not exist before. */
  public static Event of(EventType type, KeyValue keyValue) {
    return new Event(type, keyValue);
  }

  /** An event that knows what it replaced. */
  public static Event of(EventType type, KeyValue keyValue, KeyValue previous) {
    return new Event(type, keyValue, previous, null);
  }

  /** The same change with empty values, before and after. Reads nothing from the store. */
  public Event withoutValues() {
    Object before = previous instanceof KeyValue pair ? pair.withoutValue() : previous;
    return new Event(type, keyValue.withoutValue(), before, KeyValue.NO_VALUE);
  }

  public EventType type() {
    return type;
  }

  public KeyValue keyValue() {
    return keyValue;
  }

  /** What it holds in memory, about: the previous value too, where that is at hand. */
  public long sizeBytes() {
    long bytes = (long) OVERHEAD_BYTES + keyValue.key().length + keyValue.value().length;
    if (previous instanceof KeyValue pair) {
      return bytes + pair.key().length + pair.value().length;
    }
    return previousValue == null ? bytes : bytes + keyValue.key().length + previousValue.length;
  }

  /** Whether {@link #previous} reads from the store file, and so has an unknown size. */
  public boolean isPreviousInStore() {
    return previous instanceof MvccStore;
  }

  /** Whether this put gave the key a new life. */
  public boolean isCreate() {
    return type == EventType.PUT && keyValue.createRevision() == keyValue.modRevision();
  }

  /**
   * What the key was before this revision, read from the store at this call if need be; empty when
   * it did not exist or has been compacted since. Any thread.
   *
   * @throws io.holdfast.server.backend.CorruptRecordException when its record is damaged
   */
  public Optional<KeyValue> previous() {
    if (previous instanceof KeyVersion version) {
      return Optional.of(KeyValue.of(version, previousValue));
    }
    if (previous instanceof MvccStore store) {
      return Optional.ofNullable(store.versionAtOrNull(keyValue.key(), keyValue.modRevision() - 1))
          .map(pair -> previousValue == null ? pair : pair.withoutValue());
    }
    return Optional.ofNullable((KeyValue) previous);
  }

  /** As {@link #previous}, but decrypts nothing: for the thread that applies entries. */
  public Optional<Replaced> replaced() {
    return previous instanceof MvccStore store
        ? store.replacedBy(keyValue.key(), keyValue.modRevision())
        : previous().map(Replaced::of);
  }

  /**
   * What {@link #keepEncoded} last kept, empty before: an event goes to many watchers, and is
   * encoded once. Read only.
   */
  public Optional<byte[]> encoded() {
    return Optional.ofNullable(encoded);
  }

  /** Keeps this event as it goes over the wire. Racing writers must keep equal bytes. */
  public void keepEncoded(byte[] bytes) {
    encoded = bytes;
  }

  @Override
  public String toString() {
    return type + " " + keyValue;
  }
}
