package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.api.holdfastpb.ApplicationCoordinationRequest;
import io.holdfast.api.holdfastpb.ApplicationDescribeRequest;
import io.holdfast.api.holdfastpb.ApplicationsGrpc;
import io.holdfast.api.holdfastpb.CoordinationQueue;
import io.holdfast.api.holdfastpb.ProfileCoordination;
import io.holdfast.api.holdfastpb.QueueContender;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.coordination.Coordination;
import io.holdfast.driver.discovery.ServiceInstance;
import io.holdfast.driver.internal.ProtocolCalls;
import io.holdfast.driver.lock.Hold;
import io.holdfast.driver.shared.internal.SharedSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What an application's page shows of its locks, leaders, jobs, services and approval rules. */
@Tag("unit")
@Tag("slow")
@Timeout(300)
class CoordinationStateTest extends GitOpsFixture {
  private static final Duration LONG = Duration.ofMinutes(1);

  private final List<Coordination> instances = new ArrayList<>();

  @BeforeEach
  void useTheDefaultRoot() {
    prefix = "config/";
  }

  @AfterEach
  void stopInstances() {
    instances.forEach(Coordination::close);
    instances.forEach(one -> one.connection().close());
  }

  private static SharedSettings settings(String user, String password, String instance) {
    return new SharedSettings(
        "etcd://" + endpoint() + "?connectTimeout=60s&requestTimeout=60s",
        Map.of("user", user, "password", password),
        "config/",
        "",
        List.of(),
        false,
        false,
        instance);
  }

  private void create(String application) {
    admin("application create " + application + " --password-dir=" + work).exits(0);
  }

  /** Connects as the user of prod. Without a name, it writes what earlier releases write. */
  private Coordination instance(String application, String name) throws IOException {
    String user = application + "-prod";
    SharedSettings settings =
        SharedSettings.fromMap(
            settings(user, Files.readString(work.resolve(user + ".password")).strip(), name)
                .toMap());
    Coordination coordination =
        Coordination.of(
            name.isEmpty() ? settings.connect() : settings.connectToOneMember(),
            application,
            "prod");
    instances.add(coordination);
    return coordination;
  }

  private static List<ProfileCoordination> read(Connection connection, String application) {
    return connection
        .unwrap(ProtocolCalls.class)
        .read(
            "read the coordination",
            ApplicationsGrpc.getCoordinationMethod(),
            ApplicationCoordinationRequest.newBuilder()
                .setPrefix("config/")
                .setName(application)
                .build())
        .getProfilesList();
  }

  private static List<String> profilesFor(String user, String application) {
    try (Connection connection = settings(user, "pw", "").connect()) {
      return read(connection, application).stream().map(ProfileCoordination::getProfile).toList();
    }
  }

  /** Returns once the contender has its place in the queue. */
  private static void queue(Supplier<CompletionStage<?>> contender) throws InterruptedException {
    KeyRange all = KeyRange.prefix("holdfast/coordination/");
    long before = store.range(all).count();
    CompletionStage<?> turn = contender.get();
    while (store.range(all).count() == before) {
      assertFalse(turn.toCompletableFuture().isCompletedExceptionally());
      TimeUnit.MILLISECONDS.sleep(5);
    }
  }

  private static List<String> shown(List<CoordinationQueue> queues) {
    return queues.stream()
        .map(
            one ->
                "%s %s: %s; %s"
                    .formatted(
                        one.getKind(),
                        one.getName(),
                        names(one.getHoldersList()),
                        names(one.getWaitersList())))
        .toList();
  }

  private static String names(List<QueueContender> contenders) {
    return contenders.stream()
        .map(one -> (one.getInstance() + " " + one.getMode() + one.getProclamation()).strip())
        .collect(Collectors.joining(", "));
  }

  @Test
  void holdersAndWaitersHaveTheirInstancesNames() throws Exception {
    create("locking");
    Coordination one = instance("locking", "1@eins");
    Coordination two = instance("locking", "zwö + 2%");
    one.locks().lock("orders/read").acquire();
    queue(() -> two.locks().lock("orders/read").acquireAsync());
    queue(() -> one.locks().lock("orders/read").acquireAsync());
    two.locks().lock("orders/read/all").acquire();
    one.locks().readWriteLock("stock").readLock().acquire();
    two.locks().readWriteLock("stock").readLock().acquire();
    queue(() -> one.locks().readWriteLock("stock").writeLock().acquireAsync());
    queue(() -> two.locks().readWriteLock("stock").readLock().acquireAsync());
    one.locks().semaphore("exports", 2).acquire();
    two.locks().semaphore("exports", 2).acquire();
    queue(() -> one.locks().semaphore("exports", 2).acquireAsync());
    store.put(one.prefix() + "locks/stock/note", "data");

    List<CoordinationQueue> locks = read(store, "locking").get(0).getLocksList();
    assertEquals(
        List.of(
            "semaphore exports: 1@eins, zwö + 2%; 1@eins",
            "lock orders/read: 1@eins; zwö + 2%, 1@eins",
            "lock orders/read/all: zwö + 2%; ",
            "read-write-lock stock: 1@eins read, zwö + 2% read; 1@eins write, zwö + 2% read"),
        shown(locks));
    assertEquals(2, locks.get(0).getPermits());
  }

