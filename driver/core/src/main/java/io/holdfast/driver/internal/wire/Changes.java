package io.holdfast.driver.internal.wire;

import io.holdfast.driver.WatchEvent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A list of watch events in order, each with a {@link Digest} of the key's new version and value.
 */
public final class Changes {
  private static final long[] NO_DIGESTS = {};

  private final List<WatchEvent> events;
  private long[] digests;

  Changes() {
    this(new ArrayList<>(), NO_DIGESTS);
  }

  private Changes(List<WatchEvent> events, long[] digests) {
    this.events = events;
    this.digests = digests;
  }

  void add(WatchEvent event, long digest) {
    if (events.size() == digests.length) {
      digests = Arrays.copyOf(digests, Math.max(4, 2 * digests.length));
    }
    digests[events.size()] = digest;
    events.add(event);
  }

  public int size() {
    return events.size();
  }

  public List<WatchEvent> events() {
    return events;
  }

  public long digest(int index) {
    return digests[index];
  }

  public long revision(int index) {
    return events.get(index).keyValue().modRevision();
  }

  Changes and(Changes others) {
    Changes all = new Changes(new ArrayList<>(events), digests.clone());
    for (int index = 0; index < others.size(); index++) {
      all.add(others.events.get(index), others.digests[index]);
    }
    return all;
  }

  /** Returns the events from {@code begin}, inclusive, to {@code end}, exclusive. */
  Changes part(int begin, int end) {
    return begin == 0 && end == size()
        ? this
        : new Changes(
            new ArrayList<>(events.subList(begin, end)), Arrays.copyOfRange(digests, begin, end));
  }
}
