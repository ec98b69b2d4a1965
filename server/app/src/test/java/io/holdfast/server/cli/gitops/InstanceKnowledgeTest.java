package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.cli.PutCommand;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What instances have reported reaches the next plan, and a rejection outlives its instance. */
@Tag("unit")
@Tag("slow")
@Timeout(60)
class InstanceKnowledgeTest extends GitOpsFixture {
  private static final String APPLIED = "'states':{'seen':SEEN,'others':'applied'}";
  private static final String EARLIER = "rejected earlier by one: cannot use ";

  private ApplicationKeys shop;

  @BeforeEach
  void chooseApplication() {
    shop = new ApplicationKeys("config/", prefix.replace("/", ""));
  }

  private String reportKey(String instance) {
    return "holdfast/instances/" + shop.application() + "/" + instance;
  }

  private void report(String instance, String profile, String fields) {
    String json =
        "{'format':1,'instance':'%s','revision':SEEN,'prefixes':['%s'],%s}"
            .formatted(instance, String.join("','", shop.layers(List.of(profile))), fields);
    store.put(
        reportKey(instance), json.replace('\'', '"').replace("SEEN", Long.toString(revision())));
  }

  private static String rejecting(String name) {
    return ("'rejected':[{'target':'Pool','reason':'cannot use NAME'}],'states':{'seen':SEEN,"
            + "'listed':[{'state':'rejected','names':['NAME']}],'others':'applied'}")
        .replace("NAME", name);
  }

  /** The instance stops at once, as it may before the leader has read its report. */
  private void rejectAndStop(String name) {
    report("one", "prod", rejecting(name));
    store.delete(reportKey("one"));
    awaitRecord(text -> text.contains('"' + name + '"'));
  }

  private String record() {
    return store
        .get("holdfast/rollouts/data/rejections/" + shop.application())
        .map(pair -> pair.value().asUtf8())
        .orElse("");
  }

  private void awaitRecord(Predicate<String> wanted) {
    while (!wanted.test(record())) {
      assertFalse(Thread.interrupted(), this::record);
      LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
    }
  }

  private Result config(String verb, String words) {
    return admin("config " + verb + " " + shop.application() + " " + words);
  }

  private Result show() {
    return config("show", "--profile=prod").exits(0);
  }

  /** Returns, by list of profiles, whether the plan for a property asks for a restart. */
  private Map<String, Boolean> restartsFor(String name) {
    Plan plan =
        Administration.of(store)
            .schemas()
            .plan(List.of(KeyChange.put(shop.target() + name, "9")), Plan.Options.DEFAULT);
    return plan.applications().get(0).profiles().stream()
        .collect(
            Collectors.toMap(
                one -> String.join("+", one.profiles()),
                one -> one.changes().get(0).restartRequired()));
  }

  @Test
  void aPlanAndAWriteNameTheRestartBeforeTheFirstChange() {
    store.put(shop.target() + "workers", "1");
    report("one", "prod", "'readOnce':['workers','hosts']," + APPLIED);
    assertEquals(Map.of("", true, "prod", true), restartsFor("workers"));
    assertEquals(Map.of("", true, "prod", true), restartsFor("hosts[0]"));
    assertEquals(Map.of("", false, "prod", false), restartsFor("workers.idle"));
    run(new PutCommand(), shop.target() + "workers", "2", ROOT)
        .exits(0)
        .says("holdfast rollout restart");

    report("two", "dev", APPLIED);
    assertEquals(Map.of("", true, "dev", false, "prod", true), restartsFor("workers"));
  }

  @Test
  void theRestartsThatAReleasedLibraryReportsCount() {
    report(
        "one",
        "prod",
        "'dialect':'spring','restartRequired':['pool.max-size'],"
            + "'states':{'seen':SEEN,'listed':[{'state':'startup','names':['late']}]}");
    assertEquals(Map.of("", true, "prod", true), restartsFor("pool.maxSize"));
    assertEquals(Map.of("", true, "prod", true), restartsFor("late"));
  }

  @Test
  void aRejectionShowsUntilTheValueChanges() {
    store.put(shop.target() + "app.yaml", "size: 0\nother: 1");
    store.put(shop.layer("dev") + "other", "2");
    rejectAndStop("size");
    show().says(EARLIER + "size");
    config("show", "--profile=dev").exits(0).omits("rejected");
    admin("config show " + shop.application()).exits(0).says(EARLIER + "size");

    store.put(shop.target() + "app.yaml", "size: 0\nother: 2");
    show().says(EARLIER + "size");

    config("set", "size 5 --profile=prod").exits(0);
    show().omits("rejected");
  }

  @Test
  void aRejectionEndsWhenAnInstanceAppliesTheValue() {
    store.put(shop.target() + "size", "0");
    rejectAndStop("size");
    report("starting", "prod", "'starting':true");
    show().says("received on 1 of 1; " + EARLIER);

    report("old", "prod", rejecting("size"));
    report("new", "prod", APPLIED);
    show().says("applied on 1 of 3", "rejected on 1 of 3").omits("earlier");

    store.delete(reportKey("old"));
    awaitRecord(String::isEmpty);
    store.delete(reportKey("new"));
    show().omits("rejected");
  }

  @Test
  void aSecretLeavesNoDigestAndAPurgeNoRecord() {
    store.put(shop.target() + "db.password", "hush-1");
    long stored = revision();
    rejectAndStop("db.password");
    show().says(EARLIER + "db.password");
    assertTrue(record().contains("\"version\":\"revision " + stored + '"'), this::record);
    assertFalse(record().contains("hush-1"));

    config("purge-history", "--yes").exits(0);
    assertEquals("", record());
  }

  @Test
  void aDeletedApplicationLeavesNoRecord() {
    store.put(shop.target() + "size", "0");
    rejectAndStop("size");
    admin("application delete " + shop.application() + " --yes").exits(0);
    assertEquals("", record());
  }

  @Test
  void onlyThoseWhoMayReadTheReportsSeeARejection() {
    store.put(shop.target() + "size", "0");
    rejectAndStop("size");
    admin("role add values").exits(0);
    admin("role grant-permission values read config/ --prefix").exits(0);
    admin("role grant-permission values read " + reportKey("@dev@") + " --prefix").exits(0);
    admin("user add val --new-user-password=pw").exits(0);
    admin("user grant-role val values").exits(0);
    config("show", "--profile=prod --user=val:pw").exits(0).omits("rejected");

    admin("role grant-permission values read " + reportKey("@prod@") + " --prefix").exits(0);
    config("show", "--profile=prod --user=val:pw").exits(0).says(EARLIER);
  }
}
