package io.holdfast.server.cli.mirror;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Watch;
import io.holdfast.driver.WatchEvent;
import io.holdfast.driver.WatchRequest;
import io.holdfast.formats.layers.Layers;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.Output;
import io.holdfast.server.input.Webhook;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Keeps a range of keys in another store as it is in the first one. */
final class Mirror {
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(30);

  /** Not copied: the destination's leader would continue the source's rollouts. */
  private static final Bytes ROLLOUTS = Bytes.utf8(Assignment.ROLLOUTS);

  /** Not copied: the destination would send each message again. */
  private static final Bytes WEBHOOKS = Bytes.utf8(Webhook.PREFIX);

  /**
   * One of the two clusters.
   *
   * @param explain says in a person's words why it refused
   */
  record Side(Connection store, Function<HoldfastException, CommandFailure> explain) {}

  private final Side source;
  private final Side target;
  private final Destination destination;
  private final KeyRange range;
  private final PrefixMapping renaming;
  private final Layers layers;
  private final Consumer<String> notes;

  private long lastSplitRevision;
  private long written;
  private Instant reported = Instant.now();

  Mirror(
      Side source,
      Side target,
      KeyRange range,
      PrefixMapping renaming,
      Layers layers,
      Consumer<String> notes) {
    this.source = source;
    this.target = target;
    this.destination = new Destination(target.store(), renaming, notes);
    this.range = range;
    this.renaming = renaming;
    this.layers = layers;
    this.notes = notes;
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
    ChangeQueue changes = new ChangeQueue(notes);
    Watch watch = source.store().watch(request, changes);
    try (watch) {
      while (!Thread.currentThread().isInterrupted()) {
        take(changes);
      }
    }
    return 0;
  }

  private void take(ChangeQueue changes) {
    ChangeQueue.Batch batch;
    try {
      batch = changes.next(REPORT_INTERVAL);
    } catch (HoldfastException ended) {
      throw source.explain().apply(ended);
    }
    List<WatchEvent> events =
        batch.events().stream()
            .filter(event -> !renaming.of(event.keyValue().key()).startsWith(ROLLOUTS))
            .filter(event -> !renaming.of(event.keyValue().key()).startsWith(WEBHOOKS))
            .toList();
    EventOrder.parts(events, layers, renaming).forEach(part -> write(part, batch.listing()));
    report();
  }

  /**
   * A schema may accept a revision, or a listing, only as a whole. So it is split only if the
   * destination cannot take it at once. Several revisions share a transaction if they fit.
   */
  private void write(List<List<WatchEvent>> units, boolean listing) {
    long revision = revisionOf(units.get(0));
    boolean several = revision != revisionOf(units.get(units.size() - 1));
    try {
      if (destination.write(units, listing || !several)) {
        written += units.stream().mapToInt(List::size).sum();
        return;
      }
    } catch (HoldfastException refused) {
      if (listing || !several) {
        throw failure(refused, listing, revision);
      }
      // The halves tell which revision is refused, and those before it still arrive.
    }
    if (!listing && !several && revision != lastSplitRevision) {
      lastSplitRevision = revision;
      notes.accept(
          "warning: revision "
              + revision
              + " is written in several parts, so readers may see a partial update. One revision"
              + " takes 10,000 keys and 8 MiB on Holdfast, and 128 keys and 1 MiB on etcd");
    }
    int middle = several ? revisionStartNearMiddle(units) : units.size() / 2;
    write(units.subList(0, middle), listing);
    write(units.subList(middle, units.size()), listing);
  }

  private static int revisionStartNearMiddle(List<List<WatchEvent>> units) {
    return IntStream.range(1, units.size())
        .filter(at -> revisionOf(units.get(at)) != revisionOf(units.get(at - 1)))
        .boxed()
        .min(Comparator.comparingInt(at -> Math.abs(at - units.size() / 2)))
        .orElseThrow();
  }

  private static long revisionOf(List<WatchEvent> unit) {
    return unit.get(0).keyValue().modRevision();
  }

  private CommandFailure failure(HoldfastException refused, boolean listing, long revision) {
    String outcome =
        listing
            ? "The copy is incomplete; run the command again once the cause is removed."
            : "All changes before revision %d are mirrored%s; continue with --rev %d."
                .formatted(
                    revision,
                    revision == lastSplitRevision ? ", and perhaps parts of it" : "",
                    revision);
    return target
        .explain()
        .apply(refused)
        .withOutcome(
            refused.errorState() == ErrorState.SCHEMA_VIOLATION
                ? outcome + " With --override-schema, the destination accepts these values."
                : outcome);
  }

  private void report() {
    if (Instant.now().isAfter(reported.plus(REPORT_INTERVAL))) {
      Output.print(written + "\n");
      reported = Instant.now();
    }
  }
}
