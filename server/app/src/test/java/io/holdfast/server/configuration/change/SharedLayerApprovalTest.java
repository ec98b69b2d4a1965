package io.holdfast.server.configuration.change;

import static io.holdfast.server.configuration.change.Teams.assertRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Lease;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.rollout.ApprovalRule;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.configuration.change.usecase.CountedDrafts;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases;
import io.holdfast.server.configuration.model.LayerRecord;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyValue;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * An application's approval rule also covers what it reads from shared layers. Each test has a root
 * of its own, in which {@code shop} uses {@code kafka} and {@code db}.
 */
@Tag("unit")
@Tag("slow")
@Timeout(300)
class SharedLayerApprovalTest {
  private static final String REFUSED = "is a shared layer, and this change reaches a protected";
  private static final AtomicInteger ROOTS = new AtomicInteger();

  @TempDir static Path directory;
  private static Teams teams;
  private static Rollouts ann;
  private static Connection editor;

  private record EmptyStore(long revision) implements StoreView {
    @Override
    public void forEach(
        io.holdfast.server.mvcc.KeyRange range, boolean withValues, Consumer<KeyValue> visitor) {}
  }

  private String name;
  private String root;

  @BeforeAll
  static void start() throws Exception {
    teams = new Teams(directory);
    ann = teams.add("ann", "t");
    editor = teams.as("ann");
  }

  @AfterAll
  static void stop() throws Exception {
    teams.close();
  }

  @BeforeEach
  void chooseRoot() {
    name = "t" + ROOTS.incrementAndGet();
    root = name + "/config/";
    store("shop", using("kafka", "db"));
  }

  private static LayerRecord using(String... layers) {
    return LayerRecord.NONE.using(List.of(layers)).granting(List.of(layers));
  }

  private void store(String application, LayerRecord record) {
    NamedLayers named = new NamedLayers(new EmptyStore(0));
    for (Operation write : named.replacing(new ApplicationKeys(root, application), record)) {
      Command.Put put = (Command.Put) write;
      teams.inEmergency().put(Bytes.of(put.key().bytes()), Bytes.of(put.value()));
    }
  }

  /** Each word is a key below the root with its value, or alone for a deletion. */
  private void write(String words) {
    for (String word : words.split(" ", -1)) {
      String[] parts = (root + word).split("=", 2);
      if (parts.length == 1) {
        editor.delete(parts[0]);
      } else {
        editor.put(parts[0], parts[1].replace(';', '\n'));
      }
    }
  }

  /** Protects an application's prod, and returns an approver who may read the layer kafka. */
  private Rollouts approverOf(String application) {
    String user = name + application;
    Rollouts approver = teams.add(user, root + application + ",prod/");
    teams.root().roles().grantPermission(user, Permission.read(KeyRange.prefix(root + "kafka")));
    teams
        .root()
        .rollouts()
        .requireApproval(new ApprovalRule(root + application + ",prod/", Optional.of(user)));
    return approver;
  }

  @Test
  void anApprovedDraftIsCountedAgainOnlyAfterAReaderHasChanged() {
    Rollouts approver = approverOf("shop");
    draft("kafka/url");
    Reviewing.approve(approver, name);
    CountedDrafts counted = new CountedDrafts(teams.extensions().get(RolloutUseCases.class));
    assertTrue(counted.tick());
    assertFalse(counted.waitsUnder(root + "shop,prod/"));

    write("mail/url=other");
    assertFalse(counted.tick());
    teams.inEmergency().put(root + "shop,prod/url", "own");
    assertTrue(counted.tick());
    assertTrue(counted.waitsUnder(root + "shop,prod/"));
  }

