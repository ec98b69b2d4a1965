package io.holdfast.server.configuration.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.History;
import io.holdfast.driver.admin.Tenant;
import io.holdfast.driver.admin.TenantQuotas;
import io.holdfast.server.configuration.check.SchemaStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A tenant fills the history of a real member, with its real bounds. */
@Tag("unit")
@Tag("slow")
@Timeout(180)
class FairHistoryTest {
  private static final int CHANGES = 30;
  private static final int JOBS = 4_500;
  private static final int JOBS_AT_ONCE = 50;

  @Test
  void aTenantWithManyApplicationsDisplacesOnlyItsOwnHistory(@TempDir Path directory)
      throws Exception {
    try (SchemaStore member = new SchemaStore(directory)) {
      Connection store = member.connection();
      long first = store.put("config/orders/text", "0".repeat(20_000)).revision();
      for (int change = 1; change < CHANGES; change++) {
        store.put("config/orders/text", change + "x".repeat(20_000));
      }
      Administration.of(store).roles().add("lab");
      Administration.of(store)
          .tenants()
          .set(new Tenant("lab", Bytes.utf8("lab/"), "lab", TenantQuotas.NONE, Duration.ZERO));

      String settings = "s".repeat(16_000);
      for (int job = 0; job < JOBS; job += JOBS_AT_ONCE) {
        List<String> applications =
            IntStream.range(job, job + JOBS_AT_ONCE).mapToObj(n -> "lab/config/job-" + n).toList();
        write(
            store,
            applications.stream()
                .<Operation>map(one -> PutRequest.of(one + "/settings", settings))
                .toList());
        // Each application keeps a key, so only the tenant makes them one owner.
        write(
            store,
            applications.stream().<Operation>map(one -> PutRequest.of(one + "/done", "")).toList());
        write(
            store,
            applications.stream()
                .<Operation>map(one -> DeleteRequest.of(KeyRange.single(one + "/settings")))
                .toList());
      }
      store.compact(store.put("end", "").revision());

      History history = Administration.of(store).history();
      History.Scope orders = History.Scope.of("orders");
      assertEquals(CHANGES, history.list(orders, 0, 100, false).entries().size());
      assertEquals(1, history.planRollback(orders, first, false, false).steps().size());
    }
  }

  private static void write(Connection store, List<Operation> operations) {
    store.txn(new TxnRequest(List.of(), operations, List.of()));
  }
}
