package io.holdfast.server.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.MetadataUtils;
import io.holdfast.api.etcdserverpb.WatchGrpc;
import io.holdfast.api.etcdserverpb.WatchRequest;
import io.holdfast.api.etcdserverpb.WatchResponse;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.memory.Reservation;
import io.holdfast.server.mvcc.Event;
import io.holdfast.server.mvcc.EventType;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.service.ResponseHeader;
import io.holdfast.server.service.WatchService;
import io.holdfast.server.watch.WatchBatch;
import io.holdfast.server.watch.WatchMessage;
import io.holdfast.server.watch.WatchSink;
import io.holdfast.server.watch.WatchStream;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A watch call that was begun by a thread without an event loop. */
@Tag("unit")
@Timeout(60)
class WatchCallTest {
  private static final int MESSAGES = 100;
  private static final int VALUE_BYTES = 100_000;

  private final CompletableFuture<WatchSink> opened = new CompletableFuture<>();
  private final AtomicInteger reentered = new AtomicInteger();
  private final CountDownLatch idle = new CountDownLatch(1);
  private final CountDownLatch ready = new CountDownLatch(1);
  private volatile Thread delivering;
  private final MemoryBudget budget = new MemoryBudget(16 << 20, Long.MAX_VALUE, () -> 0);
  private Server server;
  private ManagedChannel channel;

