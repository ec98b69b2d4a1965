package io.holdfast.server.cli.mirror;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.Watch;
import io.holdfast.driver.WatchEvent;
import io.holdfast.driver.WatchRequest;
import io.holdfast.formats.layers.Layers;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.server.cli.Output;
import io.holdfast.server.cli.access.CommandFailure;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** Keeps a range of keys in another store as it is in the first one. */
final class Mirror {
  /** What a store takes at once, unless it is told otherwise. */
  private static final int OPERATIONS_MAX = 128;

  private static final int BYTES_MAX = 1 << 20;
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(30);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** Not copied: the destination's leader would continue the source's rollouts. */
  private static final Bytes ROLLOUTS = Bytes.utf8(Assignment.ROLLOUTS);

  /**
   * Where the keys come from.
   *
   * @param explain says in a person's words why it refused
   */
  record Source(Connection store, Function<HoldfastException, CommandFailure> explain) {}

  private final Source source;
  private final Connection target;
  private final KeyRange range;
  private final PrefixMapping renaming;
  private final Layers layers;
  private final PrintWriter err;

  /** What is to be written next, by its key: each once, the last one counts. */
  private final Map<Bytes, Operation> gathered = new LinkedHashMap<>();

  private int gatheredBytes;
  private long written;
  private Instant reported = Instant.now();

  Mirror(
      Source source,
      Connection target,
      KeyRange range,
      PrefixMapping renaming,
      Layers layers,
      PrintWriter err) {
    this.source = source;
    this.target = target;
    this.range = range;
    this.renaming = renaming;
    this.layers = layers;
    this.err = err;
  }

  /**
   * Copies and follows, until the process ends.
   *
   * @param revision from which on there is something to copy; 0 for all that there is
   */
  int run(long revision) {
    // A watch that begins with a listing knows all keys, and so tells of each that goes while it is
    // cut off.
    WatchRequest all = WatchRequest.of(range);
    WatchRequest request = revision > 0 ? all.fromRevision(revision) : all.listingFirst();
    ChangeQueue changes = new ChangeQueue(err);
    try (Watch watch = source.store().watch(request, changes)) {
      while (!watch.isClosed()) {
        take(changes);
      }
    }
    return 0;
  }

  private void take(ChangeQueue changes) {
    List<WatchEvent> events;
    try {
      events = changes.next(REPORT_INTERVAL);
    } catch (HoldfastException ended) {
      throw source.explain().apply(ended);
    }
    for (List<List<WatchEvent>> part : EventOrder.parts(events, layers, renaming)) {
      part.forEach(this::add);
      write();
    }
    report();
  }

  /** Gathers the change of a key and that of its content type, which must share a revision. */
  private void add(List<WatchEvent> together) {
    if (renaming.of(together.get(0).keyValue().key()).startsWith(ROLLOUTS)) {
      return;
    }
    int bytes =
        together.stream()
            .map(WatchEvent::keyValue)
            .mapToInt(pair -> renaming.of(pair.key()).length() + pair.value().length())
            .sum();
    if (gathered.size() + together.size() > OPERATIONS_MAX || gatheredBytes + bytes > BYTES_MAX) {
      write();
    }
    for (WatchEvent event : together) {
      Bytes renamed = renaming.of(event.keyValue().key());
      gathered.put(
          renamed,
          event.type() == WatchEvent.Type.PUT
              ? PutRequest.of(renamed, event.keyValue().value())
              : DeleteRequest.of(KeyRange.single(renamed)));
    }
    gatheredBytes += bytes;
  }

  private void write() {
    if (gathered.isEmpty()) {
      return;
    }
    TxnRequest request = TxnRequest.of(gathered.values().toArray(Operation[]::new));
    boolean isWritten = false;
    while (!isWritten) {
      try {
        target.txn(request);
        isWritten = true;
      } catch (HoldfastException failed) {
        // It says the same each time, so twice does no harm.
        if (!failed.errorState().isTransient()) {
          throw failed;
        }
        err.println("holdfast: destination unreachable, retrying: " + failed.getMessage());
        err.flush();
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    }
    written += gathered.size();
    gathered.clear();
    gatheredBytes = 0;
  }

  private void report() {
    if (Instant.now().isAfter(reported.plus(REPORT_INTERVAL))) {
      Output.print(written + "\n");
      reported = Instant.now();
    }
  }
}
