package io.holdfast.formats.schema;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonParser;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.formats.schema.RuntimeSchema.Setting;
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
@Tag("slow")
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
  void aReleaseThatDoesNotKnowTheRulesChecksNeitherTypesNorReferences() {
    String text =
        """
    {"holdfastSchema": 1, "application": "shop", "rules": "helidon", "helidon:provided": [],
     "properties": [{"name": "size", "type": "helidon:int"}]}
    """;
    ApplicationSchema known = SchemaJson.read(text).orElseThrow();
    assertEquals(ValueType.INT, known.properties().get(0).type());
    assertEquals(Optional.of(List.of()), known.provided());
    ApplicationSchema unknown =
        SchemaJson.read(SchemaJson.write(known).replace("helidon", "later")).orElseThrow();
    assertEquals(ValueType.UNCHECKED, unknown.properties().get(0).type());
    assertEquals(Optional.empty(), unknown.provided());
  }

  /** A schema's ID is a hash of this text, so it must stay as Gson writes it. */
  @Test
  void theTextIsGsonsPrettyForm() {
    PropertySchema property = property(ValueType.INT, Trait.LIST, "<a href='x'>&=\n\"é\u2028");
    String text = SchemaJson.write(schema("1", List.of(property)));
    GsonBuilder gson = new GsonBuilder().disableHtmlEscaping().setPrettyPrinting();
    assertEquals(gson.create().toJson(JsonParser.parseString(text)) + "\n", text);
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
                List.of("any value: a reason"),
                Dialect.SMALLRYE,
                ValueRules.HELIDON,
                List.of("mail.sender")))) {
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

  /** The ID is a part of the key, and the member computes it from what it has read. */
  @Test
  void aSchemaWithoutRuntimeSettingsIsWrittenAsBefore() {
    String released =
        """
        {
          "holdfastSchema": 1,
          "application": "shop",
          "version": "1",
          "profiles": [],
          "documents": true,
          "properties": [
            {
              "name": "size",
              "type": "int",
              "javaType": "int",
              "required": true
            }
          ],
          "mappings": [],
          "overridden": []
        }
        """;
    assertEquals(released, SchemaJson.write(SchemaJson.read(released).orElseThrow()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          q.db.pool.size         | int
          q.db.x.pool.size       | long
          q.db."a.b".pool.size   | long
          q.db.pool.pool.size    | long
          q.db.kind.pool.size    | long
          q.db.a.b.pool.size     |
          q.db.x[0].pool.size    |
          q.db.pool              |
          q.db.pool.siz          |
          q.db..pool.size        |
          q.db.kind              | fixed at build time
          q.db.hosts[12].port    | short
          q.db.hosts.port        |
          q.db.labels.a.b        | string
          q.db.labels.limit      | byte
          q.db.labels.a[0]       |
          q.top                  | boolean
          q                      |
          """)
  void aRuntimeSettingIsFoundByItsMostSpecificName(String name, String type) {
    List<Setting> settings = new ArrayList<>(List.of(Setting.fixed("q.db.kind")));
    Map.of(
            "q.db.pool.size", ValueType.INT,
            "q.db.*.pool.size", ValueType.LONG,
            "q.db.hosts[*].port", ValueType.SHORT,
            "q.db.labels.*", ValueType.STRING,
            "q.db.labels.limit", ValueType.BYTE,
            "q.top", ValueType.BOOLEAN)
        .forEach((pattern, one) -> settings.add(Setting.of(pattern, one, Set.of(), List.of(), 0)));
    assertEquals(
        Optional.ofNullable(type),
        RuntimeSchema.of(settings).find(name).map(found -> found.property().javaType()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{", "{b", "}{b=int}", "{a{b=int}", "{b=}", "{b{{{{", " b=int"})
  void aCorruptTreeDeclaresNothing(String tree) {
    assertEquals(
        Optional.empty(), new RuntimeSchema(new TreeMap<>(Map.of("q.a", tree))).find("q.a.b"));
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

  @Test
  void theSettingsOfLibrariesMayComeFromAnyModule() {
    ApplicationSchema plain =
        SchemaJson.read("{\"holdfastSchema\":1,\"application\":\"shop\",\"properties\":[]}")
            .orElseThrow();
    RuntimeSchema settings = RuntimeSchema.of(List.of(RuntimeSchema.Setting.fixed("a.b")));
    assertEquals(settings, plain.withModule(plain.withRuntime(settings)).runtime());
    assertEquals(settings, plain.withRuntime(settings).withModule(plain).runtime());
  }
}
