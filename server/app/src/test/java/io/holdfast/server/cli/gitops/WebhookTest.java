package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.server.cli.AdministrationCommands;
import io.holdfast.server.cli.DelCommand;
import io.holdfast.server.cli.PutCommand;
import io.holdfast.server.configuration.change.Reports;
import io.holdfast.server.member.TestCluster;
import io.holdfast.server.ops.MetricFamilies;
import io.holdfast.server.ops.MetricSource;
import io.holdfast.server.webhook.ScriptedReceiver;
import io.holdfast.server.webhook.ScriptedReceiver.Request;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Webhooks of one member. Every value contains "hunter". */
@Tag("unit")
@Tag("slow")
@Timeout(300)
class WebhookTest extends GitOpsFixture {
  private ScriptedReceiver receiver;

  @BeforeEach
  void listen() throws IOException {
    prefix = "config/";
    receiver = new ScriptedReceiver();
    Files.writeString(work.resolve("url"), receiver.url() + "\n");
  }

  @AfterEach
  void close() {
    admin("webhook delete chat").exits(0);
    receiver.close();
  }

  /** The events may be followed by further options. */
  private Result set(String application, String events) {
    return admin(
            "webhook set chat --application=" + application + " --events=" + events,
            "--url-file=" + work.resolve("url"))
        .omits("hunter");
  }

  private static Result admin(String words, String lastWord) {
    List<String> all = new ArrayList<>(List.of(words.split(" ", -1)));
    all.addAll(List.of(lastWord, ROOT));
    return run(AdministrationCommands.all().get(all.remove(0)).get(), all.toArray(String[]::new));
  }

  private static void awaitStatus(String text) throws Exception {
    TestCluster.awaitTrue(text, () -> admin("webhook list").omits("hunter").out().contains(text));
  }

  /** Returns the next message's data, with its text. */
  private JsonObject next(String event) throws InterruptedException {
    JsonObject message = receiver.next();
    String body = message.encode();
    assertFalse(body.contains("hunter"), body);
    assertEquals(event, message.getString("event"), body);
    return message.getJsonObject("data").put("text", message.getString("text"));
  }

  @Test
  void aTeamHearsOfAnApprovalARollbackAndACompletion() throws Exception {
    String editor = user("erin", "shop", "editor", "*");
    requireApproval("shop,prod/");
    set("shop", "approval,rolled-back,completed --text-format=slack").exits(0);
    admin("draft create free --application=shop --profile=dev --set=a=hunter").exits(0);
    admin(
            "draft create pool --application=shop --profile=prod --set=pool.size=hunter -m <!channel>`@all\n&more "
                + editor)
        .exits(0);
    JsonObject waiting = next("approval");
    assertEquals(
        "The draft `pool` for `shop` in `prod` needs approval.\nAuthor: `erin`\nProperties: `pool.size`\n"
            + "Reason: `&lt;!channel&gt;'@\u200ball &amp;more`\n"
            + waiting.getString("link"),
        waiting.getString("text"));
    admin("draft approve " + reviewed("pool")).exits(0);
    String report =
        "{'id':'a1','instance':'shop-1','prefixes':['config/shop,prod/'],'rollouts':[RUN]}"
            .replace('\'', '"');
    store.put("holdfast/instances/shop/1", report.replace("RUN", ""));
    admin("rollout start pool --stages=1 --report-timeout=1h").exits(0);
    KeyRange chosen = KeyRange.prefix("holdfast/rollouts/chosen/shop/a1/");
    TestCluster.awaitTrue("an assignment", () -> store.range(chosen).count() > 0);
    String run =
        store.range(chosen).keyValues().get(0).key().dropFirst(chosen.key().length()).asUtf8();
    store.put(
        "holdfast/instances/shop/1",
        report.replace(
            "RUN",
            new JsonObject().put("run", run).put("failure", "hunter is not a number").encode()));
    assertEquals(
        "stage 1 (1): instance shop-1 failed; the console has the details",
        next("rolled-back").getString("detail"));
    admin("rollout start pool").exits(0);
    assertEquals("pool", next("completed").getString("draft"));
  }

  @Test
  void aChangeNamesTheEntriesOfADocument() throws Exception {
    put("docs/a.yaml", "kept: hunter\npool: {size: hunter1}");
    set("docs", "changed").exits(0);
    put("other/a", "hunter");
    put("docs/a.yaml", "kept: hunter\npool: {size: hunter2}");
    JsonObject change = next("changed");
    assertEquals("[\"pool.size\"]", change.getJsonArray("properties").encode());
    assertEquals("root", change.getString("author"));
  }

