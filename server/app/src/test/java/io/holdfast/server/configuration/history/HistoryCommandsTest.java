package io.holdfast.server.configuration.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Lease;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.History;
import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.rollout.ApprovalRule;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.server.audit.RecordedAudit;
import io.holdfast.server.cli.PutCommand;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.admin.AuthCommand;
import io.holdfast.server.cli.admin.CompactionCommand;
import io.holdfast.server.cli.admin.DraftCommand;
import io.holdfast.server.cli.admin.RolloutCommand;
import io.holdfast.server.cli.admin.TenantCommand;
import io.holdfast.server.cli.admin.UserCommand;
import io.holdfast.server.cli.application.ConfigCommand;
import io.holdfast.server.cli.snapshot.SnapshotCommand;
import io.holdfast.server.crypto.KeyRing;
import io.holdfast.server.grpc.LiveMember;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import picocli.CommandLine;

/** Runs config history and config rollback against one secured member; each test has a prefix. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
@Isolated("it replaces System.out")
class HistoryCommandsTest {
  private static final String ROOT = "--user=root:pw";

  private static LiveMember member;
  private static Connection store;
  private static Administration admin;

  private String prefix;
  private long latest;

  private record Result(int exit, String text) {
    Result exits(int expected) {
      assertEquals(expected, exit, text);
      return this;
    }

    Result says(String... parts) {
      Stream.of(parts).forEach(part -> assertTrue(text.contains(part), part + " in:\n" + text));
      return this;
    }

    Result omits(String... parts) {
      Stream.of(parts).forEach(part -> assertFalse(text.contains(part), part + " in:\n" + text));
      return this;
    }
  }

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    member =
        LiveMember.startConfigured(
            directory.resolve("data"),
            new RecordedAudit(),
            config -> config.encryptionKeys(KeyRing.open(() -> "ab".repeat(32).getBytes(UTF_8))));
    Path password = Files.writeString(directory.resolve("password"), "pw");
    run(new AuthCommand(), "init", "--new-password-file=" + password).exits(0);
    Properties login = new Properties();
    login.putAll(Map.of("user", "root", "password", "pw"));
    store =
        Drivers.connect("etcd://" + endpoint() + "?connectTimeout=60s&requestTimeout=60s", login);
    admin = Administration.of(store);
  }

  @AfterAll
  static void stop() throws Exception {
    store.close();
    member.close();
  }

  @BeforeEach
  void choosePrefix(TestInfo test) {
    prefix = test.getTestMethod().orElseThrow().getName() + "/config/";
  }

  @Test
  void listsWhoChangedWhatAndWhyAfterACompaction() {
    put("orders/pool/size", "10");
    put("orders/db/password", "hunter2");
    run(new PutCommand(), prefix + "orders,prod/pool/size", "20", "-m", "Größe \u001b[2J", ROOT)
        .exits(0);
    put("application/region", "eu");
    put("application/pool/size", "hidden");
    put("orders,dev/debug", "true");
    try (Lease lease = store.lease(Duration.ofMinutes(5), (lost, cause) -> {})) {
      store.put(PutRequest.of(key("orders/leader"), Bytes.utf8("a")).withLease(lease.id()));
    }
    latest = store.delete(DeleteRequest.of(KeyRange.prefix(prefix + "orders/db/"))).revision();
    store.compact(latest);

    config("history", "orders")
        .exits(0)
        .says("by root", "\"Größe ", "orders in prod:", "~ pool.size: 10 -> 20", "+ region: eu")
        .says("(lease revoked)", "- db.password: ***", "+ debug: true")
        .omits("hunter2", "\u001b", "hidden");
    config("history", "orders", "--reveal", "--limit=1", "-w", "json")
        .says("hunter2", "\"more\":true", "\"time\":\"2")
        .omits("pool.size");
    config("history", "orders", "--profile=prod").says("10 -> 20", "+ region").omits("debug");

    History.Scope scope = new History.Scope(prefix, "orders", Optional.empty());
    List<History.Entry> all = admin.history().list(scope, 0, 100, false).entries();
    assertEquals(
        all.subList(2, 5), admin.history().list(scope, all.get(1).revision(), 3, false).entries());
  }

  @Test
  void aValueThatBecameASecretLaterIsMasked() {
    put("orders/pw0", "hunter2");
    put("orders/db/password", "${pw0}");

    Result listed = config("history", "orders").exits(0).says("pw0: ***");
    assertFalse(listed.text().contains("hunter2"), listed.text());
    config("history", "orders", "--reveal").exits(0).says("pw0: hunter2");
  }

  @Test
  void aMisspelledApplicationIsNamedDespiteSharedEntries() {
    put("orders/size", "1");
    put("application/region", "eu");
    config("history", "ordrs").exits(0).says("did you mean orders?");
  }

  @Test
  void rollbackRestoresEveryProfileAndNamesTheSharedLayer() {
    put("orders/mail.port", "25");
    put("orders/mail/port", "587");
    store.txn(
        TxnRequest.of(
            PutRequest.of(key("orders/settings"), Bytes.utf8("{\"a\":1}")),
            PutRequest.of(key("orders/settings\0content-type"), Bytes.utf8("application/json"))));
    put("orders,dev/debug", "true");
    long good = latest;
    List<Map<String, String>> before = List.of(read("dev"), read("prod"));

    store.delete(DeleteRequest.of(KeyRange.prefix(prefix + "orders")));
    put("orders,prod/size", "0");
    put("application/mail.port", "1");
    store.compact(latest);

    config("rollback", "orders", "" + good, "--dry-run").exits(0).says("mail.port: 1 -> 587");
    assertEquals("0", read("prod").get("size"));
    config("rollback", "orders", "" + good)
        .exits(0)
        .says("not rolled back: " + prefix + "application/mail.port");
    assertEquals(before, List.of(read("dev"), read("prod")));
    config("rollback", "orders", "" + good).says("nothing to change");
    config("history", "orders", "--limit=1").says("Roll back to revision " + good);
  }

  @Test
  void anOrderThatOneRevisionCannotExpressNeedsSteps() {
    put("orders/a.yaml", "threads: 1");
    put("orders/b.yaml", "threads: 2");
    long good = latest;
    put("orders/a.yaml", "threads: 3");
    store.compact(latest);
    config("rollback", "orders", "" + good).exits(1).says("b.yaml must stay newer", "--in-steps");
    config("rollback", "orders", "" + good, "--in-steps").exits(0);
    assertEquals("2", read("prod").get("threads"));
  }

  @Test
  void rollbackOfAProfileLeavesTheOthersOrRefuses() {
    put("orders/size", "1");
    put("orders/application-prod.yaml", "mode: safe");
    put("orders,prod/limit", "5");
    long good = latest;
    Map<String, String> prod = read("prod");
    put("orders/application-prod.yaml", "mode: fast");
    put("orders/application-dev.yaml", "mode: slow");
    put("orders,prod/limit", "6");
    put("orders,dev/limit", "7");
    store.compact(latest);
    Map<String, String> dev = read("dev");

    config("rollback", "orders", "" + good, "--profile=prod").exits(0);
    assertEquals(List.of(prod, dev), List.of(read("prod"), read("dev")));

    put("orders/size", "2");
    put("orders,prod/limit", "8");
    config("rollback", "orders", "" + good, "--profile=prod").exits(1).says("orders/size");
    config("rollback", "orders", "" + good, "--profile=prod", "--layer-only")
        .exits(0)
        .says("not rolled back: ", "orders/size");
    assertEquals(Map.of("size", "2", "mode", "safe", "limit", "5"), read("prod"));
  }

  @Test
  void aRuleTurnsTheRollbackIntoADraftAndTheHistoryNamesTheApprover() {
    put("orders,prod/b.yaml", "threads: 1");
    put("orders,prod/a.yaml", "threads: 2");
    long good = latest;
    put("orders,prod/b.yaml", "threads: 3");
    admin.rollouts().requireApproval(new ApprovalRule(prefix + "orders,prod/", Optional.empty()));
    String bob = user("bob", "orders/", "orders,");
    String draft = "rollback-" + good + "-from-" + (latest + 1);

    config("rollback", "orders", "" + good, "-m", "too many threads")
        .exits(ExitCodes.AWAITS_APPROVAL)
        .says("holdfast draft approve " + draft);
    assertEquals("3", read("prod").get("threads"));
    String id = "--id=" + admin.rollouts().get(draft).orElseThrow().draft().id();
    String reader = user("onlooker");
    admin
        .roles()
        .grantPermission("onlooker", Permission.read(KeyRange.prefix(prefix + "orders,prod/")));
    run(new DraftCommand(), "approve", draft, id, reader)
        .exits(ExitCodes.REFUSED)
        .says("permission on " + prefix + "orders,prod/");
    run(new RolloutCommand(), "start", draft, reader)
        .exits(ExitCodes.REFUSED)
        .says("--prefix readwrite " + prefix + "orders,prod/");
    run(new DraftCommand(), "approve", draft, id, bob).exits(0);
    run(new RolloutCommand(), "start", draft, ROOT).exits(0);
    assertEquals("2", read("prod").get("threads"));
    config("history", "orders", "--limit=1")
        .says("too many threads", "rollout " + draft + ", written by root, approved by bob");
  }

  @Test
  void aUserSeesOnlyTheLayersThatTheyMayRead() {
    put("orders/size", "1");
    long first = latest;
    run(new PutCommand(), prefix + "orders,prod/host", "vault", "-m", "classified", ROOT).exits(0);
    put("application/host", "shared-host");
    put("orders,dev/size", "2");
    String dev = user("dev", "orders/", "orders,dev/");

    config("history", "orders", "--reveal", dev)
        .exits(0)
        .says("1 -> 2", "may not read")
        .omits("vault", "classified", "shared-host", "prod");
    config("history", "orders", "--profile=prod", dev).exits(ExitCodes.REFUSED);
    config("history", "billing", dev).exits(ExitCodes.REFUSED);
    config("rollback", "orders", "" + first, dev).exits(ExitCodes.REFUSED);
    admin
        .rollouts()
        .create(
            Draft.of("kept", prefix + "orders/", "", KeyChange.delete(prefix + "orders,dev/size")));
    put("orders,dev/size", "3");
    config("purge-history", "orders", "--yes", dev).exits(ExitCodes.REFUSED);
    assertEquals(1, admin.rollouts().list(prefix + "orders/").size());
    config("rollback", "orders", "" + first, "--profile=dev", dev).exits(0).omits("host");
    assertEquals("1", read("dev").get("size"));
  }

  @Test
  void aPurgedRevisionIsRefusedOnceItIsCompacted() {
    put("orders,prod/token", "leaked");
    long early = latest;
    put("orders,prod/token", "new");
    config("purge-history", "orders", "--keep-revisions").exits(ExitCodes.FAILED);
    config("history", "orders", "--reveal").omits("leaked").says("after revision " + latest);
    config("rollback", "orders", "" + early, "--dry-run").exits(0).says("~ token");
    store.compact(latest);
    config("rollback", "orders", "" + early).exits(1).says("can be restored is " + latest);
  }

  @Test
  void theNextTenantDoesNotSeeTheValuesOfTheLastOne() {
    run(new TenantCommand(), "set", "one", "--prefix=" + prefix, "--owner=one", ROOT).exits(0);
    put("orders/name", "first-owner");
    run(new TenantCommand(), "set", "one", "--keys=100", ROOT).exits(0);
    config("history", "orders").says("first-owner");
    run(new TenantCommand(), "delete", "one", ROOT).exits(0);
    config("history", "orders").says("first-owner");
    store.delete(DeleteRequest.of(KeyRange.prefix(prefix)));
    run(new TenantCommand(), "set", "two", "--prefix=" + prefix, "--owner=two", ROOT).exits(0);
    admin.users().add("successor", "pw".toCharArray());
    admin.users().grantRole("successor", "two");
    config("history", "orders", "--user=successor:pw").exits(0).omits("first-owner");
  }

  @Test
  void writingTheSameValuesAgainIsListedOnlyIfAPropertyChanges() {
    put("orders/a.yaml", "threads: 1");
    put("orders/b.yaml", "threads: 2");
    put("orders/b.yaml", "threads: 2");
    config("history", "orders").omits("revision " + latest + " ");
    put("orders/a.yaml", "threads: 1");
    long within = latest;
    put("orders/a.yaml", "threads: 1");
    store.compact(latest);
    config("history", "orders", "--limit=1").says("~ threads: 2 -> 1");
    config("rollback", "orders", "" + within).exits(1).says((within - 2) + " or " + latest);
  }

  @Test
  void anotherPrefixIsRecordedOnRequest() {
    prefix = "settings/";
    put("orders/size", "1");
    config("history", "orders").exits(1).says("record-history");
    run(new ConfigCommand(), "record-history", prefix, ROOT).exits(0);
    put("orders/size", "2");
    config("history", "orders").exits(0).says("size: 1 -> 2");
    run(new ConfigCommand(), "record-history", prefix, "--stop", ROOT).exits(0);
    config("history", "orders").exits(1);
  }

  @Test
  void encryptingAPrefixLeavesNoEarlierValueInABackup(@TempDir Path work) throws Exception {
    put("orders/host", "once-in-the-clear");
    put("orders/host", "encrypted");
    admin.encryption().encrypt(key(""));
    put("orders/host", "encrypted");
    run(new CompactionCommand(), "" + latest, "--physical", ROOT).exits(0);
    Path backup = work.resolve("backup.db");
    run(new SnapshotCommand(), "save", backup.toString(), ROOT).exits(0);
    assertFalse(new String(Files.readAllBytes(backup), UTF_8).contains("once-in-the-clear"));
    config("history", "orders").says("host: *** -> ***");
    config("history", "orders", "--reveal").says("once-in-the-clear -> encrypted");
  }

  @Test
  void aDryRunWarnsOfAnApprovalRuleAndTheHistoryOfAnInvalidDocument() {
    put("orders,prod/size", "1");
    long first = latest;
    put("orders,prod/size", "2");
    put("orders/broken.yaml", "a: [");
    config("history", "orders").says("problem: " + prefix + "orders/broken.yaml: invalid YAML");
    config("rollback", "orders", "" + first, "--dry-run").exits(0).omits("approval");
    admin.rollouts().requireApproval(new ApprovalRule(prefix + "orders,prod/", Optional.empty()));
    config("rollback", "orders", "" + first, "--dry-run")
        .exits(0)
        .says("approved draft", "becomes a draft");
    config("rollback", "orders", "999999").says("does not exist yet").omits("--rev");
  }

  private Bytes key(String name) {
    return Bytes.utf8(prefix + name);
  }

  private void put(String name, String value) {
    latest = store.put(PutRequest.of(key(name), Bytes.utf8(value))).revision();
  }

  private Map<String, String> read(String profile) {
    Map<String, String> values = new TreeMap<>();
    admin
        .schemas()
        .properties(prefix, "orders", List.of(profile), true)
        .properties()
        .forEach(one -> values.put(one.name(), one.source().orElseThrow().value().orElseThrow()));
    return values;
  }

  /** Returns the option that authenticates as the new user. */
  private String user(String name, String... layers) {
    run(new UserCommand(), "add", name, "--new-user-password=pw", ROOT).exits(0);
    admin.roles().add(name);
    for (String layer : layers) {
      admin.roles().grantPermission(name, Permission.readWrite(KeyRange.prefix(prefix + layer)));
    }
    admin.users().grantRole(name, name);
    return "--user=" + name + ":pw";
  }

  private Result config(String command, String... arguments) {
    return run(
        new ConfigCommand(),
        Stream.concat(Stream.of(command, ROOT, "--prefix=" + prefix), Stream.of(arguments))
            .toArray(String[]::new));
  }

  private static Result run(Object command, String... arguments) {
    List<String> words = new ArrayList<>(List.of(arguments));
    words.addAll(
        List.of("--endpoints=" + endpoint(), "--dial-timeout=60s", "--command-timeout=60s"));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    StringWriter err = new StringWriter();
    PrintStream original = System.out;
    System.setOut(new PrintStream(out, true, UTF_8));
    try {
      int exit =
          new CommandLine(command)
              .setOverwrittenOptionsAllowed(true)
              .setErr(new PrintWriter(err, true))
              .setExecutionExceptionHandler(
                  (thrown, line, parsed) -> {
                    if (thrown instanceof CommandFailure failure) {
                      err.append(failure.getMessage()).append('\n').append(failure.remedy());
                      return failure.exitCode();
                    }
                    throw new AssertionError(thrown);
                  })
              .execute(words.toArray(String[]::new));
      return new Result(exit, out.toString(UTF_8) + err);
    } finally {
      System.setOut(original);
    }
  }

  private static String endpoint() {
    return "127.0.0.1:" + member.address().getPort();
  }
}
