package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.admin.DraftCommand;
import io.holdfast.server.cli.admin.RolloutCommand;
import io.holdfast.server.cli.application.ConfigCommand;
import io.holdfast.server.configuration.change.Reports;
import io.holdfast.server.member.TestCluster;
import java.io.ByteArrayOutputStream;
import java.io.StringWriter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the command line says about the undo of a change that had no restarts of its own. */
@Tag("unit")
@Tag("slow")
@Tag("command-features")
@Timeout(120)
class RevertCommandTest extends GitOpsFixture {
  private Reports publish(String application) {
    Reports reports = new Reports(store, application);
    String options = "--application=" + application;
    run(new DraftCommand(), "create", application, options, "--set=header=bad", ROOT).exits(0);
    run(new RolloutCommand(), "start", application, ROOT).exits(0);
    long revision = store.get("config/" + application + "/header").orElseThrow().modRevision();
    List.of("a", "b").forEach(id -> reports.offerExit(id, revision, ""));
    return reports;
  }

  @Test
  void itWaitsForTheReportsAndFailsIfAnInstanceNeedsARestart() throws Exception {
    Reports reports = publish("kiosk");
    CompletableFuture<Result> revert =
        CompletableFuture.supplyAsync(
            () -> run(new RolloutCommand(), "revert", "kiosk", "--wait", ROOT));
    TestCluster.awaitTrue("the revert", () -> store.get("config/kiosk/header").isEmpty());
    long revision = store.put("other", "").revision();
    reports.offerExit("a", revision, "");
    reports.offerExit("b", revision, "'restartRequired':['header'],");
    revert.get().exits(1).says("1 instance waits for a restart", "holdfast rollout restart");
  }

  @Test
  void aStartWaitsForTheReportsToo() throws Exception {
    Reports reports = publish("pier");
    run(new DraftCommand(), "create", "cranes", "--application=pier", "--set=cranes=2", ROOT)
        .exits(0);
    CompletableFuture<Result> start =
        CompletableFuture.supplyAsync(
            () -> run(new RolloutCommand(), "start", "cranes", "--wait", ROOT));
    TestCluster.awaitTrue("the start", () -> store.get("config/pier/cranes").isPresent());
    long revision = store.put("other", "").revision();
    List.of("a", "b")
        .forEach(id -> reports.offerExit(id, revision, "'restartRequired':['cranes'],"));
    start
        .get()
        .exits(1)
        .says("completed, but 2 instances wait", "cranes needs a restart on 2 of 2");
  }

  @Test
  void aStartInStagesWaitsForTheReportsAfterItsLastStage() throws Exception {
    Reports reports = publish("quay");
    run(new DraftCommand(), "create", "berths", "--application=quay", "--set=berths=2", ROOT)
        .exits(0);
    CompletableFuture<Result> start =
        CompletableFuture.supplyAsync(
            () ->
                run(
                    new RolloutCommand(),
                    "start",
                    "berths",
                    "--stages=100%",
                    "--bake=1s",
                    "--wait",
                    ROOT));
    reports.await("berths", true, one -> one.state() == Rollout.State.COMPLETED);
    assertThrows(TimeoutException.class, () -> start.get(1, TimeUnit.SECONDS));
    long revision = store.put("other", "").revision();
    List.of("a", "b").forEach(id -> reports.offerExit(id, revision, ""));
    start.get().exits(0).says("berths: completed").omits("have not reported").omits("warning");
  }

  @Test
  void itFailsForAnInstanceThatStopsReportingDuringTheWait() throws Exception {
    Reports reports = publish("mole");
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    StringWriter err = new StringWriter();
    CompletableFuture<Result> revert =
        CompletableFuture.supplyAsync(
            () -> run(out, err, new RolloutCommand(), "revert", "mole", "--wait", ROOT));
    TestCluster.awaitTrue("the wait", () -> err.toString().contains("waiting for the instances"));
    reports.offerExit("a", store.put("other", "").revision(), "");
    store.delete(reports.keyOf("b"));
    revert.get().exits(1).says("pod-b stopped reporting").omits("pod-a");
  }

  @Test
  void aRevertThatNeedsApprovalNamesItsDraftInTheCommands() {
    publish("dock");
    admin("approval require config/dock/").exits(0);
    run(new RolloutCommand(), "revert", "dock", ROOT)
        .exits(ExitCodes.AWAITS_APPROVAL)
        .says("holdfast draft approve revert-dock@", "holdfast rollout start revert-dock@");
  }

