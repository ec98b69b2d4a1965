package io.holdfast.driver.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.harness.RealStore;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the other tests rely on when they borrow a store. */
@Tag("process")
@Tag("etcd")
@Tag("driver-features")
class BorrowedStoreIT {
  @Test
  void theNextTestGetsTheSameMemberWithoutKeysOrLeases() {
    String endpoint;
    try (RealStore store = RealStore.borrow();
        Connection first = connect(store)) {
      endpoint = store.endpoint();
      first.put("left", "behind");
      first.lease(Duration.ofMinutes(10), (reason, deadline) -> {});
      // Closing the connection first would revoke the lease.
      store.close();
      try (RealStore next = RealStore.borrow();
          Connection second = connect(next)) {
        assertEquals(endpoint, next.endpoint());
        assertEquals(List.of(), second.range(KeyRange.all()).keyValues());
        assertEquals(List.of(), Administration.of(second).leases().list());
      }
    }
  }

  @Test
  void aMemberWithRolesIsNotLentAgain() {
    String endpoint;
    try (RealStore store = RealStore.borrow();
        Connection connection = connect(store)) {
      endpoint = store.endpoint();
      Administration.of(connection).roles().add("clerk");
    }
    try (RealStore next = RealStore.borrow()) {
      assertNotEquals(endpoint, next.endpoint());
    }
  }

  private static Connection connect(RealStore store) {
    return Drivers.connect(store.url() + "?requestTimeout=60s");
  }
}
