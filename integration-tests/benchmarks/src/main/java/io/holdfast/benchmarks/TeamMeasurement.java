package io.holdfast.benchmarks;

import static io.holdfast.benchmarks.RolloutMeasurement.millis;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Measures what other teams cost one application: received bytes, the latency of a change, and the
 * time to roll back. Runs this library and a released one side by side, each in its own class
 * loader.
 */
public final class TeamMeasurement {
  private static final double BYTES_RATIO_MAX = 2;
  private static final double LATENCY_RATIO_MAX = 1.2;
  private static final double ROLLBACK_MILLIS_MAX = 5000;
  private static final int APPLICATIONS = 1000;
  private static final int KEYS = 100;
  private static final long LATENCY_NANOS = TimeUnit.SECONDS.toNanos(20);
  private static final int IN_FLIGHT = 25;
  private static final int CANARIES = 10;
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final String VALUE = "v".repeat(100);
  private static final String FAILING = "failing";
  private static final String PASSWORD = UUID.randomUUID().toString();

  /** A version of the library, and the application that uses it. */
  private record Library(String application, ClassLoader loader) {
    static Library of(String application, String jarsFirst) throws IOException {
      List<URL> path = new ArrayList<>();
      for (String entry : (jarsFirst + System.getProperty("java.class.path")).split(":", -1)) {
        path.add(Path.of(entry).toUri().toURL());
      }
      return new Library(
          application,
          new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()));
    }

