package io.holdfast.benchmarks;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.se.SeContainerInitializer;
import jakarta.inject.Inject;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * The time from sending a put until the last of many instances has the value in a bean's field.
 * Each instance is a CDI container with its own ConfigSource and connection.
 */
public final class FleetMeasurement {
  private static final String KEY = "config/shop/greeting";
  private static final long WARM_UP_SECONDS = 4;
  private static final long MEASURED_SECONDS = 8;
  private static final long PAUSE_MILLIS = 100;
  private static final BlockingQueue<Update> UPDATES = new LinkedBlockingQueue<>();

  /** The library keeps a connection for each class loader, for as long as that is in use. */
  private final List<ClassLoader> loaders = new ArrayList<>();

  private final List<Greeter> greeters = new ArrayList<>();

  private FleetMeasurement() {}

  private record Update(String value, long nanos) {}

  /**
   * A bean whose setter records the time, because polling the fields would take a core from the
   * store.
   */
  @ApplicationScoped
  static class Greeter {
    private volatile String greeting;

    @Inject
    void setGreeting(@ConfigProperty(name = "greeting") String value) {
      greeting = value;
      UPDATES.add(new Update(value, System.nanoTime()));
    }

    String greeting() {
      return greeting;
    }
  }

  /**
   * Prints the percentiles over all changes as a line of JSON.
   *
   * @param arguments the store's URL, and the number of instances
   */
  public static void main(String[] arguments) throws InterruptedException {
    System.setProperty("holdfast.config.url", arguments[0]);
    System.setProperty("holdfast.config.application", "shop");
    System.setProperty("holdfast.config.report", "false");
    System.setProperty("holdfast.config.publish-schema", "false");
    System.setProperty("holdfast.config.driver.followMembers", "false");
    FleetMeasurement fleet = new FleetMeasurement();
    List<Long> nanos;
    try (Connection writer = Drivers.connect(arguments[0])) {
      writer.put(KEY, "initial");
      for (int i = Integer.parseInt(arguments[1]); i > 0; i--) {
        fleet.startInstance();
      }
      fleet.changeFor(writer, WARM_UP_SECONDS);
      nanos = fleet.changeFor(writer, MEASURED_SECONDS);
    }
    System.out.printf(
        Locale.ROOT,
        "{\"changes\":%d,\"p50Millis\":%.2f,\"p90Millis\":%.2f}%n",
        nanos.size(),
        RolloutMeasurement.millis(nanos, 50),
        RolloutMeasurement.millis(nanos, 90));
    // Halt to skip the shutdown hooks, which close the containers one by one.
    Runtime.getRuntime().halt(0);
  }

  private void startInstance() {
    ClassLoader loader = new URLClassLoader(new URL[0], getClass().getClassLoader());
    loaders.add(loader);
    Thread.currentThread().setContextClassLoader(loader);
    Greeter greeter =
        SeContainerInitializer.newInstance()
            .addBeanClasses(Greeter.class)
            .initialize()
            .select(Greeter.class)
            .get();
    // The first call creates the bean.
    require(greeter, "initial");
    greeters.add(greeter);
  }

  private List<Long> changeFor(Connection writer, long seconds) throws InterruptedException {
    List<Long> nanos = new ArrayList<>();
    long begin = System.nanoTime();
    while (System.nanoTime() - begin < TimeUnit.SECONDS.toNanos(seconds)) {
      nanos.add(change(writer, "change at " + System.nanoTime()));
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
    return nanos;
  }

  private long change(Connection writer, String value) throws InterruptedException {
    long begin = System.nanoTime();
    writer.put(KEY, value);
    long elapsed = 0;
    for (int missing = greeters.size(); missing > 0; ) {
      Update update = UPDATES.poll(30, TimeUnit.SECONDS);
      if (update == null) {
        throw new IllegalStateException(missing + " instances lack '" + value + "' after 30 s");
      }
      if (update.value().equals(value)) {
        missing--;
        elapsed = Math.max(elapsed, update.nanos() - begin);
      }
    }
    greeters.forEach(greeter -> require(greeter, value));
    return elapsed;
  }

  private static void require(Greeter greeter, String value) {
    if (!greeter.greeting().equals(value)) {
      throw new IllegalStateException(
          "an instance has '" + greeter.greeting() + "' instead of '" + value + "'");
    }
  }
}
