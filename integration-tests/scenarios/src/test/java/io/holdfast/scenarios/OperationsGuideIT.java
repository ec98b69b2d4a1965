package io.holdfast.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.harness.Cluster;
import io.holdfast.harness.Etcdctl;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.MemberProcess;
import io.holdfast.harness.OperationsGuide;
import io.holdfast.harness.Ports;
import io.holdfast.harness.Programs;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The operator's pages, walked as they stand among the docs, with the real etcdctl. */
@Tag("process")
@Tag("operations-guides")
class OperationsGuideIT {
  private static final int KEYS = 50;
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** The commands for what the manual describes only in words, as a path from docs. */
  private static final String PROCEDURES =
      "../integration-tests/scenarios/src/test/resources/procedures.md";

  @TempDir Path directory;

  @Test
  void restoringFromABackup() {
    assumeTrue(Programs.available("etcdctl") && Programs.available("curl"));
    Path backup = directory.resolve("backup.db");
    try (Cluster old = Cluster.start(Flavor.HOLDFAST, 1, directory.resolve("old"))) {
      Etcdctl etcdctl = new Etcdctl(old.endpoints());
      fill(old);
      succeed(etcdctl, "snapshot", "save", backup.toString());
      succeed(etcdctl, "put", "after", "the backup");
    }
    List<Integer> ports = Ports.free(6);
    String members =
        "new0=http://127.0.0.1:%d,new1=http://127.0.0.1:%d,new2=http://127.0.0.1:%d"
            .formatted(ports.get(3), ports.get(4), ports.get(5));
    List<String> endpoints = new ArrayList<>();
    try (OperationsGuide guide = new OperationsGuide(directory)) {
      for (int i = 0; i < 3; i++) {
        endpoints.add("127.0.0.1:" + ports.get(i));
        Map<String, String> variables = new HashMap<>();
        variables.put("BACKUP", backup.toString());
        variables.put("TOKEN", "restored");
        variables.put("CLUSTER", members);
        variables.put("NAME", "new" + i);
        variables.put("DATA_DIR", directory.resolve("new" + i).toString());
        variables.put("CLIENT_URL", "http://127.0.0.1:" + ports.get(i));
        variables.put("PEER_URL", "http://127.0.0.1:" + ports.get(3 + i));
        guide.walk("operate/recover.md", "Restoring without a cluster folder", variables);
      }
      endpoints.forEach(OperationsGuideIT::awaitFilled);
      succeed(new Etcdctl(String.join(",", endpoints)), "endpoint", "hashkv");
      for (String endpoint : endpoints) {
        Etcdctl etcdctl = new Etcdctl(endpoint);
        assertEquals("", succeed(etcdctl, "get", "after"), "written after the backup");
      }
      String put = succeed(new Etcdctl(endpoints.get(0)), "put", "new", "life", "-w", "json");
      assertTrue(put.matches("(?s).*\"revision\":\\d{10,}\\D.*"), "the revision is bumped: " + put);
    }
  }

  @Test
  void recoveringFromQuorumLossAndAddingAMember() throws InterruptedException {
    assumeTrue(Programs.available("etcdctl") && Programs.available("curl"));
    try (Cluster cluster = Cluster.start(Flavor.HOLDFAST, 3, directory);
        OperationsGuide guide = new OperationsGuide(directory)) {
      fill(cluster);
      MemberProcess survivor = cluster.member(0);
      Etcdctl etcdctl = new Etcdctl(survivor.endpoint());
      assertFilled(etcdctl);
      cluster.members().forEach(MemberProcess::kill);
      Map<String, String> variables = newcomer("m3");
      variables.put("NAME", survivor.name());
      variables.put("DATA_DIR", survivor.flag("data-dir").orElseThrow());
      variables.put("PEER_URL", survivor.flag("listen-peer-urls").orElseThrow());
      variables.put("CLIENT_URL", "http://" + survivor.endpoint());
      guide.walk(PROCEDURES, "Quorum loss without a cluster folder", variables);
      awaitMembers(etcdctl, "m0");
      assertFilled(etcdctl);

      guide.walk("operate/members.md", "Adding a member manually", variables);
      Etcdctl newcomer = new Etcdctl(variables.get("NEW_CLIENT_URL"));
      awaitMembers(newcomer, "m0", "m3");
      assertFilled(newcomer);
    }
  }

