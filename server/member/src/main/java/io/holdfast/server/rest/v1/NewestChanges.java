package io.holdfast.server.rest.v1;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.holdfast.api.mvccpb.Event;
import io.holdfast.server.rest.http.PageMemory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.LongStream;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** Receives events oldest first, and keeps as many of the newest revisions as fit on a page. */
public final class NewestChanges {
  /** The changes of one revision. */
  public record Revision(
      long modRevision,
      @Schema(description = "The number of changed keys. At most 100 are listed.") int count,
      List<KeyChange> keys,
      @JsonUnwrapped Authors.Author author) {
    Revision with(Masks masks) {
      return new Revision(
          modRevision,
          count,
          keys.stream()
              .map(one -> new KeyChange(one.name, masks.on(one.before), masks.on(one.after)))
              .toList(),
          author);
    }
  }

  /** The old and the new value of a key; one is absent for a creation or deletion. */
  public record KeyChange(@JsonUnwrapped Entry.Key name, Entry.Value before, Entry.Value after) {}

  private static final int KEYS_MAX = 100;
  private static final int BYTES_MAX = PageMemory.PAGE_BYTES_MAX;

  private final int limit;
  private final Deque<Events> revisions = new ArrayDeque<>();
  private long bytes;
  private boolean dropped;

  private static final class Events {
    final long number;
    final List<Event> events = new ArrayList<>();
    int count;
    long bytes;

    Events(long number) {
      this.number = number;
    }
  }

  NewestChanges(int limit) {
    this.limit = limit;
  }

  void add(Event event) {
    long number = event.getKv().getModRevision();
    if (revisions.isEmpty() || revisions.getFirst().number != number) {
      revisions.addFirst(new Events(number));
    }
    Events newest = revisions.getFirst();
    newest.count++;
    if (newest.count <= KEYS_MAX && newest.bytes < BYTES_MAX) {
      newest.events.add(event);
      newest.bytes += event.getSerializedSize();
      bytes += event.getSerializedSize();
    }
    while (revisions.size() > limit || (bytes > BYTES_MAX && revisions.size() > 1)) {
      bytes -= revisions.removeLast().bytes;
      dropped = true;
    }
  }

  /** Returns the size of the kept events. */
  long bytes() {
    return bytes;
  }

  /** Whether older revisions were dropped because they did not fit. */
  boolean hasDropped() {
    return dropped;
  }

  LongStream revisions() {
    return revisions.stream().mapToLong(revision -> revision.number);
  }

  /** Returns the kept revisions with their authors, newest first. */
  List<Revision> by(Authors authors) {
    return revisions.stream()
        .map(
            kept ->
                new Revision(
                    kept.number,
                    kept.count,
                    kept.events.stream().map(NewestChanges::change).toList(),
                    authors.of(kept.number)))
        .toList();
  }

  private static KeyChange change(Event event) {
    return new KeyChange(
        Entry.Key.of(event.getKv().getKey()),
        event.hasPrevKv() ? Entry.Value.of(event.getPrevKv().getValue()) : null,
        event.getType() == Event.EventType.PUT ? Entry.Value.of(event.getKv().getValue()) : null);
  }
}
