package io.holdfast.server.configuration.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.admin.SchemaFinding;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A member checks values against JSON Schemas. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class JsonSchemasTest {
  private static final String ROUTE =
      """
      type: object
      required: [port]
      additionalProperties: false
      properties:
        port: {$ref: '#/$defs/port'}
        on: {type: string, pattern: '^\\u0061'}
        since: {type: string, format: date}
      $defs:
        port: {type: integer, maximum: 65535}
      """;

  @TempDir static Path directory;
  private static SchemaStore store;

  @BeforeAll
  static void start() throws Exception {
    store = new SchemaStore(directory);
  }

  @AfterAll
  static void stop() throws Exception {
    store.close();
  }

  private static void assertContains(String expected, String actual) {
    assertTrue(actual.contains(expected), actual);
  }

  @Test
  void eachValueUnderThePrefixIsCheckedInItsOwnSyntax() {
    store.set("routes/", ROUTE);
    store.put("routes/a", "{\"port\":80}\n");
    store.put("routes/b.yaml", "port: 80\r\non: always\r\nsince: 2026-01-31\r\n");
    store.put("routes/c.properties", "port=80");
    byte[] utf16 = "\uFEFF{\"port\":80}".getBytes(StandardCharsets.UTF_16LE);
    store.connection().put(PutRequest.of(Bytes.utf8("routes/d.json"), Bytes.of(utf16)));
    assertEquals(
        "routes/a: port: string found, integer expected [JSON Schema of routes/]",
        store.refusal("routes/a", "{\"port\":\"80\"}"));
    assertContains("maximum value of 65535", store.refusal("routes/b.yaml", "port: 65536"));
    assertContains("did you mean port?", store.refusal("routes/b.yaml", "prot: 80"));
    assertContains(
        "since: must have the format date",
        store.refusal("routes/b.yaml", "{port: 1, since: yesterday}"));
    assertContains("integer expected", store.refusal("routes/c.properties", "port=x"));
    assertContains("invalid JSON document: line 1", store.refusal("routes/d.json", "{port"));
    assertFalse(store.refusal("routes/b.yaml", "{port: s3cret, on: s3cret}").contains("s3cret"));
    assertContains("not valid JSON", store.refusal("routes/a", "{\"port\":80,}"));
    assertFalse(store.refusal("routes/b.yaml", "port: !!float s3cret").contains("s3cret"));
    store.put("routes/b.yaml", "!override {port: 1, on: !env a}");
    store.put("routes/folder/", "");
    store.txn(SchemaStore.deletionOf("routes/a"));
  }

  @Test
  void aSchemaIsReadHoweverItWasSavedOrRefusedWithTheCause() {
    String schema = "enum: [grün]\r\n";
    store.schemas().set("saved/", Bytes.of(schema.getBytes(StandardCharsets.UTF_16)));
    store.put("saved/a", "grün");
    assertContains("JSON Schema of saved/", store.refusal("saved/a", "rot"));
    Bytes latin1 = Bytes.of(schema.getBytes(StandardCharsets.ISO_8859_1));
    assertContains(
        "not valid UTF-8; save it as UTF-8",
        assertThrows(HoldfastException.class, () -> store.schemas().set("saved/", latin1))
            .getMessage());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "$id: relative.json\n$ref: '#/$defs/a'\n$defs: {a: {type: integer}}",
        "$ref: ./a.json\n$defs: {a: {$id: a.json, type: integer}}",
        "$schema: http://json-schema.org/schema#\ntype: integer",
        "false"
      })
  void theFormsOfPublishedSchemasAreAccepted(String schema) {
    store.set("forms/", schema);
    assertFalse(store.refusal("forms/a", "x").contains("cannot be applied"));
  }

  @Test
  void aMisspelledKeywordIsAWarning() {
    List<SchemaFinding> found = store.schemas().set("typo/", Bytes.utf8("minimun: 3"));
    assertContains("did you mean minimum?", found.get(0).message());
  }

  @Test
  void aPlainValueIsANumberAsWellAsAString() {
    store.set("name", "{\"type\":\"string\",\"maxLength\":3}");
    store.set("limit", "{\"minimum\":1}");
    store.put("name", "42");
    store.put("name2", "not the same key");
    store.refusal("name", "4242");
    store.refusal("limit", "0");
  }

  @Test
  void onlyChangedValuesAreCheckedAfterTheSchemaIsSet() {
    store.put("old/a", "x");
    store.put("old/b", "1");
    List<SchemaFinding> found = store.schemas().set("old/", Bytes.utf8("type: integer"));
    assertEquals(List.of("old/a"), found.stream().map(SchemaFinding::key).toList());
    store.put("old/a", "x");
    store.refusal("old/a", "y");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          $ref: https://schemas.invalid/a.json        | is remote
          $ref: classpath:application.properties      | is remote
          $ref: "#/$defs/none"                        | does not exist
          $schema: https://schemas.invalid/dialect    | unsupported $schema
          type: integr                                | enumeration
          pattern: (?=a)b                             | RE2 syntax
          pattern: ((a{1000}){1000}){1000}            | too large
          {"type": "string"                           | line 1
          just text                                   | expected one object
          {"holdfastSchema": 1, "application": "a"}   | a folder such as config/a/
          {"holdfastSchema": 2, "application": "bad"} | later release
          """)
  void anUnusableSchemaIsRefusedWithItsCause(String schema, String cause) {
    String message =
        assertThrows(HoldfastException.class, () -> store.set("bad/", schema)).getMessage();
    assertContains("holdfast: invalid schema (", message);
    assertContains(cause, message);
  }

  @Test
  void aSchemaThatIsPutAsAKeyIsCheckedToo() {
    for (String key : List.of("raw/@json", "raw/@mode", "raw/@application/1", "other")) {
      assertThrows(HoldfastException.class, () -> store.put("holdfast/schemas/" + key, "text"));
    }
    String large = "description: " + "x".repeat(512 << 10);
    assertContains(
        "512 KiB",
        assertThrows(HoldfastException.class, () -> store.set("raw/", large)).getMessage());
  }

  @Test
  void aReferenceThatResolvesElsewhereIsNotFetched() {
    store.set("hidden/", "$id: https://schemas.invalid/a/b.json\n$ref: a/b.json");
    assertContains("cannot be applied", store.refusal("hidden/a", "1"));
  }

  @Test
  void theWorkOfACheckIsBounded() {
    String levels =
        IntStream.range(0, 60)
            .mapToObj(
                i ->
                    "  l%d: {allOf: [$ref: '#/$defs/l%d', $ref: '#/$defs/l%2$d']}\n"
                        .formatted(i, i + 1))
            .collect(Collectors.joining());
    store.set("branching/", "$ref: '#/$defs/l0'\n$defs:\n  l60: {}\n" + levels);
    assertContains("too many steps", store.refusal("branching/a", "1"));
    store.set("circular/", "$ref: '#'");
    assertContains("too many steps", store.refusal("circular/a", "1"));
    store.set("backtracking/", "pattern: '^(a+)+$'");
    assertContains("pattern", store.refusal("backtracking/a", "a".repeat(10_000) + "b"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {const: true}                                                   | true  | false
          {const: "true"}                                                 | true  | false
          {const: 1.0}                                                    | 1     | 2
          {enum: [1, 2.5, auto]}                                          | 2.50  | 3
          {enum: [1, 2.5, auto]}                                          | 1     | on
          {type: "null"}                                                  | null  | 0
          {exclusiveMinimum: 1, multipleOf: 2}                            | 4     | 3
          {maximum: 9007199254740992}                                     | 1     | 9007199254740993
          {not: {const: 0}}                                               | 1     | 0
          {not: {const: "0"}}                                             | 1     | 0
          {not: {type: string}}                                           | 1     | one
          {not: {type: integer}}                                          | one   | 1
          {maxLength: 2}                                                  | 12    | 123
          {type: string, maxLength: 7}                                    | 1e999 | 12345678
          {type: [integer, string], pattern: "%$", minimum: 1}            | 5     | 0
          {type: [integer, string], format: date}                         | 5     | five
          {oneOf: [const: true, const: 5]}                                | 5     | false
          {oneOf: [type: integer, {type: string, maxLength: 2}]}          | 5     | five
          {oneOf: [minimum: 1, maximum: 9]}                               | 10    | 5
          {anyOf: [const: false, {type: integer, minimum: 1}]}            | false | 0
          {if: {type: string}, then: {const: auto}, else: {minimum: 1}}   | 1     | 0
          {if: {const: 0}, then: false}                                   | 1     | 0
          """)
  void textPassesForTheTypeThatItSpells(String schema, String valid, String invalid) {
    for (String dialect :
        List.of(
            "http://json-schema.org/draft-07/schema#",
            "https://json-schema.org/draft/2020-12/schema")) {
      String start = "$schema: '" + dialect + "'\ndefinitions: {a: " + schema + "}\n";
      store.set("text/one", start + "allOf: [$ref: '#/definitions/a']");
      store.set("text/a.properties", start + "properties: {a: {$ref: '#/definitions/a'}}");
      store.put("text/one", valid);
      store.put("text/a.properties", "a=" + valid);
      store.refusal("text/one", invalid);
      store.refusal("text/a.properties", "a=" + invalid);
      store.txn(SchemaStore.deletionOf("text/one"), SchemaStore.deletionOf("text/a.properties"));
    }
  }

  @Test
  void aPropertySelectsTheBranchOfADocument() {
    store.set(
        "branch/",
        """
        properties: {name: {type: string}, ports: {type: array, items: {maximum: 99}}}
        if: {properties: {secure: {const: true}}}
        then: {required: [name]}
        oneOf: [properties: {secure: {type: boolean}}, properties: {secure: {type: string}}]
        unevaluatedProperties: false
        """);
    store.put("branch/a.properties", "secure=false\nports=080");
    store.put("branch/a.properties", "secure=true\nname=42");
    assertContains("'name' not found", store.refusal("branch/a.properties", "secure=true"));
    assertContains("maximum", store.refusal("branch/a.properties", "secure=false\nports=100"));
    store.put("branch/typed.json", "{\"secure\": \"true\"}");
  }
}