  private Rollout draft(String key) {
    return ann.create(Draft.of(name, root + "kafka/", "", KeyChange.put(root + key, "new")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "shop,prod/ | shop/a=1 | kafka/url=x",
        "shop,prod/ | shop/a=1 | kafka,prod/url=x",
        "shop,prod/ | shop/a=1 | application/url=x",
        "shop,prod/ | shop/a=1 | application,prod/url=x",
        "shop,prod/ | shop/a=1 | kafka/%prod.url=x",
        "shop,prod/ | shop/a=1 | kafka,dev/%prod.url=x",
        "shop,prod/ | shop/a=1 | application/a.properties=url=x",
        "shop,prod/ | shop/a=1 | kafka/application-prod.properties=url=x",
        "shop,prod/ | kafka,prod/a.properties=a=1;b=1 | kafka,prod/a.properties=a=1",
        "shop,prod/ | kafka/url=x | kafka/url",
        "shop,prod/ | kafka/url=x | db/url=y",
        "shop,prod/ | shop,prod/url=x | kafka/url=y",
        "shop,prod/ | db/url=x | kafka,prod/url=y",
        "shop,prod/ | kafka,prod/url=x | application/url=y",
        "shop,prod/ | shop,prod/url=${host:a} | application/host=b",
        "shop,prod/ | shop,dev/url=x | application/url=y",
        "shop/ | shop,prod/url=x | application/url=y",
        "shop/ | shop/a=1 | kafka,dev/url=y",
        "shop/mail/ | shop/a=1 | application/MAIL_HOST=x"
      })
  void aWriteThatAProtectedProfileReadsIsRefused(String rule, String stored, String written) {
    write(stored);
    teams.protect(root + rule);
    assertRefused(REFUSED, () -> write(written));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "shop,prod/ | shop/a=1 | kafka,dev/url=x application,dev/url=x kafka/%dev.url=x other/url=x",
        "shop,prod/ | shop/a=1 | kafka/application-dev.properties=url=x kafka,prod/=",
        "shop,prod/ | shop,prod/url=x | application/url=y application,prod/url=y application/url",
        "shop,prod/ | shop/a.properties=url=x | application,prod/a.properties=url=y",
        "shop,prod/ | kafka,prod/url=x | kafka/url=y",
        "shop,prod/ | kafka/a.properties=a=1 | kafka/a.properties=a=1;%dev.a=2",
        "shop/ | shop/url=x | application/url=y application,dev/url=y",
        "shop/mail/ | shop/a=1 | kafka/url=x shop/application/name=x"
      })
  void anyOtherWriteStaysFree(String rule, String stored, String written) {
    write(stored);
    teams.protect(root + rule);
    write(written);
  }

  @Test
  void everyProtectedApplicationMustOverrideAValue() {
    write("shop,prod/url=x");
    teams.protect(root + "shop,prod/");
    write("application/url=y");
    teams.protect(root + "billing,prod/");
    assertRefused(REFUSED, () -> write("application/url=z"));
  }

  @Test
  void theOutcomeRevealsNoNameThatTheWriterMayNotRead() {
    write("shop,prod/url=x");
    teams.protect(root + "shop,prod/");
    teams.add(name, root + "application");
    assertRefused(REFUSED, () -> teams.as(name).put(root + "application/url", "y"));
  }

  @Test
  void aLeasedOverrideHidesNothing() {
    try (Lease lease = editor.lease(Duration.ofHours(1), (reason, deadline) -> {})) {
      for (String key : List.of("kafka,prod/url", "shop,prod/url")) {
        editor.put(PutRequest.of(root + key, "x").withLease(lease.id()));
      }
      teams.protect(root + "shop,prod/");
      assertRefused(REFUSED, () -> write("kafka/url=y"));
      assertRefused(REFUSED, () -> write("application/url=y"));
      teams.root().rollouts().removeApproval(root + "shop,prod/");
    }
  }

  @Test
  void transactionsRangesAndLeasesAreRefusedToo() {
    try (Lease lease = editor.lease(Duration.ofHours(1), (reason, deadline) -> {})) {
      editor.put(PutRequest.of(root + "kafka/url", "x").withLease(lease.id()));
      teams.protect(root + "shop,prod/");
      PutRequest put = PutRequest.of(root + "db/url", "y");
      assertRefused(REFUSED, () -> editor.txn(new TxnRequest(List.of(), List.of(), List.of(put))));
      assertRefused(
          REFUSED, () -> editor.delete(DeleteRequest.of(KeyRange.prefix(root + "kafka"))));
      assertRefused(REFUSED, () -> Administration.of(editor).leases().revoke(lease.id()));
      teams.inEmergency().delete(root + "kafka/url");
    }
  }

  @Test
  void aLayerIsProtectedForAsLongAsItIsSharedWithTheApplication() {
    teams.protect(root + "shop,prod/");
    write("mail/host=a");
    store("shop", using("kafka", "db").granting(List.of("mail")));
    assertRefused(REFUSED, () -> write("mail/host=b"));
  }

