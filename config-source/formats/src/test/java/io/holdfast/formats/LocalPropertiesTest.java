package io.holdfast.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.formats.importing.ImportOptions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An import names what must stay in the application's own file. */
@Tag("unit")
class LocalPropertiesTest {
  private static final String RULES = "rules:\n  '[/login]': a\n  '[/admin/**]': b\n  '[/**]': c\n";

  private static String notes(String file, String text) {
    return new Keys().importing(file, text).notes();
  }

  /** Returns what follows the colon in the note with these words. */
  private static String named(String notes, String words) {
    return notes
        .lines()
        .filter(line -> line.contains(words))
        .map(line -> line.substring(line.indexOf(": ") + 2))
        .findFirst()
        .orElse("");
  }

  @Test
  void whatTheStoreCannotChangeIsLeftOutAndNamed() {
    Keys keys =
        new Keys()
            .importing(
                "application.properties",
                """
        quarkus.resteasy.path=${base}
        base=/hunter
        quarkus.http.port=8081
        %prod.quarkus.datasource."a.b".db-kind=hunter
        quarkus.datasource.jdbc.url=hunter
        quarkus.hibernate-orm.log.sql=true
        quarkus.hibernate-orm.packages[0]=hunter
        quarkus.acme.mode=hunter
        %dev,test.greeting=hunter
        quarkus.config.locations=hunter
        holdfast.config.application=shop
        %prod.holdfast.config.url=etcd://a:hunter@localhost
        """);
    String notes = keys.notes();
    assertEquals(
        "quarkus.resteasy.path, %prod.quarkus.datasource.\"a.b\".db-kind, quarkus.hibernate-orm.packages,"
            + " quarkus.config.locations, holdfast.config.application, %prod.holdfast.config.url",
        named(notes, "left out"));
    assertEquals("base", named(notes, "fixes these at build time"));
    assertEquals("quarkus.acme.mode", named(notes, "may fix"));
    assertEquals("%dev,test.greeting", named(notes, "test profile"));
    assertTrue(notes.contains("keep the application's files as defaults"), notes);
    assertFalse(notes.contains("hunter"), notes);
    assertEquals(
        "[shop,dev/greeting, shop,test/greeting, shop/base, shop/quarkus.acme.mode, shop/quarkus.datasource.jdbc.url,"
            + " shop/quarkus.hibernate-orm.log.sql, shop/quarkus.http.port]",
        keys.texts().keySet().toString());
  }

  @Test
  void everyFormOfAFileIsExamined() {
    String yaml = "quarkus: {http: {root-path: /api}}";
    for (String notes :
        List.of(
            notes("application.yaml", yaml),
            notes("flat.yaml", "quarkus.http.root-path: /api"),
            notes("map.yaml", "kind: ConfigMap\ndata:\n  application.yaml: '" + yaml + "'"),
            new Keys()
                .importing(new ImportOptions("application.yaml").withDocument(true), yaml)
                .notes())) {
      assertEquals("quarkus.http.root-path", named(notes, "own file: "), notes);
    }
    assertEquals(
        "db.url", named(notes("application-test.properties", "db.url=h2"), "test profile"));
  }

  @Test
  void whatSpringReadsBeforeTheStoreIsNamed() {
    String notes =
        notes(
            "application.properties",
            """
        server.port=8081
        spring.application.name=shop
        spring.config.import=holdfast:etcd://localhost
        holdfast.config.report=true
        #---
        spring.config.activate.on-profile=test
        db.url=h2
        """);
    assertEquals("spring.application.name", named(notes, "before the store"));
    assertEquals("holdfast.config.report", named(notes, "left out"));
    assertTrue(notes.contains("keep spring.config.import in"), notes);
    assertEquals("db.url", named(notes, "test profile"));
  }

  @Test
  void aMapOfRulesIsNamedUnlessItsOrderIsStored() {
    String routes = "spring.main.lazy: true\nroutes: {users: {path: /u/**}, all: {path: /**}}\n";
    String list = "list: [{path: /u/**}, {path: /**}]\n";
    String remedy = "; use --document to store the file with its order";
    assertEquals(
        "routes, rules" + remedy,
        named(notes("a.yaml", routes + list + RULES), "keys do not keep"));
    assertEquals("rules" + remedy, named(notes("a.yaml", RULES), "keys do not keep"));
    String whole =
        new Keys()
            .importing(new ImportOptions("a.yaml").withDocument(true), routes + RULES)
            .notes();
    assertFalse(whole.contains("keys do not keep"), whole);
  }

  @Test
  void plainDataGetsNoAdvice() {
    assertEquals("read as properties", notes("a.properties", "b=1\na=2"));
  }
}
