package io.holdfast.server.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.api.etcdserverpb.WatchCreateRequest;
import io.holdfast.api.etcdserverpb.WatchGrpc;
import io.holdfast.api.etcdserverpb.WatchRequest;
import io.holdfast.api.etcdserverpb.WatchResponse;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchResync;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.server.app.Main;
import io.holdfast.server.configuration.check.SchemaStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An import of 6 MB, watched by clients with gRPC's default message limit. */
@Tag("unit")
@Tag("slow")
@Timeout(300)
class LargeRevisionTest {
  private static final int KEYS = 3_000;

  @TempDir Path directory;
  private SchemaStore store;
  private ManagedChannel limited;

  @BeforeEach
  void start() throws Exception {
    store = new SchemaStore(directory.resolve("data"));
    limited = NettyChannelBuilder.forAddress(store.member().address()).usePlaintext().build();
  }

  @AfterEach
  void stop() throws Exception {
    limited.shutdownNow();
    store.close();
  }

  @Test
  void watchesGoOnAndTheDriverSeesOneRevision() throws Exception {
    StreamProbe<WatchRequest, WatchResponse> live = watch(limited, 0, false);
    BlockingQueue<WatchBatch> batches = new LinkedBlockingQueue<>();
    store
        .connection()
        .watch(
            io.holdfast.driver.WatchRequest.of(KeyRange.prefix("big/")).fromRevision(2),
            new WatchListener() {
              @Override
              public void onEvents(WatchBatch batch) {
                batches.add(batch);
              }

              @Override
              public void onResync(WatchResync resync) {
                throw new AssertionError("nothing is compacted");
              }
            });
    assertTrue(importAll("a").contains("--in-steps"));
    long revision = nextRevision(live, KEYS);
    assertEquals(KEYS, batches.take().events().size());

    StreamProbe<WatchRequest, WatchResponse> withPrevious = watch(limited, 0, true);
    applyAll("b");
    store.put("big/last", "");
    StreamProbe<WatchRequest, WatchResponse> late = watch(limited, revision + 1, true);
    for (StreamProbe<WatchRequest, WatchResponse> watch : List.of(live, withPrevious, late)) {
      assertEquals(
          store.connection().get("big/last").orElseThrow().modRevision(),
          nextRevision(watch, KEYS + 1));
    }
  }

  @Test
  void aRevisionThatEtcdAllowsStaysWhole() throws Exception {
    applyAll("a");
    StreamProbe<WatchRequest, WatchResponse> watch = watch(store.member().channel(), 0, true);
    store.connection().delete(DeleteRequest.of(KeyRange.prefix("big/")));
    assertEquals(KEYS, watch.next().getEventsCount());
  }

  @Test
  void theImportOffersSteps() throws Exception {

    assertFalse(importAll("a", "--in-steps").contains("4 MiB"));
    assertEquals(
        47,
        store.connection().range(KeyRange.prefix("big/")).keyValues().stream()
            .map(pair -> pair.modRevision())
            .distinct()
            .count());
  }

  /** Reads that many different events, and returns the revision of the last. */
  private static long nextRevision(StreamProbe<WatchRequest, WatchResponse> watch, int count)
      throws InterruptedException {
    Set<ByteString> keys = new HashSet<>();
    long revision = 0;
    boolean fragment = false;
    while (keys.size() < count) {
      WatchResponse response = watch.next();
      assertEquals(fragment, response.getEvents(0).getKv().getModRevision() == revision);
      response.getEventsList().forEach(event -> assertTrue(keys.add(event.getKv().getKey())));
      revision = response.getEvents(response.getEventsCount() - 1).getKv().getModRevision();
      fragment = response.getFragment();
    }
    assertFalse(fragment);
    return revision;
  }

  private static StreamProbe<WatchRequest, WatchResponse> watch(
      ManagedChannel channel, long from, boolean previous) throws InterruptedException {
    StreamProbe<WatchRequest, WatchResponse> probe = new StreamProbe<>();
    WatchGrpc.newStub(channel).watch(probe);
    probe.send(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("big/"))
                    .setRangeEnd(ByteString.copyFromUtf8("big0"))
                    .setStartRevision(from)
                    .setPrevKv(previous))
            .build());
    assertTrue(probe.next().getCreated());
    return probe;
  }

  /** Returns the warnings. It runs in a process, which keeps the diff out of the test report. */
  private String importAll(String letter, String... options) throws Exception {
    Path file =
        Files.write(
            directory.resolve("big.properties"),
            IntStream.range(0, KEYS).mapToObj(i -> "k" + i + "=" + letter.repeat(2_000)).toList());
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "import",
                "big",
                file.toString(),
                "--endpoints=" + store.endpoint(),
                "--dial-timeout=60s",
                "--command-timeout=60s"));
    command.addAll(List.of(options));
    Path errors = directory.resolve("errors");
    int exitCode =
        new ProcessBuilder(command)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(errors.toFile())
            .start()
            .waitFor();
    assertEquals(0, exitCode, Files.readString(errors));
    return Files.readString(errors);
  }

  /** As the REST API and the console do. */
  private void applyAll(String letter) {
    Administration.of(store.connection())
        .rollouts()
        .apply(
            IntStream.range(0, KEYS)
                .mapToObj(i -> KeyChange.put("big/k" + i, letter.repeat(2_000)))
                .toList());
  }
}
