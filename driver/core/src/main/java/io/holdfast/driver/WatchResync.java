package io.holdfast.driver;

import java.util.List;

/**
 * The whole state of a watched range, given when its history cannot be told event by event: at the
 * beginning of a listing watch, after a gap that was compacted away, and when another store answers
 * at the same addresses.
 *
 * @param revision the revision of the listing; events after it follow
 * @param initial whether this is the beginning, not a gap
 * @param keyValues every key of the range
 * @param differences what must have happened since the last event, one event per key: puts, then
 *     deletions of keys this watch had seen; intermediate changes are lost
 * @param complete whether {@code differences} holds every deletion. Always so for a watch that
 *     began with a listing; others know only the keys that they have seen
 * @param storeReplaced whether this is another store than before: a new one, or one restored from a
 *     backup. Its revisions have nothing to do with those seen so far and may be lower; {@code
 *     differences} then holds every key of the range
 */
public record WatchResync(
    long revision,
    boolean initial,
    List<KeyValue> keyValues,
    List<WatchEvent> differences,
    boolean complete,
    boolean storeReplaced) {
  /** Takes unmodifiable copies of the lists. */
  public WatchResync {
    keyValues = List.copyOf(keyValues);
    differences = List.copyOf(differences);
  }
}
