package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.server.cli.DelCommand;
import io.holdfast.server.cli.PutCommand;
import io.holdfast.server.cli.admin.AdministrationCommands;
import io.holdfast.server.member.TestCluster;
import io.holdfast.server.ops.MetricFamilies;
import io.holdfast.server.ops.MetricSource;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Webhooks of one member. Every value contains "hunter". */
@Tag("unit")
@Tag("slow")
@Timeout(300)
class WebhookTest extends GitOpsFixture {
  private final BlockingQueue<String> accepted = new LinkedBlockingQueue<>();
  private final Set<String> paths = ConcurrentHashMap.newKeySet();
  private volatile int status = 204;
  private HttpServer receiver;

  @BeforeEach
  void listen() throws IOException {
    prefix = "config/";
    receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    receiver.createContext(
        "/",
        exchange -> {
          try (exchange) {
            int answer = status;
            String body =
                new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            paths.add(exchange.getRequestURI().getPath());
            exchange.getResponseHeaders().add("Location", "/elsewhere");
            if (answer == 204) {
              accepted.add(body);
            }
            exchange.sendResponseHeaders(answer, -1);
          }
        });
    receiver.start();
    Files.writeString(
        work.resolve("url"), "http://127.0.0.1:" + receiver.getAddress().getPort() + "/hunter\n");
  }

  @AfterEach
  void close() {
    receiver.stop(0);
    admin("webhook delete chat").exits(0);
  }

  private Result set(String application, String events) {
    return run(
            AdministrationCommands.all().get("webhook").get(),
            "set",
            "chat",
            "--url-file=" + work.resolve("url"),
            "--application=" + application,
            "--events=" + events,
            ROOT)
        .omits("hunter");
  }

  /** Returns the next message's data, with its text. */
  private JsonObject next(String event) throws InterruptedException {
    String body = accepted.poll(90, TimeUnit.SECONDS);
    assertNotNull(body, event);
    JsonObject message = new JsonObject(body);
    assertFalse(body.contains("hunter"), body);
    assertEquals(event, message.getString("event"), body);
    return message.getJsonObject("data").put("text", message.getString("text"));
  }

  @Test
  void aTeamHearsOfAnApprovalARollbackAndACompletion() throws Exception {
    String editor = user("erin", "shop", "editor", "*");
    requireApproval("shop,prod/");
    set("shop", "approval,rolled-back,completed").exits(0);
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
    admin("draft approve pool").exits(0);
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
    status = 307;
    String secret = set("late", "changed").exits(0).out();
    put("late/purged", "hunter");
    admin("config purge-history late").exits(0);
    for (int number = 0; number < 70; number++) {
      put("late/p" + number, "hunter");
    }
    store.compact(revision());
    TestCluster.awaitTrue(
        "the failure", () -> admin("webhook list").omits("hunter").out().contains("HTTP 307"));
    assertEquals(1, failing());
    assertEquals(secret, set("late", "changed").out());
    status = 204;
    assertTrue(next("changed").getString("detail").contains("no longer has"));
    Set<Object> names = new LinkedHashSet<>();
    while (names.size() < 70) {
      next("changed").getJsonArray("properties").forEach(names::add);
    }
    assertEquals(
        IntStream.range(0, 70).mapToObj(number -> "p" + number).toList(), List.copyOf(names));
    assertEquals(Set.of("/hunter"), paths);
    TestCluster.awaitTrue("the recovery", () -> admin("webhook list").out().endsWith(", ok\n"));
    assertEquals(0, failing());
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

  private static double failing() {
    MetricFamilies families = new MetricFamilies();
    member
        .served()
        .useCases()
        .extensions()
        .all(MetricSource.class)
        .forEach(source -> source.addTo(families));
    return families.list().stream()
        .filter(one -> one.name.equals("holdfast_webhook_failing"))
        .findFirst()
        .orElseThrow()
        .samples
        .get(0)
        .value;
  }
}