  @Test
  void aTeamHearsOfTheSharedChangesThatReachItAndWhereToUndoThem() throws Exception {
    // The rules of the other tests would protect the shared layers.
    Rollouts rollouts = Administration.of(store).rollouts();
    rollouts.approvalRules().forEach(rule -> rollouts.removeApproval(rule.prefix()));
    grant("till-prod", "till", "instance", "prod");
    put("till/own", "hunter");
    long before = revision();
    set("till", "changed,completed").exits(0);
    put("application,staging/cache.host", "hunter");
    put("application/own", "hunter2");
    put("application,prod/cache.host", "hunter");
    JsonObject change = next("changed");
    assertEquals(
        "The configuration of `till` in `prod` has changed.\nShared layers: `config/application,prod/`\n"
            + "Author: `root`\nProperties: `cache.host`\n"
            + change.getString("link"),
        change.getString("text"));
    assertTrue(change.getString("link").endsWith("#/history-of/config/till%2Cprod"));
    admin("config rollback till " + before + " --profile=prod")
        .exits(0)
        .says("holdfast config rollback application " + before + " --profile prod --layer-only");
    admin("config rollback application " + before + " --profile prod --layer-only").exits(0);
    assertEquals(Map.of("own", "hunter"), properties("till", "prod"));
    assertEquals("[\"cache.host\"]", next("changed").getJsonArray("properties").encode());
    admin("draft create everywhere --application=application --set=own=hunter3").exits(0);
    admin("rollout start everywhere").exits(0);
    assertEquals("till", next("completed").getString("application"));
    store.delete(DeleteRequest.of(KeyRange.prefix("config/application")));
  }

  @Test
  void aTeamHearsOnlyOfItsPartOfADraftOfTheRoot() throws Exception {
    requireApproval("kiosk,prod/");
    set("kiosk", "approval").exits(0);
    Administration.of(store)
        .rollouts()
        .create(
            Draft.of(
                "both",
                "config/",
                "",
                KeyChange.put("config/kiosk,prod/size", "hunter"),
                KeyChange.put("config/vault/door", "hunter")));
    JsonObject waiting = next("approval");
    assertEquals(
        "The draft `both` for `kiosk` in `prod` needs approval.\nAuthor: `root`\nProperties: `size`\n"
            + waiting.getString("link"),
        waiting.getString("text"));
    assertFalse(waiting.encode().contains("vault"), waiting::encode);
    admin("rollout list --application=kiosk").exits(0).says("both");
    admin("rollout list --application=docs").exits(0).omits("both");
  }

  @Test
  void aTeamHearsOfEachDeclaration() throws Exception {
    set("safe", "changed").exits(0);
    admin("schema secrets config/other/ pin").exits(0);
    admin("schema mode config/safe/ warn").exits(0);
    for (String words : List.of("pin", "pin --remove", "max-tokens --ordinary")) {
      admin("schema secrets config/safe/ " + words).exits(0);
    }
    assertEquals("pin is declared secret", next("changed").getString("detail"));
    JsonObject removal = next("changed");
    assertEquals("root", removal.getString("author"));
    assertEquals("pin is no longer declared secret", removal.getString("detail"));
    assertEquals("max-tokens is declared ordinary", next("changed").getString("detail"));
  }

  @Test
  void aFailingReceiverGetsEverythingLater() throws Exception {
    receiver.close();
    String secret = set("late", "changed").exits(0).out();
    put("late/purged", "hunter");
    admin("config purge-history late --yes").exits(0);
    for (int number = 0; number < 70; number++) {
      put("late/p" + number, "hunter");
    }
    store.compact(revision());
    awaitStatus("cannot connect");
    assertEquals(1, metric("failing"));
    assertEquals(secret, set("late", "changed").out());
    receiver.listen();
    assertTrue(next("changed").getString("detail").contains("no longer has"));
    Set<Object> names = new LinkedHashSet<>();
    while (names.size() < 70) {
      next("changed").getJsonArray("properties").forEach(names::add);
    }
    assertEquals(
        IntStream.range(0, 70).mapToObj(number -> "p" + number).toList(), List.copyOf(names));
    TestCluster.awaitTrue("the recovery", () -> admin("webhook list").out().endsWith(", ok\n"));
    assertEquals(0, metric("failing"));
  }

