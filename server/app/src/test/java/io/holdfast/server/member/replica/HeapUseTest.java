package io.holdfast.server.member.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Permission;
import io.holdfast.server.backupfile.archive.ArchivePlace;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.Member;
import io.holdfast.server.member.config.ArchiveOptions;
import io.holdfast.server.member.config.MachineEnvironment;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.memory.MemoryPlan;
import io.holdfast.server.memory.Reservation;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.mvcc.RangeResult;
import io.holdfast.server.ops.ArchiveMetrics;
import io.holdfast.server.service.AuthService;
import io.holdfast.server.service.Response;
import io.holdfast.server.transport.PeerSecurity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member that plans with a heap of 16 MiB. */
@Tag("unit")
@Timeout(120)
class HeapUseTest {
  private static final MemoryPlan PLAN = new MemoryPlan(16 << 20);
  private static final int KEY_BYTES = 100_000;

  @TempDir Path directory;
  @TempDir Path archived;

  @Test
  void aFullIndexRefusesPutsUntilKeysAreDeletedAndCompacted() throws Exception {
    try (Member member = start()) {
      int stored = 0;
      while (member.counters().memory().indexBytes() < PLAN.indexBytes()) {
        await(put(member, stored++));
      }
      assertEquals(PLAN.indexBytes() / KEY_BYTES + 1, stored);
      assertRefused(EtcdError.INDEX_IS_FULL, put(member, stored));
      assertRefused(EtcdError.INDEX_IS_FULL, member.leases().grant(0, 60));
      assertEquals(2, member.counters().memory().refusalsTotal());
      assertTrue(member.health().indexFull() && member.health().isReady());
      while (member.counters().memory().budgetBytes() == PLAN.budgetBytes(0)) {
        Thread.sleep(10);
      }
    }
    try (Member member = start()) {
      assertRefused(EtcdError.INDEX_IS_FULL, put(member, 0));
      long deleted =
          await(member.keyValues().deleteRange(new Command.DeleteRange(KeyRange.all(), false)))
              .header()
              .revision();
      await(member.keyValues().compact(deleted, true));
      await(put(member, 0));
      await(member.keyValues().compact(deleted + 1, true));
      assertTrue(member.counters().memory().indexBytes() < 2 * KEY_BYTES);
      await(put(member, 1));
      await(put(member, 2));
    }
  }

  @Test
  void aRangeWaitsForMemoryOrIsRefusedIfItCanNeverFit() throws Exception {
    try (Member member = start()) {
      for (int i = 0; i < 6; i++) {
        await(member.keyValues().put(Command.Put.of(Key.of("k" + i), new byte[1_000_000])));
      }
      assertRefused(
          EtcdError.ANSWER_TOO_LARGE,
          member.keyValues().range(RangeQuery.of(KeyRange.all()), false));

      CompletableFuture<Response<RangeResult>> three;
      try (Reservation others = member.memory().open()) {
        others.add(member.memory().limitBytes());
        others.awaitClient(others::close);
        three =
            member
                .keyValues()
                .range(RangeQuery.builder(KeyRange.all()).limit(3).build(), false)
                .toCompletableFuture();
        assertEquals(3, await(three).body().keyValues().size());
        assertTrue(others.isClosed(), "it was served only when the stalled client was dropped");
      }
    }
  }

  @Test
  void aRestoreVerificationThatDoesNotFitIsSkipped() throws Exception {
    try (Member member = start()) {
      for (int i = 0; i < 60; i++) {
        await(put(member, i));
      }
    }
    Duration never = Duration.ofDays(1);
    Duration often = Duration.ofMillis(100);
    ArchiveOptions archive =
        new ArchiveOptions(new ArchivePlace.Folder(archived), often, never, never, often, 1 << 20);
    try (Member member =
        start(MemberConfig.builder("default", directory).archive(archive).build())) {
      while (ArchiveMetrics.value(member, "holdfast_archive_rehearsal_failures_total") == 0) {
        Thread.sleep(10);
      }
      assertEquals(
          62,
          await(member.keyValues().put(Command.Put.of(key(0), new byte[1]))).header().revision());
    }
  }

  @Test
  void rolesStayWithinTheirShareAlsoWhenManyGrantsComeAtOnce() throws Exception {
    try (Member member = start()) {
      AuthService auth = member.auth();
      await(auth.roleAdd(Caller.ANONYMOUS, "big"));
      List<CompletableFuture<?>> grants = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        grants.add(grant(auth, "big", i).toCompletableFuture());
      }
      await(grants.get(0));
      for (CompletableFuture<?> refused : grants.subList(1, grants.size())) {
        assertRefused(EtcdError.RULES_ARE_TOO_LARGE, refused);
      }
      for (int i = 1; i < PLAN.rulesBytes() / KEY_BYTES; i++) {
        await(auth.roleAdd(Caller.ANONYMOUS, "role" + i));
        await(grant(auth, "role" + i, i));
      }
      await(auth.roleAdd(Caller.ANONYMOUS, "last"));
      assertRefused(EtcdError.RULES_ARE_TOO_LARGE, grant(auth, "last", 0));
      await(auth.roleDelete(Caller.ANONYMOUS, "big"));
      await(grant(auth, "last", 0));
    }
  }

  private static CompletionStage<?> grant(AuthService auth, String role, int number) {
    Permission permission = new Permission(KeyRange.single(key(number)), AccessKind.READ);
    return auth.roleGrantPermission(Caller.ANONYMOUS, role, permission);
  }

  private Member start() throws Exception {
    return start(MemberConfig.builder("default", directory).build());
  }

  private static Member start(MemberConfig config) throws Exception {
    Member member =
        Member.start(
            config,
            new MachineEnvironment(PeerSecurity.plaintext()) {
              @Override
              public MemoryPlan memoryPlan() {
                return PLAN;
              }
            });
    await(member.joined());
    return member;
  }

  private static Key key(int number) {
    return Key.of(String.format(Locale.ROOT, "%05d", number) + "k".repeat(KEY_BYTES));
  }

  private static CompletionStage<?> put(Member member, int number) {
    return member.keyValues().put(Command.Put.of(key(number), new byte[1]));
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  private static void assertRefused(EtcdError expected, CompletionStage<?> stage) {
    Throwable refusal = assertThrows(ExecutionException.class, () -> await(stage)).getCause();
    assertEquals(expected, ((StoreException) refusal).error());
  }
}
