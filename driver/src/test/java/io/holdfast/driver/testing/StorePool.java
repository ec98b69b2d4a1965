package io.holdfast.driver.testing;

import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Leases;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Stores of one member that tests use one after another, which saves a start and a JIT warm-up each
 * time. Not for tests that change users, members or alarms.
 */
public final class StorePool {

  private static final Queue<StoreProcess> IDLE = new ConcurrentLinkedQueue<>();

  static {
    Runtime.getRuntime().addShutdownHook(new Thread(() -> IDLE.forEach(StoreProcess::close)));
  }

  private StorePool() {}

  /** Returns a store without keys, leases or history, for the caller alone; or skips the test. */
  public static StoreProcess borrow() {
    StoreProcess idle = IDLE.poll();
    StoreProcess store = idle != null ? idle : StoreProcess.start();
    // A new store too, so that a test that relies on early revisions fails in any order.
    try (Connection connection =
        Drivers.connect(store.url() + "?requestTimeout=60s&connectTimeout=30s")) {
      revokeAll(Administration.of(connection).leases());
      connection.put("pool", "");
      connection.compact(connection.delete(DeleteRequest.of(KeyRange.all())).revision());
    }
    return store;
  }

  private static void revokeAll(Leases leases) {
    for (long id : leases.list()) {
      try {
        leases.revoke(id);
      } catch (HoldfastException failure) {
        // It may have expired since it was listed.
        if (failure.errorState() != ErrorState.LEASE_LOST) {
          throw failure;
        }
      }
    }
  }

  /** Keeps the store for the next test, unless it was left stopped. */
  public static void release(StoreProcess store) {
    if (store.isAlive()) {
      IDLE.add(store);
    } else {
      store.close();
    }
  }
}