  @ParameterizedTest
  @ValueSource(ints = {307, 400, 500})
  void aMessageThatFailsBlocksNoOther(int status) throws Exception {
    String application = "status" + status;
    receiver.respond(body -> body.contains("poison") ? status : 200);
    set(application, "changed").exits(0);
    put(application + "/poison", "hunter");
    put(application + "/good", "hunter");
    assertEquals("good", receiver.nextProperty());
    awaitStatus("1 waiting for a retry");
    admin("webhook list").says("failing", "HTTP " + status);
    assertEquals(1, metric("waiting_messages"));

    receiver.respond(body -> 202);
    set(application, "changed").exits(0);
    assertEquals("poison", receiver.nextProperty());
    awaitStatus(", ok\n");
    List<Request> all = receiver.requests();
    assertEquals(all.get(0).id(), all.get(all.size() - 1).id());
    assertEquals(List.of("/hunter"), all.stream().map(Request::path).distinct().toList());
  }

  @Test
  void refusedMessagesBeyondTheLimitAreDroppedAndCounted() throws Exception {
    receiver.respond(body -> body.contains("poison") ? 400 : 204);
    set("flood", "changed").exits(0);
    for (int number = 0; number < 103; number++) {
      put("flood/poison" + number, "hunter");
    }
    put("flood/good", "hunter");
    assertEquals("good", receiver.nextProperty());
    awaitStatus("100 waiting for a retry; 3 dropped");
    assertEquals(3, metric("dropped_messages"));
  }

  @Test
  void aReceiverThatIsGoneDisablesTheWebhookUntilItIsSetAgain() throws Exception {
    receiver.respond(body -> 410);
    set("gone", "changed").exits(0);
    put("gone/first", "hunter");
    put("gone/second", "hunter");
    awaitStatus("disabled since");
    admin("webhook list").says("HTTP 410", "holdfast webhook set");
    assertEquals(1, metric("disabled"));
    assertEquals(1, receiver.requests().size());

    receiver.respond(body -> 204);
    set("gone", "changed").exits(0);
    assertEquals("first", receiver.nextProperty());
    assertEquals("second", receiver.nextProperty());
    awaitStatus(", ok\n");
  }

  @Test
  void retryAfterPausesTheWholeWebhook() throws Exception {
    receiver.respond(body -> 429);
    set("busy", "changed").exits(0);
    put("busy/first", "hunter");
    put("busy/second", "hunter");
    awaitStatus("HTTP 429; 1 waiting for a retry; paused until");
    assertEquals(1, receiver.requests().size());
  }

  @ParameterizedTest
  @CsvSource({"changed, R&D: 1 < 2 -> 3", "changed --text-format=slack, R&amp;D: 1 &lt; 2 -&gt; 3"})
  void aReasonArrivesAsItsFormatShowsIt(String options, String shown) throws Exception {
    set("lab", options).exits(0);
    run(new PutCommand(), "config/lab/a", "hunter" + revision(), "-m", "R&D: 1 < 2 -> 3", ROOT)
        .exits(0);
    JsonObject change = next("changed");
    assertEquals("R&D: 1 < 2 -> 3", change.getString("reason"));
    assertTrue(change.getString("text").contains("Reason: `" + shown + "`"), change::encode);
  }

  @Test
  void markdownHasNoMentions() throws Exception {
    set("loud", "changed").exits(0);
    run(new PutCommand(), "config/loud/a", "hunter", "-m", "<!here> @all <a|b> `", ROOT).exits(0);
    String text = next("changed").getString("text");
    assertTrue(text.contains("`<\u200b!here> @\u200ball <\u200ba|b> '`"), text);
  }

  @Test
  void aWebhookOfOneProfileHearsOfItAndOfTheBaseLayer() throws Exception {
    admin("application create only").exits(0);
    set("only", "changed --profile=prdo").exits(1).says("only has no profile prdo, only dev, prod");
    set("only", "changed --profile=*").exits(2);
    set("only", "changed,completed --profile=prod").exits(0);
    put("only,dev/dev", "hunter");
    admin("draft create tried --application=only --profile=dev --set=tried=hunter").exits(0);
    admin("rollout start tried").exits(0);
    put("only,prod/prod", "hunter");
    put("only/base", "hunter");
    assertEquals("prod", receiver.nextProperty());
    assertEquals("base", receiver.nextProperty());
    admin("webhook list").says("config/only/ in prod");
  }

