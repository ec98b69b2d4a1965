package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static io.holdfast.server.member.TestCluster.awaitTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.app.ServerOptionsReader;
import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.apply.Command;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.config.AutoCompaction;
import io.holdfast.server.member.config.MachineEnvironment;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.memory.MemoryPlan;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.transport.PeerSecurity;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Without a retention, the oldest revisions go before a limit stops writes. */
@Tag("unit")
@Tag("slow")
class RoomCompactorTest {
  private static final long QUOTA_BYTES = 256 << 10;
  private static final AutoCompaction WITHOUT_FLAGS =
      ServerOptionsReader.read(FlagValues.of(Map.of(), Map.of())).limits().autoCompaction();

  @TempDir Path directory;

  @Test
  void smallWritesGoOnBeyondTheQuota() throws Exception {
    try (Member member = Member.start(whenFull().quotaBackendBytes(QUOTA_BYTES).build())) {
      await(member.joined());
      for (int batch = 0; batch < 200; batch++) {
        CompletableFuture<?>[] puts = new CompletableFuture<?>[50];
        for (int i = 0; i < puts.length; i++) {
          puts[i] = put(member, "key" + i, 100);
        }
        await(CompletableFuture.allOf(puts));
      }
      assertEquals(List.of(), member.maintenance().knownAlarms());
    }
  }

  @Test
  void largeConcurrentOverwritesGoOnBeyondTheQuota() throws Exception {
    try (Member member = Member.start(whenFull().quotaBackendBytes(QUOTA_BYTES).build())) {
      await(member.joined());
      CompletableFuture<?>[] clients = new CompletableFuture<?>[8];
      for (int i = 0; i < clients.length; i++) {
        String key = "key" + i % 2;
        clients[i] = CompletableFuture.completedFuture(null);
        for (int round = 0; round < 20; round++) {
          clients[i] = clients[i].thenComposeAsync(done -> put(member, key, 25_000));
        }
      }
      await(CompletableFuture.allOf(clients));
      assertEquals(List.of(), member.maintenance().knownAlarms());
    }
  }

  @Test
  void longKeysComeAndGoBeyondTheKeyIndex() throws Exception {
    MachineEnvironment smallHeap =
        new MachineEnvironment(PeerSecurity.plaintext()) {
          @Override
          public MemoryPlan memoryPlan() {
            return new MemoryPlan(16 << 20);
          }
        };
    try (Member member = Member.start(whenFull().build(), smallHeap)) {
      await(member.joined());
      for (int i = 0; i < 200; i++) {
        String key = i + "k".repeat(100_000);
        await(put(member, key, 1));
        await(
            member
                .keyValues()
                .deleteRange(new Command.DeleteRange(KeyRange.single(Key.of(key)), false)));
      }
      assertTrue(member.counters().compactRevision() > 1);
    }
  }

  @Test
  void onlyTheOldestRevisionsGoAndOnlyWhenRoomIsShort() throws Exception {
    try (Member member = Member.start(whenFull().quotaBackendBytes(1_000_000).build())) {
      await(member.joined());
      for (int i = 0; i < 68; i++) {
        await(put(member, "key", 10_000));
      }
      awaitChecks(member);
      assertEquals(-1, member.counters().compactRevision());

      await(put(member, "key", 30_000));
      awaitTrue("a compaction", () -> member.counters().compactRevision() > 0);
      awaitTrue("the removal", () -> !member.context().store().isCompacting());
      awaitChecks(member);
      assertEquals(36, member.counters().compactRevision());
    }
  }

  @Test
  void currentDataStillFillsTheStore() throws Exception {
    try (Member member = Member.start(whenFull().quotaBackendBytes(QUOTA_BYTES).build())) {
      await(member.joined());
      for (int i = 0; i < 24; i++) {
        await(put(member, "key" + i / 2, 20_000));
      }
      StoreException full =
          assertThrows(StoreException.class, () -> await(put(member, "more", 30_000)));
      assertEquals(EtcdError.NO_SPACE, full.error());
    }
  }

  @Test
  void aFollowerMakesRoomForItsOwnQuota() throws Exception {
    try (TestCluster cluster = TestCluster.prepare(directory, 31_245);
        Member small = startWithTwoOthers(cluster)) {
      for (int i = 0; i < 19; i++) {
        cluster.put(0, "key", "v".repeat(10_000));
      }
      awaitTrue("a compaction", () -> cluster.member(0).counters().compactRevision() > 0);
      assertEquals(List.of(), small.maintenance().knownAlarms());
    }
  }

  @Test
  void aRetentionOfZeroKeepsEverything() throws Exception {
    MemberConfig.Builder config = whenFull().autoCompaction(new AutoCompaction.Off());
    try (Member member = Member.start(config.quotaBackendBytes(QUOTA_BYTES).build())) {
      await(member.joined());
      await(put(member, "key", 100_000));
      await(put(member, "key", 100_000));
      assertThrows(StoreException.class, () -> await(put(member, "key", 100_000)));
      assertEquals(-1, member.counters().compactRevision());
    }
  }

  private static Member startWithTwoOthers(TestCluster cluster) throws Exception {
    cluster.startMember(0);
    cluster.startMember(1);
    cluster.awaitJoined();
    return Member.start(
        cluster.config(2).autoCompaction(WITHOUT_FLAGS).quotaBackendBytes(QUOTA_BYTES).build());
  }

  private MemberConfig.Builder whenFull() {
    return MemberConfig.builder("default", directory).autoCompaction(WITHOUT_FLAGS);
  }

  private static void awaitChecks(Member member) throws Exception {
    long before = TestCluster.turns(member, "space");
    awaitTrue("further checks", () -> TestCluster.turns(member, "space") > before + 3);
  }

  private static CompletableFuture<?> put(Member member, String key, int bytes) {
    return member
        .keyValues()
        .put(Command.Put.of(Key.of(key), new byte[bytes]))
        .toCompletableFuture();
  }
}
