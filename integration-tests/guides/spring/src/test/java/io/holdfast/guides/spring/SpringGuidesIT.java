package io.holdfast.guides.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.openfeature.sdk.Client;
import dev.openfeature.sdk.EvaluationContext;
import dev.openfeature.sdk.MutableContext;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.ApplicationProperties;
import io.holdfast.driver.coordination.Coordination;
import io.holdfast.harness.Await;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import io.holdfast.openfeature.HoldfastProvider;
import io.holdfast.spring.HoldfastConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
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
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.web.client.RestClient;

/**
 * The guides for jobs, discovery and flags, on two instances. The last steps stop an instance and
 * the store.
 */
@Tag("process")
@Tag("application-guides")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SpringGuidesIT {
  private static Cluster cluster;
  private static ConfigurableApplicationContext leaving;
  private static ConfigurableApplicationContext staying;

  @BeforeAll
  static void start(@TempDir Path folder) {
    cluster = Cluster.start(Flavor.HOLDFAST, 1, folder);
    String store = "spring.config.import=holdfast:etcd://" + cluster.endpoints();
    leaving = instance(store, "holdfast.config.driver.requestTimeout=1m");
    staying = instance(store, "holdfast.discovery.shutdown-delay=0s");
  }

  private static ConfigurableApplicationContext instance(String... settings) {
    return builder().properties(settings).run();
  }

  private static SpringApplicationBuilder builder() {
    return new SpringApplicationBuilder(Orders.class)
        .properties(
            "spring.application.name=orders",
            "holdfast.config.in-tests=enabled",
            "holdfast.discovery.register=true",
            "holdfast.config.startup-timeout=2m",
            "server.address=127.0.0.1",
            "server.port=0",
            "logging.level.root=WARN",
            "spring.main.banner-mode=off");
  }

  @AfterAll
  static void stop() {
    Stream.of(leaving, staying)
        .filter(Objects::nonNull)
        .forEach(ConfigurableApplicationContext::close);
    cluster.close();
  }

  private static void await(String what, BooleanSupplier condition) {
    Await.until(condition, Duration.ofMinutes(2), () -> "timed out waiting for " + what);
  }

  private static void awaitInstances(int count) {
    await(
        count + " instances",
        () -> staying.getBean(DiscoveryClient.class).getInstances("orders").size() == count);
  }

  private static String call() {
    RestClient.Builder builder = staying.getBean("restClient", RestClient.Builder.class);
    return builder.build().get().uri("http://orders/hello").retrieve().body(String.class);
  }

  @Test
  @Order(1)
  void aJobThatHasEndedIsNotRepeatedByAnotherInstance() {
    leaving.getBean(Invoices.class).send();
    staying.getBean(Invoices.class).send();
    assertEquals(1, Invoices.SENT.get());
    Coordination own = staying.getBean(Coordination.class);
    String claim =
        own.connection().get(own.prefix() + "shedlock/invoices").orElseThrow().value().asUtf8();
    assertTrue(claim.contains(" instance=" + ProcessHandle.current().pid() + "%40"), claim);
  }

  @Test
  @Order(0) // Before another context replaces OpenFeature's global provider.
  void flagsFollowTheStoreAndInvalidDefinitionsAreRejected() throws IOException {
    String page =
        Files.readString(Flavor.launcher().resolveSibling("docs/applications/feature-flags.md"));
    String definitions = page.replaceFirst("(?s).*?```json\n(.*?)```.*", "$1");
    Connection store = leaving.getBean(Connection.class);
    Client flags = staying.getBean(Client.class);
    HoldfastConfig config = staying.getBean(HoldfastConfig.class);
    EvaluationContext staff = new MutableContext("al").add("email", "al@example.com");
    store.put("config/orders/features/page-size", "7");
    await("the property", () -> flags.getIntegerValue("page-size", 0) == 7);
    store.put("config/orders/flagd", definitions);
    await("the definition", () -> flags.getBooleanValue("express-checkout", false, staff));
    String invalid =
        definitions
            .replace("ENABLED", "OFF")
            .replace(
                "\"flags\": {",
                "'flags':{'size':{'state':'ENABLED','variants':{'a':3},'defaultVariant':'a'},")
            .replace('\'', '"');
    assertThrows(HoldfastException.class, () -> store.put("config/orders/flagd", invalid));
    try (Connection forced =
        Drivers.connect(
            "etcd://" + cluster.endpoints() + "?overrideSchema=true&requestTimeout=1m")) {
      forced.put("config/orders/flagd", invalid);
    }
    await("the rejection", () -> !config.rejected().isEmpty());
    assertTrue(flags.getBooleanValue("express-checkout", false, staff));
    assertEquals(Set.of(), config.restartRequired());
    store.delete("config/orders/flagd");
    await("the deletion", () -> !flags.getBooleanValue("express-checkout", false, staff));
    assertStartsWithoutTheInvalidFlag(invalid, staff);
  }

  private static void assertStartsWithoutTheInvalidFlag(String invalid, EvaluationContext staff) {
    String url = "etcd://" + cluster.endpoints();
    try (Connection forced = Drivers.connect(url + "?overrideSchema=true&requestTimeout=1m")) {
      forced.put("config/late/flagd", invalid);
      try (ConfigurableApplicationContext late =
          instance(
              "spring.config.import=holdfast:" + url,
              "spring.application.name=late",
              "holdfast.config.publish-schema=true",
              "holdfast.config.report=true",
              "holdfast.discovery.register=false")) {
        HoldfastProvider provider = late.getBean(HoldfastProvider.class);
        BooleanSupplier express =
            () -> provider.getBooleanEvaluation("express-checkout", false, staff).getValue();
        assertEquals(3, provider.getIntegerEvaluation("size", 0, staff).getValue());
        // The creation of a singleton is startup code, which must not hold the flags back.
        ((GenericApplicationContext) late)
            .registerBean("atStartup", Boolean.class, express::getAsBoolean);
        assertFalse(late.getBean("atStartup", Boolean.class));
        HoldfastConfig config = late.getBean(HoldfastConfig.class);
        await("the report", () -> reports(forced).contains("flagd (partly applied)"));
        assertEquals(
            Map.of(
                "flagd (partly applied)",
                "some feature flags are invalid; the instance's log has the details"),
            config.rejected());
        forced.put("config/late/flagd", invalid.replace("OFF", "ENABLED"));
        await("the correction", express);
        await("the end of the rejection", () -> config.rejected().isEmpty());
        assertEquals(Set.of(), config.restartRequired());
        await("the schema", () -> properties(forced).anyMatch(one -> one.declared().isPresent()));
        forced.put("config/late/features/fast", "true");
        assertTrue(properties(forced).noneMatch(ApplicationProperties.Property::unknown));
      }
    }
  }

  private static String reports(Connection store) {
    return store.range(KeyRange.prefix("holdfast/instances/late/")).keyValues().stream()
        .map(one -> one.value().asUtf8())
        .collect(Collectors.joining());
  }

  private static Stream<ApplicationProperties.Property> properties(Connection store) {
    return Administration.of(store)
        .schemas()
        .properties("config/", "late", List.of(), false)
        .properties()
        .stream();
  }

  @Test
  @Order(2)
  void aReadOnlyInstanceNeitherRegistersNorClaimsJobs() {
    Connection store = leaving.getBean(Connection.class);
    Coordination laptop = Coordination.of(store, "orders", "laptop").asReadOnly();
    try (ConfigurableApplicationContext context =
        builder()
            .initializers(own -> own.getBeanFactory().registerSingleton("coordination", laptop))
            .run()) {
      context.getBean(Invoices.class).send();
      assertEquals(List.of(), store.range(KeyRange.prefix(laptop.prefix())).keyValues());
      assertEquals(List.of(), context.getBean(DiscoveryClient.class).getInstances("orders"));
      assertEquals(List.of(), laptop.services().names());
    }
  }

  @Test
  @Order(3)
  void anInstanceIsListedWhileItIsReady() {
    awaitInstances(2);
    assertEquals(List.of("orders"), leaving.getBean(DiscoveryClient.class).getServices());
    assertEquals(
        "orders", leaving.getBean(ReactiveDiscoveryClient.class).getServices().blockLast());
    AvailabilityChangeEvent.publish(leaving, ReadinessState.REFUSING_TRAFFIC);
    awaitInstances(1);
    AvailabilityChangeEvent.publish(leaving, ReadinessState.ACCEPTING_TRAFFIC);
    awaitInstances(2);
  }

  @Test
  @Order(4)
  void noCallFailsWhenAnInstanceOrTheStoreStops() {
    awaitInstances(2);
    await("calls to both", () -> Stream.of(call(), call()).distinct().count() == 2);
    CompletableFuture<Void> stopped = CompletableFuture.runAsync(leaving::close);
    await("the shutdown", () -> call().startsWith("hello") && stopped.isDone());
    stopped.join();
    cluster.member(0).kill();
    awaitInstances(1);
    assertEquals(1, Stream.of(call(), call()).distinct().count());
    cluster.member(0).start();
  }

  @Test
  @Order(5)
  void anApplicationWithoutAStoreStartsAndSkipsItsJobs() {
    try (ConfigurableApplicationContext alone =
        instance("holdfast.config.enabled=false", "features.fast=true")) {
      int before = Invoices.SENT.get();
      alone.getBean(Invoices.class).send();
      assertEquals(before, Invoices.SENT.get());
      assertEquals(List.of(), alone.getBean(DiscoveryClient.class).getInstances("orders"));
      assertTrue(alone.getBean(Client.class).getBooleanValue("fast", false));
    }
  }
}
