package io.holdfast.rollouts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.ApprovalRule;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.harness.Await;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Etcdctl;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** A schema, a rule, a draft and a running rollout work in every kind of copy of their store. */
@Tag("process")
class WholeStoreCopiesIT {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final String TARGET = "config/shop/";
  private static final String KEY = TARGET + "mode";
  private static final String ROOT = "--user=root:root";

  @TempDir private Path folder;

  /** Of two keys that set one property the newer one wins, so a copy must keep revisions. */
  private long modRevision;

  @Test
  void backupAndPointInTimeRecoveryOfAnEncryptedStore() throws IOException {
    String keys =
        "--encryption-key-file=" + Files.writeString(folder.resolve("keys"), "ab".repeat(32));
    String archive = "--archive=" + file("archive");
    long revision;
    try (Cluster source =
        start(Flavor.HOLDFAST, "source", keys, archive, "--archive-interval=1s")) {
      holdfast("encryption", "add", TARGET, "--endpoints=" + source.endpoints());
      revision = fill(source);
      holdfast("snapshot", "save", file("backup"), ROOT, "--endpoints=" + source.endpoints());
      try (Connection root = connect(source, "root")) {
        Administration.of(root).rollouts().abort("running", "");
      }
      Await.until(
          () -> source.member(0).metric("holdfast_archive_revision") > revision,
          PATIENCE,
          source::logTails);
    }
    String backup = ShopProcess.text(folder.resolve("backup"));
    assertTrue(backup.contains(KEY));
    assertFalse(backup.contains("secret-"), "a value is in the clear");

    holdfast("snapshot", "restore", file("backup"), "--data-dir=" + file("restored"));
    check("restored", keys);
    holdfast(
        "snapshot",
        "restore",
        archive,
        keys,
        "--to-revision=" + revision,
        "--data-dir=" + file("recovered"));
    check("recovered", keys);
  }

  @Test
  void migrationToEtcdAndBack() {
    assumeTrue(Programs.available("etcd") && Programs.available("etcdctl"));
    try (Cluster source = start(Flavor.HOLDFAST, "source")) {
      fill(source);
      succeeds(
          new Etcdctl(source.endpoints())
              .run("snapshot", "save", file("out"), ROOT, "--dial-timeout=20s"));
    }
    String tool =
        Programs.find("etcdutl").or(() -> Programs.find("etcdctl")).orElseThrow().toString();
    succeeds(
        Programs.run(
            List.of(tool, "snapshot", "restore", file("out"), "--data-dir=" + file("etcd")),
            Map.of(),
            PATIENCE));
    try (Cluster etcd = start(Flavor.ETCD, "etcd");
        Connection ann = connect(etcd, "ann")) {
      assertEquals("secret-stored", ann.get(KEY).orElseThrow().value().asUtf8());
      ann.put(TARGET + "other", "secret-etcd");
      succeeds(
          new Etcdctl(etcd.endpoints())
              .run("snapshot", "save", file("back"), ROOT, "--dial-timeout=20s"));
    }
    holdfast("snapshot", "restore", file("back"), "--data-dir=" + file("returned"));
    check("returned");
  }

  /** Returns a revision at which the rollout has chosen its instance. */
  private long fill(Cluster cluster) {
    holdfast(
        "role",
        "grant-application",
        "ann",
        "shop",
        "--as=editor",
        "--endpoints=" + cluster.endpoints());
    try (Connection open = Drivers.connect(url(cluster))) {
      Administration administration = Administration.of(open);
      for (String user : List.of("root", "ann")) {
        administration.users().add(user, user.toCharArray());
        administration.users().grantRole(user, user);
      }
      open.put(KEY, "secret-stored");
      modRevision = open.get(KEY).orElseThrow().modRevision();
      administration.schemas().set(TARGET, Bytes.utf8("pattern: ^secret"));
      administration.users().enableAuthentication();
    }
    try (Connection root = connect(cluster, "root");
        Connection ann = connect(cluster, "ann")) {
      Rollouts approver = Administration.of(root).rollouts();
      Rollouts editor = Administration.of(ann).rollouts();
      approver.requireApproval(new ApprovalRule(TARGET, Optional.empty()));
      editor.create(draft("running", KEY, "secret-running"));
      editor.create(draft("waiting", TARGET + "next", "secret-waiting"));
      approver.approve("running", approver.get("running").orElseThrow().draft().id());
      approver.approve("waiting", approver.get("waiting").orElseThrow().draft().id());
      report(root);
      editor.start("running", new Plan("1", Duration.ofMillis(100), Duration.ofMinutes(10)));
      Await.until(() -> !assignments(root).isEmpty(), PATIENCE, cluster::logTails);
      return assignments(root).get(0).modRevision();
    }
  }

