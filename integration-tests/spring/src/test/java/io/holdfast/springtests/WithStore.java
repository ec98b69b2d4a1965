package io.holdfast.springtests;

import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.harness.Await;
import io.holdfast.harness.RealStore;
import io.holdfast.spring.HoldfastAutoConfiguration;
import io.holdfast.spring.HoldfastConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/**
 * Runs applications in this JVM against one real server. Each test has its own application name.
 */
abstract class WithStore {
  static final Duration TIMEOUT = Duration.ofMinutes(2);
  static final String URL = RealStore.start().url();
  static final Connection STORE = Drivers.connect(URL + "?requestTimeout=1m");
  private static final AtomicInteger NUMBER = new AtomicInteger();

  final String name = "app" + NUMBER.incrementAndGet();
  final Map<String, Object> settings =
      new HashMap<>(
          Map.of(
              "spring.application.name",
              name,
              "spring.config.import",
              "holdfast:" + URL,
              "holdfast.config.in-tests",
              "enabled",
              "holdfast.config.startup-timeout",
              "2m",
              "logging.level.root",
              "WARN",
              "spring.main.banner-mode",
              "off"));
  final List<String> arguments = new ArrayList<>();
  private final List<ConfigurableApplicationContext> contexts = new ArrayList<>();
  private final Optional<String> testStore =
      Optional.ofNullable(System.getProperty("holdfast.config.url"));
  ConfigurableApplicationContext context;

  /** Only what most tests need, which starts much faster. */
  @Configuration(proxyBeanMethods = false)
  @EnableConfigurationProperties
  @ImportAutoConfiguration({
    PropertyPlaceholderAutoConfiguration.class,
    ApplicationAvailabilityAutoConfiguration.class,
    HoldfastAutoConfiguration.class
  })
  static class Minimal {}

  /** With Actuator, a connection pool and Spring Cloud. */
  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Complete {}

  @BeforeEach
  void ignoreTheStoreOfOtherTests() {
    System.clearProperty("holdfast.config.url");
  }

  @AfterEach
  void stop() {
    contexts.forEach(ConfigurableApplicationContext::close);
    testStore.ifPresent(url -> System.setProperty("holdfast.config.url", url));
  }

  void start(Class<?>... beans) {
    start(UnaryOperator.identity(), beans);
  }

  void start(UnaryOperator<SpringApplicationBuilder> customizer, Class<?>... beans) {
    context =
        customizer
            .apply(new SpringApplicationBuilder(beans))
            .sources(List.of(beans).contains(Complete.class) ? Complete.class : Minimal.class)
            .properties(settings)
            .run(arguments.toArray(String[]::new));
    contexts.add(context);
  }

  /**
   * Writes {@code name=value} and deletes {@code name}, in one revision, and waits for the
   * application.
   */
  void change(String... properties) {
    Operation[] writes =
        Stream.of(properties)
            .map(
                one ->
                    ((one.startsWith("config/") ? "" : "config/" + name + "/") + one).split("=", 2))
            .map(
                one ->
                    one.length == 2
                        ? PutRequest.of(one[0], one[1])
                        : DeleteRequest.of(KeyRange.single(one[0])))
            .toArray(Operation[]::new);
    long revision = STORE.txn(TxnRequest.of(writes)).revision();
    if (context != null && context.isActive()) {
      await(() -> config().revision() >= revision && config().isIdle());
    }
  }

  void putLiteral(String property, String value) {
    String key = "config/" + name + "/" + property;
    STORE.txn(
        TxnRequest.of(
            PutRequest.of(key, value),
            PutRequest.of(key + "\0content-type", "text/plain; charset=utf-8; literal=true")));
  }

  void await(BooleanSupplier condition) {
    Await.until(condition, TIMEOUT, this::report);
  }

  String report() {
    return STORE.range(KeyRange.prefix("holdfast/instances/" + name + "/")).keyValues().stream()
        .map(one -> one.value().asUtf8())
        .collect(Collectors.joining());
  }

  <T> T bean(Class<T> type) {
    return context.getBean(type);
  }

  HoldfastConfig config() {
    return bean(HoldfastConfig.class);
  }

  String property(String property) {
    return context.getEnvironment().getProperty(property);
  }
}
