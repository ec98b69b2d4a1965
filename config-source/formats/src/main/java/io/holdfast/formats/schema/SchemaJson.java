package io.holdfast.formats.schema;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.stream.JsonWriter;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.parse.JsonParser;
import io.holdfast.formats.parse.Tree;
import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Warnings;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The JSON form of an {@link ApplicationSchema}. Fields, types and rules that a later release adds
 * are skipped, so they can only make a check more lenient.
 */
public final class SchemaJson {
  /** The field that distinguishes this format from a JSON Schema, and holds its version. */
  public static final String FORMAT_FIELD = "holdfastSchema";

  /**
   * The JSON field with the framework's own settings, such as {@code quarkus.*}. A change to their
   * syntax needs a new field name, so that older releases skip the field instead of misreading it.
   */
  private static final String RUNTIME_FIELD = "runtimeV1";

  private SchemaJson() {}

  /** Writes a schema as JSON. Equal schemas give identical text. */
  public static String write(ApplicationSchema schema) {
    JsonObject json = new JsonObject();
    if (schema.dialect() == Dialect.SPRING) {
      // A Spring schema gets format version 2, because a release that knows only version 1 would
      // check its values by SmallRye's rules.
      json.addProperty(FORMAT_FIELD, 2);
      json.addProperty("dialect", "spring");
    } else {
      json.addProperty(FORMAT_FIELD, 1);
    }
    if (schema.rules() != ValueRules.UNSTATED) {
      json.addProperty("rules", schema.rules().toString());
    }
    String prefix = schema.rules().prefix();
    json.addProperty("application", schema.application());
    json.addProperty("version", schema.version());
    json.add("profiles", array(schema.profiles()));
    if (!schema.runtimeProfiles().equals(schema.profiles())) {
      json.add("runtimeProfiles", array(schema.runtimeProfiles()));
    }
    json.addProperty("documents", schema.documents());
    JsonArray properties = new JsonArray();
    schema.properties().forEach(property -> properties.add(tree(property, prefix)));
    json.add("properties", properties);
    json.add("mappings", array(schema.mappings()));
    json.add("overridden", array(schema.overridden()));
    schema.provided().ifPresent(names -> json.add(prefix + "provided", array(names)));
    if (!schema.defined().isEmpty()) {
      json.add("defined", array(schema.defined()));
    }
    if (!schema.unchecked().isEmpty()) {
      json.add("unchecked", array(schema.unchecked()));
    }
    if (!schema.runtime().sections().isEmpty()) {
      JsonObject sections = new JsonObject();
      schema.runtime().sections().forEach(sections::addProperty);
      json.add(RUNTIME_FIELD, sections);
    }
    return text(json) + "\n";
  }

