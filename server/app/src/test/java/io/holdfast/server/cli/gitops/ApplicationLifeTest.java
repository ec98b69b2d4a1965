package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.admin.Administration;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.admin.RolloutCommand;
import io.holdfast.server.cli.application.ApplicationCommand;
import io.holdfast.server.cli.content.CopyCommand;
import io.holdfast.server.member.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Applications in a store that encrypts all keys, as after an upgrade. Secrets contain "hunter".
 */
@Tag("unit")
@Tag("slow")
@Timeout(300)
class ApplicationLifeTest extends GitOpsFixture {
  @BeforeAll
  static void encryptEverything() {
    Administration.of(store).encryption().encrypt(Bytes.EMPTY);
  }

  @BeforeEach
  void useTheDefaultRoot() {
    prefix = "config/";
  }

  private static String member(String name, String role) {
    admin("user add " + name + " --new-user-password=pw").exits(0);
    admin("user grant-role " + name + " " + role).exits(0);
    return "--user=" + name + ":pw";
  }

  @Test
  void aReviewShowsAllButSecrets() {
    admin("application create review").exits(0);
    String editor = member("rita", "review-editors");
    admin("schema secrets config/review/ pin " + editor).exits(0);
    put("review,prod/pool.size", "20");
    admin(
            "draft create pool --application=review --profile=prod --set=pool.size=2000 --set=db.password=hunter1 --set=pin=hunter2 "
                + editor)
        .exits(0)
        .says("20 -> 2000", "+ 2000", "--reveal")
        .omits("hunter");
    assertEquals(
        List.of("config/review,prod/pool.size"),
        Administration.of(store).rollouts().diff("pool", false).stream()
            .filter(one -> !one.masked())
            .map(one -> one.key().asUtf8())
            .toList());
    admin("rollout start pool").exits(0);
    for (String command : List.of("show", "history")) {
      admin("config " + command + " review --profile=prod " + editor)
          .says("2000", "***", "--reveal")
          .omits("hunter");
    }
  }

  @Test
  void pulledFilesHaveTheOrdinaryValues() throws IOException {
    admin("application create pulled").exits(0);
    put("pulled/threads", "20");
    put("pulled/password", "hunter");
    pull("--application=pulled", "--no-secrets", "--format=properties").exits(0);
    assertEquals("threads=20\n", Files.readString(folder.resolve("pulled/application.properties")));
    file("pulled/application.properties", "threads=30\ntoken=hunter\n");
    plan("--exit-code", "--write-out=markdown")
        .exits(8)
        .says("20 -> 30", "--reveal")
        .omits("hunter");
  }

  @Test
  void anExistingApplicationStaysMaskedUntilRootSwitchesOver() {
    admin("application create old --no-encryption").exits(0);
    put("old/region", "north");
    put("old,prod/a.yaml", "zone: east\npassword: hunter");
    put("older/region", "west");
    store.put("outside", "south");
    admin("application create old").exits(0);
    assertEquals(
        "config/old,prod/zone\nconfig/old/region\n",
        admin("encryption unmask --application=old").exits(2).out());
    admin("encryption unmask --application=old --yes " + member("olga", "old-editors")).exits(5);
    admin("config show old").exits(0).omits("north");
    admin("encryption unmask --application=old --yes").exits(0);
    admin("config show old --profile=prod").says("north", "east").omits("hunter");
    admin("config show older").exits(0).omits("west");
    admin("encryption unmask --yes")
        .exits(0)
        .says("outside", "config/older/region")
        .omits("config/old/");
    admin("config show older").says("west");
    admin("encryption unmask --application=old --undo").exits(1);
    admin("encryption unmask --undo").exits(0);
    admin("config show old").exits(0).omits("north");
  }

  @Test
  void anApplicationTakesNoEncryptedPrefix() {
    admin("application create covered").exits(0);
    assertEquals(1, Administration.of(store).encryption().status().keys().size());
    admin("encryption status").says("every key");
  }

  @Test
  void aTenantHidesTheHistoryOnlyFromNewcomers() {
    admin("application create let").exits(0);
    String editor = member("lena", "let-editors");
    put("let/name", "first-value");
    long first = revision();
    put("let/name", "second-value");
    store.compact(revision());
    admin("tenant set let --prefix=config/let --owner=lessee").exits(0);
    String owner = member("otto", "lessee");
    put("let/name", "third-value");
    admin("config history let").says("first-value");
    admin("config history let " + editor).says("first-value");
    admin("config history let " + owner).says("third-value", "tenant changed").omits("first-value");
    admin("config rollback let " + first + " --dry-run " + owner).exits(1).omits("first-value");
    admin("tenant delete let").exits(0);
    admin("config history let " + owner).says("third-value").omits("first-value");
    admin("role include lessee let-viewers").exits(0);
    admin("config rollback let " + first + " " + owner).exits(0).says("first-value");
  }

