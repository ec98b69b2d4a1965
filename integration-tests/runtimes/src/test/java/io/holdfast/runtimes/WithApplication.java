package io.holdfast.runtimes;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.harness.RealStore;
import jakarta.json.JsonObject;
import jakarta.json.JsonString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * One store and one start of the application for all tests of a class. After each test the store
 * has its first keys again, and the health check has to say that the application is current.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class WithApplication {
  static final String OWN = "config/ways/";
  static final String OWN_PROD = "config/ways,prod/";
  static final String SHARED = "config/application/";
  static final String RESTART_REQUIRED = "restart-required";

  final ServerRuntime runtime;
  RealStore store;
  Connection connection;
  RunningApplication application;

  private Path directory;
  private int marks;

  WithApplication(ServerRuntime runtime) {
    this.runtime = runtime;
  }

  /** The keys that the store has before each test. */
  Map<String, String> firstKeys() {
    return Map.of(OWN + "region", "north");
  }

  @BeforeAll
  void startStoreAndApplication(@TempDir Path temporary) throws IOException {
    runtime.requireJava();
    directory = temporary;
    store = RealStore.borrow();
    connection = Drivers.connect(store.url() + "?requestTimeout=60s");
    put(firstKeys());
    startApplication();
  }

  @AfterEach
  void restoreFirstKeys() throws IOException {
    Map<String, String> first = firstKeys();
    List<Operation> operations = new ArrayList<>();
    for (KeyValue entry : connection.range(KeyRange.prefix("config/")).keyValues()) {
      if (!first.containsKey(entry.key().asUtf8())) {
        operations.add(DeleteRequest.of(KeyRange.single(entry.key())));
      }
    }
    first.forEach((key, value) -> operations.add(PutRequest.of(key, value)));
    connection.txn(TxnRequest.of(operations.toArray(Operation[]::new)));
    if (!application.isAlive()) {
      startApplication();
    }
    awaitCurrent(settle());
    application.read("events", "forget");
  }

  @AfterAll
  void stopStoreAndApplication() {
    if (application != null) {
      application.close();
    }
    if (store != null) {
      connection.close();
      store.close();
    }
  }

  void startApplication(String... more) throws IOException {
    List<String> options = new ArrayList<>(runtime.productionOptions());
    // Without a schema by default, so that tests can store values that the application rejects.
    if (Stream.of(more).noneMatch(one -> one.contains("publish-schema"))) {
      options.add("-Dholdfast.config.publish-schema=false");
    }
    options.addAll(List.of(more));
    options.add("-Dholdfast.config.url=" + store.url());
    options.add("-Dholdfast.config.saved-values=" + savedValues());
    application = RunningApplication.start(runtime, serverFolder(), options);
  }

  /** A new process, which has nothing but the store to read from. */
  void restartApplication(String... options) throws IOException {
    application.close();
    Files.deleteIfExists(savedValues());
    startApplication(options);
  }

  Path savedValues() {
    return directory.resolve("ways.saved");
  }

  Path serverFolder() {
    return directory.resolve("server");
  }

  /** Returns the revision. */
  long put(String key, String value) {
    return connection.put(key, value).revision();
  }

  /** Puts all in one transaction, and returns its revision. */
  long put(Map<String, String> keys) {
    Operation[] puts =
        keys.entrySet().stream()
            .map(key -> PutRequest.of(key.getKey(), key.getValue()))
            .toArray(Operation[]::new);
    return connection.txn(TxnRequest.of(puts)).revision();
  }

  /**
   * Waits until all earlier changes are applied, by making another one and waiting for its event.
   * Returns its revision.
   */
  long settle() {
    String mark = "mark-" + ++marks + ".";
    long revision = put(OWN + "mark", mark);
    awaitEvent("to " + mark);
    return revision;
  }

  /** What observers were told during this test. */
  String events() {
    return application.read("events", "all");
  }

  void awaitEvent(String text) {
    application.await(this::events, events -> events.contains(text), "the event " + text);
  }

  void awaitValue(String name, String expected) {
    application.await("lookups", "value " + name, expected);
  }

  /** Waits until the health check says that this revision or a later one is wholly applied. */
  void awaitCurrent(long revision) {
    String current = "current, revision ";
    Map<String, String> health =
        application.await(
            application::health,
            data -> {
              String state = data.get(store.endpoint());
              return state.matches(current + "\\d+")
                  && Long.parseLong(state.substring(current.length())) >= revision;
            },
            current + revision);
    assertFalse(health.containsKey(RESTART_REQUIRED), health::toString);
  }

  /**
   * Waits for the rejection of a target whose name contains this text, in health and as an event.
   */
  void awaitRejection(String target) {
    Map<String, String> health =
        application.await(
            application::health,
            data -> data.keySet().stream().anyMatch(name -> name.contains(target)),
            "the rejection of " + target);
    assertFalse(health.get(store.endpoint()).contains("current"), health::toString);
    application.await(
        this::events,
        events ->
            events.lines().anyMatch(line -> line.startsWith("rejected ") && line.contains(target)),
        "ConfigRejected for " + target);
  }

  /** Waits until exactly these sorted names need a restart, in each place that says so. */
  void awaitRestartRequired(String... names) {
    List<String> expected = List.of(names);
    Map<String, String> health =
        application.await(
            application::health,
            data -> expected.equals(List.of(data.getOrDefault(RESTART_REQUIRED, "").split(", ?"))),
            "restart required for " + expected);
    assertFalse(health.get(store.endpoint()).contains("current"), health::toString);
    for (String name : names) {
      awaitEvent("restart required " + name);
      application.await(
          () -> application.logLines("restart required"),
          lines -> lines.stream().anyMatch(line -> line.contains("WARN") && line.contains(name)),
          "a warning about " + name);
    }
    awaitReport(
        report ->
            report.containsKey("restartRequired")
                && expected.equals(
                    report.getJsonArray("restartRequired").getValuesAs(JsonString::getString)),
        "restartRequired " + expected);
  }

  /** Waits for the instance report; that of a killed process may still be there, and is older. */
  JsonObject awaitReport(Predicate<JsonObject> condition, String expected) {
    return application
        .await(
            this::latestReport,
            report -> report.filter(condition).isPresent(),
            "a report with " + expected)
        .orElseThrow();
  }

  private Optional<JsonObject> latestReport() {
    return connection.range(KeyRange.prefix("holdfast/instances/ways/")).keyValues().stream()
        .max(Comparator.comparingLong(KeyValue::createRevision))
        .map(entry -> RunningApplication.json(entry.value().asUtf8()));
  }
}
