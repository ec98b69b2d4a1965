package io.holdfast.scenarios;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.harness.Cluster;
import io.holdfast.harness.Etcdctl;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.PageExample;
import io.holdfast.harness.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * The examples of the pages on the REST API, the etcd API, keys and schemas, run as they stand
 * there against the packaged server: every command must print what the page says.
 */
@Tag("process")
@Tag("operations-guides")
class ClientApiGuideIT {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final Path ROOT =
      Path.of(System.getProperty("holdfast.root", "../..")).toAbsolutePath();
  private static final Pattern ASSIGNMENT = Pattern.compile("([A-Z]+)=");

  @TempDir Path directory;

  private final Map<String, String> environment = new HashMap<>();

  @Test
  void theRestExamplesPrintWhatThePageSays() throws IOException {
    checkRest(Files.readString(ROOT.resolve("docs/applications/other-clients.md")), 12, 3);
  }

  /** The session has more requests than the page, and compares whole responses. */
  @Test
  void theRestSessionPrintsWhatItsFileSays() throws IOException {
    Path session = ROOT.resolve("integration-tests/scenarios/src/test/resources/rest-session.txt");
    checkRest(Files.readString(session), 21, 4);
  }

  private void checkRest(String page, int anonymousMin, int authenticatedMin) {
    assumeTrue(Programs.available("curl") && Programs.available("jq"), "needs curl and jq");
    int authentication = page.indexOf("\n## Authentication\n");
    try (Cluster cluster = start()) {
      environment.put("H", "http://" + cluster.member(0).endpoint());
      check(page.substring(0, authentication), anonymousMin);
      if (Programs.available("etcdctl")) {
        assertEquals(
            "app/colour\ngreen",
            new Etcdctl(cluster.endpoints()).run("get", "app/colour").out().strip(),
            "the same store by etcd's own client");
      }
      enableAuthenticationWithAnnAsReader();
      check(page.substring(authentication), authenticatedMin);
    }
  }

  @Test
  void theGatewayExamplesPrintWhatThePageSays() throws IOException {
    assumeTrue(Programs.available("curl"), "no curl to run the examples with");
    try (Cluster cluster = start()) {
      environment.put("H", "http://" + cluster.member(0).endpoint());
      check(Files.readString(ROOT.resolve("docs/reference/etcd-compatibility.md")), 2);
    }
  }

  @Test
  void theExamplesOfKeysPrintWhatThePageSays() throws IOException {
    String page = Files.readString(ROOT.resolve("docs/reference/keys.md"));
    try (Cluster cluster = start()) {
      useCommandLine(cluster);
      check(page, 12);
    }
  }

  /** The page shows standard error too. */
  @Test
  void theExamplesOfSchemasPrintWhatThePageSays() throws IOException {
    String page = Files.readString(ROOT.resolve("docs/applications/schemas.md"));
    // DeploymentsTest runs the examples before this heading.
    String examples = page.substring(page.indexOf("\n## Set a JSON Schema\n"));
    try (Cluster cluster = start()) {
      useCommandLine(cluster);
      check(examples.replaceAll("(?m)^\\$ .*", "$0 2>&1"), 7);
    }
  }

  private void useCommandLine(Cluster cluster) {
    environment.put("PATH", ROOT + ":" + System.getenv("PATH"));
    environment.put("HOLDFAST_BUILD", "never");
    environment.put("HOLDFAST_ENDPOINTS", cluster.member(0).endpoint());
    // Beside other tests a first connection takes seconds.
    environment.put("HOLDFAST_DIAL_TIMEOUT", "20s");
    environment.put("HOLDFAST_COMMAND_TIMEOUT", "20s");
  }

  private Cluster start() {
    return Cluster.start(Flavor.HOLDFAST, 1, directory);
  }

  private void enableAuthenticationWithAnnAsReader() {
    Programs.Outcome outcome =
        run(
            """
            set -e
            auth() { curl -fsS -d "$2" "$H/v3/auth/$1"; }
            auth user/add '{"name":"root","password":"geheim"}'
            auth user/grant '{"user":"root","role":"root"}'
            auth role/add '{"name":"app"}'
            auth role/grant '{"name":"app","perm":{"key":"YXBwLw==","range_end":"YXBwMA=="}}'
            auth user/add '{"name":"ann","password":"secret"}'
            auth user/grant '{"user":"ann","role":"app"}'
            auth enable '{}'
            """);
    assertEquals(0, outcome.exitCode(), outcome.out() + outcome.err());
  }

  /** Each command has a shell of its own; a variable that one assigns is passed to later ones. */
  private void check(String text, int examplesMin) {
    List<PageExample> examples = PageExample.allOf(text);
    assertTrue(examples.size() >= examplesMin, examples.size() + " examples");
    List<Executable> checks = new ArrayList<>();
    for (PageExample example : examples) {
      Matcher assignment = ASSIGNMENT.matcher(example.command());
      if (assignment.lookingAt()) {
        String name = assignment.group(1);
        environment.put(name, run(example.command() + "; printf %s \"$" + name + "\"").out());
      } else {
        String printed = run(example.command()).out().stripTrailing();
        checks.add(
            () -> assertEquals(example.output().stripTrailing(), printed, example.command()));
      }
    }
    assertAll(checks);
  }

  private Programs.Outcome run(String script) {
    return Programs.run(List.of("bash", "-c", script), environment, PATIENCE);
  }
}