  /** Creating a {@code Gson} for this would load a hundred classes at each application's start. */
  private static String text(JsonObject json) {
    StringWriter text = new StringWriter();
    try (JsonWriter writer = new JsonWriter(text)) {
      writer.setIndent("  ");
      writer.setSerializeNulls(false);
      writeTo(writer, json);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return text.toString();
  }

  private static void writeTo(JsonWriter writer, JsonElement json) throws IOException {
    if (json instanceof JsonObject object) {
      writer.beginObject();
      for (Map.Entry<String, JsonElement> member : object.entrySet()) {
        writeTo(writer.name(member.getKey()), member.getValue());
      }
      writer.endObject();
    } else if (json instanceof JsonArray array) {
      writer.beginArray();
      for (JsonElement element : array) {
        writeTo(writer, element);
      }
      writer.endArray();
    } else if (json.isJsonNull()) {
      writer.nullValue();
    } else if (json.getAsJsonPrimitive().isString()) {
      writer.value(json.getAsString());
    } else {
      // A number or a boolean.
      writer.jsonValue(json.getAsString());
    }
  }

  private static JsonElement tree(PropertySchema property, String prefix) {
    JsonObject json = new JsonObject();
    json.addProperty("name", property.name());
    json.addProperty(
        "type", (property.type() == ValueType.UNCHECKED ? "" : prefix) + property.type());
    json.addProperty("javaType", property.javaType());
    Arrays.stream(Trait.values())
        .filter(property::is)
        .forEach(trait -> json.addProperty(trait.toString(), true));
    property.defaultValue().ifPresent(value -> json.addProperty("default", value));
    property.group().ifPresent(group -> json.addProperty("group", group));
    if (!property.values().isEmpty()) {
      json.add("values", array(property.values()));
    }
    JsonArray constraints = new JsonArray();
    for (Constraint constraint : property.constraints()) {
      JsonObject one = new JsonObject();
      one.addProperty("rule", constraint.rule().toString());
      one.addProperty("limit", constraint.limit());
      constraints.add(one);
    }
    if (!constraints.isEmpty()) {
      json.add("constraints", constraints);
    }
    return json;
  }

  private static JsonArray array(List<String> texts) {
    JsonArray array = new JsonArray();
    texts.forEach(array::add);
    return array;
  }

  /**
   * Parses the JSON form of an application's schema.
   *
   * @return empty if the text is JSON but not an object with the field {@link #FORMAT_FIELD}, such
   *     as a JSON Schema
   * @throws InvalidFileException if the text is invalid, or has the format of a later release
   */
  public static Optional<ApplicationSchema> read(String text) {
    List<Tree> trees = JsonParser.parseStored(text, true, new Warnings());
    if (trees.size() != 1
        || !(trees.get(0) instanceof Tree.Mapping json)
        || json.get(FORMAT_FIELD).isEmpty()) {
      return Optional.empty();
    }
    if (!json.text(FORMAT_FIELD).equals(Optional.of(isSpring(json) ? "2" : "1"))) {
      throw new InvalidFileException(
          json.position(), "the schema has the format of a later release; upgrade the store");
    }
    return Optional.of(located(json, SchemaJson::schema));
  }

  private static boolean isSpring(Tree.Mapping json) {
    return json.text("dialect").equals(Optional.of("spring"));
  }

  private static ApplicationSchema schema(Tree.Mapping json) {
    ValueRules rules = ValueRules.of(json.text("rules").orElse(""));
    String provided = rules.prefix() + "provided";
    return new ApplicationSchema(
        json.text("application").orElse(""),
        json.text("version").orElse(""),
        texts(json, "profiles"),
        !json.text("documents").equals(Optional.of("false")),
        objects(json, "properties", one -> property(one, rules.prefix())),
        texts(json, "mappings"),
        texts(json, "overridden"),
        json.get(provided).map(present -> texts(json, provided)),
        texts(json, json.get("runtimeProfiles").isPresent() ? "runtimeProfiles" : "profiles"),
        json.get(RUNTIME_FIELD).map(SchemaJson::runtime).orElse(RuntimeSchema.NONE),
        texts(json, "unchecked"),
        isSpring(json) ? Dialect.SPRING : Dialect.SMALLRYE,
        rules,
        texts(json, "defined"));
  }

  private static RuntimeSchema runtime(Tree json) {
    if (!(json instanceof Tree.Mapping object)) {
      throw new InvalidFileException(json.position(), RUNTIME_FIELD + " must be an object");
    }
    SortedMap<String, String> sections = new TreeMap<>();
    for (Tree.Member section : object.members()) {
      if (section.value() instanceof Tree.Scalar tree) {
        sections.put(section.name(), tree.value().toString());
      }
    }
    return new RuntimeSchema(sections);
  }

  private static PropertySchema property(Tree.Mapping json, String prefix) {
    String type = json.text("type").orElse("");
    return new PropertySchema(
        json.text("name").orElse(""),
        ValueType.of(type.startsWith(prefix) ? type.substring(prefix.length()) : type),
        json.text("javaType").orElse(""),
        Arrays.stream(Trait.values())
            .filter(trait -> json.text(trait.toString()).equals(Optional.of("true")))
            .collect(Collectors.toSet()),
        json.text("default"),
        json.text("group"),
        texts(json, "values"),
        objects(json, "constraints", SchemaJson::constraint).stream()
            .flatMap(Optional::stream)
            .toList());
  }

  private static Optional<Constraint> constraint(Tree.Mapping json) {
    return Constraint.Rule.of(json.text("rule").orElse(""))
        .map(rule -> new Constraint(rule, json.text("limit").orElse("")));
  }

  private static <T> List<T> objects(
      Tree.Mapping json, String field, Function<Tree.Mapping, T> reader) {
    List<T> objects = new ArrayList<>();
    for (Tree element : elements(json, field)) {
      if (!(element instanceof Tree.Mapping object)) {
        throw new InvalidFileException(element.position(), "expected an object in " + field);
      }
      objects.add(located(object, reader));
    }
    return objects;
  }

  private static List<String> texts(Tree.Mapping json, String field) {
    List<String> texts = new ArrayList<>();
    for (Tree element : elements(json, field)) {
      if (!(element instanceof Tree.Scalar scalar)) {
        throw new InvalidFileException(element.position(), "expected a string in " + field);
      }
      texts.add(scalar.value().toString());
    }
    return texts;
  }

  private static List<Tree> elements(Tree.Mapping json, String field) {
    Optional<Tree> value = json.get(field);
    if (value.isPresent() && !(value.get() instanceof Tree.Sequence)) {
      throw new InvalidFileException(value.get().position(), field + " must be an array");
    }
    return json.sequence(field).map(Tree.Sequence::elements).orElse(List.of());
  }

  /** Reads an object, and adds its position to any error that a constructor throws. */
  private static <T> T located(Tree.Mapping json, Function<Tree.Mapping, T> reader) {
    try {
      return reader.apply(json);
    } catch (InvalidFileException withPosition) {
      throw withPosition;
    } catch (IllegalArgumentException invalid) {
      throw new InvalidFileException(json.position(), invalid.getMessage());
    }
  }
}
