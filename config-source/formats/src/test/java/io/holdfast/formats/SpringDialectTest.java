package io.holdfast.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.formats.exporting.Export;
import io.holdfast.formats.importing.ImportOptions;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.KeyUpdate;
import io.holdfast.formats.layers.Layers;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.text.Octets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What the tools do around Spring's rules. SpringFilesIT compares those rules with Spring itself.
 */
@Tag("unit")
class SpringDialectTest {
  private static final String SIGN = "spring.main.lazy: true\n";

  private static Map<String, String> seen(Keys keys, String profile) {
    Map<String, String> values = new HashMap<>();
    keys.winners(Dialect.SPRING, profile).values().stream()
        .filter(claim -> claim.property().isListed())
        .forEach(claim -> values.put(claim.name(), claim.property().value()));
    values.remove("spring.main.lazy");
    return values;
  }

  @Test
  void signsDecideAndAnOpenDifferenceIsReported() {
    String file = "spring:\n  jpa:\n    hibernate.format_sql: true\n";
    assertEquals(
        Map.of("shop/spring/jpa/hibernate/format_sql", "true"),
        new Keys().importing("a.yml", file).texts());
    Keys mixed = new Keys().importing("a.yml", file + "quarkus: {a: 1}");
    assertEquals("true", mixed.texts().get("shop/spring/jpa/\"hibernate.format_sql\""));
    assertTrue(mixed.notes().contains("line 3: read as SmallRye Config does"), mixed.notes());
    for (String open : List.of("a: 010", "a: 1\nb:", "a: {404: x}")) {
      assertTrue(new Keys().importing("a.yml", open).notes().contains("--dialect"), open);
    }
    for (String clear :
        List.of("a: {b: [1, 2]}", "a.b: 1", "spring: warm", "quarkus: {a.b: 010}")) {
      assertFalse(new Keys().importing("a.yml", clear).notes().contains("--dialect"), clear);
    }
    Keys profiles = new Keys().put("config/shop,dev/a", "1");
    assertEquals("%dev.a=1\n", profiles.export(Export.Style.APPLICATION, Syntax.PROPERTIES));
    assertTrue(profiles.notes().contains("--dialect"), profiles.notes());
  }

  @Test
  void keysThatWereWrittenForSmallRyeGiveSpringsNames() {
    Keys keys =
        new Keys()
            .importing(
                new ImportOptions("a.yml").withInlineProfiles(true),
                "log: {org.acme: x, '[a.b]': y}\n'%prod': {a: 1}\n'%dev': {b: 2}");
    assertEquals(Map.of("log.org.acme", "x", "log[a.b]", "y", "a", "1"), seen(keys, "prod"));
  }

  @Test
  void aFileThatIsStoredWholeReplacesTheKeysOfItsEarlierImport() {
    String file =
        "a: 1\n---\nspring.config.activate.on-profile: dev\nb: 1\n---\nspring.config.activate.on-profile: prod\nc: 1\n";
    Keys keys =
        new Keys()
            .put("config/shop/other", "0")
            .importing("a.yml", file)
            .importing("a.yml", file.replace('1', '2').replace("prod", "'!test'"));
    assertEquals(Map.of("a", "2", "b", "2", "c", "2", "other", "0"), seen(keys, "dev"));
    assertEquals(Map.of("a", "2", "other", "0"), seen(keys, "test"));
  }

  @Test
  void theDocumentOfAProfileKeepsOtherMapEntriesAndNamesKeysThatHideIt() {
    Keys keys =
        new Keys()
            .put("config/shop,dev/pages[404]", "a")
            .put("config/shop,dev/x", "1")
            .importing(
                "application-dev.yml", "pages: {500: b}\n---\nspring.profiles: eu & dev\nx: 2");
    assertEquals(Map.of("pages[404]", "a", "pages[500]", "b", "x", "1"), seen(keys, "dev"));
    assertTrue(keys.notes().contains("plain keys win over 1"), keys.notes());
  }

  @Test
  void anImportWinsOverOtherSpellings() {
    Keys keys =
        new Keys()
            .importing("a.yml", SIGN + "max-size: 1\nmy-hosts: [a, b]")
            .put("config/shop/maxSize", "2")
            .importing("a.yml", SIGN + "max-size: 1\nmyHosts: [c]");
    assertEquals(Map.of("max-size", "1", "maxSize", "1", "myHosts[0]", "c"), seen(keys, "default"));
  }

  @Test
  void aCopyKeepsTheOrderOfDocumentsThatOverlapOnlyForSpring() {
    Map<Octets, StoredValue> source =
        Map.of(
            Octets.utf8("a.yml"), new StoredValue(Octets.utf8("max-size: 1"), Optional.empty(), 1),
            Octets.utf8("b.yml"), new StoredValue(Octets.utf8("maxSize: 2"), Optional.empty(), 2));
    assertEquals(
        "[[a.yml], [b.yml]]",
        KeyUpdate.replacing(Map.of(), source, Layers.ONE).steps().stream()
            .map(Map::keySet)
            .toList()
            .toString());
  }

  @Test
  void whatTheStoreCannotDoIsReportedWithoutValues() {
    String notes =
        new Keys()
            .importing("a.properties", "spring.profiles.active=hunter\na={cipher}hunter\nb=hunterü")
            .notes();
    for (String part :
        List.of(
            "line 1: the store activates no",
            "line 2: warning: the store does not decrypt",
            "ISO-8859-1")) {
      assertTrue(notes.contains(part), notes);
    }
    assertFalse(notes.contains("hunter"), notes);
  }
}