  @Test
  void aProfileIsPromotedAsADraftWithoutSecrets() {
    admin("application create next --profiles=staging,prod").exits(0);
    Map.of(
            "staging/pool.size",
            "30",
            "staging/password",
            "hunter1",
            "staging/db/url",
            "pg://a:hunter2@b",
            "staging/mq",
            "local",
            "prod/pool.size",
            "20",
            "prod/token",
            "hunter3",
            "prod/db.url",
            "pg://c",
            "prod/mq",
            "mq://a:hunter4@b",
            "prod/unused",
            "1")
        .forEach((key, value) -> put("next," + key, value));
    requireApproval("next,prod/");
    String editor = member("nina", "next-editors");
    run(new CopyCommand(), "config/next,staging", "config/next,prod", editor)
        .exits(5)
        .says("--draft");
    run(
            new CopyCommand(),
            "config/next,staging",
            "config/next,prod",
            "--draft=up",
            "--replace",
            editor)
        .exits(0)
        .says("20 -> 30", "password holds a secret", "draft approve up@next,prod")
        .omits("hunter");
    admin("draft approve " + reviewed("up@next,prod")).exits(0);
    admin("rollout start up " + editor).exits(0);
    assertEquals(
        Map.of("pool.size", "30", "token", "hunter3", "db.url", "pg://c", "mq", "mq://a:hunter4@b"),
        properties("next", "prod"));
    assertEquals(
        "next, prod staging, config/next,prod/\n", admin("application list " + editor).out());
  }

  @Test
  void theNextApplicationOfTheSameNameInheritsNothing() {
    run(new ApplicationCommand(), "create", "gone", "--password-dir=" + work, ROOT).exits(0);
    admin("application create gone-too").exits(0);
    grant("both", "gone", "editor", "*");
    grant("both", "gone-too", "editor", "*");
    String editor = member("gina", "both");
    String approver = member("gus", "gone-approvers");
    List<String> coordinated =
        List.of(
            "holdfast/coordination/config/%s,prod/jobs/a", "holdfast/services/config/@prod/%s/1");
    for (String key : coordinated) {
      store.put(key.formatted("gone"), "");
      store.put(key.formatted("gone-too"), "");
    }
    put("gone/name", "former");
    put("gone,prod/name", "former");
    store.put(
        "holdfast/schemas/config/gone/@application/1",
        "{'holdfastSchema':1,'application':'gone','provided':[],'properties':[{'name':'name','type':'string','required':true}]}"
            .replace('\'', '"'));
    admin("approval require config/gone,prod/ --role=gone-approvers").exits(0);
    admin("draft create left --application=gone --set=name=x " + editor).exits(0);
    store.put("holdfast/instances/gone/1", "{\"prefixes\":[\"config/gone/\"]}");
    admin("application delete gone --yes").exits(1).says("1 running");
    store.delete("holdfast/instances/gone/1");
    long before = revision();
    admin("application delete gone --yes " + editor).exits(5);
    admin("application delete gone")
        .exits(2)
        .says("config/gone,prod/ with 1 key", "role gone-editors", "user gone-prod", "draft left")
        .omits("gone-too");
    assertEquals(before, revision());
    admin("application delete gone --yes").exits(ExitCodes.AWAITS_APPROVAL).says("needs approval");
    assertEquals(Map.of("name", "former"), properties("gone", "prod"));
    admin("draft approve " + reviewed("delete-application@gone") + " " + approver).exits(0);
    admin("application delete gone --yes").exits(0);
    admin("application delete gone").exits(1).says("no application");

    for (String key : coordinated) {
      assertTrue(store.get(key.formatted("gone")).isEmpty(), key);
      assertTrue(store.get(key.formatted("gone-too")).isPresent(), key);
    }
    admin("user list").says("gus").omits("gone-");
    run(new ApplicationCommand(), "create", "gone", "--password-dir=" + work, ROOT)
        .exits(1)
        .says("password of a deleted application");
    run(new ApplicationCommand(), "create", "gone", "--password-dir=" + work.resolve("new"), ROOT)
        .exits(0);
    assertTrue(store.get("holdfast/deleted-users/gone-prod").isEmpty());
    admin("config history gone").exits(0).omits("former");
    admin("draft create again --application=gone --set=a=1 " + editor).exits(5);
    admin("draft create again --application=gone --set=a=1 " + approver).exits(5);
    admin("draft create again --application=gone-too --set=a=1 " + editor).exits(0);
  }

