package io.holdfast.openfeature;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads strict JSON into maps, lists, strings, booleans, integers, doubles and null. */
final class Json {
  static final int DEPTH_MAX = 128;
  private static final Pattern POSITION = Pattern.compile(" at line \\d+ column \\d+");

  private Json() {}

  /** Throws an {@link IllegalArgumentException} that quotes no value. */
  static Object parse(String text) {
    JsonReader reader = new JsonReader(new StringReader(text));
    try {
      Object value = read(reader, 0);
      if (reader.peek() != JsonToken.END_DOCUMENT) {
        throw invalid("text after the JSON value", reader);
      }
      return value;
    } catch (IOException | NumberFormatException quotesTheText) {
      throw invalid("malformed JSON", reader);
    }
  }

  private static Object read(JsonReader reader, int depth) throws IOException {
    if (depth > DEPTH_MAX) {
      throw invalid("more than " + DEPTH_MAX + " levels of nesting", reader);
    }
    return switch (reader.peek()) {
      case BEGIN_OBJECT -> {
        Map<String, Object> members = new LinkedHashMap<>();
        reader.beginObject();
        while (reader.hasNext()) {
          String name = reader.nextName();
          if (members.containsKey(name)) {
            throw invalid("duplicate name", reader);
          }
          members.put(name, read(reader, depth + 1));
        }
        reader.endObject();
        yield members;
      }
      case BEGIN_ARRAY -> {
        List<Object> elements = new ArrayList<>();
        reader.beginArray();
        while (reader.hasNext()) {
          elements.add(read(reader, depth + 1));
        }
        reader.endArray();
        yield elements;
      }
      case NUMBER -> number(reader.nextDouble());
      case BOOLEAN -> reader.nextBoolean();
      case NULL -> {
        reader.nextNull();
        yield null;
      }
      default -> reader.nextString();
    };
  }

  private static Object number(double value) {
    if (value == (int) value) {
      return (int) value;
    }
    return value;
  }

  private static IllegalArgumentException invalid(String problem, JsonReader reader) {
    Matcher position = POSITION.matcher(reader.toString());
    return new IllegalArgumentException(problem + (position.find() ? position.group() : ""));
  }

  static Map<?, ?> object(Object value, String what) {
    if (value instanceof Map<?, ?> members) {
      return members;
    }
    throw new IllegalArgumentException(what + " must be a JSON object");
  }

  static Map<?, ?> optionalObject(Map<?, ?> parent, String name) {
    return parent.get(name) == null ? Map.of() : object(parent.get(name), name);
  }
}
