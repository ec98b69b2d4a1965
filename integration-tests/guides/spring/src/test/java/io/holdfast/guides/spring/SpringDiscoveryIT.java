package io.holdfast.guides.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.coordination.Coordination;
import io.holdfast.driver.discovery.Registration;
import io.holdfast.driver.discovery.ServiceInstance;
import io.holdfast.driver.discovery.Services;
import io.holdfast.harness.Await;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.discovery.event.HeartbeatMonitor;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;

/** Spring Cloud's events and switches, metadata, and a start from the local cache. */
@Tag("process")
@Tag("framework-changes")
class SpringDiscoveryIT {
  private static Cluster cluster;
  private static Connection store;

  /** Each test has its own profile, and so its own services. */
  private String profile;

  /** Follows the services as Spring Cloud Gateway does, and notes its own registration. */
  @Configuration
  @EnableAutoConfiguration
  static class Router {
    final List<String> events = new CopyOnWriteArrayList<>();
    volatile List<String> routes = List.of();

    private final HeartbeatMonitor monitor = new HeartbeatMonitor();
    private final DiscoveryClient client;

    Router(DiscoveryClient client) {
      this.client = client;
    }

    @EventListener
    void reload(HeartbeatEvent event) {
      if (monitor.update(event.getValue())) {
        routes =
            client.getServices().stream()
                .flatMap(name -> client.getInstances(name).stream())
                .map(one -> one.getUri().toString())
                .toList();
      }
    }

    @EventListener
    void before(InstancePreRegisteredEvent event) {
      event.getRegistration().getMetadata().put("added", "late");
      events.add("before " + event.getRegistration().getServiceId());
    }

    @EventListener
    void after(InstanceRegisteredEvent<?> event) {
      events.add("after");
    }
  }

  @BeforeAll
  static void start(@TempDir Path folder) {
    cluster = Cluster.start(Flavor.HOLDFAST, 1, folder);
    store = Drivers.connect("etcd://" + cluster.endpoints() + "?requestTimeout=1m");
  }

  @AfterAll
  static void stop() {
    store.close();
    cluster.close();
  }

  @BeforeEach
  void chooseProfile(TestInfo test) {
    profile = test.getTestMethod().orElseThrow().getName();
  }

  private ConfigurableApplicationContext router(String... settings) {
    return new SpringApplicationBuilder(Router.class)
        .web(WebApplicationType.NONE)
        .profiles(profile)
        .properties(
            "spring.application.name=router",
            "holdfast.config.url=etcd://" + cluster.endpoints(),
            "holdfast.config.in-tests=enabled",
            "holdfast.config.startup-timeout=2m",
            "holdfast.discovery.address=127.0.0.1",
            "holdfast.discovery.port=8080",
            "holdfast.discovery.shutdown-delay=0s",
            "logging.level.root=WARN",
            "spring.main.banner-mode=off")
        .properties(settings)
        .run();
  }

  private Services services() {
    return Coordination.of(store, "billing", profile).services().withTtl(Duration.ofMinutes(10));
  }

  private Registration registerBilling(int port) {
    return services().register("billing", ServiceInstance.of("at-" + port, "billing.test", port));
  }

  private static void awaitEqual(Object expected, Supplier<Object> actual) {
    Await.until(
        () -> expected.equals(actual.get()),
        Duration.ofMinutes(1),
        () -> "expected " + expected + ", but got " + actual.get());
  }

  @Test
  void aHeartbeatFollowsEachChangeOfTheServices() {
    try (ConfigurableApplicationContext context = router()) {
      Router router = context.getBean(Router.class);
      assertEquals(List.of(), context.getBean(DiscoveryClient.class).getServices());
      Registration first = registerBilling(1);
      awaitEqual(List.of("http://billing.test:1"), () -> router.routes);
      Registration second = registerBilling(2);
      awaitEqual(List.of("http://billing.test:1", "http://billing.test:2"), () -> router.routes);
      first.close();
      second.close();
      awaitEqual(List.of(), () -> router.routes);
    }
  }

  @Test
  void aRegistrationHasEventsAndMetadata() {
    try (ConfigurableApplicationContext context =
        router(
            "holdfast.discovery.register=true",
            "holdfast.discovery.metadata.zone=b",
            "holdfast.discovery.metadata.management.context-path=/manage",
            "spring.cloud.service-registry.auto-registration.fail-fast=true")) {
      awaitEqual(List.of("before router", "after"), () -> context.getBean(Router.class).events);
      DiscoveryClient client = context.getBean(DiscoveryClient.class);
      awaitEqual(
          List.of(Map.of("zone", "b", "management.context-path", "/manage", "added", "late")),
          () -> client.getInstances("router").stream().map(one -> one.getMetadata()).toList());
    }
  }

  @Test
  void autoRegistrationCanBeDisabled() {
    try (ConfigurableApplicationContext context =
        router(
            "holdfast.discovery.register=true",
            "spring.cloud.service-registry.auto-registration.enabled=false")) {
      Registration later = registerBilling(1);
      awaitEqual(List.of("http://billing.test:1"), () -> context.getBean(Router.class).routes);
      assertEquals(List.of(), context.getBean(Router.class).events);
      assertEquals(List.of("billing"), services().names());
      later.close();
    }
  }

  @Test
  void servicesAreKnownAfterAStartFromTheCache(@TempDir Path folder) throws IOException {
    String[] cache = {
      "holdfast.config.saved-values=" + folder.resolve("values"),
      "holdfast.config.saved-values-key=only-for-this-test"
    };
    File lists = folder.resolve("values.services").toFile();
    store.put("config/router/greeting", "hello");
    Registration first = registerBilling(1);
    awaitEqual(List.of("billing"), services()::names);
    try (ConfigurableApplicationContext context = router(cache)) {
      awaitEqual(List.of("http://billing.test:1"), () -> context.getBean(Router.class).routes);
      awaitEqual(2L, () -> saved(lists).count());
    }
    for (File file : saved(lists).toList()) {
      assertFalse(Files.readString(file.toPath(), StandardCharsets.ISO_8859_1).contains("billing"));
    }
    first.close();
    cluster.member(0).kill();
    try (ConfigurableApplicationContext context = router(cache)) {
      assertEquals(1, context.getBean(DiscoveryClient.class).getInstances("billing").size());
      awaitEqual(List.of("http://billing.test:1"), () -> context.getBean(Router.class).routes);
      cluster.member(0).start().awaitReady(Duration.ofMinutes(2));
      awaitEqual(List.of(), () -> context.getBean(DiscoveryClient.class).getInstances("billing"));
    } finally {
      if (!cluster.member(0).isAlive()) {
        cluster.member(0).start().awaitReady(Duration.ofMinutes(2));
      }
    }
  }

  private static Stream<File> saved(File directory) {
    return Stream.of(Objects.requireNonNullElse(directory.listFiles(), new File[0]))
        .filter(file -> !file.getName().endsWith(".next"));
  }
}