  @Test
  void leadersAndServicesHaveNamesThatOtherClientsDoNotNotice() throws Exception {
    create("leading");
    Coordination named = instance("leading", "1@eins");
    Coordination unnamed = instance("leading", "");
    named.elections().election("mail/sender").campaign("10.0.0.1");
    queue(() -> unnamed.elections().election("mail/sender").campaignAsync("10.0.0.2"));
    ServiceInstance first = ServiceInstance.of("a:1", "10.0.0.1", 80);
    assertTrue(named.services().register("leading", first).awaitListed(LONG));
    assertTrue(
        unnamed
            .services()
            .register("leading", ServiceInstance.of("b", "10.0.0.2", 81))
            .awaitListed(LONG));

    ProfileCoordination prod = read(store, "leading").get(0);
    assertEquals(
        List.of("election mail/sender: 1@eins 10.0.0.1; 10.0.0.2"), shown(prod.getElectionsList()));
    assertEquals(
        List.of("b  10.0.0.2:81", "a:1 1@eins 10.0.0.1:80"),
        prod.getRegistrationsList().stream()
            .map(
                one ->
                    one.getId()
                        + " "
                        + one.getInstance()
                        + " "
                        + one.getAddress()
                        + ":"
                        + one.getPort())
            .toList());
    assertEquals(
        "10.0.0.1",
        unnamed.elections().election("mail/sender").leader().orElseThrow().proclamation());
    named.close();
    unnamed.close();
    assertEquals(0, store.range(KeyRange.prefix(named.prefix())).count());
  }

  @Test
  void anUnnamedHolderHasTheLeaseThatReleasesItsLock() throws Exception {
    create("stuck");
    Hold hold = instance("stuck", "").locks().lock("report").acquire();
    QueueContender holder = read(store, "stuck").get(0).getLocks(0).getHolders(0);
    assertEquals("", holder.getInstance());
    assertEquals(
        hold.fencingToken(),
        store
            .get("holdfast/coordination/config/stuck,prod/locks/report/" + holder.getLease())
            .orElseThrow()
            .createRevision());
  }

  @Test
  void jobsShowTheirLastClaimAndNothingElseOfTheirKeys() {
    String own = "holdfast/coordination/config/timed,default/";
    store.put(own + "jobs/a", "2020-01-01T00:00:00Z 2020-01-01T00:00:01Z hunter instance=1%40eins");
    store.put(own + "shedlock/b", "2020-01-01T00:00:00Z 2999-01-01T00:00:00Z hunter");
    store.put(own + "shedlock/c", "hunter two three");
    store.put(own + "data/d", "hunter");
    store.put("holdfast/services/config/@default/timed/%zz", "hunter{");

    ProfileCoordination found = read(store, "timed").get(0);
    assertEquals(
        List.of(
            "quarkus a <1@eins> 2020-01-01T00:00:01Z false",
            "shedlock b <> 2999-01-01T00:00:00Z true",
            "shedlock c <>  false"),
        found.getJobsList().stream()
            .map(
                one ->
                    "%s %s <%s> %s %s"
                        .formatted(
                            one.getScheduler(),
                            one.getName(),
                            one.getInstance(),
                            one.getUntil(),
                            one.getHeld()))
            .toList());
    assertEquals("%zz", found.getRegistrations(0).getId());
    assertFalse(found.toString().contains("hunter"), found::toString);
  }

  @Test
  void onlyTheTeamSeesThem() throws IOException {
    create("own");
    create("own-too");
    for (String place : List.of("own,dev", "own,prod", "own-too,eu")) {
      store.put("holdfast/coordination/config/" + place + "/jobs/a", "");
    }
    store.put("holdfast/services/config/@test/own-too/a", "{}");
    for (String role :
        List.of("own-viewers", "own-editors", "own-approvers", "own-on-call", "own-too-editors")) {
      admin("user add " + role + " --new-user-password=pw").exits(0);
      admin("user grant-role " + role + " " + role).exits(0);
    }
    for (String user : List.of("own-viewers", "own-editors", "own-approvers", "own-on-call")) {
      assertEquals(List.of("dev", "prod"), profilesFor(user, "own"), user);
    }
    user("developer", "own", "editor", "dev");
    assertEquals(List.of("dev"), profilesFor("developer", "own"));
    prefix = "tenant/config/";
    user("namesake", "own", "owner", "*");
    assertEquals(List.of(), profilesFor("namesake", "own"));

    Connection instance = instance("own", "1@eins").connection();
    assertEquals(
        ErrorState.PERMISSION_DENIED,
        assertThrows(HoldfastException.class, () -> read(instance, "own")).errorState());
    assertEquals(
        ErrorState.PERMISSION_DENIED,
        assertThrows(HoldfastException.class, () -> profilesFor("own-too-editors", "own"))
            .errorState());
  }

  @Test
  void aDescriptionSaysWhatEachRuleProtects() {
    put("guarded/a", "1");
    List.of("guarded/", "guarded/mail/", "guarded,eu/db/", "guarded,prod/", "guarded-too/")
        .forEach(this::requireApproval);
    ApplicationDescribeRequest request =
        ApplicationDescribeRequest.newBuilder().setPrefix(prefix).setName("guarded").build();
    assertEquals(
        List.of(
            "config/guarded,eu/db/ <eu> true",
            "config/guarded,prod/ <prod> false",
            "config/guarded/ <> false",
            "config/guarded/mail/ <> true"),
        store
            .unwrap(ProtocolCalls.class)
            .read("describe", ApplicationsGrpc.getDescribeMethod(), request)
            .getApplication()
            .getProtectionsList()
            .stream()
            .map(one -> one.getRule() + " <" + one.getProfile() + "> " + one.getPartial())
            .sorted()
            .toList());
  }
}
