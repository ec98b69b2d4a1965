package io.holdfast.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.harness.Ports;
import io.holdfast.harness.RealStore;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The packaged application follows a real store, also one that dies and comes back. */
@Tag("process")
class LiveChangeIT {
  @TempDir private Path directory;
  private RealStore store;
  private Connection connection;

  @BeforeEach
  void start() {
    store = RealStore.borrow();
    connection = Drivers.connect(store.url());
  }

  @AfterEach
  void stop() {
    if (store != null) {
      connection.close();
      store.close();
    }
  }

  @Test
  void theGreetingFollowsTheStoreThroughItsDeath() throws Exception {
    try (DemoProcess demo =
        DemoProcess.launch(Ports.free(), "-Dholdfast.config.url=" + store.url())) {
      demo.awaitReady();
      assertEquals("Nobody has greeted yet.\n", demo.get("text/plain"));
      long revision = connection.put("config/demo/greeting", "Hello, harbour").revision();
      demo.awaitGreeting("Hello, harbour");
      JsonObject seen =
          Json.createReader(new StringReader(demo.get("application/json"))).readObject();
      assertEquals("Hello, harbour", seen.getString("greeting"));
      assertEquals("Hello, harbour", seen.getString("supplier"));
      assertEquals("Hello, harbour", seen.getString("config"));
      String source = seen.getString("source");
      assertTrue(source.contains("config/demo/greeting@" + revision), source);

      store.kill();
      assertEquals("Hello, harbour\n", demo.get("text/plain"));
      store.restart();
      connection.put("config/demo/greeting", "Welcome back");
      demo.awaitGreeting("Welcome back");

      connection.delete("config/demo/greeting");
      demo.awaitGreeting("Nobody has greeted yet.");
      // 128 + SIGTERM: ended by the signal, after an orderly shutdown.
      assertEquals(143, demo.end(), demo::log);
      assertTrue(demo.log().contains("stopped in"), demo.log());
    }
  }

  /** One bean for the whole life of the application, and nothing but annotations in it. */
  @Test
  void everyWayToInjectFollows() throws Exception {
    assertTrue(
        Files.readAllLines(Path.of("../../docs/applications/setup.md")).stream()
            .anyMatch(line -> line.matches("\\| Quarkus [0-9., ]+\\| JAR \\|")),
        "the page says otherwise");
    Path saved = directory.resolve("demo.saved");
    // Without a schema, the store passes on the invalid value below, and the application rejects
    // it.
    try (DemoProcess demo =
        launch(
            "-Dholdfast.config.saved-values=" + saved, "-Dholdfast.config.publish-schema=false")) {
      demo.awaitReady();
      assertEquals(ways("Nobody has greeted yet.", "", "4", "localhost", "green"), demo.ways());
      connection.txn(
          TxnRequest.of(
              PutRequest.of("config/demo/greeting", "Ahoy"),
              PutRequest.of("config/demo/harbour/name", "Bremen"),
              PutRequest.of("config/demo/harbour/depth", "9"),
              PutRequest.of("config/demo/mail/host", "dove"),
              PutRequest.of("config/demo/signal/colour", "red")));
      String changed = ways("Ahoy", "Bremen", "9", "dove", "red");
      awaitWays(demo, changed);
      connection.put("config/demo/harbour/depth", "deep");
      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
      while (!demo.health().contains("harbour.depth")) {
        assertTrue(System.nanoTime() < deadline, demo::log);
        TimeUnit.MILLISECONDS.sleep(10);
      }
      assertEquals(changed, demo.ways());
      connection.put("config/demo/harbour/depth", "9");
      store.kill();
      assertEquals(changed, demo.ways());
      while (!Files.readString(saved, StandardCharsets.ISO_8859_1).contains("dove")) {
        assertTrue(System.nanoTime() < deadline, "not saved");
        TimeUnit.MILLISECONDS.sleep(10);
      }
    }
    // The store stays away.
    try (DemoProcess demo = launch("-Dholdfast.config.saved-values=" + saved)) {
      demo.awaitReady();
      assertEquals(ways("Ahoy", "Bremen", "9", "dove", "red"), demo.ways());
      String health = demo.health().replaceAll("\\s", "");
      assertTrue(health.matches(".*\"age-seconds\":\\d+.*"), health);
      assertTrue(health.contains("\"lag-seconds\":0"), health);
      store.restart();
      connection.delete("config/demo/greeting");
      awaitWays(demo, ways("Nobody has greeted yet.", "Bremen", "9", "dove", "red"));
    }
  }

  private DemoProcess launch(String... options) throws Exception {
    return DemoProcess.launch(
        Ports.free(),
        Stream.concat(Stream.of("-Dholdfast.config.url=" + store.url()), Stream.of(options))
            .toArray(String[]::new));
  }