  private void check(String name, String... flags) {
    try (Cluster copy = start(Flavor.HOLDFAST, name, flags);
        Connection root = connect(copy, "root");
        Connection ann = connect(copy, "ann")) {
      Rollouts editor = Administration.of(ann).rollouts();
      assertRefused("approval required", () -> ann.put(KEY, "secret-direct"));
      assertRefused("schema violation", () -> editor.create(draft("invalid", KEY, "other")));
      assertEquals("secret-stored", ann.get(KEY).orElseThrow().value().asUtf8());
      assertEquals(modRevision, ann.get(KEY).orElseThrow().modRevision());
      assertEquals(Rollout.State.PAUSED, editor.get("running").orElseThrow().state());
      editor.resume("running");
      Await.until(
          () -> {
            report(root);
            return ann.get(KEY).orElseThrow().value().asUtf8().equals("secret-running");
          },
          PATIENCE,
          () -> name + ": " + editor.get("running"));
      editor.start("waiting", Plan.AT_ONCE);
      assertEquals("secret-waiting", ann.get(TARGET + "next").orElseThrow().value().asUtf8());
    }
  }

  /** As an instance that is ready with whatever it is assigned. */
  private static void report(Connection root) {
    List<String> trials =
        assignments(root).stream()
            .map(pair -> Assignment.parse(pair.key().asUtf8(), pair.value().asUtf8()).orElseThrow())
            .map(one -> "{'run':'%s','check':%s,'ready':true}".formatted(one.run(), one.check()))
            .toList();
    root.put(
        "holdfast/instances/shop/1",
        "{'format':1,'id':'1','prefixes':['%s'],'rollouts':%s}"
            .formatted(TARGET, trials)
            .replace('\'', '"'));
  }

  private static List<KeyValue> assignments(Connection root) {
    return root.range(KeyRange.prefix(Assignment.PREFIX)).keyValues();
  }

  private static Draft draft(String name, String key, String value) {
    return Draft.of(name, TARGET, "", KeyChange.put(key, value));
  }

  private static void assertRefused(String cause, Executable request) {
    String message = assertThrows(HoldfastException.class, request).getMessage();
    assertTrue(message.contains(cause), message);
  }

  private Cluster start(Flavor flavor, String name, String... flags) {
    return new Cluster.Plan(flavor, 1, folder.resolve(name + "-logs"))
        .dataDirectories(index -> folder.resolve(name))
        .flags(flags)
        .start();
  }

  private static String url(Cluster cluster) {
    return "etcd://" + cluster.endpoints() + "?connectTimeout=1m&requestTimeout=1m";
  }

  private static Connection connect(Cluster cluster, String user) {
    Properties login = new Properties();
    login.putAll(Map.of("user", user, "password", user));
    return Drivers.connect(url(cluster), login);
  }

  private static void holdfast(String... words) {
    succeeds(
        Programs.run(
            Stream.concat(Stream.of(Flavor.launcher().toString()), Stream.of(words)).toList(),
            Map.of(
                "HOLDFAST_BUILD",
                "never",
                "HOLDFAST_DIAL_TIMEOUT",
                "60s",
                "HOLDFAST_COMMAND_TIMEOUT",
                "60s"),
            PATIENCE));
  }

  private static void succeeds(Programs.Outcome outcome) {
    assertEquals(0, outcome.exitCode(), outcome.out() + outcome.err());
  }

  private String file(String name) {
    return folder.resolve(name).toString();
  }
}
