package io.holdfast.driver.internal.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.testing.RecordingListener;
import io.holdfast.harness.RealStore;
import io.micrometer.core.instrument.Metrics;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Scope;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What can be seen of requests, watches and leases at a real store. */
@Tag("process")
@Tag("driver-features")
class RealObservationTest {
  /** A busy machine is no reason to fail. */
  private static final String PATIENTLY = "?requestTimeout=60s&connectTimeout=30s";

  private static final String KEY = "key-nobody-may-see";
  private static final String VALUE = "value-nobody-may-see";

  private static final DeleteRequest DELETION = DeleteRequest.of(KeyRange.single(KEY));

  private static RealStore store;

  @BeforeAll
  static void startStore() {
    store = RealStore.borrow();
  }

  @AfterAll
  static void stopStore() {
    if (store != null) {
      store.close();
    }
  }

  private static List<RecordedEvent> events(Recording recording, Path directory)
      throws IOException {
    recording.stop();
    Path file = directory.resolve("recording.jfr");
    recording.dump(file);
    return RecordingFile.readAllEvents(file).stream()
        .filter(event -> event.getEventType().getName().startsWith("holdfast.driver."))
        .sorted(Comparator.comparing(RecordedEvent::getStartTime))
        .toList();
  }

  @Test
  void flightRecorderHasRequests(@TempDir Path directory) throws IOException {
    try (Recording recording = new Recording();
        Connection connection = Drivers.connect(store.url() + PATIENTLY)) {
      connection.put(KEY, "before the recording");
      recording.start();
      connection.put(KEY, VALUE);
      assertThrows(HoldfastException.class, () -> connection.compact(1_000_000));

      List<RecordedEvent> events = events(recording, directory);
      assertEquals(2, events.size(), events::toString);
      RecordedEvent put = events.get(0);
      assertEquals("holdfast.driver.Request", put.getEventType().getName());
      assertEquals("put", put.getString("method"));
      assertEquals("ok", put.getString("outcome"));
      assertEquals(store.endpoint(), put.getString("endpoint"));
      assertTrue(put.getDuration().compareTo(Duration.ZERO) > 0, put::toString);
      assertEquals("future_revision", events.get(1).getString("outcome"));
      assertFalse(events.toString().contains("nobody-may-see"), events::toString);
    }
  }

  @Test
  void administrationIsSeenAndWhoAnswered(@TempDir Path directory) throws IOException {
    String both = store.url() + "," + store.endpoint().replace("127.0.0.1", "localhost");
    try (Recording recording = new Recording();
        Connection connection = Drivers.connect(both + PATIENTLY)) {
      Administration administration = connection.unwrap(Administration.class);
      recording.start();
      connection.get(KEY);
      administration.members().list();
      administration.maintenance().status(store.endpoint());
      assertThrows(HoldfastException.class, () -> administration.users().delete(KEY));
      assertThrows(
          IOException.class,
          () -> administration.maintenance().snapshot(store.endpoint(), closed()));

      List<RecordedEvent> events = events(recording, directory);
      assertEquals(
          List.of(
              "get ok",
              "members.list ok",
              "maintenance.status ok",
              "users.delete wrong_state",
              "maintenance.snapshot connection_closed"),
          events.stream()
              .map(event -> event.getString("method") + " " + event.getString("outcome"))
              .toList());
      for (RecordedEvent event : events) {
        assertTrue(connection.endpoints().contains(event.getString("endpoint")), event::toString);
      }
      assertFalse(events.toString().contains("nobody-may-see"), events::toString);
    }
  }

  private static OutputStream closed() throws IOException {
    OutputStream closed = OutputStream.nullOutputStream();
    closed.close();
    return closed;
  }

  @Test
  void interruptedWatchesAndLostLeasesAreSeen(@TempDir Path directory) throws Exception {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    Metrics.addRegistry(registry);
    try (Recording recording = new Recording();
        Connection connection = Drivers.connect(store.url() + "?requestTimeout=1s")) {
      recording.start();
      RecordingListener listener = new RecordingListener();
      connection.watch(WatchRequest.of(KeyRange.single(KEY)), listener);
      listener.nextConnected();
      CountDownLatch lost = new CountDownLatch(1);
      connection.lease(Duration.ofSeconds(1), (reason, deadline) -> lost.countDown());
      store.kill();
      assertTrue(lost.await(15, TimeUnit.SECONDS));
      store.restart();
      listener.nextConnected();

      // On a busy machine the lease may be lost first.
      Map<String, RecordedEvent> events =
          events(recording, directory).stream()
              .filter(event -> !event.getEventType().getName().endsWith(".Request"))
              .collect(Collectors.toMap(event -> event.getEventType().getName(), event -> event));
      RecordedEvent interrupted = events.remove("holdfast.driver.WatchInterrupted");
      assertEquals(store.endpoint(), interrupted.getString("endpoint"));
      assertEquals("connection_lost", interrupted.getString("reason"));
      assertEquals("expired", events.remove("holdfast.driver.LeaseLost").getString("reason"));
      RecordedEvent resumed = events.remove("holdfast.driver.WatchResumed");
      assertTrue(resumed.getDuration("interrupted").toMillis() > 0, resumed::toString);
      assertEquals(Map.of(), events);
      assertEquals(
          1,
          registry
              .get("holdfast.driver.watch.interruptions")
              .tag("reason", "connection_lost")
              .counter()
              .count());
      assertEquals(
          1,
          registry.get("holdfast.driver.leases.lost").tag("reason", "expired").counter().count());
    } finally {
      Metrics.removeRegistry(registry);
    }
  }

