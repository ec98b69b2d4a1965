package io.holdfast.benchmarks.fleet;

import io.holdfast.config.core.SourceConnection;
import io.holdfast.config.core.keys.Layers;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchEvent;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.WatchResync;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.internal.thread.DriverThreads;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.driver.shared.internal.ClusterListener;
import io.holdfast.formats.rollout.Assignment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Makes the calls of a reporting ConfigSource through the real driver, and keeps no values. It
 * takes part in one rollout at a time, and not in those for starting instances. {@code SameCallsIT}
 * compares its calls with the library's.
 */
public final class GeneratedInstance {
  private static final long OVERLAY_RETRY_MILLIS = 1000;

  private final String id = UUID.randomUUID().toString().replace("-", "");
  private final String application;
  private final Layers layers;
  private final DriverThreads threads;
  private final Connection connection;
  private final GeneratedReport report;
  private final BiConsumer<GeneratedInstance, KeyValue> listener;
  private final CompletableFuture<Void> loaded = new CompletableFuture<>();
  private final CompletableFuture<Void> started = new CompletableFuture<>();
  private volatile String member = "";
  private volatile String triedValue = "";
  private volatile Optional<Assignment> assignment = Optional.empty();

  /**
   * Starts in the background.
   *
   * @param listener is given each key that is listed or changed, and must not block
   */
  public GeneratedInstance(
      SharedTransport transport,
      String url,
      Map<String, String> driverProperties,
      String application,
      List<String> profiles,
      BiConsumer<GeneratedInstance, KeyValue> listener) {
    Properties properties = SourceConnection.defaults(true);
    properties.putAll(driverProperties);
    this.application = application;
    this.layers = Layers.of("config/", Optional.of(application), profiles, profiles);
    this.threads = transport.threads();
    this.connection = transport.connect(url, properties);
    this.report = new GeneratedReport(connection, threads.timer(), layers);
    this.listener = listener;
    List<KeyRange> ranges = new ArrayList<>(layers.ranges());
    ranges.add(KeyRange.single(layers.listKey()));
    connection.watchAll(ranges, new LayerListener());
  }

  /** Completes when an application would go on with its start. */
  public CompletableFuture<Void> started() {
    return started;
  }

  CompletableFuture<Void> loaded() {
    return loaded;
  }

  /** Returns the member on which the layers are watched; empty while there is none. */
  String member() {
    return member;
  }

  GeneratedReport report() {
    return report;
  }

  /** The first value of the draft that this instance runs with; empty without one. */
  public String triedValue() {
    return triedValue;
  }

  /**
   * Joins the rollouts for starting instances. Like the library, it starts with the stored values
   * if that fails.
   */
  private void join() {
    report
        .leaseId()
        .thenAcceptAsync(
            lease ->
                rollouts()
                    .join(
                        new Rollouts.Joining(
                            application,
                            id,
                            "generated",
                            Map.of(),
                            layers.prefixes().stream().map(Bytes::asUtf8).toList(),
                            layers.profiles(),
                            lease)),
            threads.transport())
        .whenComplete(
            (noPlace, refusal) -> {
              report.joined();
              KeyRange own = KeyRange.prefix(Assignment.prefixOf(application, id));
              connection.watch(WatchRequest.of(own).listingFirst(), new AssignmentListener());
              started.complete(null);
            });
  }

  private Rollouts rollouts() {
    return Administration.of(connection).rollouts();
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The future can be ignored, because the tasks
  // handle the store's failures.
  private void after(long millis, Runnable task) {
    threads.timer().schedule(task, millis, TimeUnit.MILLISECONDS);
  }

  private void assigned(Optional<Assignment> next) {
    Optional<Assignment> former = assignment;
    assignment = next;
    if (next.isEmpty()) {
      former.ifPresent(ended -> readDraft(ended, this::withdraw));
    } else if (former.isEmpty()) {
      readDraft(next.get(), this::apply);
    } else if (former.get().check() != next.get().check()) {
      reportReady(next.get());
    }
  }

  private void readDraft(Assignment of, BiConsumer<Assignment, Rollouts.Overlay> then) {
    threads
        .transport()
        .execute(
            () -> {
              try {
                then.accept(of, rollouts().overlay(of.draft()));
              } catch (HoldfastException unavailable) {
                after(OVERLAY_RETRY_MILLIS, () -> readDraft(of, then));
              }
            });
  }

  private void apply(Assignment place, Rollouts.Overlay draft) {
    triedValue = draft.changes().get(0).value().orElseThrow().bytes().asUtf8();
    reportReady(place);
  }

  private void withdraw(Assignment ended, Rollouts.Overlay draft) {
    triedValue = "";
    report.results("");
  }

  private void reportReady(Assignment place) {
    long half = place.spreadMillis() / 2;
    String result =
        "{\"run\":\"%s\",\"check\":%d,\"ready\":true,\"evidence\":[{\"property\":\"size\",\"state\":\"applied\"}]}"
            .formatted(place.run(), place.check());
    after(
        half + ThreadLocalRandom.current().nextLong(half + 1),
        () -> assignment.filter(place::equals).ifPresent(same -> report.results(result)));
  }

  private static void haltIfFailed(Optional<Throwable> cause) {
    if (cause.isPresent()) {
      System.err.println("the watch of an instance has failed: " + cause.get());
      Runtime.getRuntime().halt(1);
    }
  }

  private final class LayerListener implements ClusterListener {
    @Override
    public void onCluster(Cluster listed) {
      listed.prefer();
    }

    @Override
    public void onReportSpread(long millis) {
      report.delay().spreadOver(millis);
    }

    @Override
    public void onResync(WatchResync listing) {
      listing.keyValues().forEach(key -> listener.accept(GeneratedInstance.this, key));
      report.runs(listing.revision());
      if (loaded.complete(null)) {
        join();
      }
    }

    @Override
    public void onEvents(WatchBatch batch) {
      report.runs(batch.revision());
      batch.events().forEach(event -> listener.accept(GeneratedInstance.this, event.keyValue()));
    }

    @Override
    public void onConnected(String endpoint) {
      member = endpoint;
    }

    @Override
    public void onDisconnected(HoldfastException cause) {
      member = "";
    }

    @Override
    public void onClosed(Optional<Throwable> cause) {
      haltIfFailed(cause);
    }
  }

  private final class AssignmentListener implements WatchListener {
    @Override
    public void onResync(WatchResync listing) {
      assigned(listing.keyValues().stream().findFirst().flatMap(this::parse));
    }

    @Override
    public void onEvents(WatchBatch batch) {
      for (WatchEvent event : batch.events()) {
        assigned(parse(event.keyValue()));
      }
    }

    private Optional<Assignment> parse(KeyValue key) {
      return Assignment.parse(key.key().asUtf8(), key.value().asUtf8());
    }

    @Override
    public void onConnected(String endpoint) {
      report.takesPart(id);
    }

    @Override
    public void onClosed(Optional<Throwable> cause) {
      haltIfFailed(cause);
    }
  }
}
