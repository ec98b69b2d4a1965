package io.holdfast.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.harness.Await;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Etcdctl;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.MemberProcess;
import io.holdfast.harness.OperationsGuide;
import io.holdfast.harness.Ports;
import io.holdfast.harness.Programs;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A read-only member, added as the manual says, before real clients that have to sign in. */
@Tag("process")
@Tag("member-features")
class ReadOnlyMemberIT {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final String ROOT = "--user=root:secret";

  @TempDir Path directory;

  @Test
  void servesReadsAndWatchesAndRefusesWrites() throws Exception {
    assumeTrue(Programs.available("etcdctl"));
    List<Integer> ports = Ports.free(2);
    String url = "http://127.0.0.1:" + ports.get(0);
    try (Cluster cluster = Cluster.start(Flavor.HOLDFAST, 1, directory);
        OperationsGuide guide = new OperationsGuide(directory)) {
      Etcdctl voter = new Etcdctl(cluster.endpoints());
      Etcdctl reader = new Etcdctl(url);
      done(voter.run("put", "k", "first"));
      done(voter.run("user", "add", "root:secret"));
      done(voter.run("auth", "enable"));
      guide.walk(
          "operate/members.md",
          "Adding a read-only member",
          Map.of(
              "HOLDFAST_USER",
              "root:secret",
              "CLIENT_URL",
              cluster.endpoints(),
              "NEW_NAME",
              "far",
              "NEW_DATA_DIR",
              directory.resolve("far").toString(),
              "NEW_PEER_URL",
              "http://127.0.0.1:" + ports.get(1),
              "NEW_CLIENT_URL",
              url));

      assertEquals("k\nfirst\n", done(reader.run(ROOT, "get", "k")));
      assertTrue(done(reader.run(List.of(ROOT, "txn"), "\nget k\n\n\n")).contains("first"));
      refused("user name is empty", reader.run("get", "k", "--consistency=s"));
      refused("not supported for learner", reader.run(ROOT, "put", "k", "no"));
      refused("not supported for learner", reader.run(ROOT, "lease", "grant", "60"));
      refused(
          "not supported for learner", reader.run(List.of(ROOT, "txn"), "\nget k\n\ndel k\n\n"));
      watchWithTheDriver(url, voter);

      done(voter.run(ROOT, "auth", "disable"));
      Await.until(
          () -> reader.run("get", "k").exitCode() == 0, PATIENCE, () -> "still wants a user");
      noticesASilentLeader(url, reader, cluster.member(0));
      cluster.member(0).kill();
      assertEquals("k\nsecond\n", done(reader.run("get", "k", "--consistency=s")));
      assertNotEquals(0, reader.run("get", "k", "--command-timeout=1s").exitCode());
    }
  }

  /** A paused leader closes no connection. etcdctl's watches require a leader. */
  private void noticesASilentLeader(String url, Etcdctl reader, MemberProcess leader)
      throws Exception {
    Path output = directory.resolve("watch-with-leader");
    ProcessBuilder command = new ProcessBuilder(reader.command(List.of("watch", "k", "--rev=1")));
    command.environment().putAll(reader.environment());
    Process watch = command.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      Await.until(() -> read(output).contains("k\nsecond"), PATIENCE, () -> read(output));
      assertTrue(hasLeader(url));
      leader.pause();
      assertTrue(watch.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS), "the watch stays open");
      assertTrue(read(output).contains("no leader"), read(output));
      assertFalse(hasLeader(url));
    } finally {
      watch.destroyForcibly().waitFor();
    }
  }

  /** The metric that the alert for a member without a leader uses. */
  private static boolean hasLeader(String url) throws IOException {
    try (InputStream metrics = URI.create(url + "/metrics").toURL().openStream()) {
      return new String(metrics.readAllBytes(), StandardCharsets.UTF_8)
          .contains("\netcd_server_has_leader 1");
    }
  }

  private void watchWithTheDriver(String url, Etcdctl voter) throws Exception {
    Path output = directory.resolve("watch");
    ProcessBuilder command =
        new ProcessBuilder(
            Flavor.HOLDFAST.command().get(0), "watch", "k", "--rev=1", ROOT, "--endpoints=" + url);
    command.environment().put("HOLDFAST_BUILD", "never");
    Process watch = command.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      Await.until(() -> read(output).contains("k\nfirst"), PATIENCE, () -> read(output));
      done(voter.run(ROOT, "put", "k", "second"));
      Await.until(() -> read(output).contains("k\nsecond"), PATIENCE, () -> read(output));
    } finally {
      watch.destroyForcibly().waitFor();
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String done(Programs.Outcome outcome) {
    assertEquals(0, outcome.exitCode(), outcome.err());
    return outcome.out();
  }

  private static void refused(String reason, Programs.Outcome outcome) {
    assertTrue(outcome.err().contains(reason), outcome::toString);
  }
}
