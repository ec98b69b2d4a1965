package io.holdfast.guides.quarkus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.coordination.Coordination;
import io.holdfast.harness.Authority;
import io.holdfast.harness.Await;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.JavaProcess;
import io.holdfast.harness.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * The guides for jobs, discovery, flags and gRPC, on two instances. The last steps stop the
 * instances and the store.
 */
@Tag("process")
@Tag("application-guides")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class QuarkusGuidesIT {
  private static final String PASSWORD = "only-for-this-test";
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final List<Integer> PORTS = Ports.free(2);
  private static final int TLS_PORT = PORTS.get(0);
  private static final int HTTP_PORT = PORTS.get(1);

  @TempDir static Path folder;
  private static Cluster cluster;
  private static String url;
  private static Connection store;
  private static Coordination coordination;
  private static JavaProcess leaving;
  private static JavaProcess staying;

  @BeforeAll
  static void start() throws IOException {
    Authority.Identity server = new Authority(folder).issue("server", "DNS:localhost");
    cluster =
        new Cluster.Plan(Flavor.HOLDFAST, 1, folder)
            .flags("--cert-file=" + server.certificate(), "--key-file=" + server.key())
            .moreClientUrls(index -> List.of("https://127.0.0.1:" + TLS_PORT))
            .start();
    String address = cluster.endpoints() + "?requestTimeout=1m";
    try (Connection anonymous = Drivers.connect("etcd://" + address)) {
      Administration admin = Administration.of(anonymous);
      for (String name : List.of("root", "reader")) {
        admin.users().add(name, PASSWORD.toCharArray());
        admin.roles().add(name);
        admin.users().grantRole(name, name);
      }
      admin.roles().grantPermission("reader", Permission.read(KeyRange.prefix("public/")));
      admin.users().enableAuthentication();
    }
    url = "etcd://root@" + address;
    Properties login = new Properties();
    login.setProperty("password", PASSWORD);
    store = Drivers.connect(url + "&overrideSchema=true", login);
    store.put("config/orders/flagd", "{\"flags\":{\"express-checkout\":{}}}");
    coordination = Coordination.of(store, "orders", "prod");
    leaving = instance(url, 0, "-Dslow.every=1s", vertxClient());
    staying = instance(url, HTTP_PORT, "-Dslow.every=off");
    leaving.await("started in");
    staying.await("started in");
  }

  /** The guide's lines for the other gRPC client, without the one that they replace. */
  private static String[] vertxClient() throws IOException {
    String page =
        Files.readString(Flavor.launcher().resolveSibling("docs/applications/other-clients.md"));
    String lines = page.replaceFirst("(?s).*Vert.x client.*?```properties\n(.*?)```.*", "$1");
    return (lines + "quarkus.grpc.clients.store.ssl.trust-store=")
        .lines()
        .map(line -> "-D" + line)
        .toArray(String[]::new);
  }

  private static JavaProcess instance(String url, int port, String option, String... grpcClient)
      throws IOException {
    List<String> arguments = new ArrayList<>(List.of(grpcClient));
    arguments.addAll(
        List.of(
            "-Dholdfast.config.url=" + url,
            "-Dholdfast.config.driver.password=" + PASSWORD,
            "-Dholdfast.config.startup-timeout=2m",
            "-Dholdfast.config.publish-schema=" + (port == HTTP_PORT),
            "-Dquarkus.http.port=" + port,
            "-Dquarkus.grpc.clients.store.port=" + TLS_PORT,
            "-Dquarkus.log.category.\"io.quarkus.grpc.runtime.supports\".level=DEBUG",
            "-Dstore.password=" + PASSWORD,
            "-Dholdfast.config.saved-values=values-" + port,
            option,
            "-jar",
            Path.of("target/quarkus-app/quarkus-run.jar").toAbsolutePath().toString()));
    return new JavaProcess(JavaProcess.OWN_JAVA, folder, arguments);
  }

  @AfterAll
  static void stop() throws Exception {
    for (AutoCloseable one : Arrays.asList(leaving, staying, coordination, store, cluster)) {
      if (one != null) {
        one.close();
      }
    }
  }

  private static String logs() {
    return leaving.log() + staying.log();
  }

  private static void await(BooleanSupplier condition) {
    Await.until(condition, Duration.ofMinutes(2), QuarkusGuidesIT::logs);
  }

  private static HttpResponse<String> send(String path) {
    return send(HTTP_PORT, path);
  }

  private static HttpResponse<String> send(int port, String path) {
    URI uri = URI.create("http://127.0.0.1:" + port + path);
    return HTTP.sendAsync(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
        .join();
  }

  private static String get(String path) {
    HttpResponse<String> response = send(path);
    assertTrue(response.statusCode() < 300, QuarkusGuidesIT::logs);
    return response.body();
  }

  @Test
  @Order(1)
  void bothGrpcClientsReadAndWatchWithTheirPermissions() {
    for (JavaProcess instance : List.of(staying, leaving)) {
      int port =
          Integer.parseInt(
              instance.log().replaceFirst("(?s).*Listening on: http://127.0.0.1:(\\d+).*", "$1"));
      String key = "public/" + port;
      store.put(key, "hello");
      assertEquals(204, send(port, "/follow?key=" + key).statusCode(), instance::log);
      store.put(key, "ahoy");
      store.delete(key);
      Stream.of("hello", "ahoy", "missing").forEach(value -> instance.await(key + " is " + value));
      assertEquals(500, send(port, "/follow?key=private").statusCode());
      instance.await("PERMISSION_DENIED");
    }
    assertTrue(leaving.log().contains("Creating Vert.x gRPC channel"), leaving::log);
  }

  @Test
  @Order(2)
  void flagsFollowTheStoreAndInvalidDefinitionsAreRejected() throws IOException {
    String page =
        Files.readString(Flavor.launcher().resolveSibling("docs/applications/feature-flags.md"));
    String definitions = page.replaceFirst("(?s).*?```json\n(.*?)```.*", "$1");
    BooleanSupplier express = () -> get("/checkout?id=al&email=al@example.com").equals("express");
    staying.await("DISABLED; starting without it");
    assertFalse(express.getAsBoolean());
    await(() -> send("/q/health").body().contains("1 rejected"));
    store.put("config/orders/flagd", definitions);
    await(express);
    await(() -> !send("/q/health").body().contains("1 rejected"));
    store.put("config/orders/flagd", definitions.replace(": \"off\"", ": \"of\""));
    // This instance has never evaluated a flag.
    leaving.await("invalid flag express-checkout: defaultVariant must be");
    await(() -> send("/q/health").body().contains("1 rejected"));
    assertTrue(express.getAsBoolean());
    assertFalse(send("/q/health").body().contains("restart required"), QuarkusGuidesIT::logs);
    store.delete("config/orders/flagd");
    await(() -> !express.getAsBoolean());
    store.put("config/orders/features/express-checkout", "true");
    await(express);
    await(
        () ->
            Administration.of(store)
                    .schemas()
                    .properties("config/", "orders", List.of(), false)
                    .properties()
                    .stream()
                    .filter(
                        one ->
                            one.name().equals("flagd")
                                ? one.declared().isPresent()
                                : one.name().startsWith("features.") && !one.unknown())
                    .count()
                == 2);
  }

  @Test
  @Order(3)
  void anInstanceIsListedOnceItIsReady() {
    leaving.await("checking readiness");
    assertEquals(List.of(), coordination.services().names());
    store.put("config/orders/open", "true");
    await(() -> send("/call").statusCode() == 200);
    await(() -> Stream.of(get("/call"), get("/call")).distinct().count() == 2);
    for (KeyValue listed : store.range(KeyRange.prefix("holdfast/services/")).keyValues()) {
      assertTrue(listed.value().asUtf8().contains("{\"zone\":\"b\"}"), listed.value()::asUtf8);
    }
  }

  @Test
  @Order(4)
  void eachTickRunsOnce() {
    for (String job : List.of("cron", "every")) {
      await(() -> ticks(job).size() >= 4 && logs().contains("left " + job + " to another"));
      List<Long> ticks = ticks(job);
      for (int i = 1; i < ticks.size(); i++) {
        assertTrue(ticks.get(i) - ticks.get(i - 1) >= 2, job + " ran at " + ticks);
      }
    }
    // A claim that lasted until the next tick would skip a run after the schedule has changed.
    String[] claim =
        store
            .get(coordination.prefix() + "jobs/cron")
            .orElseThrow()
            .value()
            .asUtf8()
            .split(" ", -1);
    assertEquals(Instant.parse(claim[0]).plusSeconds(1), Instant.parse(claim[1]));
    assertTrue(claim[3].matches("instance=\\d+%40.+"), claim[3]);
  }

  private static List<Long> ticks(String job) {
    return Pattern.compile("ran " + job + " at (\\d+)\\.")
        .matcher(logs())
        .results()
        .map(found -> Long.valueOf(found.group(1)))
        .sorted()
        .toList();
  }

  @Test
  @Order(5)
  void aShortenedIntervalDoesNotWaitForTheOldOne() {
    Instant now = Instant.now();
    store.put(
        coordination.prefix() + "jobs/every",
        now.minusSeconds(2) + " " + now.plusSeconds(86_400) + " daily");
    await(
        () ->
            !store
                .get(coordination.prefix() + "jobs/every")
                .orElseThrow()
                .value()
                .asUtf8()
                .endsWith("daily"));
  }

  @Test
  @Order(5)
  void aClaimFromAWrongClockIsReported() {
    String key = coordination.prefix() + "jobs/cron";
    Instant soon = Instant.now().plusSeconds(50);
    store.put(key, soon + " " + soon.plusSeconds(1) + " later");
    staying.await("skipped the job cron: a later execution was claimed first");
    store.put(key, "2999-01-01T00:00:00Z 2999-01-01T00:00:01Z ahead");
    staying.await("correct the instances' clocks, then delete the key " + key);
  }

  @Test
  @Order(5)
  void aClaimedRunThatTheSchedulerSkipsIsReported() {
    leaving.await("skipped the job slow: its previous execution is still running");
  }

  @Test
  @Order(6)
  void noCallFailsWhenAnInstanceOrTheStoreStops() throws Exception {
    FutureTask<String> stopped = new FutureTask<>(leaving::stop);
    new Thread(stopped).start();
    while (!stopped.isDone()) {
      get("/call");
    }
    assertTrue(stopped.get().contains("deregistering 127.0.0.1:"), QuarkusGuidesIT::logs);
    cluster.member(0).kill();
    await(() -> get("/q/health").contains("unreachable"));
    assertEquals(
        Set.of(get("/hello")), Stream.of(get("/call"), get("/call")).collect(Collectors.toSet()));
  }

  @Test
  @Order(7)
  void aShutdownClaimsNoRunAndWaitsForTheRunningOnes() {
    String log = leaving.log();
    assertTrue(log.contains("skipped the job slow: this instance is stopping"), log);
    assertTrue(log.contains("the slow job has ended"), log);
    assertFalse(log.contains("the application stops while"), log);
  }

  @Test
  @Order(8)
  void anInstanceThatStartsFromItsCacheCallsTheCachedInstances() throws IOException {
    staying.close();
    staying = instance(url, HTTP_PORT, "-Dslow.every=off");
    staying.await("started in");
    assertEquals(get("/hello"), get("/call"));
    staying.await("skipped the job every: no endpoint served the request");
  }

  @Test
  @Order(9)
  void aRestartDoesNotDelayAJobWithAnInterval() throws IOException {
    staying.close();
    cluster.member(0).start().awaitReady(Duration.ofMinutes(2));
    String key = coordination.prefix() + "jobs/daily";
    assertTrue(store.get(key).isPresent());
    Instant due = Instant.now().plusSeconds(15).truncatedTo(ChronoUnit.SECONDS);
    store.put(key, due.minus(Duration.ofDays(1)) + " " + due + " yesterday");
    staying = instance(url, HTTP_PORT, "-Dslow.every=off");
    staying.await("ran daily at ");
    // On a slow machine, the job may already be due when the instance starts.
    long ran = Long.parseLong(staying.log().replaceFirst("(?s).*ran daily at (\\d+).*", "$1"));
    assertTrue(ran >= due.getEpochSecond(), staying::log);
  }
}
