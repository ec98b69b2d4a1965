package io.holdfast.server.app.flag;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.input.SavedForm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("unit")
class ConfigFileTest {
  private static Map<String, String> read(String content) {
    Map<String, String> values = new HashMap<>();
    ConfigFile.parse("f.yml", content).forEach((name, set) -> values.put(name, set.value()));
    return values;
  }

  @Test
  void keysAreFlags() {
    Map<String, String> values =
        read(
            """
            name: n1
            heartbeat-interval: 50
            pre-vote: false
            log-outputs: [stderr, /tmp/x.log]
            watch-progress-notify-interval: 600000000000
            grpc-keepalive-timeout: 20s
            initial-cluster:
            client-transport-security:
              client-cert-auth: false
            peer-transport-security:
              auto-tls: false
              allowed-cn: someone
            """);
    assertEquals("n1", values.get("name"));
    assertEquals("50", values.get("heartbeat-interval"));
    assertEquals("false", values.get("pre-vote"));
    assertEquals("stderr,/tmp/x.log", values.get("log-outputs"));
    assertEquals("600000000000ns", values.get("watch-progress-notify-interval"));
    assertEquals("20s", values.get("grpc-keepalive-timeout"));
    assertEquals("false", values.get("client-cert-auth"));
    assertEquals("false", values.get("peer-auto-tls"));
    assertEquals("someone", values.get("peer-cert-allowed-cn"));
    assertEquals(8 + 1, values.size());
  }

  @Test
  void filesMadeFromTheExampleOfEtcdAreTaken() {
    Map<String, String> values =
        read(
            """
            discovery-fallback: 'proxy'
            discovery-proxy:
            proxy: 'off'
            proxy-failure-wait: 5000
            proxy-refresh-interval: 30000
            proxy-dial-timeout: 1000
            proxy-write-timeout: 5000
            proxy-read-timeout: 0
            """);
    assertEquals(
        Map.of(
            "discovery-fallback", "proxy",
            "proxy", "off",
            "proxy-failure-wait", "5000",
            "proxy-refresh-interval", "30000",
            "proxy-dial-timeout", "1000",
            "proxy-write-timeout", "5000",
            "proxy-read-timeout", "0"),
        values);
  }

  @Test
  void wordsStayAsWritten() {
    Map<String, String> values =
        read("name: 007\nreported-etcd-version: 3.10\nforce-new-cluster: off\ndata-dir: ~\n");
    assertEquals(
        Map.of("name", "007", "reported-etcd-version", "3.10", "force-new-cluster", "off"), values);
  }

  @ParameterizedTest
  @EnumSource(SavedForm.class)
  void filesReadTheSameHoweverTheyWereSaved(SavedForm form, @TempDir Path folder)
      throws IOException {
    String text =
        """
        # für den Hafen
        name: Häfen

        pre-vote: FALSE
        initial-cluster-state: Existing
        listen-client-urls: http://localhost:1, http://localhost:2,
        log-outputs:
          - stderr
        peer-transport-security:
          allowed-cn: quay
        """;
    Path file = Files.write(folder.resolve("f.yml"), form.save(text));
    FlagValues values = FlagValues.of(Map.of("config-file", file.toString()), Map.of());
    assertEquals("Häfen", values.text(Flags.NAME));
    assertFalse(values.bool(Flags.PRE_VOTE));
    assertEquals("existing", values.text(Flags.INITIAL_CLUSTER_STATE));
    assertEquals(2, values.urls(Flags.LISTEN_CLIENT_URLS).size());
    assertEquals(List.of("stderr"), values.words(Flags.LOG_OUTPUTS));
    assertEquals("quay", values.text(TlsFlags.PEER_CERT_ALLOWED_CN));
    assertEquals(List.of(), values.warnings());
  }

  @Test
  void anotherEncodingIsRefusedWithItsPosition(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("f.yml");
    Files.writeString(file, "data-dir: data\nname: café\n", StandardCharsets.ISO_8859_1);
    Map<String, String> flags = Map.of("config-file", file.toString());
    assertEquals(
        file + ": line 2, column 10: not valid UTF-8; save it as UTF-8",
        assertThrows(UsageException.class, () -> FlagValues.of(flags, Map.of())).getMessage());
  }

  /** As they come with what is copied from a web page, or typed on a Japanese keyboard. */
  @Test
  void blanksOfOtherKindsAreBlanksAroundValues(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("f.yml");
    Files.writeString(
        file,
        "name:\u00A0a\u00A0b\u00A0\ndata-dir:\u3000/x\n"
            + "peer-transport-security:\n\u00A0 auto-tls: true\u00A0\n");
    FlagValues values = FlagValues.of(Map.of("config-file", file.toString()), Map.of());
    assertEquals("a\u00A0b", values.text(Flags.NAME));
    assertEquals("/x", values.text(Flags.DATA_DIR));
    assertTrue(values.bool(TlsFlags.PEERS.autoTls()));
  }

  @Test
  void aFileThatSaysNothingIsWarnedOf(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("f.yml"), "# later\n");
    assertEquals(
        List.of(file + " contains no settings; every flag has its default"),
        FlagValues.of(Map.of("config-file", file.toString()), Map.of()).warnings());
  }

  @Test
  void refusalsNameTheKeyAsWritten(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("f.yml");
    Files.writeString(file, "Peer-Transport-Security:\n  Peer-Auto-TLS: perhaps\n");
    UsageException refused =
        assertThrows(
            UsageException.class,
            () -> FlagValues.of(Map.of("config-file", file.toString()), Map.of()));
    assertEquals(
        file + ": Peer-Transport-Security.Peer-Auto-TLS=perhaps: must be true or false",
        refused.getMessage());
  }

  @Test
  void unknownKeysAreRefusedWithTheNearestFlag() {
    UsageException refused = assertThrows(UsageException.class, () -> read("dta-dir: /x"));
    assertEquals("f.yml: unknown key dta-dir; did you mean data-dir?", refused.getMessage());
  }

  @Test
  void brokenYamlNamesTheLine() {
    UsageException refused = assertThrows(UsageException.class, () -> read("name: a\nx: [1\n"));
    assertTrue(
        refused.getMessage().startsWith("f.yml: invalid YAML at line 3"), refused.getMessage());
  }

  @Test
  void objectsAreNeverBuilt() {
    assertThrows(UsageException.class, () -> read("name: !!javax.script.ScriptEngineManager [1]"));
    assertThrows(UsageException.class, () -> read("- just\n- a list"));
    assertThrows(UsageException.class, () -> read("name: {a: b}"));
    assertThrows(UsageException.class, () -> read("name: a\nname: b"));
  }

  @Test
  void withAFileFlagsAndVariablesDoNotCount(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("f.yml"), "name: from-file\n");
    FlagValues values =
        FlagValues.of(
            Map.of("config-file", file.toString(), "name", "from-flag"),
            Map.of("ETCD_NAME", "from-variable", "ETCD_LOG_LEVEL", "debug"));
    assertEquals("from-file", values.text(Flags.NAME));
    assertEquals("info", values.text(Flags.LOG_LEVEL));
    assertEquals(
        "flag --name is ignored because a configuration file is given", values.warnings().get(0));
  }

  @Test
  void aMissingFileIsNamed() {
    UsageException refused =
        assertThrows(
            UsageException.class,
            () -> FlagValues.of(Map.of(), Map.of("ETCD_CONFIG_FILE", "/nowhere/f.yml")));
    assertTrue(refused.getMessage().startsWith("ETCD_CONFIG_FILE=/nowhere/f.yml: no such file"));
  }
}
