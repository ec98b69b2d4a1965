package io.holdfast.scenarios.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.holdfast.api.etcdserverpb.DeleteRangeRequest;
import io.holdfast.api.etcdserverpb.RangeRequest;
import io.holdfast.api.etcdserverpb.RangeStreamResponse;
import io.holdfast.api.etcdserverpb.WatchCreateRequest;
import io.holdfast.api.holdfastpb.TenantListRequest;
import io.holdfast.api.holdfastpb.TenantUse;
import io.holdfast.api.holdfastpb.TenantsGrpc;
import io.holdfast.api.mvccpb.KeyValue;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A store that is larger than the heap can be read, counted for a tenant and deleted. */
@Tag("process")
@Tag("overload")
@Isolated("it needs the processors and the disk for itself")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LargeStoreIT {
  /** {@code -Dholdfast.store.mebibytes=2000} fills the whole default quota. */
  private static final int STORE_MEBIBYTES = Integer.getInteger("holdfast.store.mebibytes", 270);

  private static final DataSet SHOP =
      new DataSet(
          "shop/", (int) (STORE_MEBIBYTES * (1L << 20) / DataSet.MEGABYTE), DataSet.MEGABYTE);
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  @TempDir static Path directory;

  @RegisterExtension static final SmallMember MEMBER = new SmallMember(() -> directory);

  @Test
  @Order(1)
  void rangeStreamServesEverything() {
    MEMBER.fill(SHOP);
    Iterator<RangeStreamResponse> pieces = MEMBER.grpc().kv().rangeStream(SHOP.range().build());
    int read = 0;
    while (pieces.hasNext()) {
      for (KeyValue pair : pieces.next().getRangeResponse().getKvsList()) {
        SHOP.assertPair(read++, pair);
      }
    }
    assertEquals(SHOP.count(), read);
  }

  @Test
  @Order(2)
  void theDriverStreamsEverythingInSmallerPages() {
    MEMBER.fill(SHOP);
    try (Connection connection = Drivers.connect("etcd://" + MEMBER.process().endpoint());
        Stream<io.holdfast.driver.KeyValue> pairs =
            connection.stream(io.holdfast.driver.RangeRequest.of(KeyRange.prefix(SHOP.prefix())))) {
      assertEquals(SHOP.count(), pairs.map(io.holdfast.driver.KeyValue::key).distinct().count());
    }
  }

  @Test
  @Order(2)
  void gatewayRefusesAFullRead() {
    MEMBER.fill(SHOP);
    String message = MEMBER.web().post("/v3/kv/range", SHOP.range().build()).assertRefused();
    assertTrue(message.contains("set a limit"), message);
  }

  @Test
  @Order(3)
  void servesOthersBesideAThousandWatchersThatNeverRead() {
    MEMBER.fill(SHOP);
    GrpcClient grpc = MEMBER.grpc();
    RangeRequest everything = RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).build();
    StalledCalls stalled =
        StalledCalls.watching(MEMBER.process(), 1_000, watchEverything().setPrevKv(true));
    try (stalled) {
      for (int round = 0; round < 3; round++) {
        grpc.write(SHOP.first(10));
        String message = GrpcClient.assertRefused(() -> grpc.kv().range(everything));
        assertTrue(message.contains("set a limit"), message);
      }
      grpc.assertStored(SHOP);
    }
  }

  @Test
  @Order(4)
  void countsANewTenantOverExistingKeys() {
    MEMBER.fill(SHOP);
    setTenant();
    awaitUsage(SHOP.count(), SHOP.bytes());
  }

  @Test
  @Order(5)
  void countsATenantAfterARestart() {
    setTenant();
    MEMBER.fill(SHOP);
    MEMBER.restart();
    awaitUsage(SHOP.count(), SHOP.bytes());
  }

  /** Runs last because it deletes the shared data. */
  @Test
  @Order(6)
  void countsATenantAfterDeletesUpToTheWholeStoreUnderAWatcher() {
    setTenant();
    MEMBER.fill(SHOP);
    // The keys that begin with shop/0000.
    DataSet part = SHOP.first(100);
    try (Watcher watcher =
        Watcher.open(
            MEMBER, Watcher.Transport.GRPC, watchEverything().setPrevKv(true).setFragment(true))) {
      assertEquals(part.count(), MEMBER.grpc().kv().deleteRange(part.delete()).getDeleted());
      awaitUsage(SHOP.count() - part.count(), SHOP.bytes() - part.bytes());

      DeleteRangeRequest everything =
          DeleteRangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).build();
      assertEquals(
          SHOP.count() - part.count(),
          MEMBER.web().post("/v3/kv/deleterange", everything).json().path("deleted").asInt());
      awaitUsage(0, 0);

      List<WatchLog.Change> changes = watcher.log().awaitChanges(0, SHOP.count());
      assertEquals(SHOP.keys(), changes.stream().map(WatchLog.Change::key).toList());
      changes.forEach(change -> assertEquals(SHOP.valueBytes(), change.previousBytes()));
    }
    MEMBER.restart();
    assertEquals(List.of(), MEMBER.grpc().keysOf(SHOP));
    awaitUsage(0, 0);
  }

  private static WatchCreateRequest.Builder watchEverything() {
    return WatchCreateRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO);
  }

  private static void setTenant() {
    MEMBER.run(
        "tenant", "set", "shop", "--prefix", SHOP.prefix(), "--owner", "shop", "--bytes", "4000m");
  }

  private static TenantsGrpc.TenantsBlockingStub tenants() {
    return GrpcClient.withDeadline(TenantsGrpc.newBlockingStub(MEMBER.grpc().channel()));
  }

  /** A member counts in the background, so the usage may lag. */
  private static void awaitUsage(long keys, long bytes) {
    TenantListRequest list = TenantListRequest.getDefaultInstance();
    Waiting.until(
        () -> {
          TenantUse usage = tenants().list(list).getTenants(0);
          return usage.getKeys() == keys && usage.getBytes() == bytes;
        },
        () -> "expected " + keys + " keys and " + bytes + " bytes: " + tenants().list(list));
    JsonNode usage = MEMBER.web().post("/v3/holdfast/tenant/list", list).json().at("/tenants/0");
    assertEquals(keys, usage.path("keys").asLong());
    assertEquals(bytes, usage.path("bytes").asLong());
  }
}
