package io.holdfast.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.harness.OperationsGuide;
import io.holdfast.harness.Ports;
import io.holdfast.harness.Programs;
import io.holdfast.harness.Programs.Outcome;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The pages that lead to a guarded store, walked as they stand among the docs. */
@Tag("process")
@Tag("operations-guides")
class SecurityGuideIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String MEMBER_WITH_PLAINTEXT =
      """
      holdfast server --data-dir "$DATA_DIR" --encryption-key-file "$KEYS" \\
        --listen-client-urls "$CLIENT_URL" --advertise-client-urls "$CLIENT_URL" \\
        --listen-peer-urls "$PEER_URL" --initial-advertise-peer-urls "$PEER_URL" \\
        --initial-cluster "default=$PEER_URL" &
      export HOLDFAST_ENDPOINTS="$CLIENT_URL"
      until holdfast endpoint health; do sleep 0.5; done
      holdfast config set shop db.password "from before" --profile prod
      holdfast put secrets/old "from before"
      """;

  @TempDir Path directory;

  private String clientUrl;

  @Test
  void fromNothingToMutualTlsWithRoles() throws IOException {
    List<Integer> ports = Ports.free(2);
    clientUrl = "https://127.0.0.1:" + ports.get(0);
    Path password = Files.writeString(directory.resolve("root"), "geheim\n");
    Map<String, String> variables =
        Map.of(
            "CERTS", directory.resolve("certs").toString(),
            "DATA_DIR", directory.resolve("data").toString(),
            "ROOT_PASSWORD", password.toString(),
            "CLIENT_URL", clientUrl,
            "PEER_URL", "https://127.0.0.1:" + ports.get(1));
    try (OperationsGuide guide = new OperationsGuide(directory)) {
      String said = guide.walk("operate/install.md", "Use client certificates instead", variables);
      assertTrue(said.endsWith("config/shop/greeting\nhello\n"), said);
      assertEquals(0, curl("shop", "/health").exitCode());
      assertNotEquals(0, curl("", "/health").exitCode(), "served without a certificate");
      Outcome other = holdfast("get", "config/billing/greeting");
      assertEquals(5, other.exitCode(), other.out() + other.err());
      Outcome users = holdfast("user", "list");
      assertEquals(5, users.exitCode(), users.out() + users.err());
      rootAdministersWithACertificateThatNamesNoUser(password);
      refusalsNameTheirCause();
    }
  }

  private void rootAdministersWithACertificateThatNamesNoUser(Path password) {
    Map<String, String> root =
        Map.of("HOLDFAST_USER", "root", "HOLDFAST_PASSWORD_FILE", password.toString());
    String peer = "https://127.0.0.1:" + Ports.free(1).get(0);
    for (String line :
        List.of("endpoint health", "defrag", "member add m2 --learner --peer-urls " + peer)) {
      Outcome outcome = holdfastAs("admin", root, line.split(" "));
      assertEquals(0, outcome.exitCode(), line + ": " + outcome.out() + outcome.err());
    }
  }

  private void refusalsNameTheirCause() {
    Outcome noUser = holdfastAs("admin", Map.of(), "endpoint", "health", "--cluster");
    assertEquals(5, noUser.exitCode(), noUser.err());
    assertTrue(noUser.err().contains("common name (CN) is not a user"), noUser.err());
    Outcome history = holdfast("history", "config/shop/greeting");
    assertEquals(5, history.exitCode(), history.err());
    assertTrue(history.err().contains("Add --user"), history.err());
    Outcome otherCa = holdfast("get", "k", "--cacert=" + directory.resolve("certs/members/ca.pem"));
    assertTrue(otherCa.err().contains("members/ca.pem does not contain the CA"), otherCa.err());
  }

  @Test
  void secretsAreNotToBeFoundOnTheDisk() throws IOException {
    List<Integer> ports = Ports.free(2);
    Path data = directory.resolve("data");
    Map<String, String> variables =
        Map.of(
            "KEYS",
            directory.resolve("keys").toString(),
            "DATA_DIR",
            data.toString(),
            "CLIENT_URL",
            "http://127.0.0.1:" + ports.get(0),
            "PEER_URL",
            "http://127.0.0.1:" + ports.get(1));
    try (OperationsGuide guide = new OperationsGuide(directory)) {
      guide.walk("operate/secrets.md", "Create a key", variables);
      guide.run("a member with plaintext", MEMBER_WITH_PLAINTEXT, variables);
      Map<String, String> client = Map.of("HOLDFAST_ENDPOINTS", variables.get("CLIENT_URL"));
      String said = guide.walk("operate/secrets.md", "Encrypt existing values", client);
      assertTrue(said.contains("1 values written again"), said);
      guide.run("a new secret", "holdfast put secrets/mail/password hidden", client);
      Outcome unchanged =
          Programs.run(
              List.of(
                  Path.of(System.getProperty("holdfast.root"), "holdfast").toString(),
                  "encryption",
                  "change-key",
                  "--endpoints=" + variables.get("CLIENT_URL")),
              Map.of("HOLDFAST_BUILD", "never"),
              PATIENCE);
      assertEquals(1, unchanged.exitCode(), unchanged.err());
      assertTrue(unchanged.err().contains("the key was not rotated"), unchanged.err());
    }
    List<Path> files;
    try (Stream<Path> all = Files.walk(data)) {
      files = all.filter(Files::isRegularFile).toList();
    }
    int readable = 0;
    for (Path file : files) {
      String text = Files.readString(file, StandardCharsets.ISO_8859_1);
      assertFalse(text.contains("hidden"), file + " has the secret");
      readable += text.contains("secrets/mail/password") ? 1 : 0;
    }
    assertTrue(readable > 0, "no file has the key: " + files);
  }

  /** As the user shop. */
  private Outcome holdfast(String... words) {
    return holdfastAs("shop", Map.of(), words);
  }

  private Outcome holdfastAs(String client, Map<String, String> more, String... words) {
    Path certificates = directory.resolve("certs/clients");
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("holdfast.root"), "holdfast").toString());
    command.addAll(List.of(words));
    Map<String, String> variables = new HashMap<>(more);
    variables.putAll(
        Map.of(
            "HOLDFAST_BUILD",
            "never",
            "HOLDFAST_DIAL_TIMEOUT",
            "20s",
            "HOLDFAST_COMMAND_TIMEOUT",
            "20s",
            "HOLDFAST_ENDPOINTS",
            clientUrl,
            "HOLDFAST_CACERT",
            certificates.resolve("ca.pem").toString(),
            "HOLDFAST_CERT",
            certificates.resolve(client + ".pem").toString(),
            "HOLDFAST_KEY",
            certificates.resolve(client + ".key").toString()));
    return Programs.run(command, variables, PATIENCE);
  }

  /** Without a name: without a certificate. */
  private Outcome curl(String client, String path) {
    Path certificates = directory.resolve("certs/clients");
    List<String> command =
        new ArrayList<>(
            List.of("curl", "-fsS", "--cacert", certificates.resolve("ca.pem").toString()));
    if (!client.isEmpty()) {
      command.addAll(List.of("--cert", certificates.resolve(client + ".pem").toString()));
      command.addAll(List.of("--key", certificates.resolve(client + ".key").toString()));
    }
    command.add(clientUrl + path);
    return Programs.run(command, Map.of(), PATIENCE);
  }
}
