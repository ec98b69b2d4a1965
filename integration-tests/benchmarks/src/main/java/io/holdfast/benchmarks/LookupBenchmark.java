package io.holdfast.benchmarks;

import io.holdfast.testing.StoreOfJvm;
import io.holdfast.testing.TestStore;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/** One lookup through SmallRye Config, from a map and from the store. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(2)
public class LookupBenchmark {
  private static final int KEYS = 1000;

  private StoreOfJvm store;
  private SmallRyeConfig ofMap;
  private SmallRyeConfig ofStore;

  /** Puts the same thousand properties into the map and the store. */
  @Setup
  public void fill() {
    store = StoreOfJvm.start();
    TestStore keys = TestStore.running().orElseThrow();
    Map<String, String> values = new HashMap<>();
    for (int key = 0; key < KEYS; key++) {
      values.put("shop.setting" + key, "value" + key);
      keys.put("config/application/shop/setting" + key, "value" + key);
    }
    ofMap =
        new SmallRyeConfigBuilder()
            .withSources(new PropertiesConfigSource(values, "map", 275))
            .build();
    ofStore =
        new SmallRyeConfigBuilder()
            .addDiscoveredSources()
            .withSources(new PropertiesConfigSource(Map.of("shop.local", "value"), "file", 250))
            .build();
  }

  /** Stops the store. */
  @TearDown
  public void end() {
    store.close();
  }

  /** Reads a value as an application does from its own files. */
  @Benchmark
  public String fromMap() {
    return ofMap.getValue("shop.setting500", String.class);
  }

  /** Reads a value that is in the store. */
  @Benchmark
  public String fromStore() {
    return ofStore.getValue("shop.setting500", String.class);
  }

  /** Reads a value from the application's files, after a miss in the store. */
  @Benchmark
  public String pastStore() {
    return ofStore.getValue("shop.local", String.class);
  }
}
