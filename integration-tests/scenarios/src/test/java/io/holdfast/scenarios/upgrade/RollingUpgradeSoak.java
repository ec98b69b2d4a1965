package io.holdfast.scenarios.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Maintenance;
import io.holdfast.harness.Await;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Etcdctl;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.MemberProcess;
import io.holdfast.harness.Programs;
import io.holdfast.harness.Programs.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * docs/operations/upgrading.md under load: two members of an earlier commit go to today's program
 * and back, then all three go forward. Each leads once after each change. Features are requested
 * half way and at the end.
 */
@Tag("soak")
class RollingUpgradeSoak {
  private static final String RELEASES = "aa925a8,7829aab4";
  private static final String KEY_FLAG = "--encryption-key-file";
  private static final String LEVEL = "holdfast_cluster_feature_level";
  private static final int LATEST_LEVEL = 9;
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @TempDir private Path directory;

  static List<String> commits() {
    return List.of(System.getProperty("holdfast.upgrade.from", RELEASES).split(",", -1));
  }

  @ParameterizedTest
  @MethodSource("commits")
  void nothingIsLostForwardOrBack(String commit) throws IOException {
    String launcher = build(commit);
    String keys = KEY_FLAG + "=" + keyFile();
    // Encryption came with level 3, the last one before schemas.
    boolean levelThree = output(launcher, "server", "--help").contains(KEY_FLAG);
    List<String> earlier =
        levelThree ? List.of(launcher, "server", keys) : List.of(launcher, "server");
    List<String> today = List.of(Flavor.launcher().toString(), "server", keys);
    try (Cluster cluster =
        Cluster.prepare(
            Flavor.HOLDFAST,
            3,
            directory,
            "--snapshot-count=100",
            "--snapshot-catchup-entries=20",
            "--corrupt-check-time=3s",
            "--bcrypt-cost=4")) {
      cluster.members().forEach(member -> member.runBy(earlier));
      cluster.start();
      addUsersAndLease(cluster);
      try (Connection store = connect(cluster.endpoints(), "app");
          Ledger ledger = new Ledger(store)) {
        ledger.awaitWrites(1000);
        for (int index : List.of(0, 1)) {
          replace(cluster, cluster.member(index), today, ledger);
        }
        Features halfWay = new Features(cluster.member(0), "halfway");
        if (levelThree) {
          halfWay.assertAccepted();
        } else {
          halfWay.assertRefusedBecauseOf(cluster.member(2));
        }
        halfWay.assertSchemaIsRefusedBecauseOf(cluster.member(2));
        verifyAll(cluster, ledger);
        for (int index : List.of(1, 0)) {
          replace(cluster, cluster.member(index), earlier, ledger);
        }
        for (MemberProcess member : cluster.members()) {
          replace(cluster, member, today, ledger);
        }
        cluster.members().forEach(RollingUpgradeSoak::awaitLatestLevel);
        assertRollbackIsRefused(cluster, earlier);
        replace(cluster, cluster.member(0), today, ledger);
        Features upgraded = new Features(cluster.member(0), "upgraded");
        upgraded.assertAccepted();
        upgraded.setSchema();
        replace(cluster, cluster.member(1), today, ledger);
        cluster.members().forEach(upgraded::assertSchemaIsEnforcedBy);
        verifyAll(cluster, ledger);
      }
    }
  }

  private static String build(String commit) {
    Path script = Flavor.launcher().resolveSibling("integration-tests/build-commit.sh");
    Outcome built =
        Programs.run(List.of(script.toString(), commit), Map.of(), Duration.ofMinutes(20));
    assertEquals(0, built.exitCode(), built.err());
    return built.out().strip();
  }

  private Path keyFile() throws IOException {
    String key = output(Flavor.launcher().toString(), "encryption", "new-key");
    return Files.writeString(Files.createTempFile(directory, "keys", ""), key);
  }

  private static String output(String... command) {
    Outcome outcome = Programs.run(List.of(command), Flavor.HOLDFAST.environment(), PATIENCE);
    assertEquals(0, outcome.exitCode(), outcome.err());
    return outcome.out();
  }

  private static void awaitLatestLevel(MemberProcess member) {
    Await.until(
        () -> member.metric(LEVEL) == LATEST_LEVEL,
        PATIENCE,
        () -> member.name() + " is at feature level " + member.metric(LEVEL));
  }

