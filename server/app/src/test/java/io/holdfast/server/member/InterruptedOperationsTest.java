package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static io.holdfast.server.member.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.holdfast.server.alarm.Alarm;
import io.holdfast.server.alarm.AlarmType;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.crypto.KeyRing;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.config.AuthOptions;
import io.holdfast.server.member.replica.WriteChain;
import io.holdfast.server.member.replica.WriteCheck;
import io.holdfast.server.member.replica.WriteRequest;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.service.AuthService;
import io.holdfast.server.service.Response;
import io.holdfast.server.service.WritePhase;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Stops an operation on an application before each of its writes, and repeats it on another member.
 * The write is held after all checks of its member, as if that member froze while proposing it.
 */
@Tag("unit")
@Tag("slow")
@Timeout(300)
class InterruptedOperationsTest {
  /** Which of the consecutive grants of permissions counts as a step. The seed selects it. */
  private static final int GRANT_TO_HOLD =
      new Random(Long.getLong("holdfast.seed", 1)).nextInt(3) + 1;

  private static final String EARLIER = "the earlier password";
  private static final String LATER = "the later password";
  private static final AtomicInteger NAMES = new AtomicInteger();

  private static TestCluster cluster;
  private static ApplicationClient first;
  private static ApplicationClient second;
  private static volatile Freeze freeze = new Freeze(Integer.MAX_VALUE);

  enum Operation {
    CREATE,
    DELETE,
    PROMOTE,
    USE;

    void run(ApplicationClient client, String name) throws Exception {
      switch (this) {
        case CREATE -> client.create(name, EARLIER);
        case DELETE -> client.delete(name);
        case PROMOTE -> client.promote(name);
        case USE -> client.use(name, "kafka");
      }
    }
  }

  /** Records the writes of clients, and holds them from one on. */
  private static final class Freeze implements WriteCheck {
    final CompletableFuture<Void> reached = new CompletableFuture<>();
    final CompletableFuture<Void> thawed = new CompletableFuture<>();
    private final int step;
    private int grantsInARow;
    private int steps;

    Freeze(int step) {
      this.step = step;
    }

    @Override
    public CompletionStage<Response<CommandResult>> check(WriteRequest write, Next next) {
      boolean signsIn =
          first.member().auth().isEnabled() && !(write.caller() instanceof Caller.SignedIn);
      if (signsIn || write.caller().equals(Caller.CLUSTER) || passes(write.command())) {
        return next.proceed(write);
      }
      reached.complete(null);
      return thawed.thenCompose(later -> next.proceed(write));
    }

