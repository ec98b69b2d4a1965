package io.holdfast.server.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * The launcher prepares a quick start once for each build and each Java. Here it does so beside
 * other tests; all processes of later modules start from what it leaves.
 */
@Tag("process")
@Timeout(600)
@ExtendWith(PackagedServer.ClassCache.class)
class QuickStartIT {
  @TempDir private Path folder;

  @Test
  void membersAndCommandsUseThePreparedCache() throws Exception {
    assertTrue(hasArchive(), "the launcher has left no archive");
    String log = run("member");
    assertFalse(log.contains("class cache"), log);
    assertTrue(
        log.contains(" io.holdfast.server.app.Main source: shared objects file"),
        "the member has no class cache");

    Path classes = folder.resolve("classes.log");
    ProcessBuilder help = new ProcessBuilder("../../holdfast", "user", "--help");
    help.environment().put("HOLDFAST_BUILD", "never");
    help.environment().put("HOLDFAST_OPTS", "-Xlog:class+load");
    assertEquals(0, help.redirectOutput(classes.toFile()).start().waitFor());
    assertTrue(
        Files.readString(classes).contains(" picocli.CommandLine source: shared objects file"),
        "picocli is not in the client's class cache");
  }

  /** Starts a member and ends it. */
  private String run(String name) throws Exception {
    int clientPort = PackagedServer.freePort();
    int peerPort = PackagedServer.freePort();
    Path log = folder.resolve(name + ".log");
    ProcessBuilder launcher =
        new ProcessBuilder(
                "../../holdfast",
                "server",
                "--data-dir=" + folder.resolve(name),
                "--listen-client-urls=http://127.0.0.1:" + clientPort,
                "--advertise-client-urls=http://127.0.0.1:" + clientPort,
                "--listen-peer-urls=http://127.0.0.1:" + peerPort,
                "--initial-advertise-peer-urls=http://127.0.0.1:" + peerPort,
                "--initial-cluster=default=http://127.0.0.1:" + peerPort)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    launcher.environment().put("HOLDFAST_BUILD", "never");
    launcher.environment().put("HOLDFAST_OPTS", "-Xlog:class+load");
    Process member = launcher.start();
    try {
      while (!Files.readString(log).contains("ready to serve client requests")) {
        assertTrue(member.isAlive(), Files.readString(log));
        TimeUnit.MILLISECONDS.sleep(50);
      }
      member.destroy();
      assertEquals(0, member.waitFor(), Files.readString(log));
    } finally {
      member.destroyForcibly();
    }
    return Files.readString(log);
  }

  private static boolean hasArchive() throws IOException {
    try (Stream<Path> files = Files.list(Path.of("target"))) {
      for (Path file : files.toList()) {
        if (file.getFileName().toString().matches("server-.*[.](aot|jsa)")) {
          return Files.size(file) > 0;
        }
      }
    }
    return false;
  }
}
