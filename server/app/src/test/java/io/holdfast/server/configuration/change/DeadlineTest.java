package io.holdfast.server.configuration.change;

import static io.holdfast.server.configuration.change.Teams.assertRefused;
import static io.holdfast.server.member.TestCluster.awaitTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Plan.Options;
import io.holdfast.driver.admin.Schemas;
import io.holdfast.driver.rollout.ApprovalRule;
import io.holdfast.driver.rollout.Deadline;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.server.cli.snapshot.SnapshotCommand;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases;
import io.holdfast.server.configuration.check.SchemaStore;
import io.holdfast.server.grpc.LiveMember;
import io.holdfast.server.ops.MetricFamilies;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Temporary changes, on a member whose clock the tests put forward. Each has an application. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class DeadlineTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final String UNSEEN = "a value that no approver has seen";
  private static final AtomicLong AHEAD_MILLIS = new AtomicLong();
  private static final AtomicInteger APPLICATIONS = new AtomicInteger();

  @TempDir static Path directory;
  private static Teams teams;
  private static Rollouts ann;
  private static Rollouts bob;
  private static Connection root;

  private String name;
  private String base;
  private String prod;

  @BeforeAll
  static void start() throws Exception {
    teams = new Teams(new SchemaStore(LiveMember.startAhead(directory.resolve("m"), AHEAD_MILLIS)));
    ann = teams.add("ann", "config/");
    bob = teams.add("bob", "config/");
    root = teams.as("root");
  }

  @AfterAll
  static void stop() throws Exception {
    teams.close();
  }

  @BeforeEach
  void chooseApplication() {
    name = "app" + APPLICATIONS.incrementAndGet();
    base = "config/" + name + "/";
    prod = "config/" + name + ",prod/";
  }

  private Rollout propose(KeyChange... changes) {
    return ann.createTemporary(new Draft(name, base, "", List.of(changes), true), HOUR);
  }

  private void publish(KeyChange... changes) {
    if (propose(changes).draft().needsApproval()) {
      Reviewing.approve(bob, name);
    }
    ann.start(name, Plan.AT_ONCE);
  }

  private Deadline deadline() {
    return bob.get(name).orElseThrow().draft().deadline().orElseThrow();
  }

  private Deadline afterAnHour(String state) throws Exception {
    AHEAD_MILLIS.addAndGet(HOUR.toMillis());
    awaitTrue(state, () -> deadline().state().equals(state));
    return deadline();
  }

  private static String valueOf(String key) {
    return root.get(key).map(pair -> pair.value().asUtf8()).orElse("absent");
  }

  private List<String> markedProperties() {
    return Administration.of(teams.as("ann"))
        .schemas()
        .properties("config/", name, List.of("prod"), false, "")
        .deadlines()
        .stream()
        .flatMap(one -> one.properties().stream())
        .toList();
  }

  @Test
  void oneApprovalCoversTheChangeAndItsRestore() throws Exception {
    root.put(prod + "level", "INFO");
    root.put(prod + "cache", "on");
    teams.protect(prod);
    propose(
        KeyChange.put(prod + "level", "DEBUG"),
        KeyChange.put(prod + "trace", "on"),
        KeyChange.delete(prod + "cache"));
    assertTrue(bob.plan(name, Options.DEFAULT).notes().toString().contains("temporary: 1h after"));
    Reviewing.approve(bob, name);
    AHEAD_MILLIS.addAndGet(2 * HOUR.toMillis());
    Rollout published = ann.start(name, Plan.AT_ONCE);
    assertEquals(published.run().orElseThrow().ended().map(at -> at.plus(HOUR)), deadline().due());
    assertEquals(List.of("cache", "level", "trace"), markedProperties());

    assertEquals(Optional.of("see revert-" + name), afterAnHour("restored").detail());
    assertEquals(
        List.of("INFO", "absent", "on"),
        List.of(valueOf(prod + "level"), valueOf(prod + "trace"), valueOf(prod + "cache")));
    assertEquals(Rollout.State.COMPLETED, ann.get("revert-" + name).orElseThrow().state());
    assertEquals(List.of(), markedProperties());
  }

  @Test
  void anotherDurationNeedsAnotherApproval() {
    teams.protect(prod);
    Draft draft = new Draft(name, base, "", List.of(KeyChange.put(prod + "level", "DEBUG")), true);
    String reviewed = ann.createTemporary(draft, HOUR).draft().id();
    bob.approve(name, reviewed);
    ann.createTemporary(draft, HOUR.multipliedBy(2));
    assertRefused("must be approved", () -> ann.start(name, Plan.AT_ONCE));
    assertRefused("was replaced", () -> bob.approve(name, reviewed));
    assertRefused("one second and 30 days", () -> ann.createTemporary(draft, Duration.ZERO));
  }

  @Test
  void theTimeOfAStagedRolloutCountsFromItsCompletion() throws Exception {
    new Reports(root, name).announce("a1");
    propose(KeyChange.put(base + "level", "DEBUG"));
    ann.start(name, Teams.WAITING);
    assertEquals("unpublished", deadline().state());
    ann.promote(name);
    afterAnHour("restored");
    assertEquals("absent", valueOf(base + "level"));
  }

  @Test
  void theDeadlineRestartsTheInstancesAgain() throws Exception {
    Reports reports = new Reports(root, name);
    reports.offerExit("a");
    reports.offerExit("b");
    propose(KeyChange.put(base + "workers", "8"));
    ann.startAndRestart(name, Plan.staged("100%", Duration.ZERO).withRestart(Duration.ZERO), false);
    ann.promote(name);
    reports.await(name, false, now -> !now.findings().restarting());
    afterAnHour("restored");
    List<String> exited = new ArrayList<>();
    reports.await(
        "revert-" + name,
        false,
        now -> {
          for (String id : reports.answerChecks()) {
            if (!exited.contains(id)) {
              exited.add(id);
              root.delete(reports.keyOf(id));
              reports.offerExit(id + "2");
            }
          }
          return !now.findings().restarting();
        });
    assertEquals(List.of("a", "b"), exited);
  }

  @Test
  void whatOthersHaveChangedStaysAndIsNamed() throws Exception {
    root.put(base + "app.yaml", "x: 1\ny: 1\n");
    publish(
        KeyChange.put(base + "a", "2"),
        KeyChange.put(base + "again", "2"),
        KeyChange.put(base + "same", "2"),
        KeyChange.put(base + "app.yaml", "x: 2\ny: 2\n"));
    root.put(base + "a", "3");
    root.put(base + "again", "3");
    root.put(base + "again", "2");
    root.put(base + "same", "2");
    root.put(base + "app.yaml", "x: 2\ny: 3 # agreed\nz: 1\n");
    assertEquals(List.of("same", "x"), markedProperties());

    assertEquals(
        Optional.of("see revert-" + name + "; changed since, and not restored: a, again, y"),
        afterAnHour("restored").detail());
    assertEquals(
        List.of("3", "2", "absent", "x: 1\ny: 3 # agreed\nz: 1\n"),
        List.of("a", "again", "same", "app.yaml").stream()
            .map(key -> valueOf(base + key))
            .toList());
  }

  @ParameterizedTest
  @CsvSource({"limit,100", "app.yaml,'kept: 2;limit: 100'"})
  void aHiddenBaseValueStaysProtected(String key, String value) throws Exception {
    root.put(base + "limit", "50");
    root.put(prod + "app.yaml", "kept: 1");
    teams.protect(prod);
    publish(KeyChange.put(prod + key, value.replace(';', '\n')));
    Connection editor = teams.as("ann");
    assertRefused("approval required", () -> editor.put(base + "limit", "9999"));
    assertRefused("approval required", () -> editor.delete(base + "limit"));
    assertRefused("approval required", () -> editor.put(base + "more.yaml", "limit: 9999"));
    editor.put(base + "kept", "prod has its own");
    assertRefused(UNSEEN, () -> ann.create(Teams.draft("base-" + name, base + "limit", "60")));
    afterAnHour("restored");
    assertEquals("50", valueOf(base + "limit"));
  }

  private void publishOther(String title, KeyChange change, boolean temporary) {
    Draft draft = new Draft(title + name, base, "", List.of(change), true);
    if ((temporary ? ann.createTemporary(draft, HOUR) : ann.create(draft))
        .draft()
        .needsApproval()) {
      Reviewing.approve(bob, title + name);
    }
    ann.start(title + name, Plan.AT_ONCE);
  }

  @Test
  void aDraftCannotExposeAValueThatADeadlineRestores() throws Exception {
    root.put(base + "refund", "999999");
    root.put(prod + "refund", "100");
    teams.protect(prod);
    String late = "late-" + name;
    ann.create(new Draft(late, base, "", List.of(KeyChange.delete(prod + "refund")), true));
    publish(KeyChange.put(base + "refund", "50"));

    assertRefused(UNSEEN, () -> publishOther("now-", KeyChange.delete(prod + "refund"), false));
    assertRefused(UNSEEN, () -> publishOther("brief-", KeyChange.delete(prod + "refund"), true));
    Reviewing.approve(bob, late);
    assertRefused("deadline of " + name + ", refund", () -> ann.start(late, Plan.AT_ONCE));
    afterAnHour("restored");
    assertEquals("100", valueOf(prod + "refund"));
  }

  @Test
  void noEditCanPreventTheRestoreOfAProtectedProfile() throws Exception {
    String shared = base + "app.yaml";
    String dev = "config/" + name + ",dev/app.yaml";
    root.put(shared, "log:\n  level: INFO\n");
    root.put(dev, "size: 1\n");
    teams.protect(prod);
    publish(KeyChange.put(shared, "log:\n  level: DEBUG\n"), KeyChange.put(dev, "size: 2\n"));
    Connection editor = teams.as("ann");

    String cause = "the deadline of " + name + " could not restore";
    assertRefused(
        cause, () -> editor.put(shared, "'%dev':\n  other: &a DEBUG\nlog:\n  level: *a\n"));
    assertRefused(cause, () -> editor.put(dev, "size: [2\n"));
    editor.put(shared, "log:\n  level: DEBUG\n'%dev':\n  other: 1\n");
    afterAnHour("restored");
    assertEquals("log:\n  level: INFO\n'%dev':\n  other: 1\n", valueOf(shared));
  }

  @Test
  void noWriteMakesATemporaryValuePermanentWithoutChangingIt() throws Exception {
    root.put(prod + "app.yaml", "level: INFO\n");
    teams.protect(prod);
    publish(KeyChange.put(prod + "app.yaml", "level: DEBUG\n"));
    List<KeyChange> move =
        List.of(
            KeyChange.delete(prod + "app.yaml"), KeyChange.put(prod + "app.yml", "level: DEBUG\n"));

    String cause = "the deadline of " + name + " would no longer restore level";
    assertRefused(cause, () -> ann.create(new Draft("move-" + name, base, "", move, true)));
    assertRefused(cause, () -> ann.create(Teams.draft("pin-" + name, prod + "level", "DEBUG")));
    afterAnHour("restored");
    assertEquals("level: INFO\n", valueOf(prod + "app.yaml"));
  }

  @Test
  void aTemporaryListCanBeChangedLikeAnyProperty() throws Exception {
    root.put(prod + "app.yaml", "hosts: [a]\n");
    teams.protect(prod);
    publish(KeyChange.put(prod + "app.yaml", "hosts: [a, b]\n"));
    publishOther("more-", KeyChange.put(prod + "app.yaml", "hosts: [a, b, c]\n"), false);
    assertEquals(
        Optional.of("changed since, and not restored: hosts"), afterAnHour("restored").detail());
  }

  @Test
  void anUnprotectedProfileCannotMakeTheRestoreOfAProtectedOneInvalid() throws Exception {
    String dev = "config/" + name + ",dev/";
    root.put(prod + "times", "${usual}");
    root.put(dev + "times", "${usual}");
    root.put(base + "usual", "2");
    String schema = SchemaStore.shop("'profiles':['prod']", "'name':'times','type':'int'");
    teams.root().schemas().set(base, Bytes.utf8(schema.replace("shop", name)));
    teams.protect(prod);
    publish(KeyChange.put(prod + "times", "3"), KeyChange.put(dev + "times", "3"));
    teams.root().schemas().setMode(base, Schemas.Mode.OFF);
    teams.as("ann").put(dev + "usual", "many");
    teams.root().schemas().setMode(base, Schemas.Mode.ENFORCE);

    afterAnHour("restored");
    assertEquals("${usual}", valueOf(prod + "times"));
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void aWriteMustLeaveEveryProfileValidAfterTheDeadline(boolean protect) throws Exception {
    String dev = "config/" + name + ",dev/";
    root.put(prod + "times", "1");
    root.put(dev + "times", "2");
    root.put(base + "app.yaml", "usual: many\n");
    String schema =
        SchemaStore.shop("'profiles':['dev']", "'name':'times','type':'int','required':true");
    teams.root().schemas().set(base, Bytes.utf8(schema.replace("shop", name)));
    if (protect) {
      teams.protect(prod);
    }
    publish(KeyChange.put(base + "times", "3"), KeyChange.put(base + "app.yaml", "usual: 4\n"));

    String refusal = "after the deadline of " + name;
    Connection editor = teams.as("ann");
    assertRefused(refusal, () -> editor.delete(dev + "times"));
    assertRefused(refusal, () -> editor.put(dev + "times", "${usual}"));
    assertRefused(refusal, () -> ann.create(Teams.draft("d-" + name, dev + "times", "${usual}")));
    editor.put(dev + "times", "5");
    if (!protect) {
      // The restore edits this document, unless the write gives the property a lasting value.
      assertRefused(refusal, () -> putBoth("usual: 4\nother: 1\n", dev));
      putBoth("usual: 6\n", dev);
    }
    afterAnHour("restored");
    assertEquals("absent", valueOf(base + "times"));
  }

  private void putBoth(String document, String layer) {
    root.txn(
        new TxnRequest(
            List.of(),
            List.of(
                PutRequest.of(base + "app.yaml", document),
                PutRequest.of(layer + "times", "${usual}")),
            List.of()));
  }

  @ParameterizedTest
  @CsvSource({"prod", "dev"})
  void aRestoreIsCheckedUnderItsOwnProfile(String profile) throws Exception {
    String times = "config/" + name + "," + profile + "/times";
    root.put(times, "many");
    teams.protect(prod);
    publish(KeyChange.put(times, "3"));
    String schema = SchemaStore.shop("'profiles':['prod']", "'name':'times','type':'int'");
    teams.root().schemas().set(base, Bytes.utf8(schema.replace("shop", name)));

    assertTrue(afterAnHour("failing").detail().orElseThrow().contains("violate a schema"));
    assertEquals("3", valueOf(times));
    teams.inEmergency().put(times, "4");
  }

  @Test
  void aStagedRolloutIsCheckedAgainWhenItWritesItsKeys() {
    root.put(base + "limit", "50");
    new Reports(root, name).announce("a1");
    String staged = "base-" + name;
    ann.create(Teams.draft(staged, base + "limit", "999999"));
    ann.start(staged, Teams.WAITING);
    publish(KeyChange.put(prod + "limit", "1"));
    teams.protect(prod);

    Rollouts onCall = Administration.of(teams.inEmergency()).rollouts();
    assertRefused(UNSEEN, () -> onCall.promote(staged));
    assertEquals("50", valueOf(base + "limit"));
  }

  @Test
  void aSharedValueThatADeadlineExposesIsFixedUntilThen() throws Exception {
    String shared = "config/application/" + name;
    Connection onCall = teams.inEmergency();
    onCall.put(shared, "50");
    root.put(prod + "url", "${" + name + "-host}");
    teams.protect(prod);
    publish(KeyChange.put(prod + name, "1"), KeyChange.put(prod + "url", "fixed"));

    assertRefused(UNSEEN, () -> onCall.put(shared, "999999"));
    assertRefused(UNSEEN, () -> onCall.delete(shared));
    assertRefused(UNSEEN, () -> onCall.put(shared + "-host", "elsewhere"));
    onCall.put(shared, "50");
    onCall.put(shared + "-unrelated", "1");
    afterAnHour("restored");
    onCall.put(shared, "60");
  }

  @Test
  void anyOtherDeadlineMayBeCancelledOrComeFirst() {
    String shared = "config/application/" + name;
    teams.inEmergency().put(shared, "1");
    teams.protect(prod);
    publishOther("base-", KeyChange.put(base + name, "2"), true);
    publish(KeyChange.put(prod + name, "3"));

    assertRefused(UNSEEN, () -> teams.inEmergency().put(shared, "999999"));
    assertRefused(UNSEEN, () -> publishOther("b-", KeyChange.put(base + name, "999999"), false));
    ann.cancelDeadline(name);
    bob.cancelDeadline(name);
    teams.inEmergency().put(shared, "hidden by prod");
  }

  @Test
  void otherChangesAreNeitherRefusedNorToldOfADeadline() throws Exception {
    root.put(prod + "app.yaml", "x: 1\ny: 1\n");
    teams.protect(prod);
    publish(KeyChange.put(prod + "app.yaml", "x: 2\ny: 1\n"), KeyChange.put(prod + "z", "2"));
    ann.create(Teams.draft("other-" + name, base + "other", "1"));
    assertEquals(List.of(), notesOnDeadlines("other-" + name));

    publishOther("y-", KeyChange.put(prod + "app.yaml", "x: 2\ny: 3\n"), false);
    publishOther("z-", KeyChange.put(prod + "z", "3"), false);
    teams.as("ann").put("config/" + name + ",dev/x", "4");
    afterAnHour("restored");
    assertEquals("x: 1\ny: 3\n", valueOf(prod + "app.yaml"));
  }

  @Test
  void writesThatOvertakeEachOtherBeforeADeadlineAllSucceed() {
    teams.protect(prod);
    publish(KeyChange.put(prod + "level", "DEBUG"));
    Connection editor = teams.inEmergency();
    String shared = "config/application/" + name + "-";
    IntStream.range(0, 20)
        .mapToObj(
            number -> editor.async().put(PutRequest.of(shared + number, "1")).toCompletableFuture())
        .toList()
        .forEach(CompletableFuture::join);
    assertEquals("1", valueOf(shared + 19));
  }

  private static List<String> notesOnDeadlines(String draft) {
    return bob.plan(draft, Options.DEFAULT).notes().stream()
        .filter(note -> note.contains("temporary") || note.contains("deadline"))
        .toList();
  }

  @Test
  void aProtectedProfileHasFiveTemporaryChangesAtMost() {
    teams.protect(prod);
    for (int number = 0; number < 5; number++) {
      publishOther("n" + number, KeyChange.put(prod + number, "1"), true);
    }
    assertRefused("5 temporary changes", () -> publish(KeyChange.put(prod + "more", "1")));
    publishOther("lasting-", KeyChange.put(prod + "more", "1"), false);
  }

  @Test
  void cancellingTakesASecondUserWhereARuleApplies() {
    teams.protect(prod);
    publish(KeyChange.put(prod + "limit", "100"));
    Rollouts outsider = teams.add("reader-" + name, base);
    ann.cancelDeadline(name);
    ann.cancelDeadline(name);
    assertRefused("permission denied", () -> outsider.cancelDeadline(name));
    assertEquals("pending", deadline().state());
    assertEquals(Optional.of("ann"), deadline().cancelRequestedBy());

    bob.cancelDeadline(name);
    assertEquals("cancelled", deadline().state());
    assertEquals(Optional.of("by ann, approved by bob"), deadline().detail());
    teams.as("ann").put(base + "limit", "prod has its own");
    assertRefused("permanent already", () -> ann.cancelDeadline(name));
  }

  @Test
  void cancellingNeedsTheRoleOfTheRuleOrAnEmergency() {
    teams.root().rollouts().requireApproval(new ApprovalRule(prod, Optional.of("bob")));
    publish(KeyChange.put(prod + "limit", "100"));
    bob.cancelDeadline(name);
    assertRefused("needs the role bob", () -> ann.cancelDeadline(name));
    assertEquals("pending", deadline().state());
    Administration.of(teams.inEmergency()).rollouts().cancelDeadline(name);
    assertEquals(Optional.of("by root, approval skipped by root"), deadline().detail());
  }

  @Test
  void aCancelledChangeStays() throws Exception {
    ann.createTemporary(Teams.draft("kept-" + name, base + "kept", "1"), HOUR.dividedBy(2));
    ann.start("kept-" + name, Plan.AT_ONCE);
    ann.cancelDeadline("kept-" + name);
    publish(KeyChange.put(base + "level", "DEBUG"));
    afterAnHour("restored");
    assertEquals("1", valueOf(base + "kept"));
  }

  @Test
  void nothingElseRemovesADeadline() throws Exception {
    publish(KeyChange.put(base + "level", "DEBUG"));
    assertRefused("is undone at", () -> ann.delete(name));
    assertRefused("is undone at", () -> propose(KeyChange.put(base + "other", "1")));
    assertRefused(
        name + " has changed level until",
        () -> ann.createTemporary(Teams.draft("later", base + "level", "TRACE"), HOUR));
    for (int number = 0; number < 23; number++) {
      ann.create(Teams.draft(name + "-" + number, base + "size", "v" + number));
      ann.start(name + "-" + number, Plan.AT_ONCE);
    }
    assertEquals(Optional.empty(), ann.get(name + "-0"));
    root.compact(root.get(base + "size").orElseThrow().modRevision());
    afterAnHour("restored");
    assertEquals("absent", valueOf(base + "level"));
  }

  @Test
  void aRefusedRestoreIsReportedAndRetried() throws Exception {
    root.put(base + "size", "20");
    publish(KeyChange.put(base + "size", "10"));
    teams.root().schemas().set(base + "size", Bytes.utf8("{\"type\":\"integer\",\"maximum\":15}"));
    assertTrue(afterAnHour("failing").detail().orElseThrow().contains("violate a schema"));
    assertEquals(List.of("size"), markedProperties());
    MetricFamilies metrics = new MetricFamilies();
    teams.extensions().get(RolloutUseCases.class).deadlines().addTo(metrics);
    assertTrue(metrics.list().get(0).samples.get(0).value >= 1);

    teams.root().schemas().delete(base + "size");
    awaitTrue("the retry", () -> deadline().state().equals("restored"));
    assertEquals("20", valueOf(base + "size"));
  }

  @Test
  void neitherADeletedUserNorARunningRolloutStopsTheRestore() throws Exception {
    Rollouts gone = teams.add("gone", base);
    root.put(base + "size", "1");
    teams.root().schemas().set(base + "size", Bytes.utf8("{\"type\":\"integer\"}"));
    gone.createTemporary(Teams.draft(name, base + "size", "2"), HOUR);
    gone.start(name, Plan.AT_ONCE);
    teams.root().users().delete("gone");
    new Reports(root, name).announce("a1");
    ann.create(Teams.draft("running-" + name, base + "other", "1"));
    ann.start("running-" + name, Teams.WAITING);
    afterAnHour("restored");
    assertEquals("1", valueOf(base + "size"));
    assertEquals(Rollout.State.RUNNING, ann.get("running-" + name).orElseThrow().state());
  }

  @Test
  void aDeadlineSurvivesARestoreFromABackup() throws Exception {
    publish(KeyChange.put(base + "level", "DEBUG"));
    Path backup = directory.resolve("backup.db");
    Path data = directory.resolve("restored");
    teams.root().maintenance().snapshot(teams.endpoint(), backup);
    String[] restore = {
      "restore",
      backup.toString(),
      "--data-dir=" + data,
      "--bump-revision=1000",
      "--mark-compacted=true"
    };
    assertEquals(0, new CommandLine(new SnapshotCommand()).execute(restore));
    AtomicLong later = new AtomicLong(AHEAD_MILLIS.get() + HOUR.toMillis());
    try (SchemaStore restored = new SchemaStore(LiveMember.startAhead(data, later));
        Connection store = restored.connect("root", "")) {
      awaitTrue("the restore", () -> store.get(base + "level").isEmpty());
    }
  }
}
