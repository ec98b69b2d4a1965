package io.holdfast.driver.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.Lease;
import io.holdfast.driver.LeaseListener;
import io.holdfast.driver.admin.Administration;
import io.holdfast.harness.RealStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Batches pass through real followers to a real leader. */
@Tag("process")
@Tag("driver-features")
@Timeout(180)
class RealBatchedRenewalsTest {
  @Test
  void eachLeaseOfABatchGetsItsOwnResult() throws Exception {
    List<RealStore> members = RealStore.startCluster(3);
    String endpoints = String.join(",", members.stream().map(RealStore::endpoint).toList());
    try (Connection connection =
        Drivers.connect(
            "etcd://"
                + endpoints
                + "?requestTimeout=10s&targetServerType=follower&batchRenewals=true")) {
      Map<Long, LeaseListener.Reason> lost = new ConcurrentHashMap<>();
      List<Lease> leases = new ArrayList<>();
      for (long number = 0; number < 100; number++) {
        long own = number;
        leases.add(
            connection.lease(Duration.ofSeconds(12), (reason, deadline) -> lost.put(own, reason)));
      }
      Instant granted = leases.get(99).deadline();
      Administration.of(connection).leases().revoke(leases.remove(50).id());
      Instant twiceRenewed = granted.plusSeconds(6);
      while (lost.size() <= 1
          && leases.stream().anyMatch(lease -> lease.deadline().isBefore(twiceRenewed))) {
        TimeUnit.MILLISECONDS.sleep(50);
      }
      assertEquals(Map.of(50L, LeaseListener.Reason.REVOKED), lost);
    } finally {
      members.forEach(RealStore::close);
    }
  }
}
