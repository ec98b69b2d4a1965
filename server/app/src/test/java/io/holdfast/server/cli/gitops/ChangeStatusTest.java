package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Lease;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.server.cli.PutCommand;
import io.holdfast.server.configuration.change.Reports;
import io.holdfast.server.configuration.check.SchemaStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the commands say about a change is what has happened, and what the instances run. */
@Tag("unit")
@Timeout(240)
class ChangeStatusTest extends GitOpsFixture {
  private static final AtomicInteger APPLICATIONS = new AtomicInteger();

  private String shop;
  private Reports reports;

  @BeforeEach
  void chooseAnApplication() {
    prefix = "config/";
    shop = "shop" + APPLICATIONS.incrementAndGet();
    reports = new Reports(store, shop);
    put(shop + "/size", "1");
  }

  /** In the words, SHOP is this test's application, and "as ann" its user of that name. */
  private Result command(String words) {
    return withNotes(
        () -> admin(words.replaceFirst(" as (\\w+)$", " --user=SHOP-$1:pw").replace("SHOP", shop)));
  }

  private void addUsers(String kind, String... names) {
    Stream.of(names).forEach(name -> user(shop + "-" + name, shop, kind, "*"));
  }

  private void draft(String name, String options) {
    command("draft create SHOP-" + name + " --application=SHOP " + options).exits(0);
  }

  private void approve(String name, String user) {
    command("draft approve " + reviewed(name.replace("SHOP", shop)) + " as " + user).exits(0);
  }

  private Rollout await(String name, Predicate<Rollout> wanted) {
    return reports.await(shop + "-" + name, true, wanted);
  }

  private void report(String id, String fields) {
    reports.offerExit(id, revision(), fields);
  }

  /** Returns what the activity list says about one rollout. */
  private Result activityOf(String name) {
    String entry =
        Stream.of(command("activity --limit=50").exits(0).out().split("\n(?=\\S)"))
            .filter(
                one ->
                    one.lines()
                        .findFirst()
                        .orElse("")
                        .contains(" " + name.replace("SHOP", shop) + " "))
            .findFirst()
            .orElse("");
    return new Result(0, entry.replace(shop, "SHOP"), "");
  }

  @Test
  void anAbortedRolloutNamesTheInstanceThatStillRunsItsValue() {
    draft("earlier", "--set=other=1");
    command("rollout start SHOP-earlier").exits(0);
    report("a", "");
    draft("bad", "--set=size=2");
    Rollouts rollouts = Administration.of(store).rollouts();
    rollouts.start(
        shop + "-bad",
        new Plan("1", Duration.ofHours(1), Duration.ZERO, true, false, Duration.ZERO, false));
    Lease lease = store.lease(Duration.ofHours(1), (lost, why) -> {});
    rollouts.join(
        new Rollouts.Joining(
            shop, "b", "pod-b", Map.of(), List.of(prefix + shop + "/"), List.of(), lease.id()));
    command("rollout abort SHOP-bad").exits(0);
    lease.close();
    report("b", "'restartRequired':['size'],");
    activityOf("SHOP-bad").says("restart required", "pod-b").omits("before it changed any key");
    activityOf("SHOP-earlier").says("completed").omits("restart required");
    assertTrue(
        command("rollout status SHOP-bad").out().matches("(?s).*\npod-b +restart required.*"));

    draft("fix", "--set=size=3");
    command("rollout start SHOP-fix").exits(0);
    report("a", "");
    report("b", "'restartRequired':['size'],");
    command("rollout status SHOP-fix --wait").exits(1).says("size needs a restart", "pod-b");
  }

  @Test
  void aValueThatInstancesOverrideOrHaveNotConfirmedIsNotCalledCompleted() {
    report("a", "");
    draft("more", "--set=size=2");
    command("rollout start SHOP-more").exits(0);
    command("rollout list --application=SHOP").says("unconfirmed");
    command("rollout status SHOP-more").says("1 instance has not confirmed it", "pod-a");
    report("a", "'states':{'listed':[{'state':'overridden','names':['size']}]},");
    command("rollout list --application=SHOP").says("overridden");
    activityOf("SHOP-more")
        .says("(overridden)", "pod-a", "problem: size is overridden on every instance");
    report("a", "");
    command("rollout list --application=SHOP").says("completed");
  }

