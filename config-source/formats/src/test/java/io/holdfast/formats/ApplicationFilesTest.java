package io.holdfast.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.formats.importing.ImportOptions;
import io.holdfast.formats.importing.ImportOptions.Names;
import io.holdfast.formats.importing.ImportPlan;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.text.InvalidFileException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An application's file gives the same properties on its class path, imported and stored whole. */
@Tag("unit")
class ApplicationFilesTest {
  private static final String SPRING =
      """
      server: {port: 8080}
      hosts: [a, b]
      ---
      spring.config.activate.on-profile: dev | test
      server.port: 9090
      db: {url: "jdbc:h2:mem:dev", pool: 1}
      hosts: [x]
      ---
      db: {pool: 5}
      """;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "base: &b {hosts: [x, y, z], db: {user: a, password: p}}\n"
            + "prod: {<<: *b, hosts: [p], db: {user: b}}\n",
        "a: &a {k: 1}\nb: &b {k: 2, m: 2}\nc: {<<: [*a, *b]}\n",
        "log: {category: {\"org.hibernate\": {level: DEBUG}}}\npaths: {/api/v1: 10, a.b/c: 1}\n",
        "'%dev': {greeting: hi}\ngreeting: hello\nhttp: {cors: {~: true, origins: '*'}}\n",
        "shop: {origins: [a.example, 'b,c', 'd\\e'], grid: [[1, 2], [3]], gaps: [~, a, ~, b]}\n",
        "a:\nb: ~\nc: null\nd: ''\ne: []\nf: {}\ng: 'null'\n",
        "a:\nb: 1\n",
        "version: {{ placeholder }}\nname: shop\n",
        "motd: |\n  two\n  lines\n",
        "text:\n  kept: |+\n    a\n\n",
        "n: {version: 1.10, octal: 007, day: 2026-12-23, on: yes, 1.5: x, twice: 1, twice: 2}\n",
        "quarkus: {log: {console: {json: true}}, spring: {properties: a=b}}\n",
        "a: {b: 1}\n---\n---\na: {b: 2, c: 3}\n"
      })
  void yaml(String text) {
    assertThreeWays("application.yaml", text);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "greeting=hello\n%dev.greeting=hi\n%dev,test.greeting=both\n%test,dev.other=1\n",
        "# limits\npaths./api/v1=10\nmime.application/json=x\nmap.\"a/b.c\".d=1\n",
        "log.console.json=true\njpa.properties=none\nold.yaml=*x\nempty.json=\n",
        "text=1\nt.yaml=a: b\nline=x\\n\nfolder/=3\n",
        "a=one \\\n   two\\n\nb:2\nc 3\n\\ d\\=e=\\u00fc\n! comment \\\nf\n"
      })
  void properties(String text) {
    assertThreeWays("application.properties", text);
  }

  private static void assertThreeWays(String name, String text) {
    Keys imported = new Keys().importing(name, text);
    Keys document = new Keys().put(Keys.SHOP + name, text);
    for (String profile : List.of("prod", "dev", "test")) {
      Map<String, String> expected = Keys.fromFile(name, text, profile);
      assertEquals(expected, imported.seen(profile), "imported, under " + profile);
      assertEquals(expected, document.seen(profile), "as a document, under " + profile);
    }
  }

  @Test
  void aShorterListRemovesTheRest() {
    Keys keys = new Keys().importing("a.yaml", "ports: [80, 443]\ndoors: [{w: 1, h: 2}, {w: 3}]");
    keys.put("config/shop/portsOfOthers[1]", "kept");
    keys.importing("a.yaml", "ports: [80]\ndoors: [{w: 1}]");
    assertEquals(
        Map.of("shop/ports[0]", "80", "shop/doors[0]/w", "1", "shop/portsOfOthers[1]", "kept"),
        keys.texts());
    keys.importing("a.properties", "ports=1,2\ndoors[1].w=5");
    assertEquals(
        Set.of("shop/ports", "shop/doors[0]/w", "shop/doors[1].w", "shop/portsOfOthers[1]"),
        keys.texts().keySet());
    keys.importing("a.yaml", "ports: [7]\ndoors: []");
    assertEquals(
        Map.of("ports", "7", "ports[0]", "7", "doors", "", "portsOfOthers[1]", "kept"),
        keys.seen());
  }

  @Test
  void springSectionsGoToTheirLayers() {
    Keys keys = new Keys().importing("application.yml", SPRING);
    assertEquals("8080", keys.texts().get("shop/server/port"));
    assertEquals("9090", keys.texts().get("shop,dev/server/port"));
    assertEquals("jdbc:h2:mem:dev", keys.texts().get("shop,test/db/url"));
    assertTrue(keys.notes().contains("config/shop,dev/ and config/shop,test/"), keys.notes());
    Map<String, String> dev =
        Map.of(
            "server.port",
            "9090",
            "db.url",
            "jdbc:h2:mem:dev",
            "db.pool",
            "5",
            "hosts",
            "x",
            "hosts[0]",
            "x");
    assertEquals(dev, keys.seen("dev"));
    assertFalse(keys.seen("prod").containsKey("db.url"));
    Keys document = new Keys().put("config/shop/application.yml", SPRING);
    Map<String, String> asDocument = document.seen("dev");
    asDocument.keySet().removeIf(Section::isCondition);
    assertEquals(dev, asDocument);
    assertEquals(
        Map.of("shop/a", "1", "shop,dev/a", "2"),
        new Keys().importing("a.properties", "a=1\n#---\nspring.profiles=dev\na=2\n").texts());
  }

  @ParameterizedTest
  @ValueSource(strings = {"'!prod'", "a & b", "default"})
  void aConditionWithoutALayerNeedsADocument(String condition) {
    String text = "a: 1\n---\nspring: {profiles: " + condition + "}\na: 2\n";
    String refusal =
        Keys.worded(
            assertThrows(
                InvalidFileException.class,
                () ->
                    new Keys()
                        .importing(
                            new ImportOptions("a.yaml").withDialect(Dialect.SMALLRYE), text)));
    assertTrue(refusal.matches("line 3, column 10: .*--document.*"), refusal);
    assertEquals(
        Map.of("shop/a.yaml", text),
        new Keys().importing(new ImportOptions("dir/a.yaml").withDocument(true), text).texts());
  }

  @Test
  void aProfilesFileGoesToItsLayerAndReplacesOnlyThat() {
    Keys keys = new Keys().put("config/shop/kept", "1").put("config/shop,dev/old", "1");
    keys.importing(new ImportOptions("src/application-dev.yaml").withReplace(true, false), "a: 1");
    assertEquals(Map.of("shop/kept", "1", "shop,dev/a", "1"), keys.texts());
    keys.importing(new ImportOptions("application-eu.yaml").withProfile(""), "b: 1");
    assertEquals("1", keys.texts().get("shop/b"));
  }

  @Test
  void sectionsGoToTheirLayersWhenTheTargetIsAProfile() {
    String file =
        "a=1\nb=1\nl[0]=x\nl[1]=y\n%prod.b=2\n%prod.l[0]=p\n%staging.b=3\n%staging,prod.c=4";
    Keys keys = new Keys().put("config/shop,prod/%prod.b", "stale").put("config/shop/a", "0");
    intoProd(keys, new ImportOptions("application.properties"), file);
    assertEquals(
        "{shop,prod/a=1, shop,prod/b=2, shop,prod/c=4, shop,prod/l[0]=p, shop,staging/b=3,"
            + " shop,staging/c=4, shop/a=0}",
        keys.texts().toString());
    assertTrue(keys.notes().contains("import into config/shop/"), keys.notes());
  }

  @Test
  void theTargetsSectionReplacesAnotherSpelling() {
    String file = "maxSize: 1\n---\nspring.config.activate.on-profile: prod\nmax-size: 2\n";
    Keys keys = intoProd(new Keys(), new ImportOptions("application.yaml"), file);
    assertEquals(Map.of("shop,prod/max-size", "2"), keys.texts());
  }

  @Test
  void aSectionInAProfilesFileNeedsBothProfiles() {
    Keys keys = intoProd(new Keys(), new ImportOptions("application-prod.properties"), "%eu.a=1");
    assertEquals(Map.of("shop,prod/%eu.a", "1"), keys.texts());
  }

  @Test
  void anotherProfilesSectionDoesNotFallBackToTheTargetsLayer() {
    byte[] file = "%staging.a=1".getBytes(StandardCharsets.UTF_8);
    ImportPlan plan = new ImportPlan(file, "config/shop,prod/", new ImportOptions("a.properties"));
    assertFalse(plan.inlineProfiles("staging is not readable"));
    assertEquals(List.of("config/shop,prod/", "config/shop,staging/"), plan.folders());
  }

  private static Keys intoProd(Keys keys, ImportOptions options, String file) {
    return keys.importing("config/shop,prod/", options, file.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void layersOfProfilesLoseKeysOnlyOnRequest() {
    Keys keys = new Keys().put("config/shop/old", "1").put("config/shop,dev/password", "1");
    keys.importing(new ImportOptions("a.properties").withReplace(true, false), "%dev.a=1");
    assertEquals(Set.of("shop,dev/a", "shop,dev/password"), keys.texts().keySet());
    assertTrue(keys.notes().contains("--replace-profiles"), keys.notes());
    keys.importing(new ImportOptions("a.properties").withReplace(false, true), "%dev.a=1");
    assertEquals(Set.of("shop,dev/a"), keys.texts().keySet());
  }

  @Test
  void theLayerOfAFolderWithinAnApplicationIsNotGuessed() {
    byte[] file = "%dev.url=x".getBytes(StandardCharsets.UTF_8);
    ImportOptions options = new ImportOptions("a.properties");
    assertTrue(new Keys().importing("config/shop/db/", options, file).notes().contains("--layer"));
    Keys keys = new Keys().importing("config/shop/db/", options.withLayer("config/shop"), file);
    assertEquals(Map.of("db.url", "x"), keys.seen("dev"));
    assertThrows(
        IllegalArgumentException.class,
        () ->
            keys.importing(
                "config/shop/db/", new ImportOptions("application-dev.properties"), file));
  }

  @Test
  void restClientNamesStayAsWritten() {
    Keys keys = new Keys().importing("a.properties", "com.acme.Billing/mp-rest/url=http://b\n");
    assertEquals(Map.of("shop/com.acme.Billing/mp-rest/url", "http://b"), keys.texts());
    assertEquals("http://b", keys.seen().get("com.acme.Billing/mp-rest/url"));
  }

  @Test
  void anotherSpellingOfAPropertyDoesNotWin() {
    Keys keys = new Keys().put("config/shop/mail/host", "a").put("config/shop/mail.host", "b");
    keys.importing("a.yaml", "mail: {host: a}");
    assertEquals(Map.of("mail.host", "a"), keys.seen());
  }

  @Test
  void keysOfAnEarlierImportKeepFollowingTheFile() {
    Keys keys = new Keys().put("config/shop/log/org.acme", "INFO");
    keys.importing("a.yaml", "log: {org.acme: DEBUG}");
    assertEquals(Map.of("log.org.acme", "DEBUG", "log.\"org.acme\"", "DEBUG"), keys.seen());
    assertTrue(keys.notes().contains("they get the same values"), keys.notes());
    keys.importing(new ImportOptions("a.yaml").withReplace(true, false), "log: {org.acme: WARN}");
    assertEquals(Map.of("log.\"org.acme\"", "WARN"), keys.seen());
    assertFalse(keys.notes().contains("they get the same values"), keys.notes());
  }

  @Test
  void aDocumentThatPlainKeysOverrideIsReported() {
    Keys keys = new Keys().importing("a.yaml", "mail: {host: a}");
    keys.importing(new ImportOptions("a.yaml").withDocument(true), "mail: {host: b, port: 25}");
    assertTrue(keys.notes().contains("win over 1 of its entries, such as mail/host"), keys.notes());
  }

  @Test
  void aNullNameAndAnEscapedSlashGiveOneNameEach() {
    Keys keys =
        new Keys().put("config/shop/a.yaml", "cors: {~: true}").put("config/shop/p/\\/a", "1");
    assertEquals(Map.of("cors", "true", "p./a", "1"), keys.seen());
    assertFalse(keys.winners().containsKey("cors.null"));
    assertFalse(keys.winners().containsKey("p.\\/a"));
  }

  @Test
  void jsonIsReadAsJson() {
    String text = "{\t\"docs\": {\"url\": \"https:\\/\\/example.org\\/a\", \"n\": 1.10e0}}";
    Map<String, String> expected = Map.of("docs.url", "https://example.org/a", "docs.n", "1.10e0");
    assertEquals(expected, new Keys().importing("a.json", text).seen());
    assertEquals(expected, new Keys().put("config/shop/a.json", text).seen());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\n\"port\": 80 // usual\n, \"url\": \"a // b\"}",
        "{/* the\nport */ \"port\": 80, \"url\": \"a // b\"}"
      })
  void commentsInJsonAreNoPartOfAValue(String text) {
    Keys keys = new Keys().importing("a.json", text);
    assertEquals(Map.of("port", "80", "url", "a // b"), keys.seen());
    assertTrue(keys.notes().contains("comments in JSON are ignored"), keys.notes());
    assertEquals(keys.seen(), new Keys().put("config/shop/a.json", text).seen());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{port: 80 // usual\n, url: 'a // b'}",
        "{\"port\": 80,\t\"url\": \"a \\/\\/ b\",}"
      })
  void jsonThatIsOnlyValidAsYamlIsRefusedUnlessItIsStored(String text) {
    String refusal =
        assertThrows(InvalidFileException.class, () -> new Keys().importing("a.json", text))
            .getMessage();
    assertTrue(refusal.matches("line 1, column \\d+: invalid JSON: .*"), refusal);
    assertEquals(
        Map.of("port", "80", "url", "a // b"), new Keys().put("config/shop/a.json", text).seen());
  }

  @Test
  void keysAsWrittenInterpretNothing() {
    Keys keys =
        new Keys()
            .importing(
                new ImportOptions("a.yaml").withNames(Names.KEYS),
                "db: {a.b: yes, c/d: ~}\n'%dev': {hosts: [x]}\n");
    assertEquals(
        Map.of("shop/db/a.b", "yes", "shop/db/c/d", "", "shop/%dev/hosts[0]", "x"), keys.texts());
  }
}