    String key() {
      return "config/" + application + "/size";
    }
  }

  private record Arrival(String value, long nanos) {}

  private final List<String> endpoints;
  private final String tls;
  private final Library current;
  private final Library released;
  private final Connection root;
  private final BlockingQueue<Arrival> arrivals = new LinkedBlockingQueue<>();
  private int changes;

  private TeamMeasurement(String[] arguments) throws IOException {
    endpoints = List.of(arguments[0].split(",", -1));
    tls = "?tls=verify-full&rootcert=" + arguments[1];
    // The released library reads all keys up to its own name, so "sale" sorts after the other
    // applications, but before "shop".
    released = Library.of("sale", arguments[2]);
    current = Library.of("shop", "");
    try (Connection open = Drivers.connect("etcd://" + arguments[0] + tls)) {
      addUsers(Administration.of(open));
    }
    root = connect("root", endpoints.get(0), PATIENCE);
  }

  /**
   * Prints a row for each measurement, and exits with 1 if a target is missed.
   *
   * @param arguments the endpoints, the CA's file, and the released jars with a colon after each
   */
  public static void main(String[] arguments) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, failure) -> {
          failure.printStackTrace();
          System.exit(1);
        });
    TeamMeasurement measurement = new TeamMeasurement(arguments);
    boolean met = measurement.bytes();
    met &= measurement.latency();
    met &= measurement.rollback();
    System.exit(met ? 0 : 1);
  }

  private static void addUsers(Administration admin) {
    addUser(admin, "root", List.of(), List.of());
    addUser(admin, "sale", List.of("config/"), List.of());
    addUser(
        admin,
        "shop",
        List.of(
            "config/application/",
            "config/application,prod/",
            "config/shop/",
            "config/shop,prod/",
            "holdfast/rollouts/chosen/shop/"),
        List.of("holdfast/instances/shop/"));
    addUser(
        admin,
        "editor",
        List.of("config/application", "holdfast/instances/shop/"),
        List.of("config/shop"));
    addUser(
        admin,
        "heavy",
        List.of("config/application"),
        List.of("config/heavy", "holdfast/schemas/config/heavy"));
    admin.users().enableAuthentication();
  }

  private static void addUser(
      Administration admin, String name, List<String> read, List<String> write) {
    admin.users().add(name, PASSWORD.toCharArray());
    admin.roles().add(name);
    admin.users().grantRole(name, name);
    for (String prefix : read) {
      admin
          .roles()
          .grantPermission(name, new Permission(Permission.Kind.READ, KeyRange.prefix(prefix)));
    }
    for (String prefix : write) {
      admin
          .roles()
          .grantPermission(
              name, new Permission(Permission.Kind.READ_WRITE, KeyRange.prefix(prefix)));
    }
  }

  private Connection connect(String user, String endpoint, Duration timeout) {
    Properties properties = new Properties();
    properties.setProperty("password", PASSWORD);
    properties.setProperty("requestTimeout", timeout.toSeconds() + "s");
    return Drivers.connect("etcd://" + user + "@" + endpoint + tls, properties);
  }

  private AutoCloseable start(Library library, String endpoint, boolean reports)
      throws ReflectiveOperationException {
    Map.of(
            "url",
            "etcd://" + library.application + "@" + endpoint + tls,
            "driver.password",
            PASSWORD,
            "application",
            library.application,
            "profile",
            "prod",
            "startup-timeout",
            "60s",
            // The class path has target/classes.
            "in-dev-mode",
            "enabled",
            "publish-schema",
            "false",
            "report",
            Boolean.toString(reports))
        .forEach((name, value) -> System.setProperty("holdfast.config." + name, value));
    Predicate<String> accepts =
        value -> arrivals.add(new Arrival(value, System.nanoTime())) && !value.equals(FAILING);
    Thread thread = Thread.currentThread();
    thread.setContextClassLoader(library.loader);
    try {
      return library
          .loader
          .loadClass(TeamInstance.class.getName())
          .asSubclass(AutoCloseable.class)
          .getConstructor(Predicate.class)
          .newInstance(accepts);
    } finally {
      thread.setContextClassLoader(TeamMeasurement.class.getClassLoader());
    }
  }

  private static TxnRequest puts(String application, int keys) {
    return TxnRequest.of(
        IntStream.range(0, keys)
            .mapToObj(key -> PutRequest.of("config/" + application + "/key-" + key, VALUE))
            .toArray(Operation[]::new));
  }

  private void writeOthers(int applications, int keys) {
    for (int first = 0; first < applications; first += IN_FLIGHT) {
      CompletableFuture.allOf(
              IntStream.range(first, Math.min(applications, first + IN_FLIGHT))
                  .mapToObj(
                      other -> root.async().txn(puts("other-" + other, keys)).toCompletableFuture())
                  .toArray(CompletableFuture<?>[]::new))
          .join();
    }
  }

  /** Waits for a value, and returns the time at which an instance had it. */
  private long await(String value) throws InterruptedException {
    Arrival next = arrivals.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    if (next == null || !next.value.equals(value)) {
      throw new IllegalStateException(
          "expected " + value + " within " + PATIENCE + ", got " + next);
    }
    return next.nanos;
  }

  /** Returns the time from sending a put until the application has its value. */
  private long change(Library library) throws InterruptedException {
    String value = "value-" + changes++;
    long begin = System.nanoTime();
    root.put(library.key(), value);
    return await(value) - begin;
  }

  private boolean bytes() throws Exception {
    root.txn(puts(released.application, KEYS));
    long releasedAlone = received(released, 0);
    root.txn(puts(current.application, KEYS));
    long alone = received(current, 0);
    writeOthers(APPLICATIONS, KEYS);
    long among = received(current, APPLICATIONS);
    long releasedAmong = received(released, APPLICATIONS);
    System.out.printf(
        "bytes received alone and among %d applications: %d and %d, ratio %.2f (released: %d and %d)%n",
        APPLICATIONS, alone, among, (double) among / alone, releasedAlone, releasedAmong);
    return among <= BYTES_RATIO_MAX * alone;
  }

  /**
   * Returns the bytes received for a start and ten changes, while each of the other applications
   * changes one key.
   */
  private long received(Library library, int others) throws Exception {
    try (CountingProxy proxy = new CountingProxy(URI.create("//" + endpoints.get(0)).getPort());
        AutoCloseable instance = start(library, proxy.endpoint(), false)) {
      writeOthers(others, 1);
      for (int count = 0; count < 10; count++) {
        change(library);
      }
      return proxy.receivedBytes();
    }
  }

  /**
   * Measures the latency of changes for both libraries, in random order, after an equally long
   * warm-up.
   */
  private boolean latency() throws Exception {
    List<Long> now = new ArrayList<>();
    List<Long> before = new ArrayList<>();
    List<Library> pair = new ArrayList<>(List.of(current, released));
    Random random = new Random(1);
    try (AutoCloseable one = start(current, endpoints.get(0), false);
        AutoCloseable other = start(released, endpoints.get(0), false)) {
      long warm = System.nanoTime() + LATENCY_NANOS;
      for (long elapsed = -1; elapsed < LATENCY_NANOS; elapsed = System.nanoTime() - warm) {
        Collections.shuffle(pair, random);
        for (Library library : pair) {
          long nanos = change(library);
          if (elapsed >= 0) {
            (library.equals(current) ? now : before).add(nanos);
          }
        }
      }
    }
    double ratio = millis(now, 50) / millis(before, 50);
    System.out.printf(
        "a change arrives: p50 %.2f ms, p99 %.2f ms (released: %.2f and %.2f ms), ratio of p50 %.2f%n",
        millis(now, 50), millis(now, 99), millis(before, 50), millis(before, 99), ratio);
    return ratio <= LATENCY_RATIO_MAX;
  }

  private boolean rollback() throws Exception {
    String all = String.join(",", endpoints);
    root.put(current.key(), VALUE);
    try (AutoCloseable instance = start(current, all, true);
        Connection editor = connect("editor", all, PATIENCE)) {
      Rollouts rollouts = Administration.of(editor).rollouts();
      canaries(rollouts, "idle", 3);
      HeavyTeam heavy =
          new HeavyTeam(endpoints.stream().map(one -> connect("heavy", one, PATIENCE)).toList());
      try {
        // Start the drafts first: later they would wait behind the team's own checks, and few would
        // be written.
        heavy.start("draft", "range");
        double writing = canaries(rollouts, "writing", CANARIES);
        heavy.start("properties", "import");
        return Math.max(writing, canaries(rollouts, "checking", CANARIES)) <= ROLLBACK_MILLIS_MAX;
      } finally {
        System.out.println("heavy requests meanwhile: " + heavy.outcomes());
      }
    }
  }

  /** Returns the longest time, in milliseconds, for which the instance had the failing value. */
  private double canaries(Rollouts rollouts, String load, int count) throws InterruptedException {
    List<Long> failing = new ArrayList<>();
    List<Long> starting = new ArrayList<>();
    for (int round = 0; round < count; round++) {
      // Lets the instance report, and the load build up.
      TimeUnit.SECONDS.sleep(round == 0 ? 3 : 1);
      String name = load + "-" + round;
      long begin = System.nanoTime();
      rollouts.create(Draft.of(name, "config/shop/", "", KeyChange.put(current.key(), FAILING)));
      rollouts.start(name, new Plan("1", Duration.ofHours(1), PATIENCE));
      long failed = await(FAILING);
      starting.add(failed - begin);
      failing.add(await(VALUE) - failed);
      Rollout ended = rollouts.get(name).orElseThrow();
      if (ended.state() != Rollout.State.ROLLED_BACK) {
        throw new IllegalStateException("not rolled back: " + ended);
      }
    }
    double longest = Collections.max(failing) / 1e6;
    System.out.printf(
        "a failed canary is rolled back, other team %s: p50 %.0f ms, max %.0f ms"
            + " (from its draft to the canary: p50 %.0f ms, max %.0f ms)%n",
        load, millis(failing, 50), longest, millis(starting, 50), Collections.max(starting) / 1e6);
    return longest;
  }
}
