package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static io.holdfast.server.member.TestCluster.awaitTrue;
import static io.holdfast.server.member.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.formats.rollout.Assignment;
import io.holdfast.server.alarm.Alarm;
import io.holdfast.server.alarm.AlarmType;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.FeatureLevel;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.change.ApprovalRule;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Deadline;
import io.holdfast.server.configuration.change.Joining;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.Value;
import io.holdfast.server.configuration.change.machine.Run;
import io.holdfast.server.configuration.change.machine.Stage;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Rollouts in a cluster whose members are upgraded, stopped and out of space. */
@Tag("unit")
@Tag("slow")
@Timeout(180)
class RolloutClusterTest {
  private static final Requester NOBODY = Requester.of(Caller.ANONYMOUS);
  private static final RolloutUseCases.Name NAME = new RolloutUseCases.Name("a", "");
  private static final long HOUR_MILLIS = 3_600_000;

  @TempDir Path directory;

  private static void createDraft(Member member) throws Exception {
    createDraft(member, Deadline.NONE);
  }

  private static void createDraft(Member member, Deadline deadline) throws Exception {
    Change change =
        new Change(
            Key.of("config/shop/size"),
            Optional.empty(),
            Optional.of(Value.of(bytes("2"), bytes(""))),
            OptionalLong.empty());
    await(
        rollouts(member)
            .create(
                NOBODY,
                new RolloutUseCases.NewDraft("a", "config/shop/", "", false, "", deadline),
                new RolloutUseCases.ChangeSet(0, 0, List.of(change))));
  }

  private static void start(TestCluster cluster, int number) throws Exception {
    cluster.put(
        number, "holdfast/instances/shop/1", "{\"id\":\"1\",\"prefixes\":[\"config/shop/\"]}");
    await(rollouts(cluster.member(number)).start(NOBODY, NAME, Stage.parse("1", 0), HOUR_MILLIS));
    awaitChosen(cluster.member(number), Set.of("1"));
  }

  private static void awaitChosen(Member member, Set<String> ids) throws Exception {
    awaitTrue(
        "the assignments " + ids,
        () ->
            rollouts(member)
                .get(NOBODY, NAME)
                .handle(
                    (status, failure) ->
                        failure == null && status.body().uptake().chosen().equals(ids))
                .toCompletableFuture()
                .join());
  }

  @Test
  void anApprovalRuleThatCanBeReadIsInEffect() throws Exception {
    MemberConfig config =
        MemberConfig.builder("default", directory).electionTimeoutMillis(20_000).build();
    try (Member member = Member.start(config)) {
      await(member.joined());
      awaitTrue("the level", () -> FeatureLevelTest.level(member) == FeatureLevel.LATEST);
      await(member.auth().userAdd(Caller.ANONYMOUS, "root", "", true));
      await(member.auth().userGrantRole(Caller.ANONYMOUS, "root", "root"));
      await(member.auth().enable(Caller.ANONYMOUS));
      Caller root = member.context().applier().auth().certified("root");
      Command.Put put = Command.Put.of(Key.of("config/shop/size"), bytes("1"));
      await(member.keyValues().as(root).put(put));
      CompletionStage<?> unapproved =
          PausedBatch.after(
              member,
              () -> rollouts(member).setRule(root, new ApprovalRule("config/shop/", "")),
              () -> member.keyValues().as(root).put(put));
      StoreException refusal = assertThrows(StoreException.class, () -> await(unapproved));
      assertEquals(EtcdError.APPROVAL_REQUIRED, refusal.error());
    }
  }

