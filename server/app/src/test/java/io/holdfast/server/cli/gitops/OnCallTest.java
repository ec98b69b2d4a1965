package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.server.cli.DelCommand;
import io.holdfast.server.cli.PutCommand;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The role that skips the approvals of one application, and the marks that a skip leaves. */
@Tag("unit")
@Tag("slow")
@Timeout(300)
class OnCallTest extends GitOpsFixture {
  private static final String SKIP = "--emergency";
  private static final String NO_REASON = "only with a reason";

  @BeforeEach
  void useTheDefaultRoot() {
    prefix = "config/";
  }

  /** Creates an application, and returns the option that signs in as the user who is on call. */
  private static String onCallFor(String application) {
    admin("application create " + application + " --require-approval=prod").exits(0);
    return member(application + "-olga", application + "-on-call");
  }

  private static String member(String name, String role) {
    admin("user add " + name + " --new-user-password=pw").exits(0);
    admin("user grant-role " + name + " " + role).exits(0);
    return "--user=" + name + ":pw";
  }

  private static Result skip(String key, String value, String user) {
    return run(new PutCommand(), key, value, SKIP, "-m", "outage", user);
  }

  private static Result newest(String application) {
    return admin("config history " + application + " --limit=1").exits(0);
  }

  @Test
  void aWriteAndARollbackNeedAReasonAndAreMarked() {
    String olga = onCallFor("shop");
    String key = "config/shop,prod/size";
    run(new PutCommand(), key, "1", olga).exits(5).says("--emergency -m REASON");
    run(new PutCommand(), key, "1", SKIP, olga).exits(5).says(NO_REASON);
    run(new PutCommand(), key, "1", SKIP, "-m", " ", olga).exits(5).says(NO_REASON);
    skip(key, "1", olga).exits(0);
    newest("shop").says("(approval skipped by shop-olga)", "outage");

    String rollback = "config rollback shop " + revision() + " --emergency " + olga;
    skip("config/shop,dev/size", "2", olga).exits(0);
    newest("shop").omits("skipped");
    skip(key, "3", olga).exits(0);
    admin(rollback).exits(5).says(NO_REASON);
    admin(rollback + " -m worse").exits(0);
    newest("shop").says("(approval skipped by shop-olga)", "worse");
    assertEquals(Map.of("size", "1"), properties("shop", "prod"));
  }

  @Test
  void anApplyIsMarked() throws IOException {
    String olga = onCallFor("git");
    file("git/application-prod.properties", "size=1");
    apply(olga, "--application=git", SKIP).exits(5).says(NO_REASON);
    apply(olga, "--application=git", SKIP, "--message=outage").exits(0);
    newest("git").says("approval skipped by git-olga", "outage");
  }

  @Test
  void aRolloutAndItsRevertAreMarked() {
    String olga = onCallFor("till");
    admin("draft create big --application=till --profile=prod --set=size=8 -m sale " + olga)
        .exits(0);
    admin("draft approve " + reviewed("big") + " " + olga).exits(5);
    admin("rollout start big --emergency " + olga).exits(5).says(NO_REASON);
    admin("rollout start big --emergency -m asleep " + olga).exits(0);
    admin("rollout status big").says("approval:  skipped by till-olga: asleep");
    newest("till").says("written by till-olga, approval skipped by till-olga)", "sale; asleep");

    admin("rollout revert big --emergency " + olga).exits(5).says(NO_REASON);
    admin("rollout revert big --emergency -m errors " + olga).exits(0);
    admin("rollout status revert-big -w json")
        .says("\"approval_skipped\":{\"user\":\"till-olga\",\"reason\":\"errors\"}");
    assertEquals(Map.of(), properties("till", "prod"));
    admin("rollout restart --application=till --profile=prod " + olga).exits(0);
  }

  @Test
  void rootNeedsNoReasonAndIsMarkedToo() {
    admin("application create boss").exits(0);
    store.put("holdfast/instances/boss/1", "{\"id\":\"a1\",\"prefixes\":[\"config/boss,prod/\"]}");
    admin("draft create late --application=boss --profile=prod --set=size=8").exits(0);
    admin("rollout start late --stages=1 --report-timeout=1h --emergency").exits(0);
    admin("rollout status late").omits("skipped");
    requireApproval("boss,prod/");
    admin("rollout promote late --emergency").exits(0);
    admin("rollout status late").says("approval:  skipped by root\n");
    newest("boss").says("rollout late, written by root, approval skipped by root");
    run(new DelCommand(), "config/boss,prod/size", SKIP, ROOT).exits(0);
    newest("boss").says("(approval skipped by root)");
  }

  @Test
  void itCoversNeitherOtherApplicationsNorSharedLayersNorRules() {
    String olga = onCallFor("own");
    admin("application create owner --profiles=prod,eu --require-approval=prod").exits(0);
    requireApproval("application,eu/");
    List<String> keys =
        List.of(
            "config/owner,prod/size",
            "config/application,eu/size",
            "holdfast/rollouts/approval/config/own,prod/",
            "holdfast/rollouts/emergency/config/own/key");
    keys.forEach(key -> skip(key, "1", olga).exits(5));
    admin("approval remove config/own,prod/ " + olga).exits(5);

    admin("role add wide").exits(0);
    admin("role grant-permission wide readwrite config/ --prefix").exits(0);
    admin("role grant-permission wide readwrite holdfast/ --prefix").exits(0);
    admin("user grant-role own-olga wide").exits(0);
    keys.forEach(key -> skip(key, "1", olga).exits(5).says("emergency-write"));
    admin("draft create other --application=owner --profile=prod --set=size=1 " + olga).exits(0);
    admin("rollout start other --emergency -m outage " + olga).exits(5).says("emergency-write");
    skip("config/own,prod/size", "1", member("walt", "wide")).exits(5).says("emergency-write");
    skip("config/own,prod/size", "1", olga).exits(0);
  }

  @Test
  void withoutAHistoryOnlyADraftRecordsTheSkip() {
    admin("application create far --prefix=apps --require-approval=prod").exits(0);
    String olga = member("fay", "far-on-call");
    skip("apps/far,prod/size", "1", olga).exits(5).says("no history", "create a draft");
    admin("draft create near --application=far --prefix=apps --profile=prod --set=size=1 " + olga)
        .exits(0);
    admin("rollout start near --emergency -m outage " + olga).exits(0);
    admin("rollout status near").says("skipped by fay: outage");
  }

  @Test
  void aRepeatedCreationAddsItAndADeletionRemovesIt() {
    admin("application create old").exits(0);
    admin("role delete old-on-call").exits(0);
    assertEquals("role old-on-call\n", admin("application create old --dry-run").out());
    admin("application create old").exits(0).says("old-on-call may skip an approval");
    admin("application delete old --yes").exits(0).says("role old-on-call");
    admin("role list").omits("old-");
  }

  @Test
  void theUsersOfAnExistingRoleWithItsNameGainNothing() {
    admin("application create kept --require-approval=prod").exits(0);
    admin("role delete kept-on-call").exits(0);
    grant("kept-on-call", "kept", "editor", "*");
    String kim = member("kim", "kept-on-call");
    String remedy =
        "role grant-permission kept-on-call write holdfast/rollouts/emergency/config/kept/ --prefix";
    admin("application create kept").exits(0).says("is left as it is", remedy);
    skip("config/kept,prod/size", "1", kim).exits(5);
    admin(remedy).exits(0);
    admin("application create kept").exits(0).omits("is left as it is");
    skip("config/kept,prod/size", "1", kim).exits(0);
  }
}
