package io.holdfast.server.grpc;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.memory.Reservation;
import io.holdfast.server.mvcc.Event;
import io.holdfast.server.mvcc.EventType;
import io.holdfast.server.mvcc.EventVisitor;
import io.holdfast.server.watch.EventSequence;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Reads a watcher's events from the store, and splits them into watch responses (parts). The size
 * of the events is not known before they are read. Each response holds up to about the request size
 * limit, and ends at a revision boundary if possible. A revision that is larger than that is split
 * into fragments if the watcher allows fragments, and is sent whole otherwise.
 *
 * <p>The exception is a bulk write, such as an import or a draft, that exceeds the client's message
 * limit. Sending it whole would end the watch permanently, so it is fragmented although the watcher
 * did not ask for that. In etcd, the limits on a transaction rule out such a revision.
 *
 * <p>One response is read at a time, on the thread that reads the store.
 */
final class EventParts {
  /** etcd's default limit on the number of operations in a transaction. */
  private static final int TXN_PUTS_MAX = 128;

  /**
   * The encoded events of one watch response.
   *
   * @param lastRevision the revision of its last event
   * @param fragment whether more events of that revision follow
   * @param last whether no further events follow
   */
  record Part(byte[] encoded, long lastRevision, boolean fragment, boolean last) {}

  private final EventSequence events;
  private final boolean withPrevious;
  private final boolean fragments;
  private final int partBytesMax;
  private final int messageBytesMax;
  private final MemoryBudget budget;
  private final Executor reader;
  private int position;
  private boolean insideRevision;
  private volatile Reservation memory;

  EventParts(
      EventSequence events,
      boolean withPrevious,
      boolean fragments,
      int partBytesMax,
      int messageBytesMax,
      MemoryBudget budget,
      Executor reader) {
    this.events = events;
    this.withPrevious = withPrevious;
    this.fragments = fragments;
    this.partBytesMax = partBytesMax;
    this.messageBytesMax = messageBytesMax;
    this.budget = budget;
    this.reader = reader;
  }

  /**
   * Reads and encodes the events of the next watch response.
   *
   * @return a stage that can fail with a StoreException: COMPACTED, REVISION_TOO_LARGE, or
   *     WATCH_INTERRUPTED if no memory became available in time
   */
  CompletionStage<Part> next() {
    Reservation own = budget.open();
    memory = own;
    return CompletableFuture.completedStage(own).thenComposeAsync(this::read, reader);
  }

  /** Releases the memory reserved for the watch response that is being read, or was read last. */
  void close() {
    Reservation own = memory;
    if (own != null) {
      own.close();
    }
  }

  private CompletionStage<Part> read(Reservation own) {
    if (own.isClosed()) {
      throw EtcdError.WATCH_CANCELED.asException();
    }
    Measure measure = new Measure();
    events.scan(position, measure);
    Cut cut = measure.cut();
    if (cut.bytes <= partBytesMax && own.tryAdd(cut.bytes)) {
      EventEncoder.Writer writer = new EventEncoder.Writer(cut.bytes);
      measure.kept.subList(0, cut.count).forEach(writer::write);
      return CompletableFuture.completedStage(finish(cut, writer));
    }
    return own.addWhenFree(cut.bytes).thenApplyAsync(granted -> readAgain(cut, granted), reader);
  }

  private Part readAgain(Cut cut, boolean granted) {
    if (!granted) {
      throw EtcdError.WATCH_INTERRUPTED.asException();
    }
    EventEncoder.Writer writer = new EventEncoder.Writer(cut.bytes);
    events.scan(
        position,
        (at, event) -> {
          writer.write(Responses.event(event, withPrevious));
          return at + 1 < cut.nextPosition;
        });
    return finish(cut, writer);
  }

  private Part finish(Cut cut, EventEncoder.Writer writer) {
    position = cut.nextPosition;
    insideRevision = cut.fragment;
    return new Part(writer.toByteArray(), cut.revision, cut.fragment, cut.last);
  }

  /** Where the events of one watch response end, with their number and encoded size. */
  private record Cut(
      int nextPosition, int count, int bytes, long revision, boolean fragment, boolean last) {}

  /**
   * Scans events to find where the next watch response ends. It keeps them if they fit the size
   * limit, so that they need not be read again.
   */
  private final class Measure implements EventVisitor {
    private final List<io.holdfast.api.mvccpb.Event> kept = new ArrayList<>();
    private int nextPosition;
    private int count;
    private int bytes;
    private long revision;
    private int puts;
    private long putBytes;
    private Optional<Cut> endOfRevision = Optional.empty();
    private Optional<Cut> found = Optional.empty();

    @Override
    public boolean visit(int at, Event event) {
      if (count > 0 && event.keyValue().modRevision() != revision) {
        endOfRevision = Optional.of(here(false, false));
      }
      io.holdfast.api.mvccpb.Event message = Responses.event(event, withPrevious);
      long total = (long) bytes + EventEncoder.sizeInResponse(message);
      if (event.type() == EventType.PUT) {
        puts++;
        putBytes += (long) event.keyValue().key().length + event.keyValue().value().length;
      }
      if (total <= partBytesMax) {
        kept.add(message);
      } else if (endOfRevision.isPresent()) {
        found = endOfRevision;
      } else if (count > 0 && (fragments || insideRevision || isOversizedBulk(total))) {
        found = Optional.of(here(true, false));
      } else if (total > Math.min(Integer.MAX_VALUE, budget.largestBytes()) / 2) {
        // This revision's events cannot be split, and are too large for one watch response. A
        // response may use only half of the memory budget, because it is copied when it is sent.
        budget.countRefusal();
        throw EtcdError.REVISION_TOO_LARGE.asException();
      }
      nextPosition = at + 1;
      count++;
      bytes = (int) total;
      revision = event.keyValue().modRevision();
      return found.isEmpty();
    }

    /**
     * Returns whether the current revision exceeds the client's message limit, and has more puts or
     * more data than an etcd transaction can have. Called only while all events so far have the
     * same revision.
     */
    private boolean isOversizedBulk(long total) {
      return total > messageBytesMax && (puts > TXN_PUTS_MAX || putBytes > partBytesMax);
    }

    Cut cut() {
      return found.orElseGet(() -> here(false, true));
    }

    private Cut here(boolean fragment, boolean last) {
      return new Cut(nextPosition, count, bytes, revision, fragment, last);
    }
  }
}
