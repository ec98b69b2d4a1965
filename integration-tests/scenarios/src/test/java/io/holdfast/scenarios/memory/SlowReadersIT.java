package io.holdfast.scenarios.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.holdfast.scenarios.memory.LargeRoutes.Http;
import io.holdfast.scenarios.memory.LargeRoutes.Rpc;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A crowd of clients that do not read their large responses gets responses or refusals from every
 * route, and another client's puts succeed meanwhile.
 */
@Tag("process")
@Tag("overload")
@Isolated("it needs the processors for itself")
class SlowReadersIT {
  private static final int READERS = 200;
  private static final int LARGE_BYTES = 32 << 10;
  private static final String RESERVED = "holdfast_memory_reserved_bytes";
  private static final String DROPPED = "holdfast_slow_clients_dropped_total";
  private static final DataSet OTHER = new DataSet("config/other/p", 1, 100);

  @TempDir static Path directory;

  @RegisterExtension
  static final SmallMember MEMBER =
      new SmallMember(
              () -> directory,
              () -> List.of("--audit-log", directory.resolve("audit.log").toString()))
          .withFullJit();

  /**
   * Whether the crowd has filled the memory budget. Its clients then leave once they are served,
   * which is faster than being dropped. A route whose responses are not counted never fills it.
   */
  private volatile boolean filled;

  @BeforeEach
  void fill() {
    if (MEMBER.fill(OTHER)) {
      LargeRoutes.write(MEMBER);
    }
  }

  static Stream<Http> http() {
    return Stream.concat(
        LargeRoutes.http().stream(), LargeRoutes.rpcs().stream().map(Rpc::overHttp));
  }

  static Stream<Rpc<?>> rpcs() {
    return Stream.concat(LargeRoutes.rpcs().stream(), Stream.of(LargeRoutes.rangeStream()));
  }

  @Test
  void everyRouteIsTestedOrKnownToNeedNoTest() throws IOException {
    Set<String> unknown = new TreeSet<>();
    for (String description : List.of("/api/v1/openapi.json", "/v3/openapi.json")) {
      MEMBER
          .web()
          .get(description)
          .json()
          .path("paths")
          .properties()
          .forEach(
              path ->
                  path.getValue()
                      .fieldNames()
                      .forEachRemaining(
                          method ->
                              unknown.add(method.toUpperCase(Locale.ROOT) + " " + path.getKey())));
    }
    // A response to HEAD has no body.
    unknown.removeIf(route -> route.startsWith("PARAMETERS ") || route.startsWith("HEAD "));
    assertTrue(unknown.contains("GET /api/v1/properties"), unknown::toString);
    try (InputStream list = getClass().getResourceAsStream("other-routes.txt")) {
      new String(list.readAllBytes(), StandardCharsets.UTF_8).lines().forEach(unknown::remove);
    }
    Stream.concat(http(), LargeRoutes.streams().stream())
        .map(request -> request.toString().replaceFirst("\\?.*", ""))
        .forEach(
            tested ->
                unknown.removeIf(route -> tested.matches(route.replaceAll("\\{\\w+}", ".+"))));
    assertEquals(Set.of(), unknown, "add these routes to LargeRoutes or to other-routes.txt");
  }

  @ParameterizedTest
  @MethodSource("http")
  void overHttp(Http request) throws Exception {
    WebClient web = MEMBER.web();
    WebClient.Response alone =
        request.body().isEmpty()
            ? web.get(request.path())
            : Waiting.result(
                web.send(
                    web.postRequest(
                        request.path(), HttpRequest.BodyPublishers.ofString(request.body()))));
    assertTrue(alone.bytes() > LARGE_BYTES, request + " returns only " + alone.bytes() + " bytes");
    assertPutsGoOn(() -> stall(request, READERS, () -> filled));
  }

  @ParameterizedTest
  @MethodSource("io.holdfast.scenarios.memory.LargeRoutes#streams")
  void ofStreams(Http request) throws Exception {
    assertPutsGoOn(() -> stall(request, READERS, () -> filled));
  }

  @ParameterizedTest
  @MethodSource("rpcs")
  <Q extends Message> void overGrpc(Rpc<Q> rpc) throws Exception {
    assertPutsGoOn(
        () -> {
          StalledCalls calls =
              StalledCalls.reading(
                  MEMBER.process(), READERS, rpc.method(), rpc.request(), () -> filled);
          calls.assertServedOrRefused();
          return calls;
        });
  }

  @Test
  void overOneHttp2Connection() throws Exception {
    assertPutsGoOn(() -> new StalledStreams(MEMBER.process(), 100, LargeRoutes.MANY_PROPERTIES));
  }

  @Test
  void ofYamlWithVeryDeepNames() throws Exception {
    assertPutsGoOn(() -> stall(new Http(LargeRoutes.DEEP_NAMES, ""), 5, () -> false));
  }

  @Test
  void thatStayUntilTheyAreDropped() throws Exception {
    assertPutsGoOn(() -> stall(new Http(LargeRoutes.MANY_PROPERTIES, ""), READERS, () -> false));
  }

  @Test
  void configServerClientsThatStartAtOnceWaitTheirTurn() {
    Stream.generate(() -> MEMBER.web().getAsync(LargeRoutes.THOUSAND_PROPERTIES))
        .limit(1000)
        .toList()
        .forEach(
            response ->
                assertEquals(
                    1000, Waiting.result(response).json().at("/propertySources/0/source").size()));
  }

  private static StalledSockets stall(Http request, int count, BooleanSupplier leave)
      throws IOException {
    return StalledSockets.send(MEMBER.process(), count, request.path(), request.body(), leave);
  }

  private static boolean isBudgetFilled(double droppedBefore) {
    WebClient.Response page = MEMBER.web().get("/metrics");
    return !page.servedOr(429)
        || page.metric(DROPPED) > droppedBefore
        || page.metric(RESERVED) > 0.7 * page.metric("holdfast_memory_budget_bytes");
  }

  /** Puts while the crowd arrives, and once more when each of its clients has been answered. */
  private void assertPutsGoOn(Callable<AutoCloseable> crowd) throws Exception {
    double dropped = MEMBER.process().metric(DROPPED);
    FutureTask<AutoCloseable> arrival = new FutureTask<>(crowd);
    new Thread(arrival, "crowd").start();
    try {
      while (!arrival.isDone()) {
        MEMBER.grpc().kv().put(OTHER.put(0));
        filled = filled || isBudgetFilled(dropped);
        Thread.sleep(100);
      }
      MEMBER.grpc().kv().put(OTHER.put(0));
    } finally {
      // This interrupts the crowd only if a put has failed.
      arrival.cancel(true);
    }
    arrival.get().close();
    Waiting.until(
        () -> MEMBER.process().metric(RESERVED) < DataSet.MEGABYTE,
        () -> RESERVED + " is " + MEMBER.process().metric(RESERVED) + " after the crowd has gone");
  }
}
