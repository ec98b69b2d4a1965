package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.KeyRange;
import io.holdfast.driver.lock.Locks;
import io.holdfast.harness.Ports;
import io.holdfast.spring.HoldfastConfig;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An application's own tests use a real store only if they ask to. */
@Tag("process")
@Tag("contract")
class InTestsIT extends WithStore {
  @Test
  void aTestNeitherReadsNorWritesTheStore() {
    settings.remove("holdfast.config.in-tests");
    settings.putAll(
        Map.of(
            "holdfast.config.on-failed-start",
            "last-good",
            "holdfast.config.report",
            "true",
            "db.url",
            "test"));
    change("db.url=production");
    // JUnit runs a test with a timeout on a thread of its own.
    CompletableFuture.runAsync(() -> start(Complete.class), task -> new Thread(task).start())
        .join();
    assertEquals("test", property("db.url"));
    assertEquals(Map.of(), context.getBeansOfType(HoldfastConfig.class));
    assertTrue(bean(Locks.class).lock("report").tryAcquire().isPresent());
    assertTrue(bean(Locks.class).lock("report").tryAcquire().isEmpty());

    arguments.add("--holdfast.config.in-tests=enabled");
    start(Complete.class);
    assertEquals("production", property("db.url"));
    assertEquals(Set.of("holdfastLocks"), context.getBeansOfType(Locks.class).keySet());
  }

  @Test
  void aTestThatNamesAStoreReadsItAndWritesNothing() {
    settings.remove("holdfast.config.in-tests");
    change("db.url=named");
    arguments.add("--spring.config.import=holdfast:" + URL);
    start(Greeter.class);
    assertEquals("named", property("db.url"));
    context.close();
    KeyRange schemas = KeyRange.prefix("holdfast/schemas/config/" + name + "/");
    assertEquals(0, STORE.range(schemas).count());
  }

  @Test
  void aTestWithoutAStoreIsGivenTheSettingThatLetsItPass() {
    settings.put("spring.config.import", "holdfast:etcd://127.0.0.1:" + Ports.consecutive(1));
    settings.put("holdfast.config.startup-timeout", "100ms");
    String message = assertThrows(IllegalStateException.class, this::start).getMessage();
    assertTrue(message.contains("holdfast.config.in-tests=disabled"), message);
    assertTrue(message.contains("holdfast.config.local-cache=true"), message);

    settings.put("holdfast.config.in-tests", "disabled");
    start();
    assertTrue(context.isActive());
  }
}
