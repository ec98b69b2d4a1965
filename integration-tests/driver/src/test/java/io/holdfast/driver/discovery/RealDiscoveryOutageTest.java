package io.holdfast.driver.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.harness.RealStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Registrations and lists while the store is away, and after it lost everything. */
@Tag("process")
@Tag("driver-features")
class RealDiscoveryOutageTest {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final ServiceInstance ONE = ServiceInstance.of("one", "10.0.0.1", 8080);
  private final BlockingQueue<String> told = new LinkedBlockingQueue<>();
  private RealStore store;
  private Connection connection;

  @BeforeEach
  void start() {
    store = RealStore.borrow();
    connection = Drivers.connect(store.url());
  }

  @AfterEach
  void stop() {
    if (store != null) {
      connection.close();
      store.close();
    }
  }

  private Registration register() {
    return Services.of(connection)
        .withTtl(Duration.ofSeconds(1))
        .register(
            "shop",
            ONE,
            new RegistrationListener() {
              @Override
              public void onNotListed(HoldfastException cause) {
                told.add("not listed");
              }

              @Override
              public void onListed() {
                told.add("listed");
              }
            });
  }

  private String nextTold() throws InterruptedException {
    return told.poll(60, TimeUnit.SECONDS);
  }

  @Test
  void aRegistrationOutlivesAnOutageLongerThanItsLease() throws Exception {
    store.kill();
    Registration one = register();
    assertEquals("not listed", nextTold());
    assertFalse(one.isListed());
    store.restart();
    assertEquals("listed", nextTold());
    ServiceList list = Services.of(connection).list("shop");
    assertTrue(list.awaitListing(LONG));
    assertTrue(one.awaitListed(LONG));
    awaitUntil(() -> list.instances().equals(List.of(ONE)));
    store.kill();
    awaitUntil(() -> !one.isListed() && list.staleSince().isPresent());
    assertEquals("not listed", nextTold());
    assertEquals(List.of(ONE), list.instances());
    store.restart();
    assertEquals("listed", nextTold());
    assertTrue(one.awaitListed(LONG));
    awaitUntil(() -> list.staleSince().isEmpty());
    one.close();
    awaitUntil(() -> list.instances().isEmpty());
    list.close();
  }

  private static void awaitUntil(BooleanSupplier condition) throws InterruptedException {
    long end = System.nanoTime() + LONG.toNanos();
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() < end, "waited for " + LONG);
      TimeUnit.MILLISECONDS.sleep(5);
    }
  }

  @Test
  void aRegistrationMovesToAStoreThatTookThePlaceOfAnother() throws Exception {
    Registration one = register();
    assertEquals("listed", nextTold());
    store.kill();
    store.replace();
    awaitUntil(() -> connection.get("services/shop/one").isPresent());
    assertTrue(one.awaitListed(LONG));
    one.close();
    assertTrue(connection.get("services/shop/one").isEmpty());
  }
}
