package io.holdfast.server.cli.bench;

import io.holdfast.driver.Connection;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Lease;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchResync;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.formats.rollout.SharedLayerList;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The part of the AOT training run that makes the connections and calls of starting instances. */
final class InstanceStarts {
  private static final String NAME = "unchecked";
  private static final List<String> LAYERS = List.of("config/application/", "config/" + NAME + "/");
  private static final long TIMEOUT_SECONDS = 60;

  private InstanceStarts() {}

  /** The prefixes that the instances need permissions for. */
  static List<String> prefixes() {
    return List.of(
        LAYERS.get(0), LAYERS.get(1), ReportKey.prefixOf(NAME), Assignment.PREFIX + NAME + "/");
  }

  /** Each start has a connection of its own, with a full TLS handshake. */
  static void run(Access access, int count) {
    Action action = new Action("start", "an instance of the AOT training run", "");
    IntStream.range(0, count)
        .parallel()
        .forEach(number -> access.use(action, InstanceStarts::start));
  }

  private static int start(Connection store) {
    Watching watching = new Watching();
    KeyRange list = KeyRange.single(SharedLayerList.keyOf(ApplicationKeys.of(LAYERS.get(1))));
    store.watchAll(
        Stream.concat(LAYERS.stream().map(KeyRange::prefix), Stream.of(list)).toList(), watching);
    watching.connected.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    try (Lease lease = store.lease(Duration.ofSeconds(TIMEOUT_SECONDS), (reason, deadline) -> {})) {
      String id = UUID.randomUUID().toString().replace("-", "");
      Administration.of(store)
          .rollouts()
          .join(new Rollouts.Joining(NAME, id, id, Map.of(), LAYERS, List.of(), lease.id()));
      String key = ReportKey.prefixOf(NAME) + Long.toHexString(lease.id());
      store.put(PutRequest.of(key, "{\"format\":1,\"revision\":1}").withLease(lease.id()));
    }
    return 0;
  }

  /** Needs only the moment at which the member has created the watchers. */
  private static final class Watching implements WatchListener {
    private final CompletableFuture<String> connected = new CompletableFuture<>();

    @Override
    public void onConnected(String endpoint) {
      connected.complete(endpoint);
    }

    @Override
    public void onClosed(Optional<Throwable> cause) {
      cause.ifPresent(connected::completeExceptionally);
    }

    @Override
    public void onEvents(WatchBatch batch) {}

    @Override
    public void onResync(WatchResync listing) {}
  }
}