    private synchronized boolean passes(Command command) {
      // The grants for one role run concurrently, and are retried as often as they collide.
      grantsInARow =
          command.getClass().getSimpleName().contains("GrantPermission") ? grantsInARow + 1 : 0;
      if (grantsInARow == 0 || grantsInARow == GRANT_TO_HOLD) {
        steps++;
      }
      return steps <= step;
    }
  }

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    cluster =
        TestCluster.start(
            directory,
            31_760,
            settings ->
                settings
                    .electionTimeoutMillis(2_000)
                    .encryptionKeys(KeyRing.open(() -> bytes("ab".repeat(32))))
                    .auth(new AuthOptions(300, AuthOptions.BCRYPT_COST_MIN, Optional.empty())));
    first = ApplicationClient.of(cluster.member(0));
    second = ApplicationClient.of(cluster.member(1));
    first
        .member()
        .extensions()
        .get(WriteChain.class)
        .add(WritePhase.CAPACITY, (write, next) -> freeze.check(write, next));
    AuthService auth = second.member().auth();
    await(auth.userAdd(Caller.ANONYMOUS, "root", ApplicationClient.ROOT_PASSWORD, false));
    await(auth.userGrantRole(Caller.ANONYMOUS, "root", "root"));
    cluster.put(1, "config/kafka/size", "1");
  }

  @AfterEach
  void thaw() throws Exception {
    freeze.thawed.complete(null);
    setFull(false);
  }

  @AfterAll
  static void stop() {
    first.close();
    second.close();
    cluster.close();
  }

  /** Without authentication, no change of a role happens to reject the write that was held. */
  @ParameterizedTest
  @CsvSource({
    "CREATE,true", "DELETE,true", "PROMOTE,true", "USE,true",
    "CREATE,false", "DELETE,false", "PROMOTE,false", "USE,false"
  })
  void aThawedMemberLeavesALaterApplicationAlone(Operation operation, boolean secured)
      throws Exception {
    setSecured(secured);
    for (int step : stepsOf(operation)) {
      String name = prepare(operation);
      FutureTask<Boolean> frozen = startUntil(operation, name, step);
      assertSafeMeanwhile(operation, name, step);
      operation.run(second, name);
      if (operation != Operation.DELETE) {
        second.delete(name);
      }
      createLater(name);
      assertThawChangesNothing(frozen, name, step);
      assertEarlierUsersAreLockedOut(name);
      second.delete(name);
    }
  }

  @Test
  void aThawedMemberDoesNotBringBackALayerThatWasRemoved() throws Exception {
    setSecured(true);
    for (int step : stepsOf(Operation.USE)) {
      String name = prepare(Operation.USE);
      FutureTask<Boolean> frozen = startUntil(Operation.USE, name, step);
      second.use(name, "kafka");
      second.use(name);
      assertThawChangesNothing(frozen, name, step);
      second.delete(name);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aFullStoreStopsNoDeletionAndLeavesTheRestRepeatable(Operation operation) throws Exception {
    setSecured(true);
    for (int step : stepsOf(operation)) {
      String name = prepare(operation);
      FutureTask<Boolean> running = startUntil(operation, name, step);
      setFull(true);
      freeze.thawed.complete(null);
      boolean succeeded = running.get();
      setFull(false);
      if (!succeeded) {
        assertFalse(operation == Operation.DELETE, "the deletion failed after step " + step);
        assertSafeMeanwhile(operation, name, step);
        operation.run(second, name);
      }
      assertFalse(second.findings(name).contains("interrupted"), "step " + step);
      if (operation != Operation.DELETE) {
        setFull(true);
        second.delete(name);
        setFull(false);
      }
      createLater(name);
      assertEarlierUsersAreLockedOut(name);
      second.delete(name);
    }
  }

  @Test
  void aDeletionHidesOnlyItsOwnRevisions() throws Exception {
    setSecured(true);
    long other = second.put("other", "earlier");
    second.put("other", "later");
    String name = prepare(Operation.DELETE);
    long earlier = second.put(secretOf(name), "earlier");
    second.delete(name);
    createLater(name);

    assertEquals(1, second.read(second.as("root"), query("other", other)).size());
    Caller instance = second.as(name + "-prod");
    RangeQuery past = query(secretOf(name), earlier);
    assertEquals(
        EtcdError.COMPACTED,
        assertThrows(StoreException.class, () -> second.read(instance, past)).error());
    second.delete(name);
  }

  @Test
  void aDeletionNeedsOnlyAQuorum() throws Exception {
    setSecured(true);
    String name = prepare(Operation.DELETE);
    await(
        cluster.member(cluster.awaitLeader()).maintenance().moveLeader(first.member().memberId()));
    cluster.stopMember(2);
    try {
      second.delete(name);
    } finally {
      cluster.startMember(2);
      cluster.awaitJoined();
    }
    assertFalse(second.findings(name).contains("interrupted"));
  }

  /** Returns the numbers of the steps that an undisturbed operation takes. */
  private static int[] stepsOf(Operation operation) throws Exception {
    String name = prepare(operation);
    freeze = new Freeze(Integer.MAX_VALUE);
    operation.run(first, name);
    if (operation != Operation.DELETE) {
      second.delete(name);
    }
    assertTrue(freeze.steps > 0);
    return IntStream.range(0, freeze.steps).toArray();
  }

  /** Returns a new name, with an application and an editor unless it is to be created. */
  private static String prepare(Operation operation) throws Exception {
    String name = "shop" + NAMES.incrementAndGet() + "x";
    if (operation != Operation.CREATE) {
      second.create(name, EARLIER);
      second.put("config/" + name + ",dev/size", "1");
      second.put(secretOf(name), "earlier");
      if (second.isSecured()) {
        AuthService auth = second.member().auth();
        await(auth.userAdd(second.as("root"), "editor-" + name, "", true));
        await(auth.userGrantRole(second.as("root"), "editor-" + name, name + "-editors"));
      }
    }
    return name;
  }

  /** Runs an operation up to a write. The task returns whether it has succeeded in the end. */
  private static FutureTask<Boolean> startUntil(Operation operation, String name, int step)
      throws Exception {
    Freeze own = new Freeze(step);
    freeze = own;
    FutureTask<Boolean> task =
        new FutureTask<>(
            () -> {
              try {
                operation.run(first, name);
                own.reached.completeExceptionally(new AssertionError("no step " + step));
                return true;
              } catch (StatusRuntimeException refusal) {
                own.reached.completeExceptionally(refusal);
                return false;
              }
            });
    new Thread(task).start();
    await(own.reached);
    return task;
  }

  private static void assertSafeMeanwhile(Operation operation, String name, int step)
      throws Exception {
    Map<String, Object> state = second.state(name);
    String where = "step " + step + ": " + state.keySet();
    boolean reported = second.findings(name).contains("interrupted");
    if (operation == Operation.CREATE) {
      assertEquals(!state.isEmpty(), reported, where);
      if (second.isSecured() && state.containsKey("config/" + name + ",prod/")) {
        assertTrue(state.keySet().stream().anyMatch(key -> key.contains("approval")), where);
      }
    } else if (operation == Operation.DELETE) {
      if (!state.containsKey(secretOf(name))) {
        assertTrue(reported, where);
        assertFalse(state.containsKey("user " + name + "-prod"), where);
      }
      if (reported) {
        assertThrows(StatusRuntimeException.class, () -> second.create(name, LATER), where);
        assertThrows(StoreException.class, () -> second.put(secretOf(name), "lost"), where);
      }
    }
  }

  private static void createLater(String name) throws Exception {
    second.create(name, LATER);
    second.put(secretOf(name), "later");
  }

  private static void assertThawChangesNothing(FutureTask<Boolean> frozen, String name, int step)
      throws Exception {
    Map<String, Object> acknowledged = second.state(name);
    long revision = revision();
    freeze.thawed.complete(null);
    frozen.get();
    assertEquals(acknowledged, second.state(name), "step " + step);
    assertEquals(revision, revision(), "step " + step);
  }

  private static void assertEarlierUsersAreLockedOut(String name) throws Exception {
    if (second.isSecured()) {
      AuthService auth = second.member().auth();
      assertFalse(await(auth.hasPassword(second.as("root"), name + "-prod", EARLIER)));
      assertEquals(1, second.read(second.as(name + "-prod"), query(secretOf(name))).size());
      assertThrows(
          StoreException.class,
          () -> second.read(second.as("editor-" + name), query(secretOf(name))));
    }
  }

  private static long revision() throws Exception {
    return await(second.member().keyValues().as(second.as("root")).range(query("other"), false))
        .header()
        .revision();
  }

  private static String secretOf(String name) {
    return "config/" + name + ",prod/password";
  }

  private static RangeQuery query(String key) {
    return query(key, 0);
  }

  private static RangeQuery query(String key, long revision) {
    return RangeQuery.builder(KeyRange.single(bytes(key))).revision(revision).build();
  }

  private static void setSecured(boolean secured) throws Exception {
    AuthService auth = second.member().auth();
    if (secured != second.isSecured()) {
      await(secured ? auth.enable(Caller.ANONYMOUS) : auth.disable(second.as("root")));
    }
  }

  private static void setFull(boolean full) throws Exception {
    Alarm alarm = new Alarm(AlarmType.NO_SPACE, second.member().memberId());
    await(second.member().maintenance().setAlarm(second.as("root"), alarm, full));
  }
}
