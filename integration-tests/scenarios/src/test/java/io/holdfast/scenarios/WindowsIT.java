package io.holdfast.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.testing.Wine;
import io.holdfast.harness.Await;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.MemberProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members and {@code holdfast.cmd} on a Windows JVM under Wine, in paths with spaces. */
@Tag("process")
@Tag("wine")
class WindowsIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(4);
  private static final int KEYS = 60;

  @TempDir static Path directory;
  @AutoClose private static Wine wine;
  private static Path installed;

  @BeforeAll
  static void install() throws IOException {
    wine = Wine.in(directory);
    Path root = Flavor.launcher().getParent();
    installed = Files.createDirectory(directory.resolve("Program Files (x86)"));
    Files.copy(root.resolve("holdfast.cmd"), installed.resolve("holdfast.cmd"));
    Files.createSymbolicLink(
        installed.resolve("app"), root.resolve("server/app/target/quarkus-app"));
  }

  @Test
  void aKilledMemberLosesNothing() throws IOException {
    try (Cluster cluster = Cluster.prepare(Flavor.HOLDFAST, 1, directory.resolve("one"))) {
      MemberProcess member =
          onWindows(cluster.member(0), "single member").start().awaitReady(TIMEOUT);
      // On java.exe's command line, the key would become a file name, and the value would lose
      // characters.
      String value = "日本 & café!";
      putWithLauncher(member, "*.cmd", value);
      write(member, "acknowledged");
      member.kill();

      member.start().awaitReady(TIMEOUT);
      assertHasAll(member, "acknowledged");
      assertHas(member, "*.cmd", value);
      for (String file : List.of("member", "member/snap/db", "member/vote")) {
        Wine.assertPrivate(directory.resolve("single member").resolve(file));
      }
    }
  }

  @Test
  void aMemberCatchesUpBySnapshot() {
    try (Cluster cluster =
        Cluster.prepare(
            Flavor.HOLDFAST,
            3,
            directory.resolve("three"),
            "--snapshot-count=20",
            "--snapshot-catchup-entries=5")) {
      cluster.member(0).start();
      cluster.member(1).start().awaitReady(TIMEOUT);
      write(cluster.member(1), "missed");

      MemberProcess late = onWindows(cluster.member(2), "late member").start().awaitReady(TIMEOUT);
      assertHasAll(late, "missed");
      Await.until(
          () -> late.metric("etcd_debugging_snap_installed_total") >= 1, TIMEOUT, late::log);
      write(late, "after the snapshot");
      late.kill();
      assertHasAll(late.start().awaitReady(TIMEOUT), "after the snapshot");
      assertFalse(late.log().contains("quarantined"), late::log);
    }
  }

  private static MemberProcess onWindows(MemberProcess member, String dataDirectory) {
    return member
        .runBy(wine.java("-jar", Wine.path(installed.resolve("app/quarkus-run.jar")), "server"))
        .withVariables(wine.variables())
        .withFlag("--data-dir=" + Wine.path(directory.resolve(dataDirectory)));
  }

  /** The value goes through a file and a variable, so that no locale or code page changes it. */
  private static void putWithLauncher(MemberProcess member, String key, String value)
      throws IOException {
    String line =
        "@\"%s\" put --endpoints=%s --dial-timeout=3m --command-timeout=3m %s \"%%VALUE%%\"\r\n"
            .formatted(Wine.path(installed.resolve("holdfast.cmd")), member.endpoint(), key);
    Files.writeString(directory.resolve("put.cmd"), line);
    Files.writeString(directory.resolve("value"), value);
    assertEquals(
        "OK\n", wine.run(List.of("sh", "-c", "VALUE=$(cat value) exec wine cmd /c put.cmd")));
  }

  private static void write(MemberProcess member, String value) {
    for (int key = 0; key < KEYS; key++) {
      call(member, "put", field("key", "k" + key) + "," + field("value", value + key));
    }
  }

  private static void assertHasAll(MemberProcess member, String value) {
    for (int key = 0; key < KEYS; key++) {
      assertHas(member, "k" + key, value + key);
    }
  }

  private static void assertHas(MemberProcess member, String key, String value) {
    String response = call(member, "range", field("key", key));
    assertTrue(response.contains(field("value", value)), key + ": " + response);
  }

  /** Retries until there is a response: on a busy machine, a request can time out. */
  private static String call(MemberProcess member, String method, String fields) {
    StringBuilder response = new StringBuilder();
    Await.until(
        () -> member.post("/v3/kv/" + method, "{" + fields + "}").map(response::append).isPresent(),
        TIMEOUT,
        member::log);
    return response.toString();
  }

  private static String field(String name, String text) {
    return "\""
        + name
        + "\":\""
        + Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8))
        + "\"";
  }
}
