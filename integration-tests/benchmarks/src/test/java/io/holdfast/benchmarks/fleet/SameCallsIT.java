package io.holdfast.benchmarks.fleet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.HoldfastConfigSourceProvider;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Users;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.testing.StoreServer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A generated instance sends a real member the same requests as the ConfigSource does. */
@Tag("process")
@Tag("member-operations")
class SameCallsIT {
  private static final String PASSWORD = "a password for the test";
  private static final String LONG = "1m";

  /** With timeouts that a busy machine does not reach, because a retry would be one more call. */
  private static final Map<String, String> DRIVER =
      Map.of(
          "user",
          "shop",
          "password",
          PASSWORD,
          "requestTimeout",
          LONG,
          "connectTimeout",
          LONG,
          "attemptTimeout",
          LONG);

  @Test
  void atItsStartAfterAChangeAfterAnOutageAndInARollout() throws Exception {
    Map<String, List<String>> real = callsOf(SameCallsIT::configSource);
    assertEquals(real, callsOf(SameCallsIT::generated));
    assertEquals(
        6, real.get("start").stream().filter(call -> call.startsWith("Watch")).count(), "" + real);
    assertTrue(real.get("rollout").get(0).startsWith("Overlay"), "" + real);
  }

  private static AutoCloseable configSource(String url) {
    Map<String, String> settings = new LinkedHashMap<>();
    DRIVER.forEach((name, value) -> settings.put("driver." + name, value));
    settings.putAll(Map.of("url", url, "application", "shop", "profile", "prod", "report", "true"));
    settings.putAll(Map.of("instance", "generated", "startup-timeout", LONG));
    settings.forEach((name, value) -> System.setProperty("holdfast.config." + name, value));
    try {
      return (AutoCloseable)
          new HoldfastConfigSourceProvider()
              .getConfigSources(SameCallsIT.class.getClassLoader())
              .iterator()
              .next();
    } finally {
      settings.keySet().forEach(name -> System.clearProperty("holdfast.config." + name));
    }
  }

  private static AutoCloseable generated(String url) {
    SharedTransport transport = new SharedTransport();
    GeneratedInstance instance =
        new GeneratedInstance(transport, url, DRIVER, "shop", List.of("prod"), (same, key) -> {});
    instance.started().join();
    return transport;
  }

  private static Map<String, List<String>> callsOf(Function<String, AutoCloseable> start)
      throws Exception {
    try (StoreServer store = StoreServer.start();
        Connection root = secure(store.url());
        RecordingProxy proxy = new RecordingProxy(store.store().endpoint())) {
      AutoCloseable instance = start.apply(proxy.url());
      try (instance) {
        return exercise(root, proxy);
      }
    }
  }

  private static Connection secure(String url) {
    try (Connection open = Drivers.connect(url + "?requestTimeout=" + LONG)) {
      open.put("config/shop/size", "1");
      Applications.addRole(Administration.of(open).roles(), "shop");
      Administration.of(open).roles().add("root");
      Users users = Administration.of(open).users();
      for (String user : List.of("shop", "root")) {
        users.add(user, PASSWORD.toCharArray());
        users.grantRole(user, user);
      }
      users.enableAuthentication();
    }
    Properties asRoot = new Properties();
    asRoot.putAll(DRIVER);
    asRoot.setProperty("user", "root");
    return Drivers.connect(url, asRoot);
  }

  private static Map<String, List<String>> exercise(Connection root, RecordingProxy proxy)
      throws InterruptedException {
    Map<String, List<String>> calls = new LinkedHashMap<>();
    await(proxy, () -> proxy.lastValue.contains("\"id\":") && count(proxy, "LeaseKeepAlive") > 0);
    calls.put("renewal", distinct(proxy, "LeaseKeepAlive"));
    calls.put("start", take(proxy));

    long revision = root.put("config/application/release", "2").revision();
    await(proxy, () -> proxy.lastValue.contains("\"revision\":" + revision + ","));
    calls.put("change", take(proxy));

    proxy.endStreams();
    await(proxy, () -> count(proxy, "Range.*limit: 1000") == 6);
    calls.put("outage", take(proxy));

    Rollouts rollouts = Administration.of(root).rollouts();
    rollouts.create(Draft.of("two", "config/shop/", "", KeyChange.put("config/shop/size", "2")));
    rollouts.start("two", Plan.staged("100%", Duration.ofHours(1)));
    await(proxy, () -> proxy.lastValue.contains("\"ready\":true"));
    calls.put("rollout", take(proxy));

    rollouts.abort("two", "tested");
    await(proxy, () -> !proxy.lastValue.contains("\"rollouts\":") && count(proxy, "Overlay") > 0);
    calls.put("abort", take(proxy));
    return calls;
  }

  private static void await(RecordingProxy proxy, BooleanSupplier condition)
      throws InterruptedException {
    long begin = System.nanoTime();
    while (!condition.getAsBoolean()) {
      assertTrue(
          System.nanoTime() - begin < TimeUnit.MINUTES.toNanos(2),
          () -> proxy.requests + " " + proxy.lastValue);
      TimeUnit.MILLISECONDS.sleep(20);
    }
  }

  private static long count(RecordingProxy proxy, String start) {
    return proxy.requests.stream().filter(call -> call.matches(start + ".*")).count();
  }

  private static List<String> distinct(RecordingProxy proxy, String method) {
    return masked(proxy).filter(call -> call.startsWith(method)).distinct().toList();
  }

  /**
   * The requests since the last time, and the fields of the latest report. Timing decides how many
   * renewals and reports there are, and whether the driver checks the history before a watch.
   */
  private static List<String> take(RecordingProxy proxy) {
    List<String> calls =
        Stream.of(
                masked(proxy).filter(call -> !call.matches("LeaseKeepAlive.*|Put.*|.*keys_only.*")),
                distinct(proxy, "Put").stream(),
                Stream.of(
                        "format",
                        "instance",
                        "revision",
                        "since",
                        "prefixes",
                        "states",
                        "id",
                        "rollouts")
                    .filter(field -> proxy.lastValue.contains('"' + field + "\":")))
            .flatMap(Function.identity())
            .toList();
    proxy.requests.clear();
    return calls;
  }

  private static Stream<String> masked(RecordingProxy proxy) {
    return proxy.requests.stream()
        .map(
            call -> call.replaceAll("[0-9a-f]{12,}", "ID").replaceAll("revision: \\d+", "revision"))
        .sorted();
  }
}