  @Test
  void aStagedOrTemporaryChangeNeedsTheApprovalToo() {
    teams.protect(root + "shop,prod/");
    draft("kafka/url");
    assertRefused("must be approved", () -> ann.start(name, Teams.WAITING));
    Draft temporary = Draft.of(name + "t", root + "db/", "", KeyChange.put(root + "db/url", "x"));
    assertTrue(ann.createTemporary(temporary, Duration.ofHours(1)).draft().needsApproval());
    assertRefused("must be approved", () -> ann.start(name + "t", Plan.AT_ONCE));
  }

  @Test
  void oneApproverOfAnApplicationThatItReachesIsEnough() {
    store("billing", using("kafka"));
    Rollouts shop = approverOf("shop");
    approverOf("billing");
    Rollouts unrelated = approverOf("search");
    Rollouts colleague = teams.add(name + "kim", root + "kafka");
    assertTrue(draft("kafka,prod/url").draft().needsApproval());

    assertRefused("must be approved", () -> ann.start(name, Plan.AT_ONCE));
    for (Rollouts other : List.of(unrelated, colleague)) {
      String refusal =
          assertThrows(HoldfastException.class, () -> other.approve(name, "")).getMessage();
      assertTrue(refusal.contains("root or an approver of an application"), refusal);
      assertFalse(refusal.contains("shop") || refusal.contains("billing"), refusal);
    }
    Reviewing.approve(shop, name);
    teams.root().users().revokeRole(name + "shop", name + "shop");
    assertRefused("no longer counts", () -> ann.start(name, Plan.AT_ONCE));
    Reviewing.approve(teams.root().rollouts(), name);
    assertEquals(Rollout.State.COMPLETED, ann.start(name, Plan.AT_ONCE).state());
  }

  @Test
  void theOwnRuleOfALayerDecidesWhoApproves() {
    Rollouts shop = approverOf("shop");
    Rollouts kafka = approverOf("kafka");
    draft("kafka,prod/url");
    assertRefused("the approver needs", () -> shop.approve(name, ""));
    Reviewing.approve(kafka, name);
    assertEquals(Rollout.State.COMPLETED, ann.start(name, Plan.AT_ONCE).state());
  }

  @Test
  void anApproverMustBeAbleToReadTheChange() {
    Rollouts shop = approverOf("shop");
    teams
        .root()
        .roles()
        .grantPermission(name + "shop", Permission.read(KeyRange.prefix(root + "db,dev/")));
    ann.create(
        Draft.of(
            name,
            root + "db/",
            "",
            KeyChange.put(root + "db,dev/url", "x"),
            KeyChange.put(root + "db,prod/url", "x")));
    assertRefused("permission on " + root + "db,prod/", () -> shop.approve(name, ""));
  }

  @Test
  void theApprovalIsForTheEffectOnTheUsers() {
    write("shop,prod/url=own");
    Rollouts shop = approverOf("shop");
    draft("kafka/url");
    Reviewing.approve(shop, name);
    teams.inEmergency().delete(root + "shop,prod/url");
    assertRefused("has ended", () -> ann.start(name, Plan.AT_ONCE));
  }

  @Test
  void changesElsewhereDoNotDelayADraftOfALayerWithManyUsers() {
    for (int user = 0; user < 130; user++) {
      store("user" + user, using("kafka"));
      teams.protect(root + "user" + user + ",prod/");
    }
    teams.protect(root + "kafka,prod/");
    List<IntConsumer> elsewhere =
        List.of(
            count -> write("other/count=" + count),
            count -> teams.protect(root + "other,profile" + count % 2 + "/"));
    for (int kind = 0; kind < elsewhere.size(); kind++) {
      name += "x";
      draft("kafka,prod/url" + kind);
      Reviewing.approve(teams.root().rollouts(), name);
      publishDuring(elsewhere.get(kind));
    }
  }

  private void publishDuring(IntConsumer change) {
    AtomicBoolean writing = new AtomicBoolean(true);
    change.accept(0);
    CompletableFuture<Void> writer =
        CompletableFuture.runAsync(
            () -> {
              for (int count = 1; writing.get(); count++) {
                change.accept(count);
              }
            },
            work -> new Thread(work).start());
    try {
      assertEquals(Rollout.State.COMPLETED, ann.start(name, Plan.AT_ONCE).state());
    } finally {
      writing.set(false);
      writer.join();
    }
  }
}
