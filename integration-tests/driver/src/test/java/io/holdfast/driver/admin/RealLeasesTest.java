package io.holdfast.driver.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.Lease;
import io.holdfast.driver.PutRequest;
import io.holdfast.harness.RealStore;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Leases of whoever holds them, on a real member. */
@Tag("process")
@Tag("etcd")
@Tag("driver-features")
class RealLeasesTest {
  /** A busy machine is no reason to fail. */
  private static final String PATIENTLY = "?requestTimeout=60s&connectTimeout=30s";

  private static RealStore store;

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

  @Test
  void showsAndEndsTheLeasesOfOthers() {
    // The keys are shown as the store has them.
    try (Connection holder = Drivers.connect(store.url() + "/app" + PATIENTLY);
        Connection connection = Drivers.connect(store.url() + PATIENTLY)) {
      Leases leases = Administration.of(connection).leases();
      Lease held = holder.lease(Duration.ofSeconds(60), (reason, deadline) -> {});
      Lease other = holder.lease(Duration.ofSeconds(90), (reason, deadline) -> {});
      holder.put(PutRequest.of("a", "1").withLease(held.id()));
      holder.put(PutRequest.of("b", "1").withLease(held.id()));
      assertEquals(Set.of(held.id(), other.id()), Set.copyOf(leases.list()));

      LeaseStatus status = leases.get(held.id()).orElseThrow();
      assertEquals(held.id(), status.id());
      assertEquals(held.ttl(), status.granted());
      assertTrue(status.remaining().compareTo(Duration.ofSeconds(60)) <= 0, status::toString);
      assertTrue(status.remaining().compareTo(Duration.ofSeconds(30)) > 0, status::toString);
      assertEquals(List.of(), status.keys());
      assertEquals(
          Set.of(Bytes.utf8("app/a"), Bytes.utf8("app/b")),
          Set.copyOf(leases.getWithKeys(held.id()).orElseThrow().keys()));

      assertEquals(Optional.of(held.ttl()), leases.renew(held.id()));
      leases.revoke(held.id());
      assertEquals(Optional.empty(), leases.renew(held.id()));
      assertFalse(holder.get("a").isPresent());
      assertEquals(List.of(other.id()), leases.list());
      assertEquals(Optional.empty(), leases.get(held.id()));
      HoldfastException again =
          assertThrows(HoldfastException.class, () -> leases.revoke(held.id()));
      assertEquals(ErrorState.LEASE_LOST, again.errorState());
      assertFalse(again.outcomeUnknown());
      other.close();
    }
  }
}
