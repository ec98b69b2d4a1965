package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.testing.Relay;
import io.holdfast.harness.Ports;
import io.smallrye.config.SmallRyeConfig;
import java.io.IOException;
import java.net.URI;
import java.util.concurrent.FutureTask;
import java.util.logging.Level;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A start without cached values waits for a store that is busy, but not for one that is down. */
@Tag("process")
@Tag("library-features")
@Timeout(120)
class BusyStoreTest extends ApplicationWithStore {
  @BeforeEach
  void waitBrieflyUnlessBusy() {
    set("holdfast.config.report", "true");
    set("holdfast.config.startup-timeout", "4s");
    set("holdfast.config.busy-timeout", "10m");
  }

  @Test
  void aMemberThatKeepsTheConnectionWaitingIsAwaited() throws Exception {
    connection.put("config/demo/greeting", "late");
    try (Relay busy = Relay.notYetAccepting(URI.create(store.url()).getPort())) {
      set("holdfast.config.url", "etcd://" + busy.endpoint());
      FutureTask<SmallRyeConfig> start = new FutureTask<>(this::config);
      new Thread(start).start();
      await(
          () ->
              start.isDone()
                  || logged(Level.WARNING).toString().contains("is busy; startup waits"));
      assertFalse(start.isDone());
      busy.startAccepting();
      assertEquals("late", start.get().getValue("greeting", String.class));
    }
  }

  @Test
  void theWaitHasABound() throws IOException {
    try (Relay frozen = Relay.notYetAccepting(0)) {
      set("holdfast.config.url", "etcd://" + frozen.endpoint());
      set("holdfast.config.busy-timeout", "5s");
      String message = assertThrows(IllegalStateException.class, this::config).getMessage();
      assertTrue(message.contains("within 5000 ms"), message);
    }
  }

  @Test
  void aRefusedConnectionIsNoProgress() {
    set("holdfast.config.url", "etcd://127.0.0.1:" + Ports.free());
    String message = assertThrows(IllegalStateException.class, this::config).getMessage();
    assertTrue(message.contains("Start the store"), message);
  }
}
