package io.holdfast.formats.schema;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.formats.schema.SchemaKey.Kind;
import io.holdfast.formats.text.InvalidFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The JSON form of a schema, its ID and its keys. */
@Tag("unit")
class SchemaJsonTest {
  private static final String START = "{\"holdfastSchema\": 1, \"application\": \"shop\",\n";

  private static PropertySchema property(ValueType type, Trait trait, String defaultValue) {
    return new PropertySchema(
        "servers.*.\"a.b\"[*]",
        type,
        "List<String>",
        Set.of(trait),
        Optional.of(defaultValue),
        Optional.of("servers.*"),
        List.of("ON", "true", "1"),
        Stream.of(Constraint.Rule.values()).map(rule -> new Constraint(rule, "1.50")).toList());
  }

  private static ApplicationSchema schema(String version, List<PropertySchema> properties) {
    return new ApplicationSchema(
        "shop", version, List.of("eu"), true, properties, List.of(), List.of(), Optional.empty());
  }

  @Test
  void everyTypeTraitAndRuleSurvivesARoundTrip() {
    List<PropertySchema> properties = new ArrayList<>();
    for (ValueType type : ValueType.values()) {
      for (Trait trait : Trait.values()) {
        for (String text : List.of("", "007", "null", " \\${a}\n\t\"é\u2028😀")) {
          properties.add(property(type, trait, text));
        }
      }
    }
    for (ApplicationSchema schema :
        List.of(
            schema("1.0", properties),
            new ApplicationSchema(
                "shop",
                "",
                List.of("eu", "prod"),
                false,
                List.of(),
                List.of("servers"),
                List.of("PATH"),
                Optional.of(List.of()),
                List.of(),
                new RuntimeSchema(new TreeMap<>(Map.of("quarkus.http", "{port=int}"))),
                List.of("any value: a reason")))) {
      assertEquals(Optional.of(schema), SchemaJson.read(SchemaJson.write(schema)));
    }
  }

  @Test
  void theDefaultOfASecretIsNeverWritten() {
    ApplicationSchema schema =
        schema("1", List.of(property(ValueType.STRING, Trait.SECRET, "canary")));
    assertFalse(SchemaJson.write(schema).contains("canary"));
  }

  @Test
  void theIdFollowsTheContentAndFitsIntoAKey() {
    String version = "1.0/β@" + "x".repeat(200);
    String id = schema(version, List.of()).id();
    assertEquals(id, schema(version, List.of()).id());
    assertNotEquals(id, schema(version, List.of(property(ValueType.INT, Trait.LIST, "1"))).id());
    SchemaKey key = new SchemaKey("config/a@b/", Kind.APPLICATION, id);
    assertEquals(Optional.of(key), SchemaKey.parse(key.key()));
    SchemaKey running = new SchemaKey("config/shop/", Kind.RUNNING, id);
    assertEquals(Optional.of(running), SchemaKey.parse(running.key() + "1f"));
    assertEquals(Optional.empty(), SchemaKey.parse(running.key()));
  }

  @Test
  void whatALaterReleaseAddsIsSkipped() {
    String json =
        START
            + """
            "later": {}, "properties": [{"name": "a", "type": "color", "later": true,
              "constraints": [{"rule": "prime"}]}]}
            """;
    PropertySchema read = SchemaJson.read(json).orElseThrow().properties().get(0);
    assertEquals(ValueType.UNCHECKED, read.type());
    assertEquals(List.of(), read.constraints());
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"type\": \"object\"}", "[1]", "true"})
  void otherJsonIsNoApplicationSchema(String json) {
    assertEquals(Optional.empty(), SchemaJson.read(json));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          "profiles": "prod"}                            | profiles must be an array
          "mappings": [{}]}                              | expected a string in mappings
          "properties": [1]}                             | expected an object in properties
          "properties": [{"type": "int"}]}               | needs a name
          "properties": [{"name": "a", "group": "b"}]}   | starts with its group
          "properties": [{"name": "a", "constraints": [{"rule": "minimum", "limit": "x"}]}]} | decimal
          "properties": [}                               | line 2
          """)
  void anInvalidSchemaIsRefusedWithPositionAndCause(String rest, String cause) {
    String message =
        assertThrows(InvalidFileException.class, () -> SchemaJson.read(START + rest)).getMessage();
    assertTrue(message.contains(cause) && message.contains("line 2"), message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"{\"holdfastSchema\": 2}|upgrade the store", "{\"holdfastSchema\": 1}|the name"})
  void theFormatAndTheApplicationAreChecked(String json, String cause) {
    String message =
        assertThrows(InvalidFileException.class, () -> SchemaJson.read(json)).getMessage();
    assertTrue(message.contains(cause), message);
  }
}
