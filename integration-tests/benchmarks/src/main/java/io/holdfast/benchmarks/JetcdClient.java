package io.holdfast.benchmarks;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.WatchOption;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletionStage;
import java.util.function.IntConsumer;

/** The jetcd client with its default settings. */
final class JetcdClient implements ComparedClient {
  private static final ByteSequence END = ByteSequence.from(new byte[] {0});

  private final Client client;
  private final ByteSequence value = bytes(ClientProcess.VALUE);

  JetcdClient(String endpoint) {
    client = Client.builder().endpoints("http://" + endpoint).build();
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, StandardCharsets.UTF_8);
  }

  @Override
  public CompletionStage<?> put(String key) {
    return client.getKVClient().put(bytes(key), value);
  }

  @Override
  public CompletionStage<?> get(String key) {
    return client
        .getKVClient()
        .get(bytes(key))
        .thenApply(found -> found.getKvs().get(0).getValue().size());
  }

  @Override
  public CompletionStage<?> range(String key) {
    GetOption option = GetOption.builder().withRange(END).withLimit(100).build();
    return client
        .getKVClient()
        .get(bytes(key), option)
        .thenApply(found -> found.getKvs().stream().mapToInt(one -> one.getValue().size()).sum());
  }

  @Override
  public void putAndWait(String key) throws Exception {
    put(key).toCompletableFuture().get();
  }

  @Override
  public void getAndWait(String key) throws Exception {
    get(key).toCompletableFuture().get();
  }

  @Override
  public void rangeAndWait(String key) throws Exception {
    range(key).toCompletableFuture().get();
  }

  @Override
  public AutoCloseable watch(String prefix, long revision, IntConsumer events) {
    WatchOption option = WatchOption.builder().isPrefix(true).withRevision(revision).build();
    return client
        .getWatchClient()
        .watch(bytes(prefix), option, answer -> events.accept(answer.getEvents().size()));
  }

  @Override
  public void close() {
    client.close();
  }
}
