package io.holdfast.benchmarks;

import io.holdfast.benchmarks.fleet.GeneratedInstance;
import io.holdfast.benchmarks.fleet.SharedTransport;
import io.holdfast.config.HoldfastConfigSourceProvider;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * Measures what reporting instances cost an idle store, and how long a stage takes to reach them.
 * Each has a connection and a lease of its own, and is a ConfigSource or a {@link
 * GeneratedInstance}. Needs a class path without CDI.
 */
public final class RolloutMeasurement {
  private static final double IDLE_CORES_MAX = 0.1;
  private static final double P99_MILLIS_MAX = 1000;
  private static final int IDLE_SECONDS = 30;
  private static final int ROUNDS = 5;
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final Duration SLOW = Duration.ofSeconds(10);
  private static final String KEY = "config/shop/size";

  private final Connection connection;
  private final Rollouts rollouts;

  /** For each instance, its present value. */
  private final List<Supplier<String>> sources = new ArrayList<>();

  /** The library keeps a connection for each class loader, for as long as that is in use. */
  private final List<ClassLoader> loaders = new ArrayList<>();

  private int drafts;

  private RolloutMeasurement(Connection connection) {
    this.connection = connection;
    this.rollouts = Administration.of(connection).rollouts();
  }

  /**
   * Prints a row for each measurement, and exits with 1 if a target is missed.
   *
   * @param arguments the store's URL, the number of instances, how many of them are ConfigSources,
   *     the seconds of warm-up before the idle store is measured, and the process ID of each member
   */
  public static void main(String[] arguments) throws InterruptedException {
    System.setProperty("holdfast.config.url", arguments[0]);
    System.setProperty("holdfast.config.application", "shop");
    // The class path has target/classes.
    System.setProperty("holdfast.config.in-dev-mode", "enabled");
    System.setProperty("holdfast.config.publish-schema", "false");
    List<ProcessHandle> members =
        Stream.of(arguments)
            .skip(4)
            .map(pid -> ProcessHandle.of(Long.parseLong(pid)).orElseThrow())
            .toList();
    boolean met;
    try (Connection connection = Drivers.connect(arguments[0] + "?requestTimeout=1m")) {
      RolloutMeasurement measurement = new RolloutMeasurement(connection);
      long warmUpSeconds = Long.parseLong(arguments[3]);
      measurement.idleCores(members, warmUpSeconds);
      measurement.startInstances(Integer.parseInt(arguments[1]), Integer.parseInt(arguments[2]));
      met = measurement.idleCores(members, warmUpSeconds) < IDLE_CORES_MAX;
      met &= measurement.stage(10);
      met &= measurement.stage(100);
    }
    System.exit(met ? 0 : 1);
  }

  private void startInstances(int count, int real) throws InterruptedException {
    connection.put(KEY, "stored");
    SharedTransport transport = new SharedTransport();
    String url = System.getProperty("holdfast.config.url");
    while (sources.size() < count - real) {
      GeneratedInstance instance =
          new GeneratedInstance(transport, url, Map.of(), "shop", List.of(), (same, key) -> {});
      instance.started().join();
      sources.add(instance::triedValue);
    }
    while (sources.size() < count) {
      ClassLoader loader = new URLClassLoader(new URL[0], getClass().getClassLoader());
      loaders.add(loader);
      for (ConfigSource source : new HoldfastConfigSourceProvider().getConfigSources(loader)) {
        sources.add(() -> source.getValue("size"));
      }
    }
    awaitReports(count, report -> report.contains("\"id\":"));
  }

  private void awaitReports(int count, Predicate<String> wanted) throws InterruptedException {
    long begin = System.nanoTime();
    while (connection.range(KeyRange.prefix("holdfast/instances/shop/")).keyValues().stream()
            .filter(report -> wanted.test(report.value().asUtf8()))
            .count()
        != count) {
      pause(begin, 250, "the reports of " + count + " instances");
    }
  }

