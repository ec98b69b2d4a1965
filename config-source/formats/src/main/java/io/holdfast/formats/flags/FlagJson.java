package io.holdfast.formats.flags;

import com.google.gson.JsonPrimitive;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.holdfast.formats.text.WorkMeter;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads strict JSON into maps, lists, strings, booleans, numbers and null. */
public final class FlagJson {
  static final int DEPTH_MAX = 128;
  private static final Pattern POSITION = Pattern.compile(" at line \\d+ column \\d+");

  private static final Pattern LONG = Pattern.compile("-?\\d{16,19}");
  private static final long VALUE_BYTES = 100;

  private FlagJson() {}

  /**
   * Parses a JSON text. For invalid JSON, throws an {@link IllegalArgumentException} that quotes no
   * value.
   */
  public static Object parse(String text) {
    WorkMeter.hold(2L * text.length());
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
    WorkMeter.hold(VALUE_BYTES);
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
      case NUMBER -> number(reader.nextString());
      case BOOLEAN -> reader.nextBoolean();
      case NULL -> {
        reader.nextNull();
        yield null;
      }
      default -> reader.nextString();
    };
  }

  /**
   * Parses a number as an integer if it fits, as a long if a double would round it, or else as a
   * double.
   */
  private static Object number(String text) {
    double value = Double.parseDouble(text);
    if (!Double.isFinite(value)) {
      throw new NumberFormatException();
    }
    if (LONG.matcher(text).matches() && Math.abs(value) < Long.MAX_VALUE) {
      return Long.valueOf(text);
    }
    if (value == (int) value) {
      return (int) value;
    }
    return value;
  }

  /** Writes a result of {@link #parse} on one line. */
  static String text(Object value) {
    if (value instanceof Map<?, ?> members) {
      return members.entrySet().stream()
          .map(one -> text(one.getKey()) + ": " + text(one.getValue()))
          .collect(Collectors.joining(", ", "{", "}"));
    }
    if (value instanceof List<?> elements) {
      return elements.stream().map(FlagJson::text).collect(Collectors.joining(", ", "[", "]"));
    }
    return value instanceof String text
        ? new JsonPrimitive(text).toString()
        : String.valueOf(value);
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