  @Test
  void aTeamHearsWhoHasApproved() throws Exception {
    String editor = user("emil", "desk", "editor", "*");
    requireApproval("desk,prod/");
    set("desk", "approval,approved,completed").exits(0);
    admin("draft create lamp --application=desk --profile=prod --set=a=hunter " + editor).exits(0);
    admin("draft approve " + reviewed("lamp")).exits(0);
    admin("rollout start lamp " + editor).exits(0);
    next("approval");
    JsonObject approved = next("approved");
    assertEquals("root", approved.getString("approver"));
    assertEquals(
        "The draft `lamp` for `desk` in `prod` was approved.\nAuthor: `emil`\nApprover: `root`\nProperties: `a`\n"
            + approved.getString("link"),
        approved.getString("text"));
    assertFalse(next("completed").containsKey("approvalSkipped"));
  }

  @Test
  void aTeamHearsOfEachSkippedApproval() throws Exception {
    requireApproval("pager,prod/");
    set("pager", "changed,approval-skipped,completed").exits(0);
    run(new PutCommand(), "config/pager,prod/a", "hunter", "--emergency", "-m", "outage", ROOT)
        .exits(0);
    for (String event : List.of("changed", "approval-skipped")) {
      JsonObject direct = next(event);
      assertEquals(
          Map.of("user", "root", "reason", "outage"),
          direct.getJsonObject("approvalSkipped").getMap());
      assertTrue(
          direct.getString("text").contains("Reason: `outage`\nApproval skipped by `root`\nhttp"),
          direct::encode);
    }
    store.put(
        "holdfast/instances/pager/1", "{\"id\":\"a1\",\"prefixes\":[\"config/pager,prod/\"]}");
    admin("draft create fix --application=pager --profile=prod --set=a=hunter2 -m fix").exits(0);
    admin("rollout start fix --stages=1 --report-timeout=1h --emergency -m asleep").exits(0);
    String text = next("approval-skipped").getString("text");
    assertTrue(text.contains("Reason: `fix`\nApproval skipped by `root`: `asleep`"), text);
    admin("rollout promote fix").exits(0);
    assertEquals(
        "fix; asleep", next("changed").getJsonObject("approvalSkipped").getString("reason"));
    assertEquals("asleep", next("completed").getJsonObject("approvalSkipped").getString("reason"));
  }

  @Test
  void aTeamHearsThatAChangeIsTemporaryAndThatItsDeadlineHasCome() throws Exception {
    set("brief", "changed,completed").exits(0);
    admin("draft create brief --application=brief --profile=prod --set=a=1 --for=1s").exits(0);
    admin("rollout start brief").exits(0);
    for (String expected : List.of("temporary until 2", "restored automatically at the deadline")) {
      for (String event : List.of("changed", "completed")) {
        String text = next(event).getString("text");
        assertTrue(text.contains(expected), text);
        assertEquals(expected.startsWith("temporary"), text.contains("Author"), text);
      }
    }
  }

  @Test
  void aTeamHearsOfADeadlineThatIsCancelledWithoutApproval() throws Exception {
    requireApproval("debug,prod/");
    set("debug", "approval-skipped").exits(0);
    admin("draft create loud --application=debug --profile=prod --set=a=hunter --for=1h").exits(0);
    admin("rollout start loud --emergency -m outage").exits(0);
    admin("rollout cancel-deadline loud --emergency -m longer").exits(0);
    assertEquals(
        "outage", next("approval-skipped").getJsonObject("approvalSkipped").getString("reason"));
    String text = next("approval-skipped").getString("text");
    assertTrue(
        text.contains("Reason: `Make loud permanent`\nApproval skipped by `root`: `longer`"), text);
  }

  @Test
  void aTeamHearsThatInstancesAreBeingRestartedAndThatThisFails() throws Exception {
    Reports reports = new Reports(store, "mill");
    List.of("a", "b").forEach(reports::offerExit);
    set("mill", "completed,rolled-back").exits(0);
    admin("draft create more --application=mill --set=a=hunter").exits(0);
    admin("rollout start more --restart --stages=100% --start-timeout=1h").exits(0);
    admin("rollout promote more").exits(0);
    assertHeadline(next("completed"), "has stored its values, but instances wait for a restart.");
    reports.await("more", false, now -> !now.findings().restarting());

    admin("rollout revert more").exits(0);
    JsonObject revert = next("completed");
    assertHeadline(revert, "has stored its values, and instances are still being restarted.");
    assertEquals("running", revert.getString("restarts"));
    admin("rollout abort revert-more").exits(0);
    assertEquals("its restarts were stopped by root", next("restart-failed").getString("detail"));

    admin("rollout restart --application=mill --start-timeout=1s").exits(0);
    JsonObject failure = next("restart-failed");
    assertHeadline(failure, "have stopped. Instances may still run without the stored values.");
    assertTrue(failure.getString("detail").startsWith("timed out after 1 s"), failure::encode);
  }