  private void pause(long beginNanos, long millis, String awaited) throws InterruptedException {
    if (System.nanoTime() - beginNanos > PATIENCE.toNanos()) {
      throw new IllegalStateException(
          "timed out waiting for " + awaited + ": " + rollouts.list(""));
    }
    TimeUnit.MILLISECONDS.sleep(millis);
  }

  private double idleCores(List<ProcessHandle> members, long warmUpSeconds)
      throws InterruptedException {
    TimeUnit.SECONDS.sleep(warmUpSeconds);
    long[] before = members.stream().mapToLong(RolloutMeasurement::cpuNanos).toArray();
    long begin = System.nanoTime();
    TimeUnit.SECONDS.sleep(IDLE_SECONDS);
    double elapsed = System.nanoTime() - begin;
    double total = 0;
    List<String> each = new ArrayList<>();
    for (int member = 0; member < before.length; member++) {
      double cores = (cpuNanos(members.get(member)) - before[member]) / elapsed;
      total += cores;
      each.add("%.3f".formatted(cores));
    }
    System.out.printf(
        "idle store with %d reporting instances: %.3f cores (by member: %s)%n",
        sources.size(), total, String.join(", ", each));
    return total;
  }

  private static long cpuNanos(ProcessHandle process) {
    return process.info().totalCpuDuration().orElseThrow().toNanos();
  }

  /** Measures one stage, after as many warm-up rounds as are measured. */
  private boolean stage(int percent) throws InterruptedException {
    int chosen = (sources.size() * percent + 99) / 100;
    List<Long> first = round(percent, chosen);
    List<Long> nanos = new ArrayList<>();
    for (int round = 1 - ROUNDS; round < ROUNDS; round++) {
      List<Long> ofRound = round(percent, chosen);
      if (round >= 0) {
        nanos.addAll(ofRound);
      }
    }
    System.out.printf(
        "a stage of %d instances, from the request to start: p50 %.0f ms, p99 %.0f ms"
            + " (first round: p50 %.0f ms, p99 %.0f ms)%n",
        chosen, millis(nanos, 50), millis(nanos, 99), millis(first, 50), millis(first, 99));
    return millis(nanos, 99) < P99_MILLIS_MAX;
  }

  static double millis(List<Long> nanos, int percentile) {
    return nanos.stream().sorted().toList().get(nanos.size() * percentile / 100) / 1e6;
  }

  /** Throws if the rollout was rolled back, as happens when an overloaded machine loses leases. */
  private void requireActive(String name) throws InterruptedException {
    Rollout rollout = rollouts.get(name).orElseThrow();
    if (!rollout.state().isActive()) {
      throw new IllegalStateException(
          name + " was rolled back: " + rollout.run().flatMap(Rollout.Run::reason).orElse(""));
    }
    TimeUnit.MILLISECONDS.sleep(500);
  }

  /** Runs one rollout, and returns the time until each selected instance has the value. */
  private List<Long> round(int percent, int chosen) throws InterruptedException {
    String name = "round-" + drafts++;
    rollouts.create(Draft.of(name, "config/shop/", "", KeyChange.put(KEY, name)));
    List<Supplier<String>> waiting = new ArrayList<>(sources);
    List<Long> nanos = new ArrayList<>();
    long begin = System.nanoTime();
    rollouts.start(name, new Plan(percent + "%", Duration.ofHours(1), PATIENCE));
    while (nanos.size() < chosen) {
      pause(begin, 5, "the value of " + name);
      if (System.nanoTime() - begin > SLOW.toNanos()) {
        requireActive(name);
      }
      int before = waiting.size();
      waiting.removeIf(source -> name.equals(source.get()));
      nanos.addAll(Collections.nCopies(before - waiting.size(), System.nanoTime() - begin));
    }
    awaitReports(chosen, report -> report.contains("\"rollouts\":"));
    rollouts.abort(name, "measured");
    awaitReports(0, report -> report.contains("\"rollouts\":"));
    return nanos;
  }
}