  @Test
  void replacingAFailedMember() throws InterruptedException {
    assumeTrue(Programs.available("etcdctl"));
    try (Cluster cluster = Cluster.start(Flavor.HOLDFAST, 3, directory);
        OperationsGuide guide = new OperationsGuide(directory)) {
      fill(cluster);
      cluster.member(2).kill();
      Map<String, String> variables = newcomer("m3");
      variables.put("CLIENT_URL", "http://" + cluster.member(0).endpoint());
      variables.put("FAILED_NAME", "m2");
      guide.walk(PROCEDURES, "Replacing a member manually", variables);
      Etcdctl newcomer = new Etcdctl(variables.get("NEW_CLIENT_URL"));
      assertFilled(newcomer);
      awaitMembers(newcomer, "m0", "m1", "m3");
      lead(cluster, 0);
      cluster.member(0).kill();
      succeed(newcomer, "put", "without", "m0: the new one counts for the majority");
      assertTrue(
          cluster.member(2).start().endsWithin(PATIENCE), "the removed member does not stop");
    }
  }

  @Test
  void movingACluster() throws InterruptedException {
    assumeTrue(Programs.available("etcdctl"));
    try (Cluster cluster = Cluster.start(Flavor.HOLDFAST, 3, directory);
        OperationsGuide guide = new OperationsGuide(directory)) {
      fill(cluster);
      List<String> endpoints = new ArrayList<>(cluster.endpointList());
      for (MemberProcess old : cluster.members()) {
        Map<String, String> variables = newcomer("new-" + old.name());
        variables.put("ENDPOINTS", String.join(",", endpoints));
        variables.put("OLD_NAME", old.name());
        guide.walk(PROCEDURES, "Moving a cluster manually", variables);
        assertTrue(old.endsWithin(PATIENCE), old.name() + " does not stop");
        endpoints.remove(old.endpoint());
        endpoints.add(variables.get("NEW_CLIENT_URL"));
      }
      for (String endpoint : endpoints) {
        assertFilled(new Etcdctl(endpoint));
      }
      Etcdctl moved = new Etcdctl(endpoints.get(0));
      awaitMembers(moved, "new-m0", "new-m1", "new-m2");
      succeed(moved, "put", "new", "home");
      for (String command : List.of("alarm list", "defrag", "endpoint status", "endpoint hashkv")) {
        succeed(moved, command.split(" "));
      }
    }
  }

  @Test
  void comingFromEtcdAndGoingBack() throws IOException {
    assumeTrue(Programs.available("etcd") && Programs.available("etcdctl"));
    String tools = System.getenv("PATH");
    if (Programs.find("etcdutl").isEmpty()) {
      // The same tool, as etcd 3.4 calls it.
      Path folder = Files.createDirectories(directory.resolve("tools"));
      Path tool = folder.resolve("etcdutl");
      Files.writeString(tool, "#!/bin/sh\nexec etcdctl \"$@\"\n");
      assertTrue(tool.toFile().setExecutable(true));
      tools = folder + File.pathSeparator + tools;
    }
    try (Cluster etcd = Cluster.start(Flavor.ETCD, 1, directory.resolve("etcd"));
        Cluster empty = Cluster.start(Flavor.HOLDFAST, 1, directory.resolve("mirror"));
        OperationsGuide guide = new OperationsGuide(directory)) {
      fill(etcd);
      Map<String, String> variables = server("taken-over", tools);
      variables.put("OLD", etcd.endpoints());
      guide.walk("migrate/etcd.md", "Migrating from a snapshot", variables);
      String member = variables.get("ENDPOINT");
      awaitFilled(member);

      guide.walk(
          "migrate/etcd.md",
          "Migrating with make-mirror",
          Map.of("OLD", etcd.endpoints(), "NEW", empty.endpoints()));
      assertFilled(new Etcdctl(empty.endpoints()));

      Map<String, String> back = server("back", tools);
      back.put("MEMBER", member);
      guide.walk("migrate/etcd.md", "Migrating back to etcd", back);
      awaitFilled(back.get("ENDPOINT"));
    }
  }