  @Test
  void theActivityNamesWhoHasPausedOrAborted() {
    addUsers("editor", "ann", "bob");
    report("a", "");
    draft("more", "--set=size=2");
    command("rollout start SHOP-more --stages=1 --bake=1h --report-timeout=1h as ann").exits(0);
    command("rollout pause SHOP-more as bob").exits(0);
    activityOf("SHOP-more").says("paused  by SHOP-bob");
    command("rollout abort SHOP-more as bob").exits(0);
    activityOf("SHOP-more").says("rolled back  by SHOP-bob");
    command("rollout start SHOP-more --stages=1 --report-timeout=1s --wait as ann").exits(7);
    activityOf("SHOP-more").says("rolled back automatically").omits("by SHOP-ann");
    command("rollout status SHOP-more")
        .says("paused by " + shop + "-bob", "aborted by " + shop + "-bob");
  }

  @Test
  void aRestoreIsNotBlamedOnTheUserWhoStartedTheTemporaryChange() {
    addUsers("editor", "ann");
    draft("debug", "--set=size=2 --for=1s");
    command("rollout start SHOP-debug as ann").exits(0);
    await("debug", one -> one.draft().deadline().orElseThrow().state().equals("restored"));
    command("config history SHOP --limit=1").says("restored automatically").omits("ann");
    command("rollout status revert-SHOP-debug").exits(0).omits("ann");
  }

  @Test
  void aTemporaryChangeIsOverdueOrPermanentAndByWhom() {
    addUsers("editor", "ann");
    draft("kept", "--set=size=2 --for=1h");
    command("rollout start SHOP-kept").exits(0);
    command("rollout cancel-deadline SHOP-kept as ann").exits(0);
    activityOf("SHOP-kept").says("permanent").omits("temporary until");
    activityOf("keep-SHOP-kept").says("by SHOP-ann");

    Administration.of(store).schemas().set(prefix + shop + "/limit", Bytes.utf8("minimum: 3"));
    run(new PutCommand(), prefix + shop + "/limit", "1", "--override-schema", ROOT).exits(0);
    draft("late", "--set=limit=3 --for=1s");

    command("rollout start SHOP-late").exits(0);

    await("late", one -> !one.draft().deadline().orElseThrow().state().equals("pending"));
    activityOf("SHOP-late").says("overdue");
  }

  @Test
  void aRejectionDoesNotEraseTheApprovalOfAnEarlierRun() {
    addUsers("editor", "ann", "bob");
    requireApproval(shop + "/");
    report("a", "");
    draft("more", "--set=size=2 as ann");
    approve("SHOP-more", "bob");
    command("rollout start SHOP-more --stages=1 --report-timeout=1h as ann").exits(0);
    command("rollout abort SHOP-more as ann").exits(0);
    command("draft reject SHOP-more -m never as bob").exits(0);
    activityOf("SHOP-more").says("approved by SHOP-bob");
  }

  @Test
  void aDeadDraftCannotBeApprovedAndARequestToKeepCanBeDeclinedOrWithdrawn() {
    addUsers("editor", "ann", "bob");
    addUsers("viewer", "vic");
    requireApproval(shop + "/");
    draft("one", "--set=size=2 --for=1h as ann");
    draft("two", "--set=size=3 as ann");
    approve("SHOP-one", "bob");
    command("rollout start SHOP-one as ann").exits(0);
    command("draft approve " + reviewed(shop + "-two") + " as bob")
        .says("changed after the draft was created");

    command("rollout cancel-deadline SHOP-one as ann").exits(10);
    command("rollout status SHOP-one as bob").says("cancel-deadline");
    command("rollout status SHOP-one as vic").omits("actions");
    command("draft reject keep-SHOP-one -m no as bob").exits(0);
    command("rollout status SHOP-one").omits("asks to make it permanent");
    command("rollout cancel-deadline SHOP-one as ann").exits(10);
    command("draft delete keep-SHOP-one as ann").exits(0);
    command("rollout status SHOP-one").omits("asks to make it permanent");
    command("rollout cancel-deadline SHOP-one as ann").exits(10);
    approve("keep-SHOP-one", "bob");
    command("rollout status SHOP-one")
        .says("deadline cancelled (by " + shop + "-ann, approved by " + shop + "-bob)");
  }

