package io.holdfast.server.configuration.change;

import static io.holdfast.server.configuration.change.Teams.assertRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.api.etcdserverpb.AlarmRequest;
import io.holdfast.api.etcdserverpb.AlarmType;
import io.holdfast.api.etcdserverpb.MaintenanceGrpc;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.shared.internal.StartCalls;
import io.holdfast.driver.shared.internal.StartCalls.Advice;
import io.holdfast.driver.shared.internal.StartCalls.Attempt;
import io.holdfast.formats.saved.StartRecord;
import io.holdfast.formats.saved.StartValues;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases;
import io.holdfast.server.configuration.check.SchemaStore;
import io.holdfast.server.input.ApplicationGrant;
import io.holdfast.server.ops.MetricFamilies;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The store's records of starts, for users that have only the role of an instance. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class StartsTest {
  private static final AtomicLong IDS = new AtomicLong();

  @TempDir static Path directory;
  private static Teams teams;
  private static Connection root;

  private String application;
  private String version = "1";
  private StartCalls calls;

  @BeforeAll
  static void start() throws Exception {
    teams = new Teams(directory);
    root = teams.as("root");
  }

  @AfterAll
  static void stop() throws IOException {
    teams.close();
  }

  @BeforeEach
  void startOnce() {
    application = "shop" + IDS.incrementAndGet();
    calls = user(application, ApplicationGrant.Kind.INSTANCE, "prod");
    put("good");
    succeed();
  }

  @Test
  void theValuesOfTheAttemptOutliveChangesAndCompaction() {
    put("large".repeat(150_000));
    Attempt attempt = attempt();
    calls.begin(attempt, 0, false);
    long bad = put("bad");
    calls.started(attempt);
    root.compact(bad);
    assertEquals(List.of("bad", "large".repeat(150_000), "bad"), List.of(next(), next(), next()));
  }

  @Test
  void untriedValuesNeverBecomeGoodOnes() {
    put("compacted");
    Attempt overtaken = attempt();
    calls.begin(overtaken, 0, false);
    root.compact(put("bad"));
    calls.started(overtaken);
    assertEquals("bad", next());
    Attempt fallback = attempt();
    assertEquals("FALL_BACK", calls.begin(fallback, 0, true).verdict());
    calls.started(fallback);
    assertEquals(List.of("bad", "good"), List.of(next(), next()));
  }

  @Test
  void aNeighborThatRespondsHasNotFailed() {
    put("new");
    Attempt first = attempt();
    Attempt second = attempt();
    calls.begin(first, 0, false);
    Advice wait = calls.begin(second, 0, false);
    assertEquals("WAIT", wait.verdict());
    calls.starting(first);
    assertEquals("TRY_CURRENT", calls.begin(second, wait.round(), true).verdict());
  }

  @Test
  void aStartWithKnownValuesWritesNothing() {
    long before = root.put("other", "").revision();
    assertEquals("KNOWN_GOOD", calls.begin(attempt(), 0, false).verdict());
    assertEquals(before + 1, root.put("other", "").revision());
  }

  @Test
  void onlyInstancesOfTheEnvironmentTakePart() {
    StartCalls dev = user("dev", ApplicationGrant.Kind.INSTANCE, "dev");
    StartCalls viewer = user("viewer", ApplicationGrant.Kind.VIEWER, "prod");
    teams.add("records", "holdfast/");
    Connection records = teams.as("records");
    for (StartCalls other : List.of(dev, viewer, records.unwrap(StartCalls.class))) {
      assertRefused("permission", () -> other.begin(attempt(), 0, true));
    }
    assertTrue(text(root).contains("good"));
    assertEquals("", text(records));
    assertRefused("reserved", () -> records.put(StartScope.VALUES + "own", ""));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void purgedValuesNeverReturn(boolean shared) {
    put("leaked");
    succeed();
    put("leaked too");
    Attempt slow = attempt();
    calls.begin(slow, 0, false);
    long before = put("bad");
    teams.root().history().purge("config/", "unrelated");
    assertTrue(text(root).contains("leaked"));
    assertTrue(
        teams
                .root()
                .history()
                .purge("config/", shared ? "application" : application, false)
                .compactedRevision()
            > before);
    calls.started(slow);
    assertEquals(List.of("bad", "bad"), List.of(next(), next()));
    assertFalse(text(root).contains("leaked"));
  }

  @Test
  void oldVersionsGoButNotForThoseThatNeverStart() {
    for (int number = 2; number < 20; number++) {
      version = Integer.toString(number);
      if (number <= 6) {
        succeed();
      } else {
        next();
      }
    }
    String scope = new StartScope("", "config/", application, List.of("prod"), List.of()).name();
    assertEquals(10, root.range(KeyRange.prefix(StartScope.RECORDS + scope)).keyValues().size());
    assertEquals(5, root.range(KeyRange.prefix(StartScope.VALUES + scope)).keyValues().size());
    put("bad");
    version = "1";
    assertEquals(List.of("bad", "bad"), List.of(next(), next()));
    version = "2";
    assertEquals(List.of("bad", "good"), List.of(next(), next()));
  }

  @Test
  void aFallbackIsShownUntilTheCurrentValuesStart() {
    put("bad");
    calls.fellBack(attempt(), List.of("size"));
    assertTrue(metrics().contains("holdfast_start_fallback"), metrics());
    assertTrue(metrics().contains("size"), metrics());
    succeed();
    calls.fellBack(attempt(), List.of("size"));
    assertFalse(metrics().contains("size"), metrics());
  }

  @Test
  void aFallbackIsShownWhileItsInstanceRuns() {
    put("new");
    calls.fellBack(attempt(), List.of("secret"));
    String key = "holdfast/instances/" + application + "/@prod@1";
    root.put(
        key,
        """
    {"instance": "pod-7", "startFallback": ["secret"], "prefixes":
    ["config/%1$s,prod/", "config/%1$s/", "config/application,prod/", "config/application/"]}
    """
            .formatted(application));
    succeed();
    assertTrue(metrics().contains("pod-7") && metrics().contains("secret"), metrics());
    root.delete(key);
    assertFalse(metrics().contains("secret"), metrics());
  }

  @Test
  void aRollbackToValuesThatHaveStartedIsNotUndone() {
    put("harmful");
    succeed();
    put("good");
    assertEquals(List.of("good", "good"), List.of(next(), next()));
  }

  @Test
  void anInstanceConfirmsOnlyTheCurrentValues() {
    long rolledOut = put("rolled out");
    calls.confirm(attempt(), rolledOut, true);
    long bad = put("bad");
    calls.confirm(attempt(), rolledOut, true);
    assertEquals(List.of("bad", "rolled out"), List.of(next(), next()));
    put("later");
    calls.confirm(attempt(), bad, true);
    assertEquals(List.of("later", "later"), List.of(next(), next()));
  }

  @Test
  void aRecordInTheFirstFormatStillGivesAFallback() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.writeByte(1);
    out.writeUTF("good");
    out.writeLong(0);
    out.writeInt(1);
    out.writeLong(7);
    out.writeUTF(StartValues.NONE.fingerprint());
    out.writeLong(5);
    out.writeLong(0);
    StartRecord record =
        StartRecord.read(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
    assertEquals("good", record.good());
    assertEquals(
        StartRecord.Verdict.FALL_BACK, record.begin(8, StartValues.NONE, 0, true).verdict());
  }

  @Test
  void itWorksInAFullStoreAndUnderANamespace(@TempDir Path other) throws Exception {
    try (SchemaStore store = new SchemaStore(other);
        Connection team =
            Drivers.connect("etcd://" + store.endpoint() + "/team/?requestTimeout=1m")) {
      String key = "config/" + application + "/size";
      calls = team.unwrap(StartCalls.class);
      team.put(key, "good");
      succeed();
      team.put(key, "bad");
      MaintenanceGrpc.newBlockingStub(store.member().channel())
          .alarm(
              AlarmRequest.newBuilder()
                  .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                  .setAlarm(AlarmType.NOSPACE)
                  .setMemberID(1)
                  .build());
      assertRefused("space", () -> team.put(key, "fixed"));
      assertEquals(List.of("bad", "good"), List.of(next(), next()));
      assertEquals(Bytes.utf8(key), calls.begin(attempt(), 0, true).keys().get(0).key());
    }
  }

  private static String metrics() {
    MetricFamilies families = new MetricFamilies();
    teams.extensions().get(RolloutUseCases.class).starts().addTo(families);
    return families.list().toString();
  }

  private static String text(Connection reader) {
    return reader.range(KeyRange.prefix(StartScope.PREFIX)).keyValues().stream()
        .map(pair -> pair.value().asUtf8())
        .collect(Collectors.joining());
  }

  private StartCalls user(String name, ApplicationGrant.Kind kind, String profile) {
    teams.add(name);
    new ApplicationGrant(kind, "config/", application, List.of(profile))
        .permissions()
        .forEach(
            (prefix, access) ->
                teams
                    .root()
                    .roles()
                    .grantPermission(
                        name,
                        new Permission(
                            Permission.Kind.valueOf(access.name()), KeyRange.prefix(prefix))));
    return teams.as(name).unwrap(StartCalls.class);
  }

  private long put(String value) {
    return root.put("config/" + application + ",prod/size", value).revision();
  }

  private Attempt attempt() {
    return new Attempt(
        "config/", application, List.of("prod"), version, IDS.incrementAndGet(), "", List.of());
  }

  private void succeed() {
    Attempt attempt = attempt();
    assertEquals("TRY_CURRENT", calls.begin(attempt, 0, false).verdict());
    calls.started(attempt);
  }

  /** Returns the value that an attempt gets, which is then never heard of again. */
  private String next() {
    return calls.begin(attempt(), 0, true).keys().get(0).value().asUtf8();
  }
}
