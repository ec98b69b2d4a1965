package io.holdfast.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.testing.FakeNames;
import io.holdfast.harness.Authority;
import io.holdfast.harness.Await;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.MemberProcess;
import io.holdfast.harness.Programs;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members and commands that find each other through a DNS server of the test. */
@Tag("process")
@Tag("member-operations")
class DnsDiscoveryIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @TempDir Path directory;
  private FakeNames dns;
  private Map<String, String> variables;

  @BeforeEach
  void startDns() throws IOException {
    dns = new FakeNames();
    Path hosts =
        Files.writeString(
            directory.resolve("hosts"),
            "127.0.0.1 localhost m0.cluster.test m1.cluster.test m2.cluster.test m3.cluster.test\n");
    String options =
        "-Xmx512m -XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=%s -Dholdfast.dns.server=%s";
    variables =
        Map.of("HOLDFAST_BUILD", "never", "HOLDFAST_OPTS", options.formatted(hosts, dns.address()));
  }

  @AfterEach
  void stopDns() {
    dns.close();
  }

  @Test
  void aTlsClusterIsBootstrappedGrowsAndRestartsWithoutItsRecords() {
    Authority ca = new Authority(directory.resolve("ca"));
    Authority.Identity own = ca.issue("member", "DNS:*.cluster.test,IP:127.0.0.1");
    try (Cluster cluster =
        new Cluster.Plan(Flavor.HOLDFAST, 4, directory)
            .peerScheme("https")
            .flags(
                "--discovery-srv=cluster.test",
                "--discovery-srv-name=blue",
                // Otherwise a member can be added only after the peers have been connected a while.
                "--strict-reconfig-check=false",
                "--peer-client-cert-auth=true",
                "--peer-trusted-ca-file=" + ca.certificate(),
                "--peer-cert-file=" + own.certificate(),
                "--peer-key-file=" + own.key(),
                "--cert-file=" + own.certificate(),
                "--key-file=" + own.key())
            .prepare()) {
      List<MemberProcess> all = cluster.members();
      for (MemberProcess member : all) {
        member.withoutFlag("initial-cluster").withVariables(variables);
        member.withFlag(
            "--listen-client-urls=http://%1$s,https://%1$s".replace("%1$s", member.endpoint()));
      }
      List<MemberProcess> founders = all.subList(0, 3);
      publish("_etcd-server-ssl-blue", "initial-advertise-peer-urls", founders);
      publish("_etcd-client-ssl-blue", "advertise-client-urls", founders);
      founders.forEach(MemberProcess::start);
      founders.forEach(member -> member.awaitReady(PATIENCE));

      String client = " --discovery-srv-name=blue --cacert=" + ca.certificate();
      succeed("-d cluster.test put greeting hello --insecure-discovery=false" + client);
      MemberProcess added = all.get(3);
      String url = "https://m3.cluster.test:" + port(added, "initial-advertise-peer-urls");
      succeed("member add m3 --learner -d cluster.test --peer-urls=" + url + client);
      publish("_etcd-server-ssl-blue", "initial-advertise-peer-urls", all);
      added.withFlag("--initial-cluster-state=existing").start();
      awaitLog(added, "ready to serve client requests");
      String members = succeed("member list --discovery-srv cluster.test" + client);
      for (MemberProcess member : all) {
        String row = "started, %1$s, https://%1$s.cluster.test:".replace("%1$s", member.name());
        assertTrue(members.contains(row), members);
      }

      dns.records.remove("_etcd-server-ssl-blue._tcp.cluster.test");
      MemberProcess restarted = all.get(0);
      restarted.kill();
      restarted.start().awaitReady(PATIENCE);
      assertTrue(restarted.log().contains("name not found in DNS"), restarted.log());
      assertEquals(
          "greeting\nhello\n", succeed("get greeting --endpoints=" + restarted.endpoint()));
    }
  }

  @Test
  void aNewMemberNeedsItsRecord() {
    try (Cluster cluster =
        new Cluster.Plan(Flavor.HOLDFAST, 1, directory)
            .flags("--discovery-srv=cluster.test")
            .prepare()) {
      MemberProcess member = cluster.member(0);
      member.withoutFlag("initial-cluster").withVariables(variables);
      assertFalse(member.start().becomesReady(PATIENCE));
      assertTrue(
          member.log().contains("holdfast: --discovery-srv: _etcd-server-ssl._tcp.cluster.test"),
          member.log());
      assertTrue(Files.notExists(Path.of(member.flag("data-dir").orElseThrow())));

      publish("_etcd-server", "initial-advertise-peer-urls", List.of(member));
      publish("_etcd-client", "advertise-client-urls", List.of(member));
      member.start().awaitReady(PATIENCE);
      succeed("put greeting hello --discovery-srv=cluster.test");
      assertEquals(4, run("get greeting -d cluster.test --insecure-discovery=false").exitCode());
    }
  }

  /** The members advertise IP addresses, so they find their records by resolving them. */
  private void publish(String service, String flag, List<MemberProcess> members) {
    dns.records.put(
        service + "._tcp.cluster.test",
        members.stream()
            .map(member -> "0 0 " + port(member, flag) + " " + member.name() + ".cluster.test")
            .toList());
  }

  private static int port(MemberProcess member, String flag) {
    return URI.create(member.flag(flag).orElseThrow()).getPort();
  }

  private static void awaitLog(MemberProcess member, String text) {
    Await.until(() -> member.log().contains(text), PATIENCE, member::log);
  }

  private Programs.Outcome run(String arguments) {
    List<String> command = new ArrayList<>(List.of(Flavor.launcher().toString()));
    command.addAll(List.of(arguments.split(" ", -1)));
    command.addAll(List.of("--dial-timeout=30s", "--command-timeout=60s"));
    return Programs.run(command, variables, PATIENCE);
  }

  private String succeed(String arguments) {
    Programs.Outcome outcome = run(arguments);
    assertEquals(0, outcome.exitCode(), outcome.err());
    return outcome.out();
  }
}