  @Test
  void aRevertSaysWhenItReplacesARejectedOrApprovedDraft() {
    publish("slip");
    admin("approval require config/slip/").exits(0);
    Administration.of(store).users().add("second", "secret".toCharArray());
    admin("user grant-role second root").exits(0);
    String second = "--user=second:secret";
    run(new RolloutCommand(), "revert", "slip", ROOT).exits(ExitCodes.AWAITS_APPROVAL);
    run(new DraftCommand(), "reject", "revert-slip", "-m", "Größe 不要 \\u0041", second).exits(0);
    withNotes(() -> run(new RolloutCommand(), "revert", "slip", ROOT))
        .exits(ExitCodes.AWAITS_APPROVAL)
        .says(
            "warning: this replaces the earlier draft, which was rejected by second: Größe 不要 \\u0041");

    run(new DraftCommand(), "approve", reviewed("revert-slip"), second).exits(0);
    withNotes(() -> run(new RolloutCommand(), "revert", "slip", "--restart", ROOT))
        .exits(ExitCodes.AWAITS_APPROVAL)
        .says("this replaces the earlier draft, which was approved by second");
  }

  @Test
  void anApprovalIsShownOnlyWhileItCounts() {
    publish("wharf");
    admin("approval require config/wharf/").exits(0);
    Administration.of(store).users().add("third", "secret".toCharArray());
    admin("user grant-role third root").exits(0);
    run(new RolloutCommand(), "revert", "wharf", ROOT).exits(ExitCodes.AWAITS_APPROVAL);
    run(new DraftCommand(), "approve", reviewed("revert-wharf"), "--user=third:secret").exits(0);

    admin("user revoke-role third root").exits(0);
    run(new DraftCommand(), "diff", "revert-wharf", ROOT)
        .exits(0)
        .says("draft, needs approval", "the approval by third no longer counts, because")
        .omits("approved by");
    run(new RolloutCommand(), "list", "--application=wharf", ROOT).exits(0).omits("third");
    run(new DraftCommand(), "list", "--application=wharf", "-w", "json", ROOT)
        .says("\"needs_approval\":true");
    withNotes(() -> run(new RolloutCommand(), "revert", "wharf", ROOT))
        .exits(ExitCodes.AWAITS_APPROVAL)
        .says("warning: the approval by third no longer counts");
    assertEquals(
        Optional.empty(),
        Administration.of(store).rollouts().revert("wharf", false).draft().approver());

    admin("user grant-role third root").exits(0);
    run(new DraftCommand(), "diff", "revert-wharf", ROOT)
        .says("approved by third")
        .omits("no longer counts");
    assertFalse(
        Administration.of(store).rollouts().list("config/wharf/").get(0).draft().needsApproval());
  }

  @Test
  void aRefusedApprovalNamesTheRoleOfApprovers() {
    admin("draft create sails --application=loft --set=sails=2").exits(0);
    Administration.of(store).users().add("stranger", "secret".toCharArray());
    run(new DraftCommand(), "approve", "sails", "--user=stranger:secret")
        .exits(5)
        .says("APPLICATION-approvers");
  }

  @Test
  void theStatusCountsTheInstancesThatHaveNotReported() {
    Reports reports = publish("shed");
    run(new RolloutCommand(), "revert", "shed", ROOT).exits(0);
    reports.offerExit("a", store.put("other", "").revision(), "");
    run(new RolloutCommand(), "status", "revert-shed", ROOT)
        .exits(0)
        .says("Instances that have not reported the stored values yet: pod-b");
    run(new RolloutCommand(), "status", "revert-shed", "-w", "json", ROOT)
        .says("\"unconfirmed\":1");
  }

  @Test
  void theUndoOfAnEditNamesItsProfileInTheAdvice() {
    run(new ConfigCommand(), "record-history", "config/", ROOT).exits(0);
    store.put(
        "holdfast/schemas/config/booth/@application/1",
        ("{'holdfastSchema':1,'application':'booth','version':'1','profiles':['prod'],'properties':"
                + "[{'name':'port','type':'int','javaType':'int','restartRequired':true}]}")
            .replace('\'', '"'));
    store.put("config/booth,prod/port", "80");
    String revision = Long.toString(store.put("config/booth,prod/port", "81").revision());
    run(new ConfigCommand(), "rollback", "booth", revision, "--undo", ROOT)
        .exits(0)
        .says("holdfast.config.restart=exit")
        .says("holdfast rollout restart --application booth --profile prod");
  }

  @Test
  void itRestartsTheInstancesOnRequestAndSaysWhenThatHasStopped() {
    publish("stall");
    run(new RolloutCommand(), "revert", "stall", "--restart", "--no-restart", ROOT).exits(2);
    run(new RolloutCommand(), "revert", "stall", "--restart", ROOT)
        .exits(0)
        .says("published, restarting instances");
    run(new RolloutCommand(), "abort", "revert-stall", ROOT).exits(0);
    run(new RolloutCommand(), "status", "revert-stall", "--wait", ROOT)
        .exits(1)
        .says("revert-stall: published, but stopped, and 2 instances wait for a restart");
  }
}