  /** Where a store is to be, which takes its addresses from the environment. */
  private Map<String, String> server(String name, String tools) {
    List<Integer> ports = Ports.free(2);
    String client = "http://127.0.0.1:" + ports.get(0);
    Map<String, String> variables = new HashMap<>();
    variables.put("PATH", tools);
    variables.put("ENDPOINT", "127.0.0.1:" + ports.get(0));
    variables.put("SNAPSHOT", directory.resolve(name + ".db").toString());
    variables.put("DATA_DIR", directory.resolve(name).toString());
    variables.put("ETCD_LISTEN_CLIENT_URLS", client);
    variables.put("ETCD_ADVERTISE_CLIENT_URLS", client);
    variables.put("ETCD_LISTEN_PEER_URLS", "http://127.0.0.1:" + ports.get(1));
    return variables;
  }

  private static void awaitFilled(String endpoint) {
    Etcdctl etcdctl = new Etcdctl(endpoint);
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (etcdctl.run("get", "key0").exitCode() != 0 && System.nanoTime() < end) {
      Thread.onSpinWait();
    }
    assertFilled(etcdctl);
  }

  /** What the pages want to know of a member that comes. */
  private Map<String, String> newcomer(String name) {
    List<Integer> ports = Ports.free(2);
    Map<String, String> variables = new HashMap<>();
    variables.put("NEW_NAME", name);
    variables.put("NEW_DATA_DIR", directory.resolve(name).resolve("data").toString());
    variables.put("NEW_CLIENT_URL", "http://127.0.0.1:" + ports.get(0));
    variables.put("NEW_PEER_URL", "http://127.0.0.1:" + ports.get(1));
    return variables;
  }

  /** Waits until the cluster has exactly these members, all of them started voters. */
  private static void awaitMembers(Etcdctl etcdctl, String... names) throws InterruptedException {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      List<String> lines = succeed(etcdctl, "member", "list").lines().toList();
      List<String> voters =
          lines.stream()
              .map(line -> line.split(", "))
              .filter(fields -> fields[1].equals("started") && fields[5].equals("false"))
              .map(fields -> fields[2])
              .sorted()
              .toList();
      if (voters.equals(List.of(names)) && lines.size() == names.length) {
        return;
      }
      assertTrue(System.nanoTime() < end, () -> "members: " + lines);
      Thread.sleep(200);
    }
  }

  /** Makes a member the leader, so that its end is felt. */
  private static void lead(Cluster cluster, int index) {
    MemberProcess leader = cluster.awaitLeader(PATIENCE);
    MemberProcess wanted = cluster.member(index);
    if (leader != wanted) {
      String id =
          succeed(new Etcdctl(cluster.endpoints()), "member", "list")
              .lines()
              .filter(line -> line.contains(", " + wanted.name() + ", "))
              .findFirst()
              .map(line -> line.substring(0, line.indexOf(',')))
              .orElseThrow();
      succeed(new Etcdctl(leader.endpoint()), "move-leader", id);
    }
  }

  private static void fill(Cluster cluster) {
    Filling.put(cluster.endpoints(), KEYS, i -> "key" + i, i -> "value" + i);
  }

  private static void assertFilled(Etcdctl etcdctl) {
    String all = succeed(etcdctl, "get", "--prefix", "key");
    for (int i = 0; i < KEYS; i++) {
      assertTrue(all.contains("key" + i + "\nvalue" + i + "\n"), "key" + i + " is missing");
    }
  }

  private static String succeed(Etcdctl etcdctl, String... arguments) {
    Programs.Outcome outcome = etcdctl.run(arguments);
    assertEquals(0, outcome.exitCode(), () -> String.join(" ", arguments) + ": " + outcome.err());
    return outcome.out();
  }
}
