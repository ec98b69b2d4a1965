package io.holdfast.driver.lock;

import io.holdfast.driver.KeyValue;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchEvent;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchResync;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * What clients say they held, beside what the store says of their keys, and whether both together
 * may be. All comparisons are of the store's revisions, so no clock is trusted.
 */
final class RealLockHistory implements WatchListener {
  /**
   * A hold as its client was given it.
   *
   * @param since a revision at which the lock was already held
   */
  private record Held(long token, long since, boolean shared) {}

  private record Write(long revision, long token) {}

  static final String WRITTEN = "/written";
  static final String END = "/end";

  private final int sharedMax;
  private final List<Held> holds = new ArrayList<>();
  private final List<Write> writes = new ArrayList<>();
  private final Map<String, Long> createdByKey = new HashMap<>();
  private final Map<Long, Long> deletedByCreated = new HashMap<>();
  private final CountDownLatch ended = new CountDownLatch(1);
  private long largestAccepted;
  private int refused;

  /**
   * An empty history.
   *
   * @param sharedMax how many may share a hold at a time
   */
  RealLockHistory(int sharedMax) {
    this.sharedMax = sharedMax;
  }

  synchronized void held(Hold hold, boolean shared) {
    holds.add(new Held(hold.fencingToken(), ((LeasedHold) hold).since(), shared));
  }

  /** A resource outside of the store: it refuses smaller tokens than it has seen. */
  synchronized boolean register(long token) {
    if (token < largestAccepted) {
      refused++;
      return false;
    }
    largestAccepted = token;
    return true;
  }

  synchronized int holdCount() {
    return holds.size();
  }

  synchronized int refusedCount() {
    return refused;
  }

  @Override
  public synchronized void onEvents(WatchBatch batch) {
    for (WatchEvent event : batch.events()) {
      KeyValue changed = event.keyValue();
      String key = changed.key().asUtf8();
      if (event.type() == WatchEvent.Type.DELETE) {
        deletedByCreated.put(createdByKey.remove(key), changed.modRevision());
      } else if (key.endsWith(WRITTEN)) {
        writes.add(new Write(changed.modRevision(), Long.parseLong(changed.value().asUtf8())));
      } else if (key.endsWith(END)) {
        ended.countDown();
      } else if (ended.getCount() > 0) {
        createdByKey.put(key, changed.createRevision());
      }
    }
  }

  @Override
  public void onResync(WatchResync resync) {
    throw new IllegalStateException("the history has a gap");
  }

  /** Judges the history once the store has told all of it. */
  void check() throws InterruptedException {
    if (!ended.await(RealLine.PATIENCE_SECONDS, TimeUnit.SECONDS)) {
      throw new AssertionError("the store does not tell its history");
    }
    judge();
  }

  private synchronized void judge() {
    verify(createdByKey.isEmpty(), "keys stayed behind: " + createdByKey);
    long tokens = holds.stream().map(Held::token).distinct().count();
    verify(tokens == holds.size(), "one token for two holds");
    for (Held hold : holds) {
      verify(deletedByCreated.containsKey(hold.token()), hold + " never had a key");
      verify(hold.since() < end(hold), hold + " was given when its key was gone");
      // Whoever else held at the moment in which this one began.
      List<Held> beside =
          holds.stream()
              .filter(other -> other.since() <= hold.since() && hold.since() < end(other))
              .toList();
      boolean allShare = beside.stream().allMatch(Held::shared);
      verify(beside.size() <= (allShare ? sharedMax : 1), "held at one time: " + beside);
    }
    long newest = 0;
    for (Write write : writes) {
      verify(write.token() >= newest, "an old token wrote after a newer one: " + write);
      verify(write.revision() < deletedByCreated.get(write.token()), write + " without its lock");
      newest = write.token();
    }
  }

  private long end(Held hold) {
    return deletedByCreated.get(hold.token());
  }

  private void verify(boolean condition, String failure) {
    if (!condition) {
      throw new AssertionError(
          failure + "\nholds " + holds + "\ndeletions " + deletedByCreated + "\nwrites " + writes);
    }
  }
}
