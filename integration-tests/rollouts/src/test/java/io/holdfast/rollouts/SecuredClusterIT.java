package io.holdfast.rollouts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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
@Tag("operations-guides")
class SecuredClusterIT {
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final String PAGE = "operate/install.md";
  private static final String TLS = "operate/tls.md";
  private static final List<String> HOSTS = List.of("n1", "n2", "n3", "n4");

  /** {@code packages.sh secured} runs the real installation, under systemd. */
  private static final String FUNCTIONS =
      """
      set -eu
      cd "$WORK"
      export HOLDFAST_BUILD=never HOLDFAST_DIAL_TIMEOUT=60s HOLDFAST_COMMAND_TIMEOUT=60s
      export HOLDFAST_OPTS='-Xmx256m -XX:TieredStopAtLevel=1'
      INSTALL_MEMBER=$ROOT/src/main/packaging/install-member
      . "$ROOT/integration-tests/year/hosts.sh"
      logged() { timeout 240 sh -c "until grep -q '$1' $2; do sleep 0.2; done" || { cat $2; false; }; }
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
    run(commands(PAGE, "Set up three members").replace("holdfast init n1 n2 n3", init()));
    doctorFindsACertificateFromAnotherCa();
    run(commands(TLS, "Renew the certificates"));
    run("cp -R cluster outdated; holdfast cluster rotate-key");
    run(commands(PAGE, "Rotate the encryption key"));
    assertEquals(2, Files.readAllLines(folder.resolve("n1/encryption-keys")).size());
    run("refused 'keys that the folder lacks' holdfast cluster renew --directory outdated");
    run(
        "holdfast cluster rotate-ca trust; refused 'previous step' holdfast cluster rotate-ca issue");
    run("cp cluster/admin/ca.pem secrets/shop-ca.pem");
    run("copy n1 n2 n3\n" + commands(TLS, "Switch to the new CAs"));
    run("refused 'does not know' holdfast cluster renew --directory outdated --timeout 1s");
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
    oneMemberIsReplaced();
    allMembersAreRestored();
  }

  @Test
  void theTrialOnOneMachineEndsWithAConnectedShell() {
    run(
        commands(PAGE, "Try three members on one machine")
            .replaceFirst("holdfast init .*", init())
            // So that killAll finds the members.
            .replace("& done", "& echo $! > $member.pid; done"));
    assertEquals("hello\n", run("holdfast get greeting --print-value-only"));
    assertEquals("401", status("/api/v1/keys/greeting"));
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
            Map.of(
                "HOLDFAST_CONFIG_URL",
                url,
                "MP_CONFIG_PROFILE",
                "prod",
                "HOLDFAST_SECRETS_DIR",
                folder.resolve("secrets").toString()))) {
      Await.until(() -> shop.has("normal"), PATIENCE, shop::log);
      run("holdfast put config/shop/mode confidential");
      Await.until(() -> shop.has("confidential"), PATIENCE, shop::log);
    }
  }

  private void doctorFindsACertificateFromAnotherCa() {
    run(
        """
    holdfast cert --directory wrong --member peer
    mv wrong/peer.* n1
    refused 'WRONG member n2' holdfast doctor --config-file n1/holdfast.yaml
    """);
  }

  /** With the earlier folder, the second command is the repetition of an interrupted one. */
  private void oneMemberIsReplaced() {
    run(
        """
    refused 'n3 is running' holdfast cluster replace n3
    stop n3 KILL
    cp -R cluster interrupted; cp -R cluster unaware
    holdfast cluster replace n3 n4=localhost:%1$d --directory interrupted
    holdfast cluster replace n3 n4=localhost:%1$d
    copy n4
    """
            .formatted(ports.get(3)));
    // n1 still has its first --initial-cluster.
    assertTrue(run("holdfast doctor --config-file n1/holdfast.yaml").contains("member n4"));
    run("copy n1 n2; holdfast audit");
    run("refused 'out of date' holdfast cluster renew --directory unaware");
  }

  private void allMembersAreRestored() throws IOException {
    run("refused 'still running' holdfast cluster restore backup.db");
    killAll();
    String refusal = run("mv n4/data lost; ! holdfast server --config-file n4/holdfast.yaml 2>&1");
    Matcher command = Pattern.compile("`(holdfast snapshot restore .*)`").matcher(refusal);
    assertTrue(command.find(), refusal);
    assertTrue(command.group(1).matches(".* n1=[^,]+,n2=[^,]+,n4=[^,]+"), refusal);
    run(command.group(1).replace("BACKUP", "backup.db"));
    run(commands("operate/recover.md", "Restoring from a backup").replace("n3", "n4"));
    assertEquals("401", status("/api/v1/keys/config/shop/mode"));
    assertEquals(
        "confidential\n",
        run("holdfast get config/shop/mode --print-value-only --endpoints " + url(3)));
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
            List.of("bash", "-c", FUNCTIONS + commands(PAGE, "Copy the folders") + script),
            Map.of(
                "WORK",
                folder.toString(),
                "PATH",
                path,
                "ROOT",
                System.getProperty("holdfast.root")),
            PATIENCE);
    assertEquals(0, outcome.exitCode(), script + "\n" + outcome.out() + outcome.err());
    assertFalse(Files.exists(folder.resolve("failures")), outcome.out() + outcome.err());
    return outcome.out();
  }

  private String commands(String page, String heading) {
    try (OperationsGuide guide = new OperationsGuide(folder)) {
      return guide.commandsOf(page, heading);
    }
  }
}
