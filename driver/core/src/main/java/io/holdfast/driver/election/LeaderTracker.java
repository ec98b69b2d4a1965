package io.holdfast.driver.election;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchEvent;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchResync;
import io.holdfast.driver.shared.internal.Contenders;
import io.holdfast.driver.shared.internal.ManualLeaderListener;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Tracks the candidates of an election, and notifies a listener when the leader changes. */
final class LeaderTracker implements WatchListener {
  private final String name;
  private final LeaderListener listener;
  private final Map<Bytes, KeyValue> candidates = new HashMap<>();
  private Optional<Leader> told = Optional.empty();
  private boolean listed;

  LeaderTracker(String name, LeaderListener listener) {
    this.name = name;
    this.listener = listener;
  }

  @Override
  public void onEvents(WatchBatch batch) {
    long revision = 0;
    for (WatchEvent event : batch.events()) {
      KeyValue changed = event.keyValue();
      // Notify the listener only after all events of a revision are applied. They are one atomic
      // change, so a leader computed halfway through may never have existed.
      if (revision != 0 && changed.modRevision() != revision) {
        tellIfChanged();
      }
      revision = changed.modRevision();
      if (event.type() == WatchEvent.Type.DELETE) {
        candidates.remove(changed.key());
      } else {
        candidates.put(changed.key(), changed);
      }
    }
    tellIfChanged();
  }

  @Override
  public void onResync(WatchResync resync) {
    candidates.clear();
    resync.keyValues().forEach(found -> candidates.put(found.key(), found));
    if (!listed) {
      listed = true;
      told = leader();
      listener.onLeader(told);
    } else {
      tellIfChanged();
    }
  }

  private void tellIfChanged() {
    Optional<Leader> now = leader();
    if (!now.equals(told)) {
      told = now;
      listener.onLeader(now);
    }
  }

  private Optional<Leader> leader() {
    Optional<Leader> elected = oldest(found -> Contenders.isOfElection(name, found));
    return elected.isEmpty() && listener instanceof ManualLeaderListener
        ? oldest(Contenders::isData)
        : elected;
  }

  private Optional<Leader> oldest(Predicate<KeyValue> counts) {
    return candidates.values().stream()
        .filter(counts)
        .min(Comparator.comparingLong(KeyValue::createRevision))
        .map(Leader::new);
  }

  @Override
  public void onClosed(Optional<Throwable> cause) {
    listener.onClosed(cause);
  }
}
