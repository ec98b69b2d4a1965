package io.holdfast.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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
import io.holdfast.harness.fault.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The packaged program archives into a real S3 server on loopback, and the manual brings it back.
 */
@Tag("process")
class PointInTimeIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String SECRET = "only+for/this-test";

  /** More than one page of a listing has. */
  private static final int FOREIGN_OBJECTS = 1_100;

  @TempDir Path directory;
  private final int port = Ports.free(1).get(0);
  private Process server;

  @AfterEach
  void stopServer() throws InterruptedException {
    if (server != null) {
      server.destroyForcibly().waitFor();
    }
  }

  @Test
  void aDeletionIsUndoneFromABucket() throws Exception {
    assumeTrue(Needs.programs("rclone", "etcdctl"));
    Path stored = Files.createDirectories(directory.resolve("s3/bucket")).resolve("team/store");
    Path credentials = credentials("wrong-secret");
    List<String> archive =
        List.of(
            "--archive=s3://bucket/team/store",
            "--archive-s3-endpoint=http://127.0.0.1:" + port,
            "--archive-s3-credentials-file=" + credentials);
    List<String> flags = new ArrayList<>(archive);
    flags.addAll(List.of("--archive-interval=1s", "--archive-rehearsal-interval=1s"));
    startServer();
    Instant before;
    try (Cluster cluster =
        Cluster.start(Flavor.HOLDFAST, 1, directory, flags.toArray(String[]::new))) {
      MemberProcess member = cluster.member(0);
      Etcdctl etcdctl = new Etcdctl(member.endpoint());
      Await.until(() -> member.log().contains("returned 403"), PATIENCE, member::log);
      credentials(SECRET);
      awaitMetric(member, "rehearsal_success_total", 1);

      stopServer();
      double failures = metric(member, "failures_total");
      assertEquals(0, etcdctl.run("put", "colour", "green").exitCode());
      before = Instant.now();
      assertEquals(0, etcdctl.run("del", "colour").exitCode());
      awaitMetric(member, "failures_total", failures + 1);
      try (Stream<Path> chains = Files.list(stored)) {
        Path chain = chains.findFirst().orElseThrow();
        for (int i = 0; i < FOREIGN_OBJECTS; i++) {
          Files.createFile(chain.resolve("foreign-" + i));
        }
      }
      startServer();
      awaitMetric(member, "revision", 3);
      assertFalse(member.log().contains(SECRET) || member.log().contains("wrong-secret"));
      member.kill();
    }
    Path restored = directory.resolve("restored");
    try (OperationsGuide guide = new OperationsGuide(directory)) {
      Path backup = directory.resolve("backup.db");
      Map<String, String> variables =
          Map.of(
              "ARCHIVE_FLAGS", String.join(" ", archive),
              "TIME", before.toString(),
              "BACKUP", backup.toString(),
              "DATA_DIR", restored.toString());
      guide.walk("operate/recover.md", "Restoring to a point in time", variables);
      assertTrue(Files.size(backup) > 0);
      String printed = guide.walk("operate/recover.md", "Restoring a single member", variables);
      assertTrue(printed.matches("(?s).*Restored 1 key at revision \\d{10,} .*"), printed);
    }
    flags.addAll(List.of("--archive-base-interval=1s", "--archive-retention=1s"));
    try (Cluster cluster =
        new Cluster.Plan(Flavor.HOLDFAST, 1, directory.resolve("second"))
            .dataDirectories(index -> restored)
            .flags(flags.toArray(String[]::new))
            .start()) {
      MemberProcess member = cluster.member(0);
      assertEquals("colour\ngreen\n", new Etcdctl(member.endpoint()).run("get", "colour").out());
      Pattern deleted = Pattern.compile("deleted (\\S+): older");
      Await.until(() -> deleted.matcher(member.log()).find(), PATIENCE, member::log);
      String chain = deleted.matcher(member.log()).results().findFirst().orElseThrow().group(1);
      assertFalse(Files.exists(stored.resolve(chain).resolve("base-000000")));
    }
  }

  /** As an editor on Windows saves it. */
  private Path credentials(String secret) throws IOException {
    return Files.writeString(
        directory.resolve("credentials"),
        "\uFEFF[default]\r\naws_access_key_id = tester\r\nAWS_SECRET_ACCESS_KEY=\""
            + secret
            + "\"\r\n");
  }

  private void startServer() throws IOException {
    server =
        new ProcessBuilder(
                Programs.find("rclone").orElseThrow().toString(),
                "serve",
                "s3",
                directory.resolve("s3").toString(),
                "--addr=127.0.0.1:" + port,
                "--auth-key=tester," + SECRET,
                "--config=" + directory.resolve("rclone.conf"))
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("rclone.log").toFile())
            .start();
  }

  private static void awaitMetric(MemberProcess member, String name, double least) {
    Await.until(() -> metric(member, name) >= least, PATIENCE, () -> name + "\n" + member.log());
  }

  private static double metric(MemberProcess member, String name) {
    Matcher line =
        Pattern.compile("(?m)^holdfast_archive_" + name + " (\\S+)")
            .matcher(member.get("/metrics").orElse(""));
    return line.find() ? Double.parseDouble(line.group(1)) : 0;
  }
}
