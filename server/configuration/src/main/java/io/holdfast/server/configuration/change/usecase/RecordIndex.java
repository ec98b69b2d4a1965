package io.holdfast.server.configuration.change.usecase;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.apply.AppliedListener;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.Summary;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.mvcc.CommittedRevision;
import io.holdfast.server.mvcc.Event;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.MvccStore;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * An in-memory summary of each rollout record, by name and by target, so that no call has to read
 * another application's records. Each summary is small, whatever the record's size. The Raft loop
 * notes which records have changed, and a worker thread reads each of those once.
 */
final class RecordIndex implements AppliedListener {
  private static final KeyRange RECORDS = KeyRange.prefix(RolloutKeys.RECORDS);
  private static final long SUMMARY_BYTES = 500;
  private static final long LAYER_BYTES = 50;

  private final Supplier<MvccStore> store;
  private final NavigableMap<String, Summary> byName = new ConcurrentSkipListMap<>();
  private final NavigableMap<String, Map<String, Summary>> byTarget = new ConcurrentSkipListMap<>();
  private final Map<String, Summary> driven = new ConcurrentSkipListMap<>();
  private final Map<String, Summary> wide = new ConcurrentSkipListMap<>();
  private final Map<String, Summary> deadlines = new ConcurrentSkipListMap<>();
  private final Set<String> changed = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean anyChanged = new AtomicBoolean(true);
  private final AtomicLong heapBytes = new AtomicLong();

  /** The number of changes to records. It stays 0 for a store that has never had a draft. */
  private final AtomicLong changes = new AtomicLong();

  /**
   * The value that the counter {@link #changes} had when the index was last updated. If the counter
   * is higher, some rollout records have yet to be read again.
   */
  private volatile long readChanges;

  /**
   * The last revision that has been searched for writes to rollout records. The names of the
   * written records are collected in {@code changed}.
   */
  private volatile long notedRevision;

  /** The revision up to which the summaries are current. */
  private volatile long revision;

  RecordIndex(Supplier<MvccStore> store) {
    this.store = store;
    this.notedRevision = store.get().currentRevision();
    changes.set(latest().count(RECORDS));
  }

  /** Returns a counter that increases whenever a record may have changed. */
  long changes() {
    return changes.get();
  }

  /** Returns an estimate of the index's heap size. */
  long heapBytes() {
    return heapBytes.get();
  }

  /** Returns all summaries without first reading the changed records, so they may be outdated. */
  Collection<Summary> lastKnown() {
    return byName.values();
  }

  /**
   * Returns the summaries of temporary changes with a pending deadline. It does not first read the
   * changed records, so they may be outdated.
   */
  Collection<Summary> lastKnownWithDeadline() {
    return deadlines.values();
  }

  /**
   * Whether any deadline may be pending. It reads nothing, so it is also true while a changed
   * record has not been read.
   */
  boolean mayHaveDeadlines() {
    return readChanges != changes.get() || !deadlines.isEmpty();
  }

  /** Like {@link #mayHaveDeadlines}, for the temporary changes that match. */
  boolean mayHaveDeadline(Predicate<Summary> wanted) {
    return readChanges != changes.get() || deadlines.values().stream().anyMatch(wanted);
  }

  List<Summary> withDeadline(RolloutReader reader) {
    catchUp(reader);
    return List.copyOf(deadlines.values());
  }

  List<Summary> active(RolloutReader reader) {
    return driven(reader).stream().filter(Summary::isActive).toList();
  }

  List<Summary> driven(RolloutReader reader) {
    catchUp(reader);
    return List.copyOf(driven.values());
  }

  /** Returns all records with this name, whichever application and layers they change. */
  List<Summary> named(RolloutReader reader, String name) {
    catchUp(reader);
    List<Summary> found =
        new ArrayList<>(startingWith(byName, name + RolloutKeys.SCOPE_MARK).toList());
    Optional.ofNullable(byName.get(name)).ifPresent(found::add);
    return found;
  }

  Stream<Summary> of(RolloutReader reader, String target) {
    catchUp(reader);
    return byTarget.getOrDefault(target, Map.of()).values().stream();
  }

  /**
   * Returns the rollouts that change an application's own layers, including rollouts whose target
   * is a parent prefix such as {@code config/}.
   */
  Stream<Summary> changing(RolloutReader reader, ApplicationKeys owner) {
    Stream<Summary> own = of(reader, owner.target());
    return Stream.concat(
        own, wide.values().stream().filter(one -> one.reached().stream().anyMatch(owner::isOwn)));
  }