  @Test
  void theApproverOfARevertIsToldOfItsRestartsAndASingleInstanceDoesNotStallIt() {
    addUsers("editor", "ann", "bob");
    draft("more", "--set=size=2");
    command("rollout start SHOP-more").exits(0);
    report("a", "");
    requireApproval(shop + "/");
    command("rollout revert SHOP-more --restart as ann").exits(10);
    command("rollout status SHOP-more as ann").says("actions:   delete, revert");
    command("draft diff revert-SHOP-more as bob").says("are restarted, one at a time");
    approve("revert-SHOP-more", "bob");
    command("rollout start revert-SHOP-more as ann").exits(0);
    reports.await(
        "revert-" + shop + "-more",
        false,
        one -> reports.answerChecks().isEmpty() && !one.findings().restarting());
    command("rollout status revert-SHOP-more")
        .says("pod-a is the only instance", "--allow-downtime");
  }

  @Test
  void aPauseKeepsTheBakeTimeAndADeletionIsListed() {
    report("a", "");
    draft("more", "--set=size=2");
    command("rollout start SHOP-more --stages=1 --bake=1h").exits(0);
    Duration baked =
        await("more", one -> one.run().orElseThrow().baked().toMillis() > 300)
            .run()
            .orElseThrow()
            .baked();
    assertTrue(
        Administration.of(store)
                .rollouts()
                .pause(shop + "-more")
                .run()
                .orElseThrow()
                .baked()
                .compareTo(baked)
            >= 0);
    command("rollout abort SHOP-more").exits(0);
    store.delete(reports.keyOf("a"));
    command("application delete SHOP --yes -m retired").exits(0);
    command("activity --limit=1").says(shop + "  application deleted  by root", "retired");
  }

  @Test
  void aRuleRequiresItsApproversAndItsStages() {
    addUsers("editor", "ann", "bob", "cy");
    command("approval require config/SHOP/ --approvers=2 --stages=1,100%@0s --bake=1h").exits(0);
    command("approval list").says("1@1h,100%@0s");
    draft("alone", "--set=size=2 as ann");
    approve("SHOP-alone", "bob");
    approve("SHOP-alone", "bob");
    command("rollout start SHOP-alone as ann").exits(5).says("approved by 2 users");
    approve("SHOP-alone", "cy");
    command("draft diff SHOP-alone as ann").says("no running instance can try it");
    command("rollout start SHOP-alone as ann").exits(0).says("completed");

    report("a", "");
    draft("more", "--set=size=3 as ann");
    approve("SHOP-more", "bob");
    approve("SHOP-more", "cy");
    command("draft diff SHOP-more as ann")
        .says("at least the stages 1@1h,100%@0s", "approval of 2 users");
    command("rollout start SHOP-more --stages=50% --bake=1s --report-timeout=1h as ann")
        .exits(0)
        .says("stage 1 of 3 (1)");
    command("rollout promote SHOP-more as ann").exits(5).says("requires the stages");
    command("rollout promote SHOP-more --emergency -m outage").exits(0);
    command("rollout status SHOP-more").says("required stages skipped by root: outage");
    activityOf("SHOP-more").says("required stages skipped by root");
    command("config history SHOP --limit=1").says("required stages skipped by root");
    command("rollout revert SHOP-more as ann").exits(10);
    approve("revert-SHOP-more", "bob");
    approve("revert-SHOP-more", "cy");
    command("rollout start revert-SHOP-more as ann").exits(0).says("completed");
    command("rollout status SHOP-more").says("; reverted since\n");
  }