  @Test
  void aTeamHearsThatARestoreFails() throws Exception {
    String heat = "config/kiln/heat";
    store.put(heat, "hunter");
    set("kiln", "rolled-back").exits(0);
    Administration.of(store).schemas().set(heat, Bytes.utf8("{\"type\":\"integer\"}"));
    admin("draft create hot --application=kiln --set=heat=900 --for=1s").exits(0);
    admin("rollout start hot").exits(0);

    JsonObject failure = next("restore-failed");
    assertHeadline(failure, "is past its deadline, but its values cannot be restored.");
    assertTrue(failure.getString("detail").contains("violate a schema"), failure::encode);
    Administration.of(store).schemas().delete(heat);
  }

  @Test
  void aRolloutWithoutStagesDoesNotClaimThatInstancesHaveItsValues() throws Exception {
    set("dock", "completed").exits(0);
    admin("draft create cranes --application=dock --set=a=hunter").exits(0);
    admin("rollout start cranes").exits(0);
    assertHeadline(next("completed"), "has completed.");

    new Reports(store, "dock").offerExit("a");
    admin("rollout revert cranes").exits(0);
    JsonObject revert = next("completed");
    assertHeadline(
        revert,
        "has completed. Instances that read its values only at startup still need a restart.");
    assertEquals("unknown", revert.getString("restarts"));
  }

  @Test
  void nobodyIsAskedToApproveARevertThatSkipsItsApproval() throws Exception {
    admin("draft create bad --application=night --profile=prod --set=a=hunter").exits(0);
    admin("rollout start bad").exits(0);
    requireApproval("night,prod/");
    set("night", "approval,completed").exits(0);
    admin("rollout revert bad --emergency " + user("nina", "night", "editor", "*")).exits(5);
    assertEquals("nina", next("approval").getString("author"));
    admin("rollout revert bad --emergency -m outage").exits(0);
    assertEquals("revert-bad", next("completed").getString("draft"));
  }

  private static void assertHeadline(JsonObject data, String end) {
    assertTrue(data.getString("text").contains(end + "\n"), data::encode);
  }

  @Test
  void onlyRootSetsOrSeesAUrl() throws IOException {
    set("none", "changed").exits(0);
    set("none", "typo").exits(2);
    String other = user("wide", "none", "owner", "*");
    assertReserved("holdfast/webhooks/", other);
    assertReserved("holdfast/rollouts/", other);
    admin("role grant-permission wide readwrite holdfast/ --prefix").exits(0);
    assertReserved("holdfast/webhooks/", other);
    assertReserved("holdfast/rollouts/", other);
    admin("webhook delete chat " + other).exits(5);
    Properties login = new Properties();
    login.putAll(
        Map.of("user", "wide", "password", "pw", "requestTimeout", "60s", "connectTimeout", "60s"));
    try (Connection wide = Drivers.connect("etcd://" + endpoint(), login)) {
      assertEquals("", wide.get("holdfast/webhooks/secret/chat").orElseThrow().value().asUtf8());
      assertEquals(
          ErrorState.PERMISSION_DENIED,
          assertThrows(HoldfastException.class, () -> wide.put("holdfast/webhooks/secret/own", ""))
              .errorState());
    }
    Files.writeString(work.resolve("url"), "not a hunter URL");
    set("none", "changed").exits(2);
  }

  private void assertReserved(String prefix, String user) {
    for (Result refused :
        List.of(
            run(new PutCommand(), prefix + "own", "x", user),
            run(new DelCommand(), "--prefix", prefix + "own", user))) {
      String message = refused.exits(5).err();
      assertTrue(message.contains("reserved") && !message.contains("grant-permission"), message);
    }
  }

  private static double metric(String name) {
    MetricFamilies families = new MetricFamilies();
    member
        .served()
        .useCases()
        .extensions()
        .all(MetricSource.class)
        .forEach(source -> source.addTo(families));
    return families.list().stream()
        .filter(one -> one.name.equals("holdfast_webhook_" + name))
        .findFirst()
        .orElseThrow()
        .samples
        .get(0)
        .value;
  }
}
