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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The procedures of docs/operate/upgrade.md, with the real programs of earlier commits. */
@Tag("soak")
class RollingUpgradeSoak {
  private static final String RELEASE = System.getProperty("holdfast.upgrade.from", "88b57932");
  private static final String BELOW_THE_FLOOR = "afa2e2f5";
  private static final String LEVEL = "holdfast_cluster_feature_level";
  private static final int LATEST = 13;
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @TempDir private Path directory;

  /**
   * Under load, two members go to this build and back, and then all three go forward. Each leads
   * once after each change. Features are requested halfway and at the end.
   */
  @Test
  void nothingIsLostForwardOrBack() throws IOException {
    String keys = "--encryption-key-file=" + keyFile();
    List<String> released = List.of(build(RELEASE), "server", keys);
    List<String> today = List.of(Flavor.launcher().toString(), "server", keys);
    try (Cluster cluster = prepare(released)) {
      cluster.start();
      addUsersAndLease(cluster);
      try (Connection store = connect(cluster.endpoints(), "app");
          Ledger ledger = new Ledger(store)) {
        ledger.awaitWrites(1000);
        for (int index : List.of(0, 1)) {
          replace(cluster, cluster.member(index), today, ledger);
        }
        Features halfway = new Features(cluster.member(0), "halfway");
        halfway.request();
        cluster.members().forEach(halfway::assertInEffectOn);
        verifyAll(cluster, ledger);
        for (int index : List.of(1, 0)) {
          replace(cluster, cluster.member(index), released, ledger);
        }
        cluster.members().forEach(halfway::assertInEffectOn);
        for (MemberProcess member : cluster.members()) {
          replace(cluster, member, today, ledger);
        }
        cluster.members().forEach(halfway::assertInEffectOn);
        verifyAll(cluster, ledger);
      }
    }
  }

  @Test
  void changesThatWaitRunOrAreTemporaryGoOn() throws IOException {
    String keys = "--encryption-key-file=" + keyFile();
    String released = build(RELEASE);
    try (Cluster cluster = prepare(List.of(released, "server", keys))) {
      cluster.start();
      addUsersAndLease(cluster);
      OpenChanges changes = new OpenChanges(cluster.endpoints(), released);
      changes.begin();
      for (MemberProcess member : cluster.members()) {
        member.terminate(PATIENCE);
        member
            .runBy(List.of(Flavor.launcher().toString(), "server", keys))
            .start()
            .awaitReady(PATIENCE);
        lead(cluster, member);
      }
      changes.finish();
      compareMembers(cluster);
    }
  }

  @Test
  void anEarlierReleaseIsRefusedUntilAllMembersRestartTogether() throws IOException {
    String keys = "--encryption-key-file=" + keyFile();
    List<String> today = List.of(Flavor.launcher().toString(), "server", keys);
    try (Cluster cluster = prepare(List.of(build(BELOW_THE_FLOOR), "server", keys))) {
      cluster.start();
      addUsersAndLease(cluster);
      try (Connection store = connect(cluster.endpoints(), "app");
          Ledger ledger = new Ledger(store)) {
        ledger.awaitWrites(300);
        MemberProcess first = cluster.member(0);
        first.terminate(PATIENCE);
        first.runBy(today).start();
        Await.until(
            () -> first.log().contains("restart all members together"),
            PATIENCE,
            cluster::logTails);
        ledger.awaitWrites(300);
        cluster.members().forEach(member -> member.terminate(PATIENCE));
        cluster.members().forEach(member -> member.runBy(today).start());
        cluster.members().forEach(member -> member.awaitReady(PATIENCE));
        verifyAll(cluster, ledger);
        Await.until(
            () -> cluster.members().stream().allMatch(member -> member.metric(LEVEL) == LATEST),
            PATIENCE,
            cluster::logTails);
        Features upgraded = new Features(first, "upgraded");
        upgraded.request();
        cluster.members().forEach(upgraded::assertInEffectOn);
      }
    }
  }

  private Cluster prepare(List<String> program) throws IOException {
    Cluster cluster =
        Cluster.prepare(
            Flavor.HOLDFAST,
            3,
            directory,
            "--snapshot-count=100",
            "--snapshot-catchup-entries=20",
            "--corrupt-check-time=3s",
            "--bcrypt-cost=4");
    cluster.members().forEach(member -> member.runBy(program));
    return cluster;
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
