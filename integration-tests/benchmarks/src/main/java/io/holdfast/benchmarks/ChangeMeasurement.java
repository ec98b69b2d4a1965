package io.holdfast.benchmarks;

import io.holdfast.config.HoldfastConfigSourceProvider;
import io.holdfast.testing.StoreOfJvm;
import io.holdfast.testing.TestStore;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.enterprise.inject.se.SeContainerInitializer;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.config.spi.ConfigSource;

/** Measures how long a change takes from its acknowledgement until applications have it. */
public final class ChangeMeasurement {
  private static final int ROUNDS = 200;
  private static final int CLIENTS = 1000;
  private static final int KEYS = 100_000;

  private ChangeMeasurement() {}

  /** A bean whose field is updated live. */
  @ApplicationScoped
  static class Greeter {
    @Inject
    @ConfigProperty(name = "greeting", defaultValue = "none")
    private volatile String greeting;

    String greeting() {
      return greeting;
    }
  }

  /**
   * Prints a row for each measurement.
   *
   * @param arguments {@code field} or {@code clients}
   */
  public static void main(String[] arguments) throws Exception {
    System.setProperty("holdfast.config.keys-max", Integer.toString(2 * KEYS));
    System.setProperty("holdfast.config.report", "false");
    try (StoreOfJvm store = StoreOfJvm.start()) {
      TestStore keys = TestStore.running().orElseThrow();
      if (arguments[0].equals("clients")) {
        clients(keys);
      } else {
        field(keys, "a field, 1 key");
        each(key -> keys.put(key, "value"));
        field(keys, "a field, 100,000 keys");
      }
    }
    System.exit(0);
  }

  private static void each(Consumer<String> call) {
    IntStream.range(0, KEYS)
        .parallel()
        .forEach(key -> call.accept("config/application/shop/setting" + key));
  }

  private static void field(TestStore store, String title) throws Exception {
    try (SeContainer application =
        SeContainerInitializer.newInstance().addBeanClasses(Greeter.class).initialize()) {
      Greeter greeter = application.select(Greeter.class).get();
      long[] nanos = new long[ROUNDS];
      for (int round = 0; round < 2 * ROUNDS; round++) {
        String value = title + round;
        store.put("config/application/greeting", value);
        long begin = System.nanoTime();
        while (!greeter.greeting().equals(value)) {
          Thread.onSpinWait();
        }
        nanos[round % ROUNDS] = System.nanoTime() - begin;
      }
      print(title, nanos);
    }
  }

  /** Measures many clients, each with its own connection, like separate applications. */
  private static void clients(TestStore store) throws Exception {
    List<ConfigSource> sources = new ArrayList<>();
    ClassLoader own = ChangeMeasurement.class.getClassLoader();
    for (int client = 0; client < CLIENTS; client++) {
      // Sources with equal settings would share a connection.
      System.setProperty("holdfast.config.keys-max", Integer.toString(200_000 + client));
      new HoldfastConfigSourceProvider().getConfigSources(own).forEach(sources::add);
    }
    System.clearProperty("holdfast.config.keys-max");
    long[] nanos = new long[ROUNDS * CLIENTS];
    for (int round = 0; round < 2 * ROUNDS; round++) {
      String value = "round" + round;
      store.put("config/application/greeting", value);
      long begin = System.nanoTime();
      boolean[] has = new boolean[CLIENTS];
      for (int missing = CLIENTS; missing > 0; ) {
        for (int client = 0; client < CLIENTS; client++) {
          if (!has[client] && value.equals(sources.get(client).getValue("greeting"))) {
            has[client] = true;
            missing--;
            nanos[round % ROUNDS * CLIENTS + client] = System.nanoTime() - begin;
          }
        }
        Thread.sleep(1);
      }
    }
    print("1,000 clients of one process", nanos);
  }

  private static void print(String title, long[] nanos) {
    Arrays.sort(nanos);
    System.out.printf(
        "%s: p50 %.2f ms, p99 %.2f ms%n",
        title, nanos[nanos.length / 2] / 1e6, nanos[nanos.length * 99 / 100] / 1e6);
  }
}
