package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.BindableService;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.holdfastpb.HistoryChangeResponse;
import io.holdfast.api.holdfastpb.HistoryGrpc;
import io.holdfast.api.holdfastpb.HistoryPurgeReport;
import io.holdfast.api.holdfastpb.HistoryPurgeRequest;
import io.holdfast.server.service.Backup;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A purge reaches the backups of all members, or names the member that it has not reached. */
@Tag("unit")
@Tag("slow")
@Timeout(180)
class PurgeClusterTest {
  private static final String KEY = "config/orders/password";
  private static final String LEAKED = "leaked-7f3a91";

  @Test
  void aPurgeThatLosesItsLeaderIsCompletedByTheNextOne(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 27_810)) {
      int leader = cluster.awaitLeader();
      int follower = (leader + 1) % TestCluster.SIZE;
      String leaderId = Long.toHexString(cluster.member(leader).memberId());
      cluster.put(leader, KEY, LEAKED);
      cluster.put(leader, KEY, "new");
      assertEquals("new", cluster.get(follower, KEY));
      assertTrue(backup(cluster.member(follower)).contains(LEAKED));

      CompletableFuture<HistoryPurgeReport> interrupted = purge(cluster.member(follower));
      cluster.stopMember(leader);
      await(interrupted.handle((report, failure) -> "either outcome is allowed"));
      cluster.awaitLeader();

      List<String> remaining = await(purge(cluster.member(follower))).getRemainingList();
      assertTrue(
          remaining.stream().anyMatch(one -> one.startsWith("member " + leaderId)),
          remaining::toString);
      assertFalse(backup(cluster.member(follower)).contains(LEAKED));

      cluster.startMember(leader);
      cluster.awaitLeader();
      for (int number = 0; number < TestCluster.SIZE; number++) {
        assertEquals("new", cluster.get(number, KEY));
        assertFalse(backup(cluster.member(number)).contains(LEAKED), "member " + number);
      }
    }
  }

  private static String backup(Member member) throws Exception {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    try (Backup backup = await(member.maintenance().backup())) {
      backup.writeTo(file);
    }
    return file.toString(ISO_8859_1);
  }

  private static CompletableFuture<HistoryPurgeReport> purge(Member member) {
    HistoryGrpc.HistoryImplBase history =
        member.extensions().all(BindableService.class).stream()
            .filter(HistoryGrpc.HistoryImplBase.class::isInstance)
            .map(HistoryGrpc.HistoryImplBase.class::cast)
            .findFirst()
            .orElseThrow();
    CompletableFuture<HistoryPurgeReport> report = new CompletableFuture<>();
    history.purge(
        HistoryPurgeRequest.newBuilder().setPrefix("config/").setApplication("orders").build(),
        new StreamObserver<>() {
          @Override
          public void onNext(HistoryChangeResponse response) {
            report.complete(response.getPurge());
          }

          @Override
          public void onError(Throwable failure) {
            report.completeExceptionally(failure);
          }

          @Override
          public void onCompleted() {
            report.completeExceptionally(new AssertionError("no response"));
          }
        });
    return report;
  }
}
