package io.holdfast.server.configuration.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.api.holdfastpb.ActivityEntry;
import io.holdfast.api.holdfastpb.ActivityGrpc;
import io.holdfast.api.holdfastpb.ActivityRequest;
import io.holdfast.api.holdfastpb.ActivityResponse;
import io.holdfast.api.holdfastpb.ActivityUndo;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Lease;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.internal.ProtocolCalls;
import io.holdfast.driver.rollout.ApprovalRule;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.server.cli.AdministrationCommands;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.text.ShellWords;
import io.holdfast.server.configuration.check.SchemaStore;
import io.holdfast.server.grpc.LiveMember;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import picocli.CommandLine;

/** The activity list of one secured member. Each test has a team with a prefix, and its own day. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
@Isolated("it replaces System.out")
class ActivityTest {
  private static final Plan WAITING = new Plan("1", Duration.ZERO, Duration.ofHours(1));
  private static final AtomicLong CLOCK =
      new AtomicLong(Instant.parse("2030-01-01T00:00:00Z").toEpochMilli());

  private static SchemaStore store;
  private static Connection root;
  private static int teams;

  private String user;
  private String prefix;
  private Instant noon;
  private Connection team;
  private Rollouts rollouts;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    store = new SchemaStore(LiveMember.startWithClock(directory, CLOCK::get));
    Administration open = Administration.of(store.connection());
    open.users().add("root", "root".toCharArray());
    open.roles().add("root");
    open.users().grantRole("root", "root");
    open.users().enableAuthentication();
    root = store.connect("root", "");
  }

  @AfterAll
  static void stop() throws Exception {
    root.close();
    store.close();
  }

  @BeforeEach
  void addTeam() {
    teams++;
    user = "team" + teams;
    prefix = user + "/config/";
    noon = Instant.parse("2030-01-01T12:00:00Z").plus(Duration.ofDays(teams));
    at(0);
    team = addUser(user, Permission.readWrite(KeyRange.prefix(prefix)));
    rollouts = Administration.of(team).rollouts();
  }

  @AfterEach
  void disconnect() {
    team.close();
  }

  @Test
  void aTeamSeesWhatChangedInTheLastHourInAllItsApplications() {
    put("shop/workers", "4");
    at(90);
    try (Connection explaining = store.connect(user, "&message=Timeouts")) {
      explaining.put(prefix + "billing/retries", "5");
    }
    at(100);
    publish("more-workers", "shop,prod/workers", "8");
    root.put("other/config/rival/size", "1");
    at(120);

    String text = run("activity", "--since=1h");
    assertInOrder(
        text,
        time(100) + "  " + prefix + "shop,prod  rollout more-workers completed  by " + user,
        "\"Because of more-workers\"",
        "~ workers: 4 -> 8",
        "undo: holdfast rollout revert more-workers@",
        time(90) + "  " + prefix + "billing  change  by " + user,
        "\"Timeouts\"",
        "+ retries: 5",
        "undo: holdfast config rollback billing ");
    assertOmits(text, "+ workers: 4", "rival", "warning");
    assertInOrder(
        run("activity", "--since=" + time(0).replace("12:00:00Z", "13:00+01:00"), "--until=1h"),
        time(0).replace("12:00:00Z", "13:00:00+01:00"),
        "+ workers: 4");
    assertInOrder(run("activity", "--since=03:10"), "exit 2", "03:10 has no time zone");
    assertInOrder(run("activity", "--since=1h", "--until=2h"), "exit", "ends before it starts");
    assertInOrder(run("activity", "--limit=1", "-w", "json"), "\"revert\"", "\"more\":true");
  }

  @Test
  void thePrintedCommandsUndoOnlyTheirEntries() {
    put("shop/workers", "4");
    publish("more-workers", "shop/workers", "8");
    team.txn(TxnRequest.of(putOf("it's/a", "1"), putOf("it's/b", "1")));
    put("it's/b", "2");
    put("it's/c", "3");

    List<String> commands =
        run("activity").lines().filter(line -> line.startsWith("  undo: ")).toList();
    assertEquals(4, commands.size(), commands::toString);
    assertInOrder(runPrinted(commands.get(2)), "- a: 1", "not restored: " + prefix + "it's/b");
    runPrinted(commands.get(3));

    assertEquals(
        List.of("4", "absent", "2", "3"),
        Stream.of("shop/workers", "it's/a", "it's/b", "it's/c").map(this::value).toList());
    assertInOrder(
        run("activity"),
        "rollout revert-more-workers completed",
        "\"Undo revision ",
        "no undo: later changes have replaced its values",
        "rollout more-workers completed",
        "no undo: its keys have their earlier values again");
  }

  @Test
  void aRolloutIsListedWhileItRunsAndAfterItWasRolledBack() {
    report("till", "");
    draft("canary", "till/size", "2");
    assertEquals(List.of(), list(team, since("")).getEntriesList());
    rollouts.start("canary", WAITING);
    at(30);

    String running = run("activity", "--since=5m");
    assertInOrder(running, "rollout canary running", "keys: " + prefix + "till/size");
    runPrinted(running.lines().filter(line -> line.contains("undo:")).findFirst().orElseThrow());
    at(60);

    assertInOrder(
        run("activity", "--since=50m", "--until=40m"),
        time(30) + "  " + prefix + "till  rollout canary rolled back",
        "started " + time(0),
        "reason: aborted by " + user,
        "no undo: it was rolled back");
    assertEquals(0, list(team, since("20m")).getEntriesCount());
  }

  @Test
  void aRolloutNeedsItsRestartEvenAfterALaterOne() {
    report("yard", "'revision':1000000,");
    publish("slow", "yard/a", "1");
    report("yard", "'revision':1000000,'restartRequired':['a'],");
    at(1);
    publish("later", "yard/b", "1");
    assertInOrder(run("activity"), "rollout later", "rollout slow completed", "(restart required)");
  }

  @Test
  void aRestartIsListedWithItsReason() {
    publish("manual", "depot/a", "1");
    report("depot", "'revision':1000000,'restart':{},'restartRequired':['a'],");
    assertInOrder(run("activity"), "rollout manual completed", "(restart required)");
    String place = "--prefix=" + prefix;
    assertOmits(
        run("rollout", "restart", "--application=depot", place, "--allow-downtime", "-m", "Stuck"),
        "exit ");

    assertInOrder(
        run("activity"),
        time(0) + "  " + prefix + "depot  restart  by " + user + "  (restarting)",
        "\"Stuck\"",
        "no undo: a restart changes no value");
  }

  @Test
  void aSkippedApprovalIsMarked() {
    Administration.of(root)
        .rollouts()
        .requireApproval(new ApprovalRule(prefix + "shop,prod/", Optional.empty()));
    draft("urgent", "shop,prod/size", "2");
    try (Connection urgent = store.connect("root", "&emergency=true&message=Outage")) {
      Administration.of(urgent).rollouts().start("urgent", Plan.AT_ONCE);
      urgent.put(prefix + "shop,prod/limit", "3");
      urgent.put(prefix + "shop,dev/limit", "4");
    }

    assertEquals(
        List.of("", "root", "root"),
        list(team, since("")).getEntriesList().stream()
            .map(entry -> entry.getApprovalSkipped().getUser())
            .toList());
    assertInOrder(run("activity"), "change  by root  APPROVAL SKIPPED", "\"Outage\"");
  }

  @Test
  void anEntrySaysWhyItHasNoUndo() {
    put("shop/size", "1");
    try (Lease lease = team.lease(Duration.ofMinutes(5), (lost, cause) -> {})) {
      team.put(putOf("shop/leader", "a").withLease(lease.id()));
    }
    publish("deleted", "shop/limit", "1");
    rollouts.delete("deleted");
    publish("kept", "shop/pool", "1");

    assertEquals(
        List.of("REVERT", "ROLLBACK", "keys with a lease", "keys with a lease", "ROLLBACK"),
        undos(team));
    try (Connection viewer =
        addUser(user + "-viewer", new Permission(Permission.Kind.READ, KeyRange.prefix(prefix)))) {
      assertEquals(
          List.of(
              "you may not write",
              "you may not write",
              "keys with a lease",
              "keys with a lease",
              "you may not write"),
          undos(viewer));
    }
    put("till/", "");
    assertInOrder(run("activity", "--limit=1"), "no undo: it only created");
  }

  private static List<String> undos(Connection as) {
    return list(as, since("")).getEntriesList().stream()
        .map(ActivityEntry::getUndo)
        .map(
            undo ->
                undo.getKind() == ActivityUndo.Kind.NONE
                    ? undo.getNote().substring(0, "you may not write".length())
                    : undo.getKind().name())
        .toList();
  }

  @Test
  void secretsAreMaskedAndDeclarationsAreListed() {
    put("shop/db.password", "hunter2");
    put("shop/pin", "4711");
    assertInOrder(run("activity"), "+ pin: 4711", "+ db.password: ***", "add --reveal");
    assertOmits(run("schema", "secrets", prefix + "shop/", "pin", "--user=root:root"), "exit");

    String masked = run("activity");
    assertInOrder(masked, "pin is declared secret", "no undo: a declaration", "+ pin: ***");
    assertOmits(masked + run("activity", "-w", "json"), "hunter2", "4711");
    assertInOrder(run("activity", "--reveal"), "4711", "hunter2");
  }

  @Test
  void otherTeamsAndUnreadableProfilesChangeNoResponse() {
    put("shop/size", "1");
    put("shop,dev/size", "2");
    try (Connection developer =
        addUser(
            user + "-dev",
            Permission.readWrite(KeyRange.prefix(prefix + "shop/")),
            Permission.readWrite(KeyRange.prefix(prefix + "shop,dev/")))) {
      List<ActivityResponse> before = pages(developer, since("1h").setLimit(1));
      assertEquals(2, before.size());

      put("shop,prod/size", "3");
      for (int number = 0; number < 21; number++) {
        publish("prod-" + number, "shop,prod/size", "1" + number);
      }
      put("rival/size", "1");
      Administration.of(root).history().purge(prefix, "rival", true);

      assertEquals(2, list(team, since("1h")).getGapsCount());
      assertEquals(before, pages(developer, since("1h").setLimit(1)));
    }
  }

  @Test
  void aNewTenantSeesNothingOfThePreviousOne() {
    put("shop/owner", "first");
    publish("earlier", "shop/size", "1");
    run(
        "tenant",
        "set",
        user,
        "--prefix=" + prefix,
        "--owner=" + user + "-next",
        "--user=root:root");
    Administration.of(root).users().add("successor", "successor".toCharArray());
    Administration.of(root).users().grantRole("successor", user + "-next");

    try (Connection successor = store.connect("successor", "")) {
      assertEquals(List.of(), list(successor, since("")).getEntriesList());
    }
    assertEquals(2, list(team, since("")).getEntriesCount());
  }

  @Test
  void itSaysWhenTheHistoryDoesNotReachBackFarEnough() {
    put("shop/size", "1");
    put("till/size", "1");
    Administration.of(root).history().purge(prefix, "shop", true);
    at(60);
    put("shop/size", "2");
    at(90);

    assertInOrder(
        run("activity", "--since=2h"),
        "warning: the history does not reach back to " + time(-30),
        "that of " + prefix + "shop/ starts at " + time(60));
    assertInOrder(run("activity"), "warning: earlier changes are no longer in the history");
    assertOmits(run("activity", "--since=80m"), "warning");
  }

  /** The clock also goes back, and some revisions change two applications or no value. */
  @Test
  void pagesOfAnySizeHaveEachEntryOfAPeriodOnce() {
    record Written(long revision, String application, int minute) {}
    Random random = new Random(104);
    List<Written> all = new ArrayList<>();
    for (int number = 0; number < 40; number++) {
      int minute = 5 * number - random.nextInt(30);
      at(minute);
      List<String> names =
          random.ints(1 + random.nextInt(2), 0, 6).distinct().mapToObj(one -> "app" + one).toList();
      String value = Integer.toString(number);
      TxnRequest write =
          TxnRequest.of(
              names.stream().map(name -> putOf(name + "/size", value)).toArray(Operation[]::new));
      long revision = team.txn(write).revision();
      names.forEach(name -> all.add(new Written(revision, name, minute)));
      if (random.nextInt(3) == 0) {
        team.txn(write);
      }
    }
    all.sort(
        Comparator.comparing(Written::revision).reversed().thenComparing(Written::application));

    for (int round = 0; round < 8; round++) {
      int from = random.nextInt(180) - 30;
      int to = from + random.nextInt(120);
      ActivityRequest.Builder request =
          since(time(from)).setUntil(time(to)).setLimit(1 + random.nextInt(8));
      assertEquals(
          all.stream()
              .filter(one -> one.minute >= from && one.minute <= to)
              .map(one -> one.revision + " " + one.application)
              .toList(),
          pages(team, request).stream()
              .flatMap(page -> page.getEntriesList().stream())
              .map(one -> one.getDetails().getRevision() + " " + one.getApplication())
              .toList(),
          request::toString);
    }
  }

  @Test
  void aLaterChangeFromASlowClockHidesNoEntry() {
    put("shop/a", "1");
    at(-50);
    put("shop/b", "1");
    at(1);

    assertInOrder(run("activity", "--since=5m"), "+ a: 1");
  }

  @Test
  void aDurationDoesNotMoveBetweenPages() {
    put("shop/a", "1");
    put("shop/b", "1");
    String token = list(team, since("5m").setLimit(1)).getNextPageToken();
    at(60);

    assertEquals(1, list(team, since("5m").setPageToken(token)).getEntriesCount());
    String refusal =
        assertThrows(HoldfastException.class, () -> list(team, since("").setPageToken("1.2")))
            .getMessage();
    assertInOrder(refusal, "invalid page token");
  }

  @Test
  void aLargeChangeIsShortened() {
    team.txn(
        TxnRequest.of(
            IntStream.range(0, 50)
                .mapToObj(number -> putOf("shop/key" + number, "1"))
                .toArray(Operation[]::new)));

    String text = run("activity");
    assertEquals(20, text.lines().filter(line -> line.contains("+ key")).count(), text);
    assertInOrder(text, "and 30 more");
  }

  private static Connection addUser(String name, Permission... permissions) {
    Administration admin = Administration.of(root);
    admin.users().add(name, name.toCharArray());
    admin.roles().add(name);
    Stream.of(permissions).forEach(one -> admin.roles().grantPermission(name, one));
    admin.users().grantRole(name, name);
    return store.connect(name, "");
  }

  /** Reports an instance, with further fields that each end with a comma. */
  private void report(String application, String fields) {
    String report = "{'format':1,'id':'a1'," + fields + "'prefixes':['%s'],'rollouts':[]}";
    root.put(
        "holdfast/instances/" + application + "/a1",
        report.formatted(prefix + application + "/").replace('\'', '"'));
  }

  private void at(int minutesAfterNoon) {
    CLOCK.set(Instant.parse(time(minutesAfterNoon)).toEpochMilli());
  }

  private String time(int minutesAfterNoon) {
    return noon.plus(Duration.ofMinutes(minutesAfterNoon)).toString();
  }

  private PutRequest putOf(String key, String value) {
    return PutRequest.of(prefix + key, value);
  }

  private void put(String key, String value) {
    team.put(putOf(key, value));
  }

  private String value(String key) {
    return team.get(Bytes.utf8(prefix + key)).map(pair -> pair.value().toString()).orElse("absent");
  }

  private void draft(String name, String key, String value) {
    String target = prefix + key.replaceFirst("[,/].*", "/");
    rollouts.create(
        Draft.of(name, target, "Because of " + name, KeyChange.put(prefix + key, value)));
  }

  private void publish(String name, String key, String value) {
    draft(name, key, value);
    rollouts.start(name, Plan.AT_ONCE);
  }

  private static ActivityRequest.Builder since(String time) {
    return ActivityRequest.newBuilder().setSince(time);
  }

  private static ActivityResponse list(Connection as, ActivityRequest.Builder request) {
    return as.unwrap(ProtocolCalls.class)
        .read("activity.list", ActivityGrpc.getListMethod(), request.build());
  }

  /** All pages, without the store's revision. */
  private static List<ActivityResponse> pages(Connection as, ActivityRequest.Builder first) {
    List<ActivityResponse> pages = new ArrayList<>();
    ActivityRequest.Builder request = first.clone();
    do {
      ActivityResponse page = list(as, request);
      assertTrue(page.getEntriesCount() <= request.getLimit());
      pages.add(page.toBuilder().clearHeader().build());
      request.setPageToken(page.getNextPageToken());
    } while (!request.getPageToken().isEmpty());
    return pages;
  }

  /** Runs the command of a line that starts with {@code undo: holdfast}. */
  private String runPrinted(String line) {
    List<String> words = ShellWords.of(line.replace("'\\''", "'\"'\"'"));
    String text = run(words.get(2), words.subList(3, words.size()).toArray(String[]::new));
    assertFalse(text.startsWith("exit"), text);
    return text;
  }

  /** Returns both outputs, after the exit code if that is not 0. */
  private String run(String command, String... arguments) {
    List<String> words = new ArrayList<>(List.of(arguments));
    if (words.stream().noneMatch(word -> word.startsWith("--user="))) {
      words.add("--user=" + user + ":" + user);
    }
    words.addAll(
        List.of("--endpoints=" + store.endpoint(), "--dial-timeout=60s", "--command-timeout=60s"));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    StringWriter err = new StringWriter();
    PrintStream original = System.out;
    System.setOut(new PrintStream(out, true, UTF_8));
    try {
      int exit =
          new CommandLine(AdministrationCommands.all().get(command).get())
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
      return (exit == 0 ? "" : "exit " + exit + "\n") + out.toString(UTF_8) + err;
    } finally {
      System.setOut(original);
    }
  }

  private static void assertInOrder(String text, String... parts) {
    int from = 0;
    for (String part : parts) {
      int found = text.indexOf(part, from);
      assertTrue(found >= 0, part + " is missing or out of order in:\n" + text);
      from = found + part.length();
    }
  }

  private static void assertOmits(String text, String... parts) {
    Stream.of(parts).forEach(part -> assertFalse(text.contains(part), part + " in:\n" + text));
  }
}
