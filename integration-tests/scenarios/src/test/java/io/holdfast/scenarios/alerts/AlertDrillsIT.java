package io.holdfast.scenarios.alerts;

import static io.holdfast.scenarios.alerts.DrillSite.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.ApprovalRule;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.driver.shared.internal.StartCalls;
import io.holdfast.harness.Authority;
import io.holdfast.harness.MemberProcess;
import io.holdfast.harness.fault.Link;
import io.holdfast.harness.fault.LoopDisk;
import io.holdfast.harness.fault.Needs;
import io.holdfast.harness.fault.Strace;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Brings the condition of each alert about, sees Prometheus fire it and the runbook's diagnosis
 * name the cause, and ends it by the runbook. docs/operate/monitor.md says how to run those tagged
 * soak.
 */
@Tag("process")
@Tag("monitoring-and-frameworks")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class AlertDrillsIT {
  private static final String USED_BYTES = "etcd_mvcc_db_total_size_in_use_in_bytes";
  private static final byte[] GRPC_GREETING =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(StandardCharsets.US_ASCII);

  @TempDir private static Path directory;
  private static DrillSite site;

  private final Set<String> fired = new HashSet<>();
  private Set<String> drilled;

  @BeforeAll
  static void open() throws IOException {
    site = new DrillSite(directory);
    assumeTrue(Needs.programs("prometheus", "openssl", "curl") && LoopDisk.isUsable());
    site.open();
  }

  @AfterAll
  static void close() {
    site.close();
  }

  @BeforeEach
  void theAlertsAreQuiet(TestInfo test) {
    // A drill that failed half way must not fail those after it.
    site.cluster().members().stream()
        .filter(member -> !member.isAlive())
        .forEach(MemberProcess::start);
    drilled = Set.of(test.getTestMethod().orElseThrow().getAnnotation(Drill.class).value());
    awaitQuiet();
  }

  @AfterEach
  void theyHaveFiredAndEnd() {
    assertEquals(drilled, fired);
    awaitQuiet();
    System.out.println("fired and ended: " + drilled);
  }

  @Drill({"HoldfastMemberDown", "HoldfastNoQuorum"})
  void membersDie() throws IOException {
    MemberProcess second = site.cluster().member(1);
    MemberProcess third = site.cluster().member(2);
    site.await(
        () -> site.prometheus().finds("count(etcd_network_known_peers) == 3 * 2"),
        "each member names the two others, by which the rules count pods that are gone");
    second.kill();
    fires("HoldfastMemberDown", second, "ports: free");
    third.kill();
    fires("HoldfastNoQuorum", third, "member: not running");
    second.start().awaitReady(PATIENCE);
    site.await(() -> !site.prometheus().fires("HoldfastNoQuorum"), "two of three are enough");
    third.start().awaitReady(PATIENCE);
  }

  @Drill({"HoldfastAlarm", "HoldfastFillsUp"})
  void theQuotaIsExceeded() throws IOException {
    assertThrows(HoldfastException.class, () -> fillQuota(2));
    fires("HoldfastFillsUp", site.first(), USED_BYTES + " \\d{7}");
    fires("HoldfastAlarm", site.first(), "alarm:NOSPACE").mitigate(site.shellAt(site.first()));
  }

  @Drill("HoldfastCertificateExpires")
  void aCertificateHasAWeekLeft() throws IOException {
    site.certificate("member", 7);
    Runbook runbook =
        fires("HoldfastCertificateExpires", site.first(), "note +certificates: .*member.pem");
    Authority.Identity renewed = site.certificate("renewed", 90);
    Map<String, String> shell = site.shellAt(site.first());
    shell.put("NEW_CERTIFICATE", renewed.certificate().toString());
    shell.put("NEW_KEY", renewed.key().toString());
    runbook.mitigate(shell);
  }

  @Drill("HoldfastStartFallback")
  void anInstanceFallsBackToTheLastGoodStart() throws IOException {
    StartCalls starts = site.store().unwrap(StartCalls.class);
    StartCalls.Attempt attempt =
        new StartCalls.Attempt("config/", "kiosk", List.of(), "1", 1, "", List.of());
    starts.begin(attempt, 0, false);
    starts.started(attempt);
    site.store().put("config/kiosk/workers", "many");
    starts.fellBack(attempt, List.of("workers"));
    fires("HoldfastStartFallback", site.first(), "workers");
    site.store().delete("config/kiosk/workers");
    starts.begin(attempt, 0, false);
  }

  @Drill("HoldfastApprovalPending")
  void aDraftWaitsForApproval() throws IOException {
    // Setting a rule requires authentication, which the other drills do without.
    Administration open = Administration.of(site.store());
    open.users().add("root", "root".toCharArray());
    open.roles().add("root");
    open.users().grantRole("root", "root");
    open.users().enableAuthentication();
    Properties password = new Properties();
    password.setProperty("password", "root");
    try (Connection root = Drivers.connect("etcd://root@" + site.first().endpoint(), password)) {
      Administration.of(root)
          .rollouts()
          .requireApproval(new ApprovalRule("config/till/", Optional.empty()));
      Administration.of(root).users().disableAuthentication();
    }
    open.rollouts()
        .create(Draft.of("larger-pool", "config/till/", "", KeyChange.put("config/till/a", "1")));
    fires("HoldfastApprovalPending", site.first(), "larger-pool");
    site.await(
        () ->
            site.prometheus()
                .finds("count(holdfast_drafts_awaiting_approval{prefix='config/till/'} == 1) == 3"),
        "each member counts the draft once");
    open.rollouts().delete("larger-pool");
    open.rollouts().removeApproval("config/till/");
  }

  @Tag("soak")
  @Drill("HoldfastRolloutRolledBack")
  void aChosenInstanceStaysSilent() throws IOException {
    site.store()
        .put(
            "holdfast/instances/shop/1",
            "{\"id\":\"1\",\"instance\":\"shop-1\",\"prefixes\":[\"config/shop/\"]}");
    Rollouts rollouts = Administration.of(site.store()).rollouts();
    rollouts.create(Draft.of("drill", "config/shop/", "", KeyChange.put("config/shop/a", "1")));
    rollouts.start("drill", new Plan("1", Duration.ZERO, Duration.ofSeconds(1)));
    fires("HoldfastRolloutRolledBack", site.first(), "no report within 1 s from shop-1");
  }

  @Tag("soak")
  @Drill("HoldfastQuotaUsed")
  void theQuotaIsNearlyUsed() throws IOException {
    fillQuota(0.951);
    fires("HoldfastQuotaUsed", site.first(), USED_BYTES + " \\d{7}")
        .mitigate(site.shellAt(site.first()));
  }

  @Tag("soak")
  @Drill("HoldfastGrowsFast")
  void anApplicationWritesFarTooMuch() throws IOException {
    site.await(
        () -> site.prometheus().finds("max(max_over_time(" + USED_BYTES + "[20s])) < 1e6"),
        "what other drills wrote is out of the trend");
    fillQuota(0.8);
    fires("HoldfastGrowsFast", site.first(), USED_BYTES + " \\d{7}")
        .mitigate(site.shellAt(site.first()));
  }

  @Tag("soak")
  @Drill({"HoldfastNoLeader", "HoldfastCallsFail", "HoldfastProposalsFail"})
  void theNetworkBetweenMembersFails() throws IOException {
    site.links().forEach(Link::cut);
    try {
      fires("HoldfastNoLeader", site.first(), "WRONG member m1: .* is unreachable");
      fires("HoldfastCallsFail", site.first(), "Unavailable");
      fires("HoldfastProposalsFail", site.first(), "etcd_server_has_leader 0");
    } finally {
      site.links().forEach(Link::connect);
    }
  }

  @Tag("soak")
  @Drill({"HoldfastNetworkSlow", "HoldfastCallsSlow"})
  void theNetworkBetweenMembersIsSlow() throws IOException {
    site.links().forEach(link -> link.delay(Duration.ofMillis(150)));
    try {
      fires("HoldfastNetworkSlow", site.first(), "m1.*:" + site.links().get(1).port());
      fires("HoldfastCallsSlow", site.first(), "round_trip_time_seconds_sum");
    } finally {
      site.links().forEach(link -> link.delay(Duration.ZERO));
    }
  }

  @Tag("soak")
  @Drill("HoldfastDiskSlow")
  void syncsAreSlow() throws IOException {
    MemberProcess member = site.cluster().member(1);
    try (Strace slow =
        Strace.attach(
            member.pid(), "fdatasync,fsync", "delay_enter=600000", directory.resolve("trace"))) {
      fires("HoldfastDiskSlow", member, "wal_fsync_duration_seconds_sum");
      assertFalse(slow.lines().isEmpty());
    }
  }

  @Tag("soak")
  @Drill("HoldfastDiskFull")
  void somethingElseFillsTheDiskOfTheData() throws IOException {
    long left = 2 * (long) site.first().metric("holdfast_disk_watermark_bytes");
    long free = Files.getFileStore(site.dataDisk()).getUsableSpace();
    Path stranger =
        Files.write(site.dataDisk().resolve("stranger.log"), new byte[(int) (free - left)]);
    try {
      fires("HoldfastDiskFull", site.first(), "stranger.log")
          .mitigate(shellWith("UNWANTED", stranger));
      site.await(() -> !site.prometheus().fires("HoldfastDiskFull"), "there is room again");
    } finally {
      Files.deleteIfExists(stranger);
    }
  }

  @Tag("soak")
  @Drill({"HoldfastAuditIncomplete", "HoldfastBackupOld"})
  void theDiskOfAuditAndBackupsIsFull() throws IOException {
    Path stranger = site.sideDisk().resolve("stranger.log");
    assertThrows(IOException.class, () -> Files.write(stranger, new byte[32 << 20]));
    try {
      Runbook audit = fires("HoldfastAuditIncomplete", site.first(), "(99|100)%");
      savesABackup(
          fires("HoldfastBackupOld", site.first(), "holdfast_backup_failures_total [1-9]"));
      audit.mitigate(shellWith("UNWANTED", stranger));
      assertFalse(Files.exists(stranger));
    } finally {
      Files.deleteIfExists(stranger);
    }
  }

  @Tag("soak")
  @Drill({"HoldfastArchiveBehind", "HoldfastRehearsalFails"})
  void theArchiveIsAway() throws IOException {
    Path archive = directory.resolve("archive");
    MemberProcess member = site.cluster().member(1);
    restart(
        member
            .withFlag("--archive=" + archive)
            .withFlag("--archive-interval=1s")
            .withFlag("--archive-rehearsal-interval=5s"));
    site.await(
        () -> member.metric("holdfast_archive_rehearsal_success_total") > 0, "a good rehearsal");
    awaitQuiet();
    Path away = directory.resolve("archive-away");
    // Paused, so that the member does not make the folder anew between the two steps.
    member.pause();
    Files.move(archive, away);
    Files.createFile(archive);
    member.resume();
    try {
      savesABackup(fires("HoldfastRehearsalFails", member, "rehearsal_failures_total [1-9]"));
      savesABackup(fires("HoldfastArchiveBehind", member, "archive_failures_total [1-9]"));
    } finally {
      member.pause();
      Files.delete(archive);
      Files.move(away, archive);
      member.resume();
    }
  }

  @Tag("soak")
  @Drill("HoldfastDamage")
  void bytesOfTheLogChange() throws IOException {
    MemberProcess member = site.cluster().member(2);
    member.terminate(PATIENCE);
    try (Stream<Path> files =
        Files.list(Path.of(member.flag("data-dir").orElseThrow(), "member", "wal"))) {
      Path segment =
          files.filter(file -> file.toString().endsWith(".wal")).sorted().findFirst().orElseThrow();
      byte[] content = Files.readAllBytes(segment);
      // Inverted, not filled: the bytes may be a value of other drills that is made of the filling.
      for (int at = 1000; at < 1600; at++) {
        content[at] = (byte) ~content[at];
      }
      Files.write(segment, content);
    }
    member.start().awaitReady(PATIENCE);
    Runbook runbook = fires("HoldfastDamage", member, "corrupt (file is|files are) quarantined");
    site.await(() -> member.metric("holdfast_member_repairing") == 0, "the member is repaired");
    runbook.mitigate(site.shellAt(member));
  }

  @Tag("soak")
  @Drill("HoldfastConnectionsRefused")
  void clientsUseUpTheFileDescriptors() throws IOException {
    MemberProcess member = site.cluster().member(2);
    restart(member.wrappedIn(List.of("prlimit", "--nofile=600")));
    awaitQuiet();
    List<Socket> clients = new ArrayList<>();
    try {
      connect(member, clients);
      fires("HoldfastConnectionsRefused", member, "process_max_fds 600");
      restart(member.wrappedIn(List.of()));
      connect(member, clients);
      site.await(() -> member.metric("process_open_fds") > 600, "as many clients are let in now");
    } finally {
      for (Socket client : clients) {
        client.close();
      }
    }
  }

  /** The last one, since it leaves the members with a long election timeout. */
  @Order(Integer.MAX_VALUE)
  @Tag("soak")
  @Drill("HoldfastLeaderChanges")
  void theLeadersMachineStallsAgainAndAgain() throws IOException {
    String alert = "HoldfastLeaderChanges";
    stallLeadersUntil(() -> site.prometheus().fires(alert));
    fires(alert, site.first(), "etcd_server_leader_changes_seen_total [1-9]");
    site.cluster()
        .members()
        .forEach(member -> restart(member.withFlag("--election-timeout=10000")));
    OptionalLong term = site.cluster().awaitLeader(PATIENCE).term();
    stallLeadersUntil(() -> !site.prometheus().fires(alert));
    assertEquals(
        term, site.cluster().awaitLeader(PATIENCE).term(), "the same stalls cause no election now");
  }

  /** Waits for the alert, then expects the pattern in what its diagnosis prints at the member. */
  private Runbook fires(String alert, MemberProcess member, String pattern) throws IOException {
    site.await(() -> site.prometheus().fires(alert), alert + " fires");
    fired.add(alert);
    Runbook runbook = new Runbook(alert);
    String diagnosis = runbook.diagnose(site.shellAt(member));
    assertTrue(
        Pattern.compile(pattern).matcher(diagnosis).find(),
        () -> runbook.path() + " does not show " + pattern + ":\n" + diagnosis);
    return runbook;
  }

  private static Map<String, String> shellWith(String variable, Path file) {
    Map<String, String> shell = site.shellAt(site.first());
    shell.put(variable, file.toString());
    return shell;
  }

  private static void savesABackup(Runbook runbook) throws IOException {
    Path backup = directory.resolve(runbook.alert() + ".db");
    runbook.mitigate(shellWith("BACKUP", backup));
    assertTrue(Files.size(backup) > 0);
  }

  private void awaitQuiet() {
    site.awaitWrites();
    drilled.forEach(
        alert -> site.await(() -> site.prometheus().isQuiet(alert), alert + " is quiet"));
  }

  private static void fillQuota(double share) {
    while (true) {
      double missing = share * DrillSite.QUOTA_BYTES - site.first().metric(USED_BYTES);
      if (missing <= 0) {
        return;
      }
      site.store()
          .put(
              DrillSite.UNWANTED + UUID.randomUUID(), "x".repeat((int) Math.min(missing, 200_000)));
    }
  }

  private static void restart(MemberProcess member) {
    member.terminate(PATIENCE);
    member.start().awaitReady(PATIENCE);
  }

  private static void connect(MemberProcess member, List<Socket> clients) throws IOException {
    URI address = URI.create("http://" + member.endpoint());
    for (int i = 0; i < 600; i++) {
      Socket client = new Socket(InetAddress.getLoopbackAddress(), address.getPort());
      clients.add(client);
      client.getOutputStream().write(GRPC_GREETING);
    }
  }

  private static void stallLeadersUntil(BooleanSupplier condition) {
    site.await(
        () -> {
          MemberProcess leader = site.cluster().awaitLeader(PATIENCE);
          leader.pause();
          assertFalse(leader.endsWithin(Duration.ofMillis(2500)));
          leader.resume();
          site.awaitWrites();
          return condition.getAsBoolean();
        },
        "the alert follows the changes of the leader");
  }
}
