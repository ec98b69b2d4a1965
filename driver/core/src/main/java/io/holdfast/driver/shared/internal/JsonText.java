package io.holdfast.driver.shared.internal;

import io.holdfast.driver.Bytes;
import java.math.BigInteger;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Writes compact JSON as etcdctl does: bytes in base64, IDs as unsigned numbers. It uses only the
 * JDK, because commands must start quickly.
 */
public final class JsonText {
  private static final String ESCAPED = "\"\\\b\f\n\r\t";
  private static final String ESCAPES = "\"\\bfnrt";

  private JsonText() {}

  /** Builds an ordered object from alternating names and values. Null values are omitted. */
  public static Map<String, Object> object(Object... namesAndValues) {
    Map<String, Object> object = new LinkedHashMap<>();
    for (int index = 0; index < namesAndValues.length; index += 2) {
      if (namesAndValues[index + 1] != null) {
        object.put((String) namesAndValues[index], namesAndValues[index + 1]);
      }
    }
    return object;
  }

  public static BigInteger id(long id) {
    return new BigInteger(Long.toUnsignedString(id));
  }

  /** Writes maps, collections, bytes, numbers and booleans; anything else becomes a string. */
  public static String of(Object value) {
    return append(new StringBuilder(), value).toString();
  }

  public static StringBuilder append(StringBuilder json, Object value) {
    String separator = "";
    if (value instanceof Map<?, ?> object) {
      json.append('{');
      for (Map.Entry<?, ?> entry : object.entrySet()) {
        quote(json.append(separator), String.valueOf(entry.getKey()));
        append(json.append(':'), entry.getValue());
        separator = ",";
      }
      return json.append('}');
    }
    if (value instanceof Collection<?> list) {
      json.append('[');
      for (Object element : list) {
        append(json.append(separator), element);
        separator = ",";
      }
      return json.append(']');
    }
    if (value instanceof Bytes bytes) {
      String base64 = Base64.getEncoder().encodeToString(bytes.toByteArray());
      return json.append('"').append(base64).append('"');
    }
    return value instanceof Number || value instanceof Boolean
        ? json.append(value)
        : quote(json, value.toString());
  }

  private static StringBuilder quote(StringBuilder json, String text) {
    json.append('"');
    int index = 0;
    while (index < text.length()) {
      int point = text.codePointAt(index);
      int escape = ESCAPED.indexOf(point);
      if (escape >= 0) {
        json.append('\\').append(ESCAPES.charAt(escape));
      } else if (point < ' ' || Character.getType(point) == Character.SURROGATE) {
        json.append(String.format(Locale.ROOT, "\\u%04x", point));
      } else {
        json.appendCodePoint(point);
      }
      index += Character.charCount(point);
    }
    return json.append('"');
  }
}
