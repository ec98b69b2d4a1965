package io.holdfast.driver.internal;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.RangeResult;
import io.holdfast.driver.WatchEvent;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.WatchResync;
import io.holdfast.driver.internal.wire.Changes;
import io.holdfast.driver.internal.wire.Digest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The keys that a watch knows to exist. After a gap they tell what has happened meanwhile: a key
 * that a listing does not show any more must have been deleted. And they tell a store from another
 * one that has the same ids and as many revisions. Keeps no values, and at most a fixed number of
 * keys. Not thread-safe.
 */
final class KnownKeys {
  static final int KEYS_MAX = 1_000_000;

  private final WatchRequest request;
  // A watch that is not told of puts, or of deletions, cannot keep its knowledge up to date.
  private final boolean toldEverything;
  private final KeyTraces keys = new KeyTraces(KEYS_MAX);
  private boolean complete;

  KnownKeys(WatchRequest request) {
    this.request = request;
    this.toldEverything = !request.ignorePuts() && !request.ignoreDeletes();
  }

  void note(Changes changes) {
    for (int index = 0; index < changes.size(); index++) {
      WatchEvent event = changes.events().get(index);
      KeyValue keyValue = event.keyValue();
      if (event.type() == WatchEvent.Type.DELETE) {
        keys.remove(keyValue.key());
      } else if (toldEverything && keyValue.version() == 1) {
        complete &= keys.putNew(keyValue.key(), keyValue.modRevision(), changes.digest(index));
      } else {
        complete &= keys.put(keyValue.key(), keyValue.modRevision(), changes.digest(index));
      }
    }
  }

  /**
   * Compares a listing with what was known, and knows the listing from now on.
   *
   * @param revision the revision of the listing
   * @param nextRevision changes before this revision were delivered already
   * @param storeReplaced whether the listing is from another store, where everything is news
   */
  WatchResync resync(
      long revision,
      long nextRevision,
      boolean initial,
      boolean storeReplaced,
      List<KeyValue> listing) {
    List<WatchEvent> differences = new ArrayList<>();
    Set<Bytes> listed = new HashSet<>();
    for (KeyValue keyValue : listing) {
      listed.add(keyValue.key());
      boolean news = storeReplaced || isNews(keyValue, nextRevision);
      if (news && !request.ignorePuts()) {
        differences.add(new WatchEvent(WatchEvent.Type.PUT, keyValue, Optional.empty()));
      }
    }
    for (int number = 0; number < keys.size(); number++) {
      Bytes key = keys.key(number);
      if (!listed.contains(key) && !request.ignoreDeletes()) {
        KeyValue gone = new KeyValue(key, Bytes.EMPTY, 0, revision, 0, 0);
        differences.add(new WatchEvent(WatchEvent.Type.DELETE, gone, Optional.empty()));
      }
    }
    boolean knewAll = complete || initial;
    keys.clear();
    complete = toldEverything;
    for (KeyValue keyValue : listing) {
      complete &= keys.putNew(keyValue.key(), keyValue.modRevision(), Digest.of(keyValue));
    }
    return new WatchResync(revision, initial, listing, differences, knewAll, storeReplaced);
  }

  /** A restored store may hold a key as it was long ago: its revision alone does not tell. */
  private boolean isNews(KeyValue keyValue, long nextRevision) {
    int known = toldEverything ? keys.find(keyValue.key()) : -1;
    return known < 0
        ? complete || keyValue.modRevision() >= nextRevision
        : !isKnown(keyValue, known);
  }

  private boolean isKnown(KeyValue keyValue, int number) {
    return keys.is(number, keyValue.modRevision(), Digest.of(keyValue));
  }

  /**
   * The part of the range to read in order to recognise the store: all of it if it fits one page,
   * otherwise from the key on that was changed last.
   */
  KeyRange sample(KeyRange range, int pageSize) {
    int count = 0;
    int latest = -1;
    for (int number = 0; number < keys.size(); number++) {
      if (range.contains(keys.key(number))) {
        count++;
        latest = latest < 0 || keys.revision(number) > keys.revision(latest) ? number : latest;
      }
    }
    return count < pageSize || range.isSingle()
        ? range
        : KeyRange.of(keys.key(latest), range.rangeEnd());
  }

  /**
   * Whether a listing of the present state cannot be from the same store: it has a key whose last
   * change lies among the revisions delivered, and was not delivered so. Needs no history.
   */
  boolean contradict(List<KeyValue> listing, long nextRevision) {
    return toldEverything
        && listing.stream()
            .anyMatch(found -> found.modRevision() < nextRevision && isNews(found, nextRevision));
  }

  /** Whether a sample, read as of the last revision delivered, cannot be from the same store. */
  boolean contradict(KeyRange sample, RangeResult found) {
    if (!toldEverything) {
      return false;
    }
    Set<Bytes> listed = new HashSet<>();
    for (KeyValue keyValue : found.keyValues()) {
      listed.add(keyValue.key());
      int known = keys.find(keyValue.key());
      if (known < 0 ? complete : !isKnown(keyValue, known)) {
        return true;
      }
    }
    KeyRange read =
        found.more() && !listed.isEmpty()
            ? KeyRange.of(sample.key(), found.keyValues().get(found.keyValues().size() - 1).key())
            : sample;
    return IntStream.range(0, keys.size())
        .mapToObj(keys::key)
        .anyMatch(key -> read.contains(key) && !listed.contains(key));
  }
}