  private static String ways(
      String greeting, String name, String depth, String host, String colour) {
    return """
    {"field":"%1$s","optional":"%2$s","setter":"%1$s","mapping":"%2$s %3$s","properties":"%4$s",\
    "holder":%3$s,"refreshed":"%5$s"}\
    """
        .formatted(greeting, name, depth, host, colour);
  }

  private static void awaitWays(DemoProcess demo, String expected) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (!demo.ways().equals(expected)) {
      assertTrue(System.nanoTime() < deadline, () -> "not " + expected + "\n" + demo.log());
      TimeUnit.MILLISECONDS.sleep(10);
    }
  }

  @Test
  void theProfileOfProductionApplies() throws Exception {
    connection.put("config/demo/greeting", "plain");
    connection.put("config/demo,prod/greeting", "production");
    try (DemoProcess demo =
        DemoProcess.launch(Ports.free(), "-Dholdfast.config.url=" + store.url())) {
      demo.awaitReady();
      assertEquals("production\n", demo.get("text/plain"));
      connection.delete("config/demo,prod/greeting");
      demo.awaitGreeting("plain");
    }
  }

  @Test
  void anAbsentStoreEndsTheStartInWords() throws Exception {
    store.kill();
    try (DemoProcess demo =
        DemoProcess.launch(
            Ports.free(),
            "-Dholdfast.config.url=" + store.url(),
            "-Dholdfast.config.startup-timeout=3s")) {
      assertNotEquals(0, demo.awaitExit());
      assertTrue(demo.log().contains(store.endpoint()), demo.log());
      assertTrue(demo.log().contains("holdfast.config.on-absent=start-empty"), demo.log());
    }
  }

  @Test
  void anAbsentStoreCanBeCaughtUpWithLater() throws Exception {
    connection.txn(
        TxnRequest.of(
            PutRequest.of("config/demo/greeting", "Better late"),
            PutRequest.of("config/demo/harbour/name", "Bremen"),
            PutRequest.of("config/demo/harbour/berths[0]", "north"),
            PutRequest.of("config/demo/harbour/lights/\"/mole/1\"", "green")));
    store.kill();
    try (DemoProcess demo =
        DemoProcess.launch(
            Ports.free(),
            "-Dholdfast.config.url=" + store.url(),
            "-Dholdfast.config.on-absent=start-empty",
            "-Dholdfast.config.startup-timeout=500ms")) {
      demo.awaitReady();
      assertEquals("Nobody has greeted yet.\n", demo.get("text/plain"));
      assertEquals("{\"name\":\"\",\"instance\":\"\",\"berths\":[],\"lights\":{}}", demo.harbour());
      assertEquals(ways("Nobody has greeted yet.", "", "4", "localhost", "green"), demo.ways());
      store.restart();
      demo.awaitGreeting("Better late");
      awaitWays(demo, ways("Better late", "Bremen", "4", "localhost", "green"));
      awaitChanges(
          demo,
          Set.of(
              "greeting",
              "harbour.name",
              "harbour.berths",
              "harbour.berths[0]",
              "harbour.lights.\"/mole/1\""));
      assertEquals(
          "{\"name\":\"Bremen\",\"instance\":\"Bremen\",\"berths\":[\"north\"],"
              + "\"lights\":{\"/mole/1\":\"green\"}}",
          demo.harbour());
    }
  }

  @Test
  void theValuesOfAWipedStoreStayUntilTheirLayerIsDeleted() throws Exception {
    connection.put("config/demo/greeting", "old");
    connection.put("config/demo/harbour/name", "old");
    try (DemoProcess demo =
        DemoProcess.launch(Ports.free(), "-Dholdfast.config.url=" + store.url())) {
      demo.awaitReady();
      assertEquals("old\n", demo.get("text/plain"));
      store.kill();
      store.replace();
      connection.put("config/demo/greeting", "new");
      demo.awaitGreeting("new");
      awaitChanges(demo, Set.of("greeting"));
      assertTrue(demo.harbour().contains("old"), demo.harbour());
      connection.delete("config/demo/greeting");
      awaitChanges(demo, Set.of("greeting", "harbour.name"));
      assertEquals("{\"name\":\"\",\"instance\":\"\",\"berths\":[],\"lights\":{}}", demo.harbour());
    }
  }

  /** Observers are told right after a value is in force. */
  private static void awaitChanges(DemoProcess demo, Set<String> expected) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (!demo.changes().equals(expected)) {
      assertTrue(System.nanoTime() < deadline, () -> "not told of " + expected + "\n" + demo.log());
      TimeUnit.MILLISECONDS.sleep(10);
    }
  }
}