  /** Leaves the first member running the earlier program, outside the cluster. */
  private static void assertRollbackIsRefused(Cluster cluster, List<String> earlier) {
    MemberProcess member = cluster.member(0);
    member.terminate(PATIENCE);
    member.runBy(earlier).start();
    String reason = "the cluster is at feature level " + LATEST_LEVEL + ": upgrade that member";
    Await.until(
        () -> member.log().contains(reason) && cluster.member(1).log().contains(reason),
        PATIENCE,
        cluster::logTails);
    member
        .log()
        .lines()
        .filter(line -> line.contains(reason))
        .limit(1)
        .forEach(System.out::println);
    Await.until(() -> member.metric("etcd_server_has_leader") == 0, PATIENCE, member::log);
  }

  private static void verifyAll(Cluster cluster, Ledger ledger) {
    ledger.awaitWrites(200);
    cluster.members().forEach(member -> verify(member, ledger));
    compareMembers(cluster);
  }

  private static void addUsersAndLease(Cluster cluster) {
    Etcdctl etcdctl = new Etcdctl(cluster.endpoints());
    String lease = etcdctl.run("lease", "grant", "3600").out().split(" ", -1)[1];
    for (String line :
        List.of(
            "put leased x --lease " + lease,
            "user add root:secret",
            "user grant-role root root",
            "user add app:secret",
            "role add app",
            "role grant-permission app --prefix=true readwrite " + Ledger.PREFIX,
            "user grant-role app app",
            "auth enable")) {
      Outcome outcome = etcdctl.run(line.split(" ", -1));
      assertEquals(0, outcome.exitCode(), outcome.err());
    }
  }

  private static void replace(
      Cluster cluster, MemberProcess member, List<String> program, Ledger ledger) {
    member.terminate(PATIENCE);
    // More than the others keep of their logs, so that snapshots pass between the versions too.
    ledger.awaitWrites(300);
    member.runBy(program).start().awaitReady(PATIENCE);
    assertFalse(member.log().matches("(?s).*(damaged| corrupt\\b).*"), member::log);
    verify(member, ledger);
    lead(cluster, member);
    ledger.awaitWrites(200);
    compareMembers(cluster);
    System.out.printf(
        "%s runs %s at feature level %.0f, %.0f snapshots installed: %s%n",
        member.name(),
        program.get(0),
        member.metric(LEVEL),
        member.metric("etcd_debugging_snap_installed_total"),
        ledger);
  }

  private static void verify(MemberProcess member, Ledger ledger) {
    try (Connection app = connect(member.endpoint(), "app");
        Connection root = connect(member.endpoint(), "root")) {
      ledger.verifyAt(app);
      KeyRange leased = KeyRange.single("leased");
      String refusal = assertThrows(HoldfastException.class, () -> app.range(leased)).getMessage();
      assertTrue(refusal.contains("permission denied"), refusal);
      long lease = root.range(leased).keyValues().get(0).leaseId();
      assertEquals(List.of(lease), Administration.of(root).leases().list());
    }
  }

  private static void lead(Cluster cluster, MemberProcess member) {
    try (Connection root = connect(cluster.endpoints(), "root")) {
      Administration administration = Administration.of(root);
      administration
          .members()
          .moveLeader(administration.maintenance().status(member.endpoint()).memberId());
    }
  }

  private static void compareMembers(Cluster cluster) {
    try (Connection root = connect(cluster.endpoints(), "root")) {
      Maintenance maintenance = Administration.of(root).maintenance();
      long revision =
          cluster.endpointList().stream()
              .mapToLong(endpoint -> maintenance.status(endpoint).revision())
              .min()
              .orElseThrow();
      assertEquals(
          1,
          cluster.endpointList().stream()
              .map(endpoint -> maintenance.hash(endpoint, revision).hash())
              .distinct()
              .count(),
          "different hashes");
      assertEquals(List.of(), maintenance.alarms(), cluster::logTails);
    }
  }

  private static Connection connect(String endpoints, String user) {
    Properties login = new Properties();
    login.setProperty("user", user);
    login.setProperty("password", "secret");
    return Drivers.connect("etcd://" + endpoints + "/?requestTimeout=30s", login);
  }
}
