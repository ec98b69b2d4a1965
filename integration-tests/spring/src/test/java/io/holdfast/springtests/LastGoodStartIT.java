package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.test.util.ReflectionTestUtils;

/** A value that stops a start, and a failure that has another cause. */
@Tag("process")
@Tag("spring-features")
class LastGoodStartIT extends WithStore {
  static class Pool implements InitializingBean {
    final int size;

    @Value("${title}")
    volatile String title;

    @Value("${database}")
    String database;

    Pool(@Value("${size}") String size) {
      this.size = Integer.parseInt(size);
    }

    @Override
    public void afterPropertiesSet() {
      if (database.equals("down")) {
        throw new IllegalStateException("the database is down");
      }
    }
  }

  @Test
  void fromTheStore() {
    attemptsAlternate(STORE);
  }

  @Test
  void fromTheCacheAloneOnEtcd(@TempDir Path folder) throws IOException {
    try (Cluster etcd = Cluster.start(Flavor.ETCD, 1, folder);
        Connection store = Drivers.connect("etcd://" + etcd.endpoints() + "?requestTimeout=1m")) {
      settings.put("spring.config.import", "holdfast:etcd://" + etcd.endpoints());
      settings.put("holdfast.config.saved-values", folder.resolve("saved").toString());
      attemptsAlternate(store);
    }
  }

  private void attemptsAlternate(Connection store) {
    settings.put("holdfast.config.on-failed-start", "last-good");
    settings.put("holdfast.config.driver.requestTimeout", "1m");
    // A test may close these contexts on the main thread, as a job does.
    settings.put("holdfast.config.service", "true");
    settings.put("database", "up");
    String layer = "config/" + name + "/";
    store.put(layer + "size", "4");
    store.put(layer + "title", "old");
    assertEquals(4, sizeOfOneStart());
    store.put(layer + "size", "many");
    store.put(layer + "title", "new");
    assertThrows(RuntimeException.class, this::sizeOfOneStart);

    start(Pool.class, Complete.class);
    assertEquals(4, bean(Pool.class).size);
    await(() -> bean(Pool.class).title.equals("new") && config().isIdle());
    assertEquals(Set.of("size"), config().restartRequired());
    Gauge fallback = bean(MeterRegistry.class).get("holdfast.config.start.fallback").gauge();
    assertEquals(2, fallback.value());
    Object health =
        ReflectionTestUtils.invokeMethod(context.getBean("holdfastHealthIndicator"), "health");
    assertTrue(health.toString().matches("UP .*start-fallback=size,title.*"), health::toString);
    store.put(layer + "size", "4");
    await(() -> fallback.value() == 1);
    context.close();

    store.put(layer + "size", "8");
    settings.put("database", "down");
    assertThrows(RuntimeException.class, this::sizeOfOneStart);
    settings.put("database", "up");
    assertEquals(List.of(4, 8, 8), List.of(sizeOfOneStart(), sizeOfOneStart(), sizeOfOneStart()));
  }

  private int sizeOfOneStart() {
    start(Pool.class);
    int size = bean(Pool.class).size;
    context.close();
    return size;
  }
}
