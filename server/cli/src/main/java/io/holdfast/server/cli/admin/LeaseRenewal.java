package io.holdfast.server.cli.admin;

import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Leases;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/** Renews any client's lease, either once or for as long as this process runs. */
record LeaseRenewal(StoreOptions store, long id) {
  /** The number of renewals per time to live, which leaves room for one to fail. */
  private static final int RENEWALS_PER_LIFE = 3;

  int run(boolean once) {
    return store
        .access()
        .use(
            Action.ofRoot("renew", "lease " + HexId.text(id)),
            connection -> {
              Leases leases = Administration.of(connection).leases();
              Duration ttl = renew(leases);
              while (!once) {
                LockSupport.parkNanos(ttl.dividedBy(RENEWALS_PER_LIFE).toNanos());
                ttl = renewWithin(leases, ttl);
              }
              return 0;
            });
  }

  /**
   * Renews the lease, retrying for two thirds of its TTL, so that a short outage does not end it.
   */
  private Duration renewWithin(Leases leases, Duration ttl) {
    Instant end = Instant.now().plus(ttl.dividedBy(RENEWALS_PER_LIFE).multipliedBy(2));
    while (true) {
      try {
        return renew(leases);
      } catch (HoldfastException failed) {
        if (Instant.now().isAfter(end)) {
          throw failed;
        }
        store.complain(failed.getMessage());
        LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
      }
    }
  }

  private Duration renew(Leases leases) {
    Duration ttl =
        leases
            .renew(id)
            .orElseThrow(
                () -> CommandFailure.failed("lease " + HexId.text(id) + " expired or revoked", ""));
    store.print(
        CommandOutput.line(
            "lease " + HexId.text(id) + " keepalived with TTL(" + ttl.toSeconds() + ")",
            Map.of("id", id, "ttl", ttl.toSeconds())));
    return ttl;
  }
}
