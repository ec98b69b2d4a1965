package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.harness.RealStore;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.text.MessageFormat;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.eclipse.microprofile.config.spi.ConfigSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A real store, and an application {@code demo} whose settings name it. */
abstract class ApplicationWithStore {
  private static final Logger LOGGER = Logger.getLogger("io.holdfast.config");

  final Map<String, String> settings = new HashMap<>();

  /** What the source has logged in this test. */
  final List<LogRecord> log = new CopyOnWriteArrayList<>();

  RealStore store;
  Connection connection;

  private final List<SmallRyeConfig> configs = new ArrayList<>();
  private final Handler handler =
      new Handler() {
        @Override
        public void publish(LogRecord entry) {
          log.add(entry);
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };

  @BeforeEach
  void start() {
    store = RealStore.borrow();
    connection = Drivers.connect(store.url());
    set("holdfast.config.url", store.url());
    set("holdfast.config.application", "demo");
    // One application need not take its time to return.
    set("holdfast.config.driver.watchReturn", "50ms");
    set("holdfast.config.driver.backoffMin", "50ms");
    set("holdfast.config.driver.backoffMax", "1s");
    LOGGER.addHandler(handler);
  }

  @AfterEach
  void stop() {
    LOGGER.removeHandler(handler);
    for (SmallRyeConfig config : configs) {
      source(config).ifPresent(HoldfastConfigSource::close);
    }
    settings.keySet().forEach(System::clearProperty);
    if (store != null) {
      connection.close();
      store.close();
    }
  }

  void set(String key, String value) {
    settings.put(key, value);
    System.setProperty(key, value);
  }

  SmallRyeConfig config() {
    SmallRyeConfig config =
        new SmallRyeConfigBuilder()
            .addDefaultInterceptors()
            .addDiscoveredInterceptors()
            .addDefaultSources()
            .addDiscoveredSources()
            .build();
    configs.add(config);
    return config;
  }

  static Optional<HoldfastConfigSource> source(SmallRyeConfig config) {
    for (ConfigSource source : config.getConfigSources()) {
      if (source instanceof HoldfastConfigSource holdfast) {
        return Optional.of(holdfast);
      }
    }
    return Optional.empty();
  }

  static void await(BooleanSupplier condition) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() < deadline, "not within 30 s");
      TimeUnit.MILLISECONDS.sleep(5);
    }
  }

  static void awaitValue(SmallRyeConfig config, String name, String expected)
      throws InterruptedException {
    await(() -> expected.equals(config.getOptionalValue(name, String.class).orElse("(missing)")));
  }

  /** Calls the store as JSON. */
  void ask(String path, String body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + store.endpoint() + "/v3/" + path))
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    HttpResponse<String> response =
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    assertEquals(200, response.statusCode(), response.body());
  }

  /** The messages of this level, as a person reads them. */
  List<String> logged(Level level) {
    return log.stream()
        .filter(entry -> entry.getLevel().equals(level))
        .map(
            entry ->
                entry.getParameters() == null
                    ? entry.getMessage()
                    : MessageFormat.format(entry.getMessage(), entry.getParameters()))
        .toList();
  }
}
