package io.holdfast.runtimes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.testing.StoreProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The same application on each server that was unpacked: it follows a real store, starts again
 * while that is away, and leaves nothing behind when it is deployed anew.
 */
@Tag("process")
class RuntimesIT {
  private static final Path PAGE = Path.of("../../docs/config-source.md");

  @TempDir private Path directory;

  @ParameterizedTest
  @EnumSource
  void everyWayFollows(ServerRuntime runtime) throws Exception {
    assumeTrue(runtime.isUnpacked(), () -> runtime.title() + " is not unpacked");
    runtime.requireJava();
    assertTrue(followsInThePage(runtime.title()), "the page says otherwise");
    int port = StoreProcess.freePort();
    try (StoreProcess store = StoreProcess.start();
        Connection connection = Drivers.connect(store.url())) {
      List<String> options =
          List.of(
              "-Dholdfast.config.url=" + store.url(),
              "-Dholdfast.config.application=ways",
              "-Dholdfast.config.saved-values=" + directory.resolve("ways.saved"));
      Path own = directory.resolve("server");
      try (RunningApplication application = RunningApplication.start(runtime, own, port, options)) {
        assertEquals(Set.of("start"), values(application.awaitWays("field start")));
        connection.txn(
            TxnRequest.of(
                PutRequest.of("config/ways/greeting", "hello"),
                PutRequest.of("config/ways/mail/host", "hello"),
                PutRequest.of("config/ways/signal", "hello")));
        Map<String, String> ways = application.awaitWays("event hello");
        assertEquals(Set.of("hello"), values(ways), ways::toString);
        store.kill();
        assertEquals(ways, application.awaitWays("field hello"));
        awaitSaved("hello");
      }
      try (RunningApplication application = RunningApplication.start(runtime, own, port, options)) {
        Map<String, String> ways = application.awaitWays("field hello");
        ways.remove("event");
        assertEquals(Set.of("hello"), values(ways), ways::toString);
        store.restart();
        connection.put("config/ways/greeting", "again");
        assertEquals("again", application.awaitWays("event again").get("field"));
        Set<String> threads = application.threads();
        if (runtime.redeploy(own)) {
          application.awaitWays("event start");
          connection.put("config/ways/greeting", "anew");
          assertEquals("anew", application.awaitWays("event anew").get("field"));
          application.awaitEndOf(threads);
        }
      }
    }
  }

  /** The application is killed, and values are saved only twice a second. */
  private void awaitSaved(String value) throws IOException, InterruptedException {
    Path file = directory.resolve("ways.saved");
    for (int tries = 0;
        !Files.exists(file) || !Files.readString(file, StandardCharsets.ISO_8859_1).contains(value);
        tries++) {
      assertTrue(tries < 600, "the values were not saved within a minute");
      TimeUnit.MILLISECONDS.sleep(100);
    }
  }

  /** Whether the table of runtimes has a tick in each cell of this one. */
  private static boolean followsInThePage(String title) throws IOException {
    return Files.readAllLines(PAGE).stream()
        .anyMatch(line -> line.matches("\\| " + title + "[ 0-9.]*( \\| ✓){9} \\|"));
  }

  private static Set<String> values(Map<String, String> ways) {
    return new HashSet<>(ways.values());
  }
}