  @Test
  void anEmergencyDeletesUnderAWiderRule() {
    store.put("wide/app/a", "1");
    admin("approval require wide/").exits(0);
    admin("application delete app --prefix=wide --yes --emergency").exits(0);
    assertTrue(store.get("wide/app/a").isEmpty());
    admin("approval list").says("wide/");
  }

  @Test
  void otherProgramsGetResolvedValues() {
    Map.of(
            "/db.host",
            "base",
            ",prod/db.host",
            "db1",
            "/db.url",
            "pg://${db.host}:${port:5432}",
            "/password",
            "hunter",
            "/login",
            "a ${password}",
            "/loop",
            "${loop}")
        .forEach((key, value) -> put("py" + key, value));
    String show = "config show py --profile=prod ";
    List.of("ldap.bindpw", "ssl.storepass", "ssl.keypass")
        .forEach(name -> put("py/" + name, "hunter"));
    admin(show + "--expand").exits(0).omits("db1");
    admin(show + "--format=env --no-secrets").exits(0).omits("db1");
    admin("encryption unmask --application=py --yes").exits(0);
    admin(show + "--format=env --no-secrets")
        .exits(0)
        .says("DB_URL='pg://db1:5432'\n", "login is left out", "loop still")
        .omits("hunter");
    admin(show + "--format=properties --reveal").says("login=a hunter\n");
    admin(show + "--format=json --no-secrets")
        .says("\"db.url\": \"pg://db1:5432\"")
        .omits("hunter");
    admin(show + "--expand -w json").says("pg://db1:5432").omits("hunter");

    assertEquals(
        "", admin(show + "--format=env " + user("paul", "py", "viewer", "dev")).exits(5).out());
  }

  @Test
  @EnabledOnOs({OS.LINUX, OS.MAC})
  void aShellThatSourcesTheValuesRunsNothing() throws Exception {
    String text = "'; touch ran; '$(touch ran) `touch ran`\n\\' \"!";
    Map.of(
            "text",
            text,
            "x;touch ran;y",
            "1",
            "9",
            "1",
            "random",
            "a[$(touch ran)]",
            "optind",
            "a[$(touch ran)]",
            "path",
            ".",
            "a.b",
            "1",
            "a-b",
            "2")
        .forEach((key, value) -> put("sh/" + key, value));
    admin("encryption unmask --application=sh --yes").exits(0);
    admin("config show sh --format=env").exits(1).says("PATH is left out", "RANDOM is left out");
    String prefixed = "config show sh --format=env --env-prefix=APP_";
    assertEquals("", admin(prefixed).exits(1).says("APP_A_B is left out").out());
    store.delete(prefix + "sh/a-b");
    admin(prefixed).exits(0).says("APP_PATH='.'");
    List.of("random", "optind", "path").forEach(name -> store.delete(prefix + "sh/" + name));
    file("env", admin("config show sh --format=env").exits(0).out());
    Path output = work.resolve("output");
    assertEquals(
        0,
        new ProcessBuilder("sh", "-ec", ". ./env; printf %s \"$TEXT\"")
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start()
            .waitFor());
    assertEquals(text, Files.readString(output));
    assertFalse(Files.exists(folder.resolve("ran")));
  }

  @Test
  void aWaitingCommandReadsItsPasswordFileAgain() throws Exception {
    user("ci", "slow", "editor", "*");
    Path file = Files.writeString(work.resolve("token"), "pw\n");
    store.put("holdfast/instances/slow/1", "{\"id\":\"a1\",\"prefixes\":[\"config/slow/\"]}");
    CompletableFuture<Result> renewed = startAndWait("renewed", file);
    Files.writeString(file, "second\n");
    Administration.of(store).users().changePassword("ci", "second".toCharArray());
    Administration.of(store).rollouts().promote("renewed");
    store.put(
        "holdfast/instances/slow/1",
        "{\"id\":\"a1\",\"revision\":%d,\"prefixes\":[\"config/slow/\"]}".formatted(revision()));
    renewed.get().exits(0);
    CompletableFuture<Result> expired = startAndWait("expired", file);
    Administration.of(store).users().changePassword("ci", "third".toCharArray());
    expired.get().exits(5).says("the rollout continues");
  }

  private static CompletableFuture<Result> startAndWait(String name, Path file) throws Exception {
    admin("draft create " + name + " --application=slow --set=a=" + name).exits(0);
    CompletableFuture<Result> result =
        CompletableFuture.supplyAsync(
            () ->
                run(
                    new RolloutCommand(),
                    "start",
                    name,
                    "--stages=1",
                    "--report-timeout=1h",
                    "--wait",
                    "--user=ci",
                    "--password-file=" + file));
    TestCluster.awaitTrue(
        "the start",
        () -> Administration.of(store).rollouts().get(name).orElseThrow().state().isActive());
    return result;
  }
}
