package io.holdfast.driver.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.LeaseListener;
import io.holdfast.driver.election.RealFaults;
import io.holdfast.harness.RealStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Registrations and the lists that show them, on a real store. */
@Tag("process")
@Tag("etcd")
@Tag("driver-features")
class RealDiscoveryTest {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final ServiceInstance ONE =
      new ServiceInstance("one", "10.0.0.1", 8080, Map.of("zone", "b"));
  private static final ServiceInstance TWO = ServiceInstance.of("two/b", "10.0.0.2", 8080);
  private static RealStore store;
  private final BlockingQueue<List<ServiceInstance>> changes = new LinkedBlockingQueue<>();
  private final BlockingQueue<String> told = new LinkedBlockingQueue<>();
  private Connection connection;
  private Services services;

  @BeforeAll
  static void startStore() {
    store = RealStore.borrow();
  }

  @AfterAll
  static void stopStore() {
    if (store != null) {
      store.close();
    }
  }

  @BeforeEach
  void connect() {
    connection = Drivers.connect(store.url());
    connection.delete(DeleteRequest.of(KeyRange.all()));
    services = Services.of(connection);
  }

  @AfterEach
  void disconnect() {
    connection.close();
  }

  private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
    T item = queue.poll(30, TimeUnit.SECONDS);
    assertTrue(item != null, "nothing was told within 30 s");
    return item;
  }

  private RegistrationListener telling(String name) {
    return new RegistrationListener() {
      @Override
      public void onNotListed(HoldfastException cause) {
        told.add(name + " not listed: " + cause.errorState());
      }

      @Override
      public void onListed() {
        told.add(name + " listed");
      }
    };
  }

  private KeyValue stored() {
    return connection.get("services/shop/one").orElseThrow();
  }

  @Test
  void instancesComeAndGo() throws Exception {
    ServiceList list = services.list("shop", changes::add);
    assertEquals(List.of(), next(changes));
    assertTrue(list.awaitListing(LONG));
    Registration one = services.register("shop", ONE);
    assertTrue(one.awaitListed(LONG));
    assertEquals(List.of(ONE), next(changes));
    Registration two = services.register("shop", TWO);
    services.register("shopping", ONE).awaitListed(LONG);
    assertEquals(List.of(ONE, TWO), next(changes));
    assertEquals(List.of(ONE, TWO), list.instances());
    assertEquals(Optional.empty(), list.staleSince());
    one.close();
    assertFalse(one.isListed());
    assertTrue(connection.get("services/shop/one").isEmpty());
    assertEquals(List.of(TWO), next(changes));
    list.close();
    two.close();
    assertNull(changes.poll(100, TimeUnit.MILLISECONDS));
    assertEquals(List.of(TWO), list.instances());
    assertTrue(list.staleSince().isPresent());
  }

  @Test
  void anInstanceVanishesWithItsProcess() throws Exception {
    Connection other = Drivers.connect(store.url());
    Services there = Services.of(other).withTtl(Duration.ofSeconds(3));
    assertTrue(there.register("shop", ONE).awaitListed(LONG));
    ServiceList list = services.list("shop", changes::add);
    assertEquals(List.of(ONE), next(changes));
    other.close();
    assertEquals(List.of(), next(changes));
    list.close();
  }

  @Test
  void aRegistrationHealsAndTells() throws Exception {
    Registration one = services.register("shop", ONE, telling("one"));
    assertEquals("one listed", next(told));
    connection.delete("services/shop/one");
    assertEquals("one not listed: WRONG_STATE", next(told));
    assertEquals("one listed", next(told));
    long leaseId = stored().leaseId();
    RealFaults.revokeLease(store.endpoint(), leaseId);
    assertTrue(next(told).startsWith("one not listed"));
    assertEquals("one listed", next(told));
    assertTrue(one.isListed());
    assertTrue(stored().leaseId() != leaseId);
    one.close();
    connection.delete("services/shop/one");
    assertNull(told.poll(300, TimeUnit.MILLISECONDS));
    assertTrue(connection.get("services/shop/one").isEmpty());
  }

  @Test
  void aLeaseGivenUpHereIsReplacedEvenIfTheStoreKeepsIt() throws Exception {
    BlockingQueue<LeaseListener> leases = new LinkedBlockingQueue<>();
    Connection shared = RealFaults.sharingLeaseListeners(connection, leases::add);
    Registration one = Services.of(shared).register("shop", ONE, telling("one"));
    assertEquals("one listed", next(told));
    long leaseId = stored().leaseId();
    next(leases).onLost(LeaseListener.Reason.EXPIRED, Instant.now());
    assertEquals("one not listed: LEASE_LOST", next(told));
    assertEquals("one listed", next(told));
    assertTrue(stored().leaseId() != leaseId);
    one.close();
  }

  @Test
  void theLastRegistrationOfAnIdIsListed() throws Exception {
    AtomicInteger writes = new AtomicInteger();
    Connection counted = RealFaults.losingAnswers(connection, () -> writes.incrementAndGet() < 0);
    BlockingQueue<LeaseListener> leases = new LinkedBlockingQueue<>();
    Connection shared = RealFaults.sharingLeaseListeners(counted, leases::add);
    Registration former = Services.of(shared).register("shop", ONE, telling("former"));
    assertEquals("former listed", next(told));
    Registration latter = services.register("shop", ONE.withMetadata(Map.of()), telling("latter"));
    List<String> both = List.of(next(told), next(told));
    assertTrue(both.contains("former not listed: WRONG_STATE"), both.toString());
    assertTrue(both.contains("latter listed"), both.toString());
    assertFalse(former.isListed());
    next(leases).onLost(LeaseListener.Reason.EXPIRED, Instant.now());
    assertNull(told.poll(300, TimeUnit.MILLISECONDS));
    assertEquals(1, writes.get(), "it waits, and does not fight");
    latter.close();
    assertEquals("former listed", next(told));
    former.close();
    assertTrue(connection.get("services/shop/one").isEmpty());
  }

  @Test
  void aWriteWhoseAnswerIsLostIsNotRepeatedForEver() throws Exception {
    AtomicInteger answers = new AtomicInteger();
    Connection faulty = RealFaults.losingAnswers(connection, () -> answers.getAndIncrement() < 1);
    Registration one = Services.of(faulty).register("shop", ONE, telling("one"));
    assertTrue(one.awaitListed(LONG));
    one.close();
    assertTrue(connection.get("services/shop/one").isEmpty());
    assertTrue(answers.get() <= 2, "writes: " + answers.get());
  }

  @Test
  void whatIsNoInstanceIsLeftOut() throws Exception {
    ServiceList list =
        services.list(
            "shop",
            new ServiceListener() {
              @Override
              public void onChange(List<ServiceInstance> instances) {
                changes.add(instances);
              }

              @Override
              public void onUnusable(HoldfastException refusal) {
                assertEquals(ErrorState.INVALID_ARGUMENT, refusal.errorState());
                told.add(refusal.getMessage());
                throw new IllegalStateException("the listener fails on purpose");
              }
            });
    assertEquals(List.of(), next(changes));
    connection.put("services/shop/bad", "{port: 80}");
    assertTrue(next(told).contains("services/shop/bad"));
    connection.put("services/shop/hand", "{\"id\": \"hand\", \"address\": \"h\", \"port\": 80}");
    assertEquals(List.of(ServiceInstance.of("hand", "h", 80)), next(changes));
    connection.put("services/shop/hand", "gone bad");
    assertTrue(next(told).contains("services/shop/hand"));
    assertEquals(List.of(), next(changes));
    list.close();
  }

  @Test
  void instancesAreChosenInTurnAndThoseThatFailComeLast() throws Exception {
    ServiceList list = services.list("shop", changes::add);
    assertEquals(List.of(), next(changes));
    assertEquals(Optional.empty(), list.next());
    assertEquals(Optional.empty(), list.leastRecentlyFailed());
    ServiceInstance three = ServiceInstance.of("three", "10.0.0.3", 80);
    for (ServiceInstance instance : List.of(ONE, TWO, three)) {
      services.register("shop", instance).awaitListed(LONG);
    }
    while (list.instances().size() < 3) {
      next(changes);
    }
    List<ServiceInstance> turns =
        List.of(list.next().get(), list.next().get(), list.next().get(), list.next().get());
    assertEquals(3, turns.stream().distinct().count());
    assertEquals(turns.get(0), turns.get(3));
    list.reportFailure(ONE);
    list.reportFailure(TWO);
    assertEquals(Optional.of(three), list.leastRecentlyFailed());
    assertEquals(Optional.of(three), list.leastRecentlyFailed());
    list.reportFailure(three);
    assertEquals(Optional.of(ONE), list.leastRecentlyFailed());
    list.close();
  }
}
