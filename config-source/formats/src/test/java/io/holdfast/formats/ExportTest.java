package io.holdfast.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.formats.exporting.Export.Style;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.text.InvalidFileException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The three styles of export. */
@Tag("unit")
class ExportTest {
  @Test
  void flat() {
    Keys keys =
        new Keys()
            .put("config/shop/mail/host", "post")
            .put("config/shop/motd", "Grüße\nund mehr")
            .put("config/shop/port", "5432");
    assertEquals(
        "mail/host: post\nmotd: |-\n  Grüße\n  und mehr\nport: '5432'\n",
        keys.export(Style.FLAT, Syntax.YAML));
    assertEquals(
        "{\n  \"mail/host\": \"post\",\n  \"motd\": \"Grüße\\nund mehr\",\n  \"port\": \"5432\"\n}\n",
        keys.export(Style.FLAT, Syntax.JSON));
    assertEquals(
        "mail/host=post\nmotd=Gr\\u00FC\\u00DFe\\nund mehr\nport=5432\n",
        keys.export(Style.FLAT, Syntax.PROPERTIES));
  }

  @ParameterizedTest
  @EnumSource(Syntax.class)
  void aFlatExportChangesNothingWhereItCameFrom(Syntax syntax) {
    Keys keys =
        new Keys()
            .put("config/shop/%dev.greeting", "hi\n")
            .put("config/shop/application.yaml", "a: 1\n")
            .put("config/shop/" + "k".repeat(1100), "long");
    long before = keys.revision();
    keys.importing("a." + syntax, keys.export(Style.FLAT, syntax));
    assertEquals(before, keys.revision(), keys.texts().toString());
  }

  @Test
  void application() {
    Keys keys =
        new Keys()
            .put("config/shop/application.yaml", "server: {port: 80, name: a}\n'%test': {x: 1}")
            .put("config/shop/server/port", "8080\n")
            .put("config/shop/cors", "true")
            .put("config/shop/cors/origins[0]", "a")
            .put("config/shop/cors/origins[1]", "007")
            .put("config/shop/log/\"org.acme\"", "no")
            .put("config/shop,dev/server/port", "9090");
    assertEquals(
        """
        '%dev':
          server:
            port: 9090
        '%test':
          x: 1
        cors:
          ~: true
          origins:
            - a
            - '007'
        log:
          org.acme: 'no'
        server:
          name: a
          port: 8080
        """,
        keys.export(Style.APPLICATION, Syntax.YAML));
    assertTrue(keys.export(Style.APPLICATION, Syntax.PROPERTIES).contains("\nserver.port=8080\n"));
  }

  @Test
  void whatAnApplicationsFileCannotSayIsReported() {
    Keys lists = new Keys().importing("a.yaml", "hosts: [a, b]\n'%dev': {hosts: [x]}");
    lists.export(Style.APPLICATION, Syntax.YAML);
    assertTrue(lists.notes().contains("replaces the list hosts"), lists.notes());
    for (Keys keys :
        List.of(
            new Keys().put("config/shop/a.yaml", "spring: {profiles: '!prod'}\nmp.a: 1"),
            new Keys().put("config/shop/a.yaml", "a: ["),
            new Keys().put("config/shop,eu/%prod.a", "1"),
            new Keys().put("config/shop/a..b", "1"))) {
      assertThrows(
          IllegalArgumentException.class, () -> keys.export(Style.APPLICATION, Syntax.YAML));
    }
  }

  @Test
  void anExactExportThatWasCutShortIsRefused() {
    String text =
        new Keys()
            .put("config/shop/a", "1")
            .put("config/shop/b", "2")
            .export(Style.EXACT, Syntax.YAML);
    String cut = text.substring(0, text.indexOf("  - key: b"));
    assertThrows(InvalidFileException.class, () -> new Keys().importing("a.yaml", cut));
  }
}