  /** Returns the records whose target starts with a prefix. */
  Stream<Summary> under(RolloutReader reader, String prefix) {
    catchUp(reader);
    return startingWith(byTarget, prefix).flatMap(own -> own.values().stream());
  }

  private static <T> Stream<T> startingWith(NavigableMap<String, T> map, String prefix) {
    return map.tailMap(prefix).entrySet().stream()
        .takeWhile(one -> one.getKey().startsWith(prefix))
        .map(Map.Entry::getValue);
  }

  private void catchUp(RolloutReader reader) {
    if (reader.revision() > revision) {
      // The index serves all users, so run its update under a separate, unlimited WorkMeter. It
      // then does not count against the CPU and memory limits of the request that triggered it.
      WorkMeter.run(Long.MAX_VALUE, (bytes, steps) -> {}, () -> update(reader.revision()));
    }
  }

  private synchronized long update(long wanted) {
    if (wanted <= revision) {
      return revision;
    }
    long noted = changes.get();
    // batchApplied() normally collects the names of the changed rollout records. But a request can
    // see a new revision before batchApplied() has run for it. In that case, search the store for
    // the changed records instead.
    boolean unnoted = notedRevision < wanted;
    try {
      if (anyChanged.getAndSet(false) || unnoted) {
        findChanges();
      }
      for (String name : List.copyOf(changed)) {
        changed.remove(name);
        replace(name, latest().find(name).map(Summary::of).filter(one -> one.name().equals(name)));
      }
    } catch (RuntimeException failure) {
      anyChanged.set(true);
      throw failure;
    }
    readChanges = noted;
    revision = wanted;
    return wanted;
  }

  /** Finds the changed records by comparing revisions in the key index, without reading values. */
  private void findChanges() {
    Map<String, Summary> unseen = new HashMap<>(byName);
    latest()
        .view()
        .forEach(
            RECORDS,
            false,
            pair -> {
              Summary known = unseen.remove(nameOf(pair));
              if (known == null || known.modRevision() != pair.modRevision()) {
                changed.add(nameOf(pair));
              }
            });
    changed.addAll(unseen.keySet());
  }

  /**
   * Replaces or removes a summary. Other threads read concurrently, so a record that still exists
   * is never missing in between.
   */
  private void replace(String name, Optional<Summary> next) {
    Summary former = next.isPresent() ? byName.put(name, next.get()) : byName.remove(name);
    heapBytes.addAndGet(
        next.map(RecordIndex::bytesOf).orElse(0L) - (former == null ? 0 : bytesOf(former)));
    wide.compute(name, (same, old) -> next.filter(one -> !one.reached().isEmpty()).orElse(null));
    deadlines.compute(name, (same, old) -> next.filter(Summary::hasDeadline).orElse(null));
    driven.compute(name, (same, old) -> next.filter(Summary::isDriven).orElse(null));
    next.ifPresent(
        one ->
            byTarget
                .computeIfAbsent(one.target(), any -> new ConcurrentSkipListMap<>())
                .put(name, one));
    if (former != null && next.filter(one -> one.target().equals(former.target())).isEmpty()) {
      byTarget.get(former.target()).remove(name);
      byTarget.remove(former.target(), Map.of());
    }
  }

  private static long bytesOf(Summary one) {
    return SUMMARY_BYTES
        + Stream.concat(one.reached().stream(), one.users().stream())
            .mapToLong(layer -> LAYER_BYTES + layer.length())
            .sum();
  }

  private RolloutReader latest() {
    return new RolloutReader(PinnedView.of(store.get()));
  }

  private static String nameOf(KeyValue pair) {
    return new String(pair.key(), StandardCharsets.UTF_8).substring(RolloutKeys.RECORDS.length());
  }

  @Override
  public void batchApplied(List<CommittedRevision> committed) {
    for (CommittedRevision one : committed) {
      if (one.isLarge()) {
        anyChanged.set(true);
        changes.incrementAndGet();
      }
      for (Event event : one.events()) {
        if (RECORDS.contains(event.keyValue().key())) {
          changed.add(nameOf(event.keyValue()));
          changes.incrementAndGet();
        }
      }
      notedRevision = one.revision();
    }
  }

  @Override
  public void stateReplaced(MvccStore replacement) {
    anyChanged.set(true);
    notedRevision = replacement.currentRevision();
    changes.incrementAndGet();
  }
}