  /** Starts to try an approved list, which adds the layer SHOPdb, on one instance. */
  private String stageAList() {
    put(shop + "db/url", "pg");
    addUsers("editor", "ann", "bob");
    command("application share SHOPdb SHOP").exits(0);
    command("approval require config/SHOP/").exits(0);
    String asked = command("application use SHOP SHOPdb as ann").exits(10).err();
    String name = asked.replaceFirst("(?s).*draft diff ([\\w-]+).*", "$1");
    approve(name, "bob");
    report("a", "");
    command("rollout start " + name + " --stages=1 --bake=1h --report-timeout=1h as ann").exits(0);
    return name;
  }

  @Test
  void aListIsRolledBackBeforeAWriteAltersTheLayerThatItAdds() {
    String list = stageAList();
    command("draft create SHOP-db --application=SHOPdb --set=url=other").exits(0);
    command("rollout start SHOP-db --emergency -m now").exits(0);
    command("rollout status " + list).says("rolled back", "would have altered its approved effect");
  }

  @Test
  void aLayerThatAListIsTryingCanBeNeitherRevokedNorDeleted() {
    String list = stageAList();
    command("application share SHOPdb SHOP --revoke").exits(1).says("still read");
    command("application delete SHOPdb --yes --emergency -m now").exits(1).says("still read");
    command("rollout abort " + list).exits(0);
    command("application share SHOPdb SHOP --revoke").exits(0);
  }

  @Test
  void aListSucceedsAlthoughTheApplicationDoesNotKnowEveryPropertyOfALayer() {
    put(shop + "db/url", "pg");
    String schema = SchemaStore.shop("", "'name':'size'").replace("shop", shop);
    Administration.of(store).schemas().set(prefix + shop + "/", Bytes.utf8(schema));
    command("application use SHOP SHOPdb").exits(0);
    String name =
        command("rollout list --application=SHOP")
            .out()
            .replaceFirst("(?s).*(shared-layers-\\w+).*", "$1");
    command("rollout status " + name + " --wait").exits(0);
  }

  @Test
  void aDraftWithAConflictIsNotSaidToNeedApproval() {
    draft("late", "--set=size=2");
    put(shop + "/size", "3");
    command("approval require config/SHOP/").exits(0);
    command("rollout status SHOP-late").says("draft, in conflict").omits("needs approval");
  }

  @Test
  void theApproversOfAListSeeItAndLearnThatTheirApprovalHasCounted() {
    put(shop + "db/url", "pg");
    addUsers("editor", "ann", "bob");
    command("application share SHOPdb SHOP").exits(0);
    command("approval require config/SHOP/ --approvers=2").exits(0);
    String asked = command("application use SHOP SHOPdb as ann").exits(10).err();
    String name = asked.replaceFirst("(?s).*draft diff ([\\w-]+).*", "$1");
    command("draft diff " + name + " as bob").says("+ " + shop + "db\n").omits("***");
    command("application use SHOP SHOPdb --approve as bob")
        .exits(10)
        .says("approved by " + shop + "-bob, needs approval", "another approver");
  }

  @Test
  void aProtectedProfileOfANewApplicationHasACanaryAndAChangeWithoutEffectPassesIt() {
    command(
            "application create SHOP --adopt --require-approval=prod --no-encryption --password-dir="
                + work.resolve("secrets"))
        .exits(0);
    command("approval list").says("1@1m,100%@0s");
    addUsers("editor", "ann", "bob");
    command("approval require config/SHOP,prod/ --stages=1 --bake=0s").exits(0);
    report("a", "");
    draft("hidden", "--set=size=2 as ann");
    approve("SHOP-hidden", "bob");
    command("rollout start SHOP-hidden as ann").exits(0).says("stage 1 of 1");
    Rollout ended =
        reports.await(
            shop + "-hidden",
            false,
            one -> {
              reports.assignments().forEach(reports::answerUnaffected);
              return !one.state().isActive();
            });
    assertEquals(Rollout.State.COMPLETED, ended.state());
  }
}