  @Test
  void micrometerHasTimers() throws Exception {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    Metrics.addRegistry(registry);
    try (Connection connection = Drivers.connect(store.url() + PATIENTLY)) {
      connection.put(KEY, VALUE);
      connection.async().put(KEY, VALUE).toCompletableFuture().get();
      connection.get(KEY);
      connection.range(KeyRange.prefix("nobody"));
      assertThrows(HoldfastException.class, () -> connection.compact(1_000_000));

      Timer puts = timer(registry, "put", "ok");
      assertEquals(2, puts.count());
      assertTrue(puts.totalTime(TimeUnit.NANOSECONDS) > 0);
      assertEquals(1, timer(registry, "get", "ok").count());
      assertEquals(1, timer(registry, "range", "ok").count());
      assertEquals(1, timer(registry, "compact", "future_revision").count());
      assertEquals(
          0,
          registry
              .get("holdfast.driver.requests.active")
              .tag("method", "put")
              .longTaskTimer()
              .activeTasks());
      assertFalse(registry.getMetersAsString().contains("nobody-may-see"));
    } finally {
      Metrics.removeRegistry(registry);
    }
  }

  private static Timer timer(SimpleMeterRegistry registry, String method, String outcome) {
    return registry
        .get("holdfast.driver.requests")
        .tag("method", method)
        .tag("outcome", outcome)
        .timer();
  }

  @Test
  void requestsInFlightAreCounted() throws Exception {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    Metrics.addRegistry(registry);
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Connection connection =
            Drivers.connect("etcd://127.0.0.1:" + silent.getLocalPort() + "?requestTimeout=30s")) {
      connection.async().delete(DELETION);
      connection.async().delete(DELETION);
      assertEquals(2, deletesInFlight(registry));
    }
    assertEquals(0, deletesInFlight(registry));
    assertEquals(2, timer(registry, "delete", "connection_closed").count());
    Metrics.removeRegistry(registry);
  }

  private static int deletesInFlight(SimpleMeterRegistry registry) {
    return registry
        .get("holdfast.driver.requests.active")
        .tag("method", "delete")
        .longTaskTimer()
        .activeTasks();
  }

  @Test
  void openTelemetryHasSpansInTheCallersTrace() throws Exception {
    GlobalOpenTelemetry.resetForTest();
    InMemorySpanExporter spans = InMemorySpanExporter.create();
    SdkTracerProvider provider =
        SdkTracerProvider.builder().addSpanProcessor(SimpleSpanProcessor.create(spans)).build();
    try (Connection connection = Drivers.connect(store.url() + PATIENTLY + "&pageSize=1")) {
      // Before the application has set OpenTelemetry up: it must still be able to.
      connection.put("page/1", "");
      connection.put("page/2", "");
      GlobalOpenTelemetry.set(OpenTelemetrySdk.builder().setTracerProvider(provider).build());

      Span caller = provider.get("test").spanBuilder("caller").startSpan();
      try (Scope scope = caller.makeCurrent()) {
        connection.put(KEY, VALUE);
        connection
            .async()
            .get(KEY)
            .thenCompose(found -> connection.async().delete(DELETION))
            .toCompletableFuture()
            .get();
        connection
            .async()
            .forEachPage(RangeRequest.of(KeyRange.prefix("page")), page -> {})
            .toCompletableFuture()
            .get();
        assertThrows(HoldfastException.class, () -> connection.compact(1_000_000));
      }

      List<SpanData> seen = spans.getFinishedSpanItems();
      assertEquals(
          List.of("put", "get", "delete", "range", "range", "compact"),
          seen.stream().map(SpanData::getName).toList());
      for (SpanData span : seen) {
        assertEquals(caller.getSpanContext().getSpanId(), span.getParentSpanId());
        assertEquals(SpanKind.CLIENT, span.getKind());
        assertEquals("etcd", span.getAttributes().get(AttributeKey.stringKey("db.system.name")));
        assertEquals(
            "127.0.0.1", span.getAttributes().get(AttributeKey.stringKey("server.address")));
      }
      SpanData failed = seen.get(seen.size() - 1);
      assertEquals(StatusCode.ERROR, failed.getStatus().getStatusCode());
      assertEquals(
          "KC002", failed.getAttributes().get(AttributeKey.stringKey("db.response.status_code")));
      assertFalse(seen.toString().contains("nobody-may-see"), seen::toString);
    } finally {
      GlobalOpenTelemetry.resetForTest();
      provider.close();
    }
  }
}
