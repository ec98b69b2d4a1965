package io.holdfast.server.configuration.check.application;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.formats.schema.SchemaJson;
import io.holdfast.server.configuration.check.SchemaStore;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A name that the stems rule out is one that the parsed schema accepts with any value. */
@Tag("unit")
class NameStemsTest {
  private static final List<String> SEGMENTS =
      List.of("a", "A", "b", "ab", "a-b", "a_b", "aB", "c", "0", "b[0]", "\"b\"", "*", "é");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "|'name':'a.b'",
        "|'name':'a-b.c'",
        "|'name':'a.*.c'",
        "|'name':'*.c'",
        "|'name':'a.**'",
        "|'name':'a.b[*].c'",
        "|'name':'a.\\'b\\'.*'",
        "|'name':'a.b','list':true",
        "|'name':'a.b.c','required':true,'group':'a'",
        "|'name':'z','default':'${a.b}'",
        "|'name':'z','default':'${a-b:1}'",
        "|'name':'z','default':'${${y}}'",
        "'mappings':['a.b'],|'name':'z'",
        "'overridden':['A_B'],|'name':'z'",
        "'runtimeV1':{'a.b':'=int{c=int *=int}'},|'name':'z'",
      })
  void noRuleIsOverlooked(String parts) {
    for (String dialect : List.of("", "'dialect':'spring',")) {
      String[] both = parts.split("\\|", -1);
      Declarations schema = parse(dialect + both[0] + "'provided':[]", both[1] + ",'type':'int'");
      NameStems stems = NameStems.of(schema);
      for (String first : SEGMENTS) {
        for (String second : SEGMENTS) {
          for (String name : List.of(first, first + "." + second, first + "." + second + ".c")) {
            assertTrue(
                stems.mayConcern(name)
                    || (ApplicationRule.acceptsAlone(schema, name, name, Optional.of("text"))
                        && ApplicationRule.acceptsAlone(schema, name, name, Optional.empty())),
                dialect + name);
          }
        }
      }
    }
  }

  @Test
  void theStemsOfALargeSchemaAreShorter() {
    NameStems stems =
        NameStems.of(
            parse(
                "",
                IntStream.range(0, 500)
                    .mapToObj(number -> "'name':'shop.p" + number + "'")
                    .toArray(String[]::new)));
    assertTrue(stems.stems().length() <= 1_000);
    assertTrue(stems.mayConcern("shop.p499"));
    assertFalse(stems.mayConcern("kafka.timeout"));
  }

  private static Declarations parse(String fields, String... properties) {
    String json = SchemaStore.shop(fields, properties);
    return Declarations.of(
        SchemaJson.read(fields.contains("spring") ? json.replaceFirst(":1", ":2") : json)
            .orElseThrow());
  }
}
