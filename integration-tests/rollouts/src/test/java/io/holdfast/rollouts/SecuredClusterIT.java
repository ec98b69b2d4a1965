package io.holdfast.rollouts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.harness.Await;
import io.holdfast.harness.OperationsGuide;
import io.holdfast.harness.Ports;
import io.holdfast.harness.Programs;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The guide to {@code holdfast init}, with folders in place of hosts, and the loss of data. */
@Tag("process")
class SecuredClusterIT {
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final String PAGE = "security/securing-a-cluster.md";
  private static final List<String> HOSTS = List.of("n1", "n2", "n3");

  /** {@code packages.sh secured} runs the real installation, under systemd. */
  private static final String FUNCTIONS =
      """
      set -eu
      cd "$WORK"
      export HOLDFAST_BUILD=never HOLDFAST_DIAL_TIMEOUT=60s HOLDFAST_COMMAND_TIMEOUT=60s
      export HOLDFAST_OPTS='-Xmx256m -XX:TieredStopAtLevel=1'
      start() {
        : >$1.log
        holdfast server --config-file $1/holdfast.yaml >>$1.log 2>&1 &
        echo $! >$1.pid
      }
      logged() { timeout 240 sh -c "until grep -q '$1' $2; do sleep 0.2; done" || { cat $2; false; }; }
      ready() { logged 'ready to serve' $1.log; }
      ssh() { host=${1#root@}; mkdir $host; tar -xf - -C $host; start $host; ready $host; }
      [ ! -d cluster ] || . cluster/admin/env.sh
      """;

  @TempDir Path folder;

  private final List<Integer> ports = HOSTS.stream().map(host -> Ports.consecutive(3)).toList();

  @AfterEach
  void killAll() throws IOException {
    for (String host : HOSTS) {
      kill(host);
    }
  }

  @Test
  void theGuideLeadsToAnApplicationAndTheClusterSurvivesLostData() throws IOException {
    try (OperationsGuide guide = new OperationsGuide(folder)) {
      run(guide.commandsOf(PAGE, "Set up three members").replace("holdfast init n1 n2 n3", init()));
      run(guide.commandsOf(PAGE, "Renew the certificates"));
    }
    anApplicationReceivesAPut();
    String findings = run("holdfast doctor --config-file n1/holdfast.yaml");
    // The limits of the machine that runs the test are not the guide's.
    assertTrue(
        findings.lines().allMatch(line -> line.matches("ok .*|\\w+ +machine: .*")), findings);
    assertEquals("200", status("/console/"));
    assertEquals("200", status("/metrics"));
    assertEquals("401", status("/api/v1/keys/config/shop/mode"));
    run(
        "grep -q config/shop/mode n1/audit.log; holdfast snapshot save backup.db --endpoints "
            + url(0));
    run("! grep -r confidential n1 n2 n3 backup.db");
    allMembersAreRestored();
    oneMemberIsReplaced();
  }

  @Test
  void noClientIsAcceptedDuringAnInterruptedBootstrap() throws IOException {
    run(init() + "; mv cluster/n? .; start n1; start n2; logged 'must be running' 'n?.log'");
    for (int port : ports) {
      assertThrows(ConnectException.class, () -> new Socket("localhost", port).close());
    }
    killAll();
    run("start n1; start n2; start n3");
    Await.until(
        () -> {
          String status = status("/api/v1/keys/any");
          assertTrue(List.of("000", "401").contains(status), status);
          return status.equals("401");
        },
        PATIENCE,
        () -> ShopProcess.text(folder.resolve("n1.log")));
  }

  private void anApplicationReceivesAPut() throws IOException {
    Path resources = Files.createDirectories(folder.resolve("shop/META-INF"));
    Files.copy(
        folder.resolve("application.properties"),
        resources.resolve("microprofile-config.properties"));
    // ShopProcess sets a URL, which would override the one in the file.
    String url =
        run("sed -n 's/^%prod.holdfast.config.url=//p' application.properties").strip()
            + "&connectTimeout=1m&requestTimeout=1m";
    try (ShopProcess shop =
        new ShopProcess(
            folder.resolve("shop"),
            "",
            Map.of("HOLDFAST_CONFIG_URL", url, "MP_CONFIG_PROFILE", "prod"))) {
      Await.until(() -> shop.has("normal"), PATIENCE, shop::log);
      run("holdfast put config/shop/mode confidential");
      Await.until(() -> shop.has("confidential"), PATIENCE, shop::log);
    }
  }

  private void allMembersAreRestored() throws IOException {
    killAll();
    run("rm -r n?/data");
    for (String host : HOSTS) {
      String refusal = run("! holdfast server --config-file " + host + "/holdfast.yaml 2>&1");
      Matcher command = Pattern.compile("`(holdfast snapshot restore .*)`").matcher(refusal);
      assertTrue(command.find(), refusal);
      run(command.group(1).replace("BACKUP", "backup.db"));
    }
    run("start n1; start n2; start n3; ready n1; ready n2; ready n3");
    assertEquals("401", status("/api/v1/keys/config/shop/mode"));
  }

  private void oneMemberIsReplaced() throws IOException {
    kill("n3");
    run(
        """
        rm -r n3/data
        HOLDFAST_ENDPOINTS=%s
        while members=$(holdfast member list) || members='0, n3,'; id=$(grep ' n3,' <<<"$members"); do
          holdfast member remove "${id%%%%,*}" || sleep 1
        done
        until holdfast member add n3 --peer-urls https://localhost:%d; do sleep 1; done
        sed -i 's/state: new/state: existing/' n3/holdfast.yaml
        start n3; ready n3
        """
            .formatted(url(0), ports.get(2) + 1));
    assertEquals(
        "confidential\n",
        run("holdfast get config/shop/mode --print-value-only --endpoints " + url(2)));
  }

  private String init() {
    return "holdfast init n1=localhost:%d n2=localhost:%d n3=localhost:%d"
        .formatted(ports.get(0), ports.get(1), ports.get(2));
  }

  private String url(int member) {
    return "https://localhost:" + ports.get(member);
  }

  /** Returns the HTTP status without credentials, or 000 without a connection. */
  private String status(String path) {
    return run(
        "curl -so /dev/null -w '%{http_code}' --cacert cluster/admin/ca.pem "
            + url(0)
            + path
            + " || true");
  }

  private void kill(String host) throws IOException {
    Path file = folder.resolve(host + ".pid");
    if (Files.exists(file)) {
      ProcessHandle.of(Long.parseLong(Files.readString(file).strip()))
          .ifPresent(
              process -> {
                process.destroyForcibly();
                // An orphan may stay a zombie, which has no command.
                Await.until(
                    () -> process.info().command().isEmpty(), PATIENCE, () -> host + " still runs");
              });
      Files.delete(file);
    }
  }

  private String run(String script) {
    String path = System.getProperty("holdfast.root") + ":" + System.getenv("PATH");
    Programs.Outcome outcome =
        Programs.run(
            List.of("bash", "-c", FUNCTIONS + script),
            Map.of("WORK", folder.toString(), "PATH", path),
            PATIENCE);
    assertEquals(0, outcome.exitCode(), script + "\n" + outcome.out() + outcome.err());
    return outcome.out();
  }
}
