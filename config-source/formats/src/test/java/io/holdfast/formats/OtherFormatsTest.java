package io.holdfast.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.formats.importing.ImportOptions;
import io.holdfast.formats.importing.ImportOptions.Format;
import io.holdfast.formats.text.InvalidFileException;
import io.smallrye.config.common.utils.StringUtil;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files of other tools: {@code .env}, Consul and Kubernetes. */
@Tag("unit")
class OtherFormatsTest {
  static final String ENV =
      """
      # mail
      MAIL_HOST=post.example
      export MAIL_USER = bob
      MAIL_PASS="two \\"words\\"" # quoted
      MAIL_DIR=C:\\temp\\new
      PORT=25 # usual
      COLOR=#fff
      LITERAL='a\\n#b'
      """;

  static final String CONSUL =
      """
      [
        {"key": "shop/", "flags": 0, "value": ""},
        {"key": "shop/mail/host", "flags": 0, "value": "cG9zdA=="}
      ]
      """;

  static final String CONFIG_MAP =
      """
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: shop}
      data:
        mail.host: literal
        rules.json: '{"a": 1}'
        application.yaml: "mail: {host: file, ports: [25]}"
        application-dev.properties: "debug=true"
      """;

  @ParameterizedTest
  @ValueSource(strings = {".env", "app.env", ".env.example"})
  void env(String name) {
    Map<String, String> seen = new Keys().importing(name, ENV).seen();
    Map.of(
            "mail.host", "post.example",
            "MAIL_HOST", "post.example",
            "mail.user", "bob",
            "mail.pass", "two \"words\"",
            "mail.dir", "C:\\temp\\new",
            "port", "25",
            "color", "#fff",
            "literal", "a\\n#b")
        .forEach((property, value) -> assertEquals(value, seen.get(property), property));
    assertEquals(14, seen.size());
    assertEquals("a\nb\n", new Keys().importing(name, "KEY='a\nb\n'\n").seen().get("key"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"A_B", "_DEV_A_B", "LOG__ORG_ACME__LEVEL", "MAP__A_B__", "A_0_", "A_1__B", "S3_X"})
  void variablesAreNamedAsBySmallRye(String variable) {
    Keys keys = new Keys().importing(".env", variable + "=x");
    String expected = StringUtil.toLowerCaseAndDotted(variable).replace("%dev.", "");
    assertEquals("x", keys.seen("dev").get(expected), expected + " in " + keys.texts());
  }

  @Test
  void consul() {
    Keys keys = new Keys().importing("backup.json", CONSUL);
    assertEquals(Map.of("shop/mail/host", "post"), keys.texts());
    assertTrue(keys.notes().contains("Consul export, without the prefix shop/"), keys.notes());
    assertEquals(
        Map.of("shop/shop/mail/host", "post"),
        new Keys().importing(new ImportOptions("").withStripPrefix(""), CONSUL).texts());
  }

  @Test
  void configMap() {
    Keys keys = new Keys().importing("map.yaml", "kind: Service\n---\n" + CONFIG_MAP);
    assertEquals(
        Map.of(
            "mail.host", "literal",
            "mail.ports", "25",
            "mail.ports[0]", "25",
            "rules.json", "{\"a\": 1}",
            "debug", "true"),
        keys.seen("dev"));
    assertFalse(keys.seen().containsKey("debug"));
    assertTrue(keys.notes().contains("ConfigMap shop"), keys.notes());
    assertTrue(keys.notes().contains("other objects"), keys.notes());
    assertEquals(
        "ConfigMap",
        new Keys()
            .importing(new ImportOptions("map.yaml").withFormat(Format.YAML), CONFIG_MAP)
            .seen()
            .get("kind"));
  }

  @Test
  void ofSeveralConfigMapsOneIsChosen() {
    String two = CONFIG_MAP + "---\nkind: ConfigMap\nmetadata: {name: other}\ndata: {a: b}\n";
    assertEquals(
        "line 10, column 1: the file has the ConfigMaps shop, other; use --config-map to choose one",
        Keys.worded(
            assertThrows(InvalidFileException.class, () -> new Keys().importing("a.yaml", two))));
    assertEquals(
        Map.of("a", "b"),
        new Keys().importing(new ImportOptions("a.yaml").withConfigMap("other"), two).seen());
  }
}
