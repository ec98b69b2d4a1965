package io.holdfast.benchmarks;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.RangeResult;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.WatchResync;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.IntConsumer;

/** Holdfast's driver with its default settings, except for timeouts as long as jetcd's. */
final class HoldfastClient implements ComparedClient {
  private final Connection connection;
  private final Bytes value = Bytes.utf8(ClientProcess.VALUE);

  HoldfastClient(String endpoint) {
    connection = Drivers.connect("etcd://" + endpoint + "?requestTimeout=60s");
  }

  @Override
  public CompletionStage<?> put(String key) {
    return connection.async().put(PutRequest.of(Bytes.utf8(key), value));
  }

  @Override
  public CompletionStage<?> get(String key) {
    return connection.async().get(key).thenApply(HoldfastClient::length);
  }

  @Override
  public CompletionStage<?> range(String key) {
    return connection.async().range(hundredFrom(key)).thenApply(HoldfastClient::length);
  }

  @Override
  public void putAndWait(String key) {
    connection.put(PutRequest.of(Bytes.utf8(key), value));
  }

  @Override
  public void getAndWait(String key) {
    length(connection.get(key));
  }

  @Override
  public void rangeAndWait(String key) {
    length(connection.range(hundredFrom(key)));
  }

  private static RangeRequest hundredFrom(String key) {
    return RangeRequest.of(KeyRange.from(key)).limit(100);
  }

  private static int length(Optional<KeyValue> found) {
    return found.orElseThrow().value().length();
  }

  private static int length(RangeResult found) {
    return found.keyValues().stream().mapToInt(one -> one.value().length()).sum();
  }

  /** The revision in which a key was last written. */
  long revisionOf(String key) {
    return connection.get(key).orElseThrow().modRevision();
  }

  @Override
  public AutoCloseable watch(String prefix, long revision, IntConsumer events) {
    WatchRequest request = WatchRequest.of(KeyRange.prefix(prefix));
    return connection.watch(
        revision > 0 ? request.fromRevision(revision) : request, counter(events));
  }

  private static WatchListener counter(IntConsumer events) {
    return new WatchListener() {
      @Override
      public void onEvents(WatchBatch batch) {
        events.accept(batch.events().size());
      }

      @Override
      public void onResync(WatchResync resync) {
        throw new IllegalStateException("the history is gone: " + resync.revision());
      }
    };
  }

  @Override
  public void close() {
    connection.close();
  }
}
