package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static io.holdfast.server.member.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Permission;
import io.holdfast.server.auth.Tenant;
import io.holdfast.server.auth.TenantQuotas;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.config.AuthOptions;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.service.KeyValueService;
import io.holdfast.server.service.LeaseService;
import io.holdfast.server.tenant.TenantStats;
import io.holdfast.server.tenant.TenantUseCases;
import io.holdfast.server.watch.WatchMessage;
import io.holdfast.server.watch.WatchRequest;
import io.holdfast.server.watch.WatchSink;
import io.holdfast.server.watch.WatchStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Teams that share a store, on a member with its real files. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class TenantsTest {
  @TempDir Path directory;
  private Member member;
  private final Caller nobody = Caller.ANONYMOUS;

  @BeforeEach
  void open() throws Exception {
    start();
    await(member.auth().roleAdd(nobody, "shop"));
  }

  private void start() throws Exception {
    member =
        Member.start(
            MemberConfig.builder("default", directory)
                .auth(new AuthOptions(300, 4, Optional.empty()))
                .build());
    await(member.joined());
  }

  @AfterEach
  void close() {
    member.close();
  }

  @Test
  void aWriteAfterARestartWaitsUntilTheUsageIsCounted() throws Exception {
    set(new TenantQuotas(1, 0, 0, 0, 0), 0);
    put("shop/a");
    member.close();
    CompletableFuture<Void> mayCount = new CompletableFuture<>();
    member =
        Member.start(
            MemberConfig.builder("default", directory).build(),
            Environments.countingTenantsAfter(mayCount));
    try {
      await(member.joined());
      CompletionStage<?> tooMany =
          member
              .keyValues()
              .put(new Command.Put(Key.of("shop/b"), new byte[1], 0, false, false, false));
      put("elsewhere");
      mayCount.complete(null);
      refused(EtcdError.QUOTA_OF_KEYS, () -> await(tooMany));
    } finally {
      mayCount.complete(null);
    }
  }

  @Test
  void noMoreKeysThanAllowed() throws Exception {
    set(new TenantQuotas(2, 0, 0, 0, 0), 0);
    put("shop/a");
    put("shop/b");
    expect(figures -> figures.keys() == 2);
    put("shop/b");
    refused(EtcdError.QUOTA_OF_KEYS, () -> put("shop/c"));
    refused(
        EtcdError.QUOTA_OF_KEYS,
        () ->
            await(
                member
                    .keyValues()
                    .txn(
                        new Command.Txn(
                            List.of(),
                            List.of(),
                            List.of(Command.Put.of(Key.of("shop/c"), bytes("1")))))));
    put("other/a");
    await(
        member
            .keyValues()
            .deleteRange(new Command.DeleteRange(KeyRange.single(bytes("shop/a")), false)));
    expect(figures -> figures.keys() == 1);
    put("shop/c");
  }

  @Test
  void noMoreBytesThanAllowed() throws Exception {
    set(new TenantQuotas(0, "shop/long/name".length() + 1, 0, 0, 0), 0);
    refused(EtcdError.QUOTA_OF_BYTES, () -> put("shop/longer/name"));
    put("shop/long/name");
    expect(figures -> figures.bytes() == "shop/long/name".length() + 1);
    refused(EtcdError.QUOTA_OF_BYTES, () -> put("shop/a"));
    put("shop/long/name");
    refused(
        EtcdError.QUOTA_OF_BYTES,
        () -> await(member.keyValues().put(Command.Put.of(Key.of("shop/long/name"), bytes("12")))));
    put("other/long/name");
  }

  @Test
  void aTransactionIsJudgedByTheBranchThatAddsMost() throws Exception {
    set(new TenantQuotas(3, 0, 0, 0, 0), 0);
    put("shop/a");
    expect(figures -> figures.keys() == 1);
    Command.Txn three = txn(puts("shop/b", "shop/c"), puts("shop/d"));
    refused(
        EtcdError.QUOTA_OF_KEYS, () -> ask(txn(List.of(), List.of(three, puts("shop/e").get(0)))));
    ask(txn(puts("shop/a", "shop/b", "shop/c", "other/a"), puts("shop/d", "shop/e")));
    expect(figures -> figures.keys() == 3);
  }

  @Test
  void whoIsAboveALoweredQuotaCanStillChangeValues() throws Exception {
    ask(txn(puts("shop/a", "shop/b"), List.of()));
    set(new TenantQuotas(1, 1, 0, 0, 0), 0);
    expect(figures -> figures.keys() == 2);
    ask(txn(puts("shop/a", "shop/b"), List.of()));
  }

  @Test
  void theDeletesOfATransactionMakeRoomForItsPuts() throws Exception {
    fillWithTwoKeys();
    ask(txn(List.of(put("shop/c", "1"), delete("shop/a")), List.of()));
    Operation beyondTheTenant =
        new Command.DeleteRange(KeyRange.of(bytes("a"), bytes("shop/d")), false);
    ask(txn(List.of(beyondTheTenant, put("shop/d", "1"), put("shop/e", "1")), List.of()));
    List<Operation> deleting = List.of(delete("shop/d"));
    ask(txn(List.of(txn(deleting, deleting), put("shop/f", "1")), List.of()));
    assertEquals(1, get("shop/f").version());
  }

  @Test
  void onlyDeletesThatAreCertainMakeRoomAndEachKeyOnce() throws Exception {
    put("other/a");
    fillWithTwoKeys();
    Operation c = put("shop/c", "1");
    Operation d = put("shop/d", "1");
    List<Operation> a = List.of(delete("shop/a"));
    Operation foreign = new Command.DeleteRange(KeyRange.of(bytes("a"), bytes("shop/a")), false);
    for (List<Operation> branch :
        List.of(
            List.of(delete("shop/a"), delete("shop/a"), c, d),
            List.of(txn(a, a), delete("shop/a"), c, d),
            List.of(txn(a, a), txn(a, a), c, d),
            List.of(txn(List.of(), a), c),
            List.of(delete("shop/missing"), c),
            List.of(foreign, c))) {
      refused(EtcdError.QUOTA_OF_KEYS, () -> ask(txn(branch, List.of())));
    }
    refused(
        EtcdError.QUOTA_OF_BYTES,
        () -> ask(txn(List.of(delete("shop/a"), put("shop/c", "12")), List.of())));
  }

  private void fillWithTwoKeys() throws Exception {
    set(new TenantQuotas(2, 2L * ("shop/a".length() + 1), 0, 0, 0), 0);
    ask(txn(puts("shop/a", "shop/b"), List.of()));
    expect(figures -> figures.keys() == 2);
  }

  private static Operation delete(String key) {
    return new Command.DeleteRange(KeyRange.single(bytes(key)), false);
  }

  private static List<Operation> puts(String... keys) {
    return Stream.of(keys).<Operation>map(key -> Command.Put.of(Key.of(key), bytes("1"))).toList();
  }

  private static Command.Txn txn(List<Operation> success, List<Operation> failure) {
    return new Command.Txn(List.of(), success, failure);
  }

  private void ask(Command.Txn txn) throws Exception {
    await(member.keyValues().txn(txn));
  }

  @Test
  void leasesAreCountedWhileTheyLastWithoutAQuotaToo() throws Exception {
    set(TenantQuotas.NONE, 0);
    LeaseService leases = member.leases().as(owner());
    await(leases.grant(7, 600));
    await(leases.grant(8, 600));
    assertEquals(2, figuresForRoot().leases());
    await(leases.revoke(7));
    assertEquals(1, figuresForRoot().leases());
  }

  @Test
  void grantsAndNewWatchesAreRequests() throws Exception {
    set(new TenantQuotas(0, 0, 0, 0, 1), 0);
    Caller ann = owner();
    List<WatchMessage> told = new CopyOnWriteArrayList<>();
    List<CompletionStage<?>> grants = new ArrayList<>();
    try (WatchStream stream = member.watches().open(() -> ann, new Recording(told))) {
      for (int number = 0; number < 20; number++) {
        grants.add(member.leases().as(ann).grant(0, 600));
        stream.create(WatchRequest.of(KeyRange.prefix("shop/"), 0));
      }
    }
    TenantStats figures = figuresForRoot();
    assertEquals(40, figures.requestsTotal() + figures.refusalsTotal());
    assertTrue(
        told.stream()
            .anyMatch(
                message ->
                    message instanceof WatchMessage.Forbidden forbidden
                        && forbidden.reason() == EtcdError.QUOTA_OF_REQUESTS));
    refused(
        EtcdError.QUOTA_OF_REQUESTS,
        () -> {
          for (CompletionStage<?> grant : grants) {
            await(grant);
          }
        });
  }

  /** Turns users on, with one who has the tenant's role. */
  private Caller owner() throws Exception {
    await(
        member
            .auth()
            .roleGrantPermission(
                nobody, "shop", new Permission(KeyRange.prefix("shop/"), AccessKind.READ_WRITE)));
    addUser("ann", "shop");
    addUser("root", "root");
    await(member.auth().enable(nobody));
    return member.auth().certified("ann");
  }

  private TenantStats figuresForRoot() throws Exception {
    return await(
            member.extensions().get(TenantUseCases.class).list(member.auth().certified("root")))
        .body()
        .get(0);
  }

  @Test
  void noMoreWatchesThanAllowed() throws Exception {
    set(new TenantQuotas(0, 0, 1, 0, 0), 0);
    List<WatchMessage> told = new CopyOnWriteArrayList<>();
    try (WatchStream stream = member.watches().open(() -> nobody, new Recording(told))) {
      stream.create(WatchRequest.of(KeyRange.prefix("shop/"), 0));
      expect(figures -> figures.watches() == 1);
      stream.create(WatchRequest.of(KeyRange.single(bytes("shop/a")), 0));
      stream.create(WatchRequest.of(KeyRange.single(bytes("other")), 0));
    }
    assertEquals(
        List.of("Created", "Forbidden", "Created"),
        told.stream().map(message -> message.getClass().getSimpleName()).toList());
    assertEquals(EtcdError.QUOTA_OF_WATCHES, ((WatchMessage.Forbidden) told.get(1)).reason());
    expect(figures -> figures.watches() == 0);
  }

  @Test
  void theRangesOfAMergedWatchCountAsOne() throws Exception {
    set(new TenantQuotas(0, 0, 1, 0, 0), 0);
    List<WatchMessage> told = new CopyOnWriteArrayList<>();
    try (WatchStream stream = member.watches().open(() -> nobody, new Recording(told, true))) {
      for (int layer = 0; layer <= 16; layer++) {
        stream.create(WatchRequest.of(KeyRange.prefix("shop/" + layer + "/"), 0));
      }
      assertEquals(16, told.stream().filter(WatchMessage.Created.class::isInstance).count());
      assertEquals(EtcdError.QUOTA_OF_WATCHES, ((WatchMessage.Forbidden) told.get(16)).reason());
      expect(figures -> figures.watches() == 1);
    }
    expect(figures -> figures.watches() == 0);
  }

  @Test
  void noMoreLeasesThanAllowed() throws Exception {
    set(new TenantQuotas(0, 0, 0, 1, 0), 0);
    Caller ann = owner();
    Caller root = member.auth().certified("root");
    await(member.leases().as(ann).grant(7, 600));
    refused(EtcdError.QUOTA_OF_LEASES, () -> await(member.leases().as(ann).grant(8, 600)));
    await(member.leases().as(root).grant(8, 600));
    await(member.leases().as(ann).revoke(7));
    await(member.leases().as(ann).grant(9, 600));
  }

  @Test
  void strangersUseUpNothing() throws Exception {
    set(new TenantQuotas(0, 0, 0, 0, 1), 0);
    await(member.auth().roleAdd(nobody, "other"));
    addUser("stranger", "other");
    addUser("root", "root");
    await(member.auth().enable(nobody));
    KeyValueService stranger = member.keyValues().as(member.auth().certified("stranger"));
    RangeQuery query = RangeQuery.of(KeyRange.prefix("shop/"));
    Command.Txn reading =
        new Command.Txn(List.of(), List.of(new Operation.Range(query, false)), List.of());
    for (int number = 0; number < 3; number++) {
      refused(EtcdError.PERMISSION_DENIED, () -> await(stranger.range(query, false)));
      refused(EtcdError.PERMISSION_DENIED, () -> await(stranger.txn(reading)));
    }
    Caller root = member.auth().certified("root");
    await(member.keyValues().as(root).range(query, false));
    assertEquals(
        1,
        await(member.extensions().get(TenantUseCases.class).list(root))
            .body()
            .get(0)
            .requestsTotal());
  }

  private void addUser(String name, String role) throws Exception {
    await(member.auth().userAdd(nobody, name, "password", false));
    await(member.auth().userGrantRole(nobody, name, role));
  }

  @Test
  void whoeverAsksTooOftenIsRefused() throws Exception {
    set(new TenantQuotas(0, 0, 0, 0, 5), 0);
    int refusals = 0;
    for (int number = 0; number < 50 && refusals < 3; number++) {
      put("other/a");
      try {
        put("shop/a");
      } catch (StoreException refusal) {
        assertEquals(EtcdError.QUOTA_OF_REQUESTS, refusal.error());
        refusals++;
      }
    }
    assertTrue(refusals > 0, "nothing was refused");
    long all = refusals;
    expect(figures -> figures.refusalsTotal() == all);
  }

  @Test
  void keysWithoutALeaseLiveAsLongAsTheTenantSays() throws Exception {
    set(TenantQuotas.NONE, 600);
    put("shop/a");
    long leaseId = get("shop/a").leaseId();
    assertTrue(leaseId != 0, "no lease");
    assertEquals(600, await(member.leases().timeToLive(leaseId, false)).body().grantedSeconds());
    put("other/a");
    assertEquals(0, get("other/a").leaseId());
    await(member.leases().grant(7, 60));
    await(
        member
            .keyValues()
            .put(new Command.Put(Key.of("shop/b"), bytes("1"), 7, false, false, false)));
    assertEquals(7, get("shop/b").leaseId());
  }

  /** What is there is counted page by page, while it changes. */
  @Test
  void whatThereWasBeforeCountsToo() throws Exception {
    for (int number = 0; number < 2_500; number++) {
      put("shop/" + number);
    }
    set(TenantQuotas.NONE, 0);
    for (int number = 0; number < 100; number++) {
      put("shop/new/" + number);
      await(
          member
              .keyValues()
              .deleteRange(
                  new Command.DeleteRange(KeyRange.single(bytes("shop/" + number)), false)));
    }
    List<KeyValue> all =
        await(member.keyValues().range(RangeQuery.of(KeyRange.prefix("shop/")), false))
            .body()
            .keyValues();
    assertEquals(2_500, all.size());
    long bytes = all.stream().mapToLong(pair -> pair.key().length + pair.value().length).sum();
    expect(figures -> figures.keys() == 2_500 && figures.bytes() == bytes);
    member.close();
    start();
    expect(figures -> figures.keys() == 2_500 && figures.bytes() == bytes);
  }

  @Test
  void contentTypesAreCountedApartFromKeys() throws Exception {
    set(new TenantQuotas(2, 0, 0, 0, 0), 0);
    for (String key : List.of("shop/a", "shop/b")) {
      put(key);
      put(key + "\0content-type");
    }
    long bytes = 2 * (7 + 20);
    expect(figures -> figures.keys() == 2 && figures.bytes() == bytes);
    member.close();
    start();
    expect(figures -> figures.keys() == 2 && figures.bytes() == bytes);
    refused(EtcdError.QUOTA_OF_KEYS, () -> put("shop/c"));
    refused(EtcdError.QUOTA_OF_KEYS, () -> put("shop/c\0content-type"));
  }

  @Test
  void noKeyHasTwoTenants() throws Exception {
    set(TenantQuotas.NONE, 0);
    for (String prefix : List.of("shop/", "shop/a", "s")) {
      refused(EtcdError.PREFIX_IS_TAKEN, () -> setOther(prefix));
    }
    setOther("shop0");
    await(member.extensions().get(TenantUseCases.class).delete(nobody, "shop"));
    refused(
        EtcdError.TENANT_NOT_FOUND,
        () -> await(member.extensions().get(TenantUseCases.class).delete(nobody, "shop")));
    setOther("shop/");
  }

  private void setOther(String prefix) throws Exception {
    await(
        member
            .extensions()
            .get(TenantUseCases.class)
            .set(nobody, new Tenant("other", Key.of(prefix), "shop", TenantQuotas.NONE, 0)));
  }

  private void set(TenantQuotas quotas, long defaultTtl) throws Exception {
    await(
        member
            .extensions()
            .get(TenantUseCases.class)
            .set(nobody, new Tenant("shop", Key.of("shop/"), "shop", quotas, defaultTtl)));
    expect(figures -> true);
  }

  private void put(String key) throws Exception {
    await(member.keyValues().put(Command.Put.of(Key.of(key), bytes("1"))));
  }

  private static Operation put(String key, String value) {
    return Command.Put.of(Key.of(key), bytes(value));
  }

  private KeyValue get(String key) throws Exception {
    return await(member.keyValues().range(RangeQuery.of(KeyRange.single(bytes(key))), false))
        .body()
        .keyValues()
        .get(0);
  }

  /** Waits until the tenant's figures are so: they follow what was applied. */
  private void expect(Predicate<TenantStats> wanted) throws Exception {
    while (member
        .extensions()
        .get(TenantUseCases.class)
        .list(nobody)
        .toCompletableFuture()
        .get()
        .body()
        .stream()
        .noneMatch(wanted)) {
      Thread.sleep(5);
    }
  }

  private static void refused(EtcdError error, Executable call) {
    assertEquals(error, assertThrows(StoreException.class, call).error());
  }

  private record Recording(List<WatchMessage> told, boolean isMerged) implements WatchSink {
    Recording(List<WatchMessage> told) {
      this(told, false);
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void deliver(WatchMessage message) {
      told.add(message);
    }
  }
}