  @Test
  void aDeadlineOutlastsItsLeader() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 31_640)) {
      Member member = cluster.member(0);
      int leader = cluster.awaitLeader();
      createDraft(member, Deadline.after(HOUR_MILLIS));
      await(rollouts(member).start(NOBODY, NAME, List.of(), 0));
      assertEquals("2", cluster.get(leader, "config/shop/size"));
      IntStream.range(0, TestCluster.SIZE).forEach(cluster::stopMember);
      AtomicLong later = new AtomicLong(TimeUnit.MILLISECONDS.toNanos(HOUR_MILLIS));
      IntStream.range(0, TestCluster.SIZE)
          .filter(one -> one != leader)
          .forEach(one -> cluster.startMember(one, Environments.aheadBy(later)));
      Member next = cluster.member(cluster.awaitLeader());
      awaitTrue(
          "the restore",
          () ->
              new RolloutReader(PinnedView.of(next.context().store()))
                  .find("revert-a")
                  .isPresent());
      assertEquals(
          0,
          new RolloutReader(PinnedView.of(next.context().store()))
              .modRevision(Key.of("config/shop/size")));
    }
  }

  @Test
  void aRolloutIsNotAutomaticIfNoInstanceCanExit() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 31_640)) {
      Member member = cluster.member(0);
      createDraft(member);
      Run.Options automatic = new Run.Options(true, false, 0, Run.Exits.ANY);
      cluster.put(0, "holdfast/instances/shop/1", "{\"id\":\"1\",\"prefixes\":[\"config/shop/\"]}");
      await(rollouts(member).start(NOBODY, NAME, Stage.parse("1", 0), 0, automatic));
      assertFalse(await(rollouts(member).get(NOBODY, NAME)).body().rollout().run().isAutomatic());
    }
  }

  @Test
  void joinsOnAllMembersKeepTheLimitOfARestart() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 31_640)) {
      Member member = cluster.member(0);
      createDraft(member);
      Run.Options restart = new Run.Options(true, false, 0);
      await(rollouts(member).start(NOBODY, NAME, Stage.parse("7", 0), 0, restart));
      List<Joining> instances = new ArrayList<>();
      for (long lease = 1; lease <= 24; lease++) {
        await(member.leases().grant(lease, 600));
        List<String> layers = List.of("config/shop/");
        instances.add(new Joining("shop", "" + lease, "pod", List.of(), layers, List.of(), lease));
      }
      Set<String> placed = joinTwice(cluster, instances);
      assertEquals(7, placed.size());
      awaitChosen(member, placed);
    }
  }

  /** All at once, each on two members, as after a timeout. Returns the IDs that got a place. */
  private static Set<String> joinTwice(TestCluster cluster, List<Joining> instances)
      throws Exception {
    List<CompletionStage<Response<List<Assignment>>>> calls = new ArrayList<>();
    for (int call = 0; call < 2 * instances.size(); call++) {
      calls.add(
          rollouts(cluster.member(call % TestCluster.SIZE)).join(NOBODY, instances.get(call / 2)));
    }
    Set<String> placed = new HashSet<>();
    for (CompletionStage<Response<List<Assignment>>> call : calls) {
      await(call).body().forEach(one -> placed.add(one.instance()));
    }
    return placed;
  }

  @Test
  void everyMemberCountsThemAndANewLeaderRollsBack() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 31_650)) {
      int leader = cluster.awaitLeader();
      int other = (leader + 1) % TestCluster.SIZE;
      Member follower = cluster.member(other);
      awaitTrue("the level", () -> FeatureLevelTest.level(follower) == FeatureLevel.LATEST);
      createDraft(follower);
      awaitTrue("a draft", () -> rollouts(follower).metrics().drafts() == 1);
      start(cluster, other);
      awaitTrue("a rollout", () -> rollouts(follower).metrics().running() == 1);
      await(rollouts(follower).setPaused(NOBODY, NAME, true));
      awaitTrue("a pause", () -> rollouts(follower).metrics().paused() == 1);

      cluster.stopMember(leader);
      cluster.awaitLeader();
      cluster.put(other, "holdfast/instances/shop/1", "{}");
      awaitTrue("a rollback", () -> rollouts(follower).metrics().lastRollbackMillis() > 0);
      awaitChosen(follower, Set.of());
    }
  }

  @Test
  void nothingIsWrittenForAClientThatHasGivenUp() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 31_670)) {
      Member member = cluster.member(0);
      awaitTrue("the level", () -> FeatureLevelTest.level(member) == FeatureLevel.LATEST);
      createDraft(member);
      Requester gone = NOBODY.until(() -> true);
      assertThrows(
          StoreException.class, () -> await(rollouts(member).start(gone, NAME, List.of(), 0)));
      assertTrue(await(rollouts(member).get(NOBODY, NAME)).body().rollout().canStart());
    }
  }

  @Test
  void aFullStoreStillReleasesTheInstances() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 31_660)) {
      Member member = cluster.member(0);
      awaitTrue("the level", () -> FeatureLevelTest.level(member) == FeatureLevel.LATEST);
      createDraft(member);
      start(cluster, 0);
      Alarm full = new Alarm(AlarmType.NO_SPACE, member.memberId());
      await(member.maintenance().setAlarm(Caller.ANONYMOUS, full, true));
      await(rollouts(member).abort(NOBODY, "a", "", ""));
      assertTrue(await(rollouts(cluster.member(1)).get(NOBODY, NAME)).body().rollout().hasEnded());
      awaitChosen(member, Set.of());
    }
  }

  @Test
  void rollbacksAbortsAndOverlaysDoNotWaitForBusyWorkers() throws Exception {
    List<Executor> threads = new CopyOnWriteArrayList<>();
    try (TestCluster cluster = TestCluster.prepare(directory, 31_640)) {
      for (int number = 0; number < TestCluster.SIZE; number++) {
        cluster.startMember(number, Environments.listingClientThreads(threads));
      }
      cluster.awaitJoined();
      Member member = cluster.member(0);
      awaitTrue("the level", () -> FeatureLevelTest.level(member) == FeatureLevel.LATEST);
      createDraft(member);
      String id = await(rollouts(member).get(NOBODY, NAME)).body().rollout().draft().id();
      for (boolean aborted : List.of(false, true)) {
        start(cluster, 0);
        awaitTrue("a rollout", () -> rollouts(member).metrics().running() == 1);
        CompletableFuture<Void> idle = new CompletableFuture<>();
        threads.forEach(thread -> thread.execute(idle::join));
        try {
          if (aborted) {
            assertEquals(
                1, await(rollouts(member).overlay(Caller.ANONYMOUS, id, 0)).body().parts());
            await(rollouts(member).abort(NOBODY, "", "config/shop/", ""));
          } else {
            cluster.put(0, "holdfast/instances/shop/1", "{}");
          }
          awaitTrue("a rollback", () -> rollouts(member).metrics().running() == 0);
        } finally {
          idle.complete(null);
        }
      }
    }
  }

  private static RolloutUseCases rollouts(Member member) {
    return member.extensions().get(RolloutUseCases.class);
  }
}
