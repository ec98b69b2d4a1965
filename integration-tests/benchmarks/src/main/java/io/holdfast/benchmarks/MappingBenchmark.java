package io.holdfast.benchmarks;

import io.holdfast.config.ConfigPin;
import io.holdfast.testing.StoreOfJvm;
import io.holdfast.testing.TestStore;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.SmallRyeConfigBuilder;
import io.smallrye.config.WithDefault;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.enterprise.inject.se.SeContainerInitializer;
import jakarta.inject.Inject;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/** One call of a config mapping: a plain one, and a live one that a constructor has received. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(2)
public class MappingBenchmark {
  /** Has a value that the JDK does not keep boxed, so that boxing would show as allocation. */
  @ConfigMapping(prefix = "shop")
  public interface Shop {
    @WithDefault("1000")
    int limit();
  }

  static class Checkout {
    private final Shop shop;

    @Inject
    Checkout(Shop shop) {
      this.shop = shop;
    }
  }

  /** Pins the measuring thread. */
  @State(Scope.Thread)
  public static class Pinned {
    private ConfigPin pin;

    @Setup(Level.Iteration)
    public void take() {
      pin = ConfigPin.take();
    }

    @TearDown(Level.Iteration)
    public void close() {
      pin.close();
    }
  }

  private StoreOfJvm store;
  private SeContainer container;
  private Shop plain;
  private Shop live;

  /** Starts an application, and waits until a change has reached its mapping. */
  @Setup
  public void start() throws InterruptedException {
    plain =
        new SmallRyeConfigBuilder().withMapping(Shop.class).build().getConfigMapping(Shop.class);
    store = StoreOfJvm.start();
    container =
        SeContainerInitializer.newInstance()
            .addBeanClasses(Shop.class, Checkout.class)
            .initialize();
    live = container.select(Checkout.class).get().shop;
    TestStore.running().orElseThrow().put("config/application/shop.limit", "2000");
    long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
    while (live.limit() != 2000) {
      if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException("the mapping is not live");
      }
      TimeUnit.MILLISECONDS.sleep(10);
    }
  }

  /** Stops the application and the store. */
  @TearDown
  public void end() {
    container.close();
    store.close();
  }

  @Benchmark
  public int plain() {
    return plain.limit();
  }

  @Benchmark
  public int live() {
    return live.limit();
  }

  @Benchmark
  public int livePinned(Pinned pinned) {
    return live.limit();
  }
}
