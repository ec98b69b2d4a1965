package io.holdfast.server.encryption;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.server.audit.RecordedAudit;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.admin.EncryptionCommand;
import io.holdfast.server.configuration.change.Reports;
import io.holdfast.server.configuration.check.SchemaStore;
import io.holdfast.server.crypto.KeyRing;
import io.holdfast.server.grpc.LiveMember;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import picocli.CommandLine;

/** The encryption commands for whole applications, on a member with real files. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
@Isolated("it replaces System.out")
class EncryptedApplicationTest {
  private static final Pattern MARKER = Pattern.compile("marker-[a-z]+-end");
  private static final String SCHEMAS = "holdfast/schemas/config/shop/@application/";
  private static final Duration HOUR = Duration.ofHours(1);

  @TempDir Path directory;
  private LiveMember member;
  private Connection store;
  private Rollouts rollouts;

  private record Result(int exit, String out, String err) {}

  @BeforeEach
  void start() throws Exception {
    member =
        LiveMember.startConfigured(
            directory.resolve("data"),
            new RecordedAudit(),
            config -> config.encryptionKeys(KeyRing.open(() -> "ab".repeat(32).getBytes(UTF_8))));
    store = Drivers.connect("etcd://" + endpoint() + "?connectTimeout=60s&requestTimeout=60s");
    rollouts = Administration.of(store).rollouts();
  }

  @AfterEach
  void stop() throws Exception {
    store.close();
    member.close();
  }

  @Test
  void laterProfilesAndRecordsAreEncrypted() throws IOException {
    succeed("add", "--application=shop");

    writeEverything();

    assertEquals(Set.of("marker-neighbour-end"), markersIn(directory.resolve("data")));
  }

  @Test
  void anApplicationWithoutKeysGetsAWarning() {
    store.put("lab/config/shop/password", "x");

    assertTrue(run("add", "--application=shop").err().contains("no keys under config/shop/"));
    assertFalse(run("add", "--application=shop", "--prefix=lab/config/").err().contains("warning"));
  }

  @Test
  void existingValuesAndRecordsAreEncrypted() throws IOException {
    writeEverything();
    assertEquals(7, markersInBackup().size());

    succeed("add", "--application=shop");
    succeed("add", "--application=shop");

    assertEquals(Set.of("marker-neighbour-end"), markersInBackup());
    assertEquals(
        "marker-profile-end", store.get("config/shop,prod/a").orElseThrow().value().asUtf8());
  }

  @Test
  void aNamespaceHasRecordsOfItsOwn() throws IOException {
    store.put("team/apps/shop,prod/a", "marker-value-end");
    store.put("team/holdfast/instances/shop/1", "marker-earlier-end");

    succeed("add", "--application=shop", "--prefix=team/apps");
    store.put("team/holdfast/instances/shop/2", "marker-later-end");

    assertEquals(Set.of(), markersInBackup());
  }

  private void writeEverything() {
    store.put("config/shop/a", "marker-base-end");
    store.put("config/shop,prod/a", "marker-profile-end");
    store.put("config/shopping/a", "marker-neighbour-end");
    store.put(SCHEMAS + "1", schema("marker-schema-end"));
    store.put("holdfast/instances/shop/1", "marker-report-end");
    rollouts.create(
        Draft.of(
            "one",
            "config/shop/",
            "marker-message-end",
            KeyChange.put("config/shop,eu/a", "marker-draft-end")));
  }

  private static String schema(String version) {
    return SchemaStore.shop("'version':'" + version + "'", "'name':'a','type':'string'");
  }

  @Test
  void aRewriteKeepsTheOrderOfSchemasAndRollouts() {
    for (String name : List.of("b", "c", "a")) {
      store.put(SCHEMAS + name, schema(name));
      rollouts.create(Draft.of(name, "config/shop/", "", KeyChange.put("config/shop/a", name)));
    }
    long before = store.put("other", "1").revision();

    succeed("rewrite", "");

    List<KeyValue> schemas = store.range(RangeRequest.of(KeyRange.prefix(SCHEMAS))).keyValues();
    assertEquals(
        List.of(SCHEMAS + "b", SCHEMAS + "c", SCHEMAS + "a"),
        schemas.stream()
            .filter(pair -> pair.modRevision() > before)
            .sorted(Comparator.comparingLong(KeyValue::modRevision))
            .map(pair -> pair.key().asUtf8())
            .toList());
    assertEquals(List.of("a", "c", "b"), rollouts.list("").stream().map(Rollout::name).toList());
  }

  @Test
  void rewritingOneSchemaDoesNotMakeItTheNewest() {
    store.put(SCHEMAS + "old", schema("1"));
    store.put(SCHEMAS + "new", schema("2"));

    succeed("rewrite", SCHEMAS + "old");

    assertTrue(revisionOf(SCHEMAS + "old") < revisionOf(SCHEMAS + "new"));
  }

  @Test
  void aCompletedRolloutKeepsItsPlan() {
    rollouts.create(Draft.of("done", "config/shop/", "", KeyChange.put("config/shop/a", "1")));
    rollouts.start("done", Plan.AT_ONCE);
    io.holdfast.driver.admin.Plan.Options options = io.holdfast.driver.admin.Plan.Options.DEFAULT;
    String before = rollouts.plan("done", options).applications().toString();

    succeed("rewrite", "holdfast/");

    assertEquals(before, rollouts.plan("done", options).applications().toString());
  }

  @Test
  void aStageBakesOnWhileItsRecordIsRewritten() {
    Reports reports = new Reports(store, "shop");
    reports.announce("a1");
    rollouts.create(Draft.of("staged", "config/shop/", "", KeyChange.put("config/shop/a", "1")));
    rollouts.start("staged", new Plan("1", Duration.ofSeconds(2), HOUR));

    Rollout ended =
        reports.await(
            "staged",
            true,
            one -> {
              succeed("rewrite", "holdfast/");
              return !one.state().isActive();
            });

    assertEquals(Rollout.State.COMPLETED, ended.state());
  }

  @Test
  void aNarrowerPrefixSaysWhatItLeavesOut() {
    store.put("apps/mail,prod/a", "1");
    String remedy = "holdfast encryption add --application shop";

    for (String prefix : List.of("config/shop/", "config/shop/db/", "config/shop,prod/")) {
      String err = succeed("add", prefix).err();
      assertTrue(err.contains("config/shop,") && err.contains(remedy), err);
    }
    String err = succeed("add", "apps/mail/").err();
    assertTrue(err.contains("--application mail --prefix apps/"), err);
    for (String prefix : List.of("config/shop,", "config/orders", "secrets/", "config/", "")) {
      assertEquals("", succeed("add", prefix).err(), prefix);
    }
  }

  @Test
  void statusAndRemoveKnowApplications() {
    succeed("add", "--application=shop");
    succeed("add", "config/mail/");
    String status = succeed("status", "-w", "json").out();
    assertTrue(status.contains("\"applications\":[\"config/shop/\"]"), status);
    status = succeed("status").err();
    assertTrue(status.contains("--application mail"), status);

    succeed("add", "config/shop,prod/");
    var removal = run("remove", "--application=shop");

    assertEquals(ExitCodes.FAILED, removal.exit());
    assertTrue(removal.err().contains("config/shop,prod/"), removal.err());
    assertEquals(
        List.of(KeyRange.prefix("config/mail/"), KeyRange.prefix("config/shop,prod/")),
        Administration.of(store).encryption().status().keys());
    assertEquals(ExitCodes.FAILED, run("remove", "--application=shop").exit());
  }

  @Test
  void eitherAPrefixOrAnApplicationIsRequired() {
    for (String command : List.of("add", "remove", "rewrite")) {
      assertEquals(ExitCodes.USAGE, run(command).exit());
      assertEquals(ExitCodes.USAGE, run(command, "a/", "--application=shop").exit());
      assertEquals(ExitCodes.USAGE, run(command, "--application=").exit());
      assertEquals(ExitCodes.USAGE, run(command, "--application=shop,prod").exit());
    }
  }

  private long revisionOf(String key) {
    return store.get(key).orElseThrow().modRevision();
  }

  /** A backup after a compaction has the current values in their stored form. */
  private Set<String> markersInBackup() throws IOException {
    Administration.of(store).maintenance().compact(store.put("compacted", "").revision());
    Path file = directory.resolve("backup");
    Files.deleteIfExists(file);
    Administration.of(store).maintenance().snapshot(endpoint(), file);
    return markersIn(file);
  }

  private static Set<String> markersIn(Path start) throws IOException {
    Set<String> found = new TreeSet<>();
    try (Stream<Path> files = Files.walk(start)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String text = new String(Files.readAllBytes(file), ISO_8859_1);
        MARKER.matcher(text).results().map(MatchResult::group).forEach(found::add);
      }
    }
    return found;
  }

  private Result succeed(String... arguments) {
    Result result = run(arguments);
    assertEquals(0, result.exit(), result::toString);
    return result;
  }

  private Result run(String... arguments) {
    List<String> words = new ArrayList<>(List.of(arguments));
    words.addAll(
        List.of("--endpoints=" + endpoint(), "--dial-timeout=60s", "--command-timeout=60s"));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    StringWriter err = new StringWriter();
    PrintStream original = System.out;
    System.setOut(new PrintStream(out, true, UTF_8));
    try {
      int exit =
          new CommandLine(new EncryptionCommand())
              .setErr(new PrintWriter(err, true))
              .setExecutionExceptionHandler(
                  (thrown, line, parsed) -> {
                    if (thrown instanceof CommandFailure failure) {
                      err.append(failure.getMessage());
                      return failure.exitCode();
                    }
                    throw new AssertionError(thrown);
                  })
              .execute(words.toArray(String[]::new));
      return new Result(exit, out.toString(UTF_8), err.toString());
    } finally {
      System.setOut(original);
    }
  }

  private String endpoint() {
    return "127.0.0.1:" + member.address().getPort();
  }
}
