package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static io.holdfast.server.member.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Tenant;
import io.holdfast.server.auth.TenantQuotas;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.tenant.TenantUseCases;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The leases that keys get by their tenant's default; asked of a member that does not lead. */
@Tag("unit")
@Timeout(30)
class DefaultTtlTest {
  @TempDir static Path directory;
  private static TestCluster cluster;
  private static int follower;
  private static Member member;

  @BeforeAll
  static void start() throws Exception {
    cluster = TestCluster.start(directory, 31_436);
    follower = (cluster.awaitLeader() + 1) % TestCluster.SIZE;
    member = cluster.member(follower);
    await(member.auth().roleAdd(Caller.ANONYMOUS, "shop"));
    Tenant shop = new Tenant("shop", Key.of("shop/"), "shop", TenantQuotas.NONE, 600);
    await(member.extensions().get(TenantUseCases.class).set(Caller.ANONYMOUS, shop));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @AfterEach
  void forget() throws Exception {
    for (long leaseId : leases()) {
      await(member.leases().revoke(leaseId));
    }
  }

  @Test
  void aKeyHasOneLeaseHoweverOftenItIsWritten() throws Exception {
    List<CompletionStage<?>> answers = new ArrayList<>();
    for (int number = 0; number < 100; number++) {
      answers.add(member.keyValues().put(put("shop/a", 0)));
    }
    for (CompletionStage<?> answer : answers) {
      await(answer);
    }
    long before = leaseOf("shop/a");
    await(member.keyValues().put(put("shop/a", 0)));
    assertNotEquals(before, leaseOf("shop/a"), "its time begins anew");
    awaitLeases(leaseOf("shop/a"));
    await(member.keyValues().deleteRange(new Command.DeleteRange(KeyRange.prefix("shop/"), false)));
    awaitLeases();
  }

  @Test
  void aLeaseTakesItsKeyAndThatKeysTypeAlongAndNoOther() throws Exception {
    txn(List.of(put("shop/a", 0), put("shop/a\0content-type", 0), put("shop/b", 0)), List.of());
    await(member.leases().revoke(leaseOf("shop/a")));
    assertEquals("(none)", cluster.get(follower, "shop/a\0content-type"));
    assertEquals("1", cluster.get(follower, "shop/b"));
  }

  @Test
  void whatIsNotWrittenLeavesNoLease() throws Exception {
    txn(List.of(put("shop/a", 0)), List.of(put("shop/a", 0), put("shop/b", 0)));
    StoreException refusal =
        assertThrows(
            StoreException.class,
            () -> txn(List.of(put("shop/a", 0), put("shop/c", 404)), List.of()));
    assertEquals(EtcdError.LEASE_NOT_FOUND, refusal.error());
    awaitLeases(leaseOf("shop/a"));
  }

  @Test
  void aClientsLeaseStaysWithoutKeys() throws Exception {
    await(member.leases().grant(7, 600));
    await(member.keyValues().put(put("shop/a", 7)));
    await(member.keyValues().put(put("shop/a", 0)));
    await(member.keyValues().put(put("shop/a", 0)));
    awaitLeases(7L, leaseOf("shop/a"));
  }

  /** As a client does that reads a key and writes it back, while another writes it too. */
  @Test
  void aKeyThatIsPutWithItsEarlierLeaseDoesNotEndWithIt() throws Exception {
    await(member.keyValues().put(put("shop/a", 0)));
    long earlier = leaseOf("shop/a");
    await(member.keyValues().put(put("shop/a", 0)));
    await(member.keyValues().put(put("shop/a", earlier)));
    assertNotEquals(earlier, leaseOf("shop/a"));
    awaitLeases(leaseOf("shop/a"));
    assertEquals(
        EtcdError.LEASE_ALREADY_EXISTS,
        assertThrows(StoreException.class, () -> await(member.leases().grant(earlier, 600)))
            .error());
  }

  private static Command.Put put(String key, long leaseId) {
    return new Command.Put(Key.of(key), bytes("1"), leaseId, false, false, false);
  }

  private static void txn(List<Operation> success, List<Operation> failure) throws Exception {
    await(member.keyValues().txn(new Command.Txn(List.of(), success, failure)));
  }

  private static long leaseOf(String key) throws Exception {
    RangeQuery query = RangeQuery.of(KeyRange.single(bytes(key)));
    return await(member.keyValues().range(query, false)).body().keyValues().get(0).leaseId();
  }

  private static Set<Long> leases() throws Exception {
    return Set.copyOf(await(member.leases().leases()).body());
  }

  /** Leases are revoked after the write is answered. */
  private static void awaitLeases(Long... expected) throws Exception {
    for (int look = 0; look < 1_000 && !leases().equals(Set.of(expected)); look++) {
      Thread.sleep(10);
    }
    assertEquals(Set.of(expected), leases());
  }
}
