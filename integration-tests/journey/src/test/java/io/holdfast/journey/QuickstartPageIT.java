package io.holdfast.journey;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.harness.Flavor;
import io.holdfast.harness.OperationsGuide;
import io.holdfast.harness.PageExample;
import io.holdfast.harness.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the quickstart on free ports, and repeats its examples on the secured cluster. */
@Tag("process")
@Tag("journey")
class QuickstartPageIT {
  private static final String PAGE = "start/quickstart.md";

  /** A user does not type before the application has published its schema. */
  private static final String AWAIT_SCHEMA =
      "until grep -q 'published the schema' shop.log; do sleep 1; done\n";

  private final int storePort = Ports.consecutive(9);
  private final int httpPort = Ports.free();

  @TempDir Path folder;

  @Test
  void theCommandsPrintWhatThePageShows() throws IOException {
    String page = Files.readString(Flavor.launcher().resolveSibling("docs").resolve(PAGE));
    String twoLines = page.replaceAll("(?s).*?```properties\n(.*?)```.*", "$1");
    Application shop = new Application(Example.QUARKUS, folder, onFreePorts(twoLines), folder);
    shop.maven("package", "-DskipTests");
    List<PageExample> examples = PageExample.allOf(page);

    try (OperationsGuide guide = new OperationsGuide(folder)) {
      // The test has built the example with the libraries of this checkout.
      String plain =
          guide
              .commandsOf(PAGE, "Start a server and an application")
              .replaceAll("(?m)^.*(install-libraries|mvnw).*\n", "");
      String secured = guide.commandsOf(PAGE, "Start a secured cluster");
      for (String start : List.of(plain, secured)) {
        String commands = examples.stream().map(one -> one.command() + "\n").collect(joining());
        String script = start + AWAIT_SCHEMA + "set +e; exec 2>&1\n" + commands;
        String printed = new User(folder, profile()).attempt(onFreePorts(script)).out();
        for (PageExample example : examples) {
          assertTrue(pattern(example.output()).matcher(printed).find(), example + "\n" + printed);
        }
      }
    }
  }

  /** Ends all processes with the script, and ends a script that hangs with their logs. */
  private String profile() {
    return """
        trap 'kill $(jobs -p); wait' EXIT
        (sleep 220; tail ./*.log; kill $$) &
        export HOLDFAST_ARCHIVE=never HOLDFAST_CONFIG_LOCAL_CACHE=false
        export HOLDFAST_CONFIG_STARTUP_TIMEOUT=2m
        export QUARKUS_HTTP_HOST=127.0.0.1 QUARKUS_HTTP_PORT=%1$d HOLDFAST_ENDPOINTS=127.0.0.1:%2$d
        export ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:%2$d ETCD_LISTEN_PEER_URLS=http://127.0.0.1:%3$d
        export ETCD_ADVERTISE_CLIENT_URLS=http://127.0.0.1:%2$d
        """
        .formatted(httpPort, storePort, storePort + 1);
  }

  private String onFreePorts(String text) {
    return text.replace(":2379", ":" + storePort)
        .replace(":2479", ":" + (storePort + 3))
        .replace(":2579", ":" + (storePort + 6))
        .replace(":8080", ":" + httpPort)
        .replace("examples/quarkus/", "project/");
  }

  /** The page writes "..." for any text. */
  private static Pattern pattern(String shown) {
    return Pattern.compile(
        Stream.of(shown.split("\\.{3}\n?", -1)).map(Pattern::quote).collect(joining(".*")),
        Pattern.DOTALL);
  }
}
