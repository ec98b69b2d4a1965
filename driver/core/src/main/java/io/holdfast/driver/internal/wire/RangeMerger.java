package io.holdfast.driver.internal.wire;

import io.holdfast.driver.Consistency;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.RangeResult;
import io.holdfast.driver.WatchEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Merges the events of several watches, one for each key range, so that all events of a revision
 * are delivered together.
 *
 * <p>A revision is held back until every range is known to be complete up to it: from the range's
 * own events, from a progress notification, or from a {@linkplain #probes range read} that finds no
 * newer change. Not thread-safe.
 */
public final class RangeMerger {
  private static final int EVENT_OVERHEAD_BYTES = 200;

  private record Held(WatchEvent event, long digest) {
    long revision() {
      return event.keyValue().modRevision();
    }

    long bytes() {
      KeyValue changed = event.keyValue();
      return (long) EVENT_OVERHEAD_BYTES + changed.key().length() + changed.value().length();
    }

    int keysAdded() {
      if (event.type() == WatchEvent.Type.DELETE) {
        return -1;
      }
      return event.keyValue().version() == 1 ? 1 : 0;
    }
  }

  private static final class Part {
    final KeyRange range;
    final EventAssembler assembler = new EventAssembler();
    final Deque<Held> held = new ArrayDeque<>();

    /** The revision up to which all events of this range have arrived. */
    long complete;

    /** The number of keys in the range at the revision up to which its events have arrived. */
    long keys;

    Part(KeyRange range) {
      this.range = range;
    }

    /**
     * Returns whether a read of this key range proves that its watch has no undelivered events. No
     * key in the result may be newer than the events received, which rules out missed puts. The
     * number of keys must be as expected, which rules out missed deletions.
     */
    boolean matches(RangeResult probe) {
      return probe.count() == keys
          && probe.keyValues().stream().allMatch(newest -> newest.modRevision() <= complete);
    }
  }

  private final List<Part> parts;
  private long latest;
  private long heldBytes;
  private long probedRevision;
  private Map<KeyRange, Page> probed = Map.of();

  /**
   * Creates a merger for the watch events of several key ranges. Call {@link #restart} before
   * adding events.
   *
   * @param ranges the watched key ranges, which must not overlap
   * @param listing all keys that currently exist in those ranges
   */
  public RangeMerger(List<KeyRange> ranges, List<KeyValue> listing) {
    this.parts = ranges.stream().map(Part::new).toList();
    for (Part part : parts) {
      part.keys = listing.stream().filter(one -> part.range.contains(one.key())).count();
    }
  }

  /**
   * Discards the buffered events, because a new watch stream will send everything after the
   * revision {@code delivered} again.
   */
  public void restart(long delivered) {
    for (Part part : parts) {
      part.held.forEach(held -> part.keys -= held.keysAdded());
      part.held.clear();
      part.assembler.reset();
      part.complete = delivered;
    }
    latest = delivered;
    heldBytes = 0;
    probed = Map.of();
  }

  /**
   * Buffers the events of one watch response.
   *
   * @param range the index of the watched key range, in the list given to the constructor
   * @param moreFragments whether the server has split the response, and more of it follows
   */
  public void add(int range, Changes arrived, boolean moreFragments) {
    Part part = parts.get(range);
    Changes whole = part.assembler.add(arrived, moreFragments).orElseGet(Changes::new);
    long before = part.complete;
    for (int index = 0; index < whole.size(); index++) {
      Held held = new Held(whole.events().get(index), whole.digest(index));
      if (held.revision() > before) {
        part.held.add(held);
        part.keys += held.keysAdded();
        part.complete = held.revision();
        latest = Math.max(latest, held.revision());
        heldBytes += held.bytes();
      }
    }
  }

  /** Records that all events of the range with this index have arrived, up to a revision. */
  public void progressed(int range, long revision) {
    Part part = parts.get(range);
    part.complete = Math.max(part.complete, revision);
  }

  /**
   * Records that all events of all ranges have arrived, up to a revision. The revision is capped at
   * that of the newest event received, because a member that runs an earlier Holdfast release can
   * report progress too early while it installs a snapshot.
   */
  public void allProgressed(long revision) {
    for (int range = 0; range < parts.size(); range++) {
      progressed(range, Math.min(revision, latest));
    }
  }

  /**
   * Returns read requests that check whether the watches of quiet key ranges still have events to
   * deliver. There is one request for each range that is not known to be up to date at the newest
   * revision seen ({@link #latest}). It reads the number of keys in the range, and the newest key
   * that changed after the events received so far, if any.
   */
  public List<RangeRequest> probes() {
    return parts.stream()
        .filter(part -> part.complete < latest)
        .map(
            part ->
                RangeRequest.of(part.range)
                    .atRevision(latest)
                    .modRevisionBetween(part.complete + 1, latest)
                    .sortBy(RangeRequest.SortTarget.MOD_REVISION, RangeRequest.SortOrder.DESCENDING)
                    .limit(1)
                    .keysOnly()
                    .consistency(Consistency.LINEARIZABLE))
        .toList();
  }

  /**
   * Records the responses to the read requests from {@link #probes}. They show whether the watch of
   * a key range still has events to deliver, and stay valid while more events arrive.
   *
   * @param revision the revision at which the ranges were read
   * @param results the response for each range
   */
  public void probed(long revision, Map<KeyRange, Page> results) {
    probedRevision = revision;
    probed = results;
  }

  /**
   * Removes and returns the buffered events of the revisions for which no range can have further
   * events.
   */
  public Optional<Changes> take() {
    // "probed" holds reads of the watched key ranges at probedRevision. If they show that no watch
    // has undelivered events, mark all ranges as up to date at that revision. If any watch is still
    // behind, mark none: the reads prove nothing about earlier revisions.
    if (!probed.isEmpty() && parts.stream().allMatch(this::isConfirmed)) {
      probed = Map.of();
      allProgressed(probedRevision);
    }
    long complete = complete();
    List<Held> due = new ArrayList<>();
    for (Part part : parts) {
      while (!part.held.isEmpty() && part.held.peek().revision() <= complete) {
        due.add(part.held.remove());
      }
    }
    due.sort(Comparator.comparingLong(Held::revision));
    Changes changes = new Changes();
    for (Held held : due) {
      heldBytes -= held.bytes();
      changes.add(held.event, held.digest);
    }
    return due.isEmpty() ? Optional.empty() : Optional.of(changes);
  }

  private boolean isConfirmed(Part part) {
    return part.complete >= probedRevision || part.matches(probed.get(part.range).result());
  }

  /**
   * Returns the highest revision up to which every watched key range has received all its events.
   */
  public long complete() {
    long complete = Long.MAX_VALUE;
    for (Part part : parts) {
      complete = Math.min(complete, part.complete);
    }
    return complete;
  }

  /** Returns the revision of the newest watch event received, in any of the watched key ranges. */
  public long latest() {
    return latest;
  }

  /**
   * Returns the approximate memory size of the buffered watch events, which wait until the other
   * key ranges have caught up with their revision; 0 if there are none.
   */
  public long heldBytes() {
    return heldBytes;
  }
}