  @BeforeEach
  void start() throws Exception {
    WatchStream stream =
        proxy(
            WatchStream.class,
            method -> {
              // The one who delivers holds the hub's lock and goes through its lists.
              if (Thread.currentThread() == delivering && !method.equals("busy")) {
                reentered.incrementAndGet();
              }
              if (method.equals("ready")) {
                ready.countDown();
              }
              if (method.equals("requestProgress")) {
                opened.join().deliver(new WatchMessage.Progress(WatchMessage.NO_WATCH_ID, 3));
              }
              if (method.equals("idle")) {
                idle.countDown();
              }
              return null;
            });
    WatchService watches =
        (WatchService)
            Proxy.newProxyInstance(
                WatchService.class.getClassLoader(),
                new Class<?>[] {WatchService.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("header")) {
                    return new ResponseHeader(1, 2, (long) arguments[0], 3);
                  }
                  opened.complete((WatchSink) arguments[1]);
                  return stream;
                });
    WatchGrpcService service = new WatchGrpcService(watches, 1 << 20, budget);
    String name = InProcessServerBuilder.generateName();
    server =
        InProcessServerBuilder.forName(name).directExecutor().addService(service).build().start();
    channel = InProcessChannelBuilder.forName(name).directExecutor().build();
  }

  private interface Answer {
    Object to(String method);
  }

  private static <T> T proxy(Class<T> type, Answer answer) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> answer.to(method.getName())));
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    server.shutdownNow();
  }

  /** Each of a thousand that wait would keep a large message. */
  @Test
  void takesNoEventsUntilItHasMemoryForThem() throws Exception {
    StreamProbe<WatchRequest, WatchResponse> call = new StreamProbe<>();
    WatchGrpc.newStub(channel).watch(call);
    WatchSink sink = opened.get(30, TimeUnit.SECONDS);
    Reservation others = budget.open();
    others.add(budget.limitBytes());
    byte[] value = new byte[VALUE_BYTES];
    KeyValue before = new KeyValue(new byte[] {'k'}, 2, 2, 1, value, 0);
    KeyValue now = new KeyValue(new byte[] {'k'}, 2, 3, 2, value, 0);
    WatchBatch batch = new WatchBatch(List.of(Event.of(EventType.PUT, now, before)));
    assertEquals(Long.MAX_VALUE, sink.batchBytesMax());
    assertFalse(sink.reserve(batch));
    assertTrue(sink.batchBytesMax() < MemoryBudget.SMALL_BYTES, "small batches do not wait");
    assertFalse(sink.isReady());
    others.close();
    assertTrue(ready.await(30, TimeUnit.SECONDS), "the hub was not told");
    // What it has waited for is kept for it.
    budget.open().add(budget.limitBytes());
    assertTrue(sink.reserve(batch));
    sink.deliver(new WatchMessage.Events(7, 3, batch, true));
    assertEquals(VALUE_BYTES, call.next().getEvents(0).getPrevKv().getValue().size());
    assertTrue(idle.await(30, TimeUnit.SECONDS), "it never became idle");
    assertEquals(budget.limitBytes(), budget.reservedBytes());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void sendsProgressAfterEventsOnlyIfTheHeaderAsks(boolean asks) throws Exception {
    Metadata.Key<String> name =
        Metadata.Key.of("holdfast-watch-progress", Metadata.ASCII_STRING_MARSHALLER);
    Metadata request = new Metadata();
    if (asks) {
      request.put(name, "after-events");
    }
    AtomicReference<Metadata> response = new AtomicReference<>();
    StreamProbe<WatchRequest, WatchResponse> call = new StreamProbe<>();
    WatchGrpc.newStub(channel)
        .withInterceptors(
            MetadataUtils.newAttachHeadersInterceptor(request),
            MetadataUtils.newCaptureMetadataInterceptor(response, new AtomicReference<>()))
        .watch(call);
    WatchSink sink = opened.get(30, TimeUnit.SECONDS);
    KeyValue pair = new KeyValue(new byte[] {'k'}, 2, 3, 2, new byte[1], 0);
    WatchBatch batch = new WatchBatch(List.of(Event.of(EventType.PUT, pair, pair)));
    assertTrue(sink.reserve(batch));
    sink.deliver(new WatchMessage.Events(7, 3, batch, false));
    assertTrue(idle.await(30, TimeUnit.SECONDS), "it never became idle");
    sink.deliver(new WatchMessage.Canceled(7, 3));
    assertEquals(1, call.next().getEventsCount());
    assertEquals(request.get(name), response.get().get(name));
    if (asks) {
      assertEquals(WatchMessage.NO_WATCH_ID, call.next().getWatchId());
    }
    assertTrue(call.next().getCanceled());
  }

  @ParameterizedTest
  @CsvSource({"true, 3000, 45000", "true, 100000, 60000", "true, 99, ", "false, 3000, "})
  void asksOnlyACrowdOfInstancesToSpreadItsReports(boolean instance, int audience, Long millis)
      throws Exception {
    Metadata request = new Metadata();
    if (instance) {
      request.put(
          Metadata.Key.of("holdfast-watch-progress", Metadata.ASCII_STRING_MARSHALLER),
          "after-events");
    }
    StreamProbe<WatchRequest, WatchResponse> call = new StreamProbe<>();
    WatchGrpc.newStub(channel)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(request))
        .watch(call);
    WatchSink sink = opened.get(30, TimeUnit.SECONDS);
    KeyValue pair = new KeyValue(new byte[] {'k'}, 2, 3, 2, new byte[1], 0);
    WatchBatch batch = new WatchBatch(List.of(Event.of(EventType.PUT, pair, pair)), audience);
    assertTrue(sink.reserve(batch));
    sink.deliver(new WatchMessage.Events(7, 3, batch, false));

    assertEquals(
        millis == null ? List.of() : List.of(millis),
        call.next().getUnknownFields().getField(1000).getVarintList());
  }

  @Test
  void doesNothingToTheStreamWhileItIsToldOfSomething() throws Exception {
    StreamProbe<WatchRequest, WatchResponse> call = new StreamProbe<>();
    WatchGrpc.newStub(channel).watch(call);
    WatchSink sink = opened.get(30, TimeUnit.SECONDS);
    delivering = Thread.currentThread();
    for (int i = 0; i < MESSAGES; i++) {
      sink.deliver(new WatchMessage.Progress(7, i + 1));
    }
    delivering = null;
    for (int i = 0; i < MESSAGES; i++) {
      WatchResponse response = call.next();
      assertEquals(i + 1, response.getHeader().getRevision());
      assertFalse(response.getCreated());
    }
    assertTrue(idle.await(30, TimeUnit.SECONDS), "it never became idle");
    assertEquals(0, reentered.get());
  }
}
