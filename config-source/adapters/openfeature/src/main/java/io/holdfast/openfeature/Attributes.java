package io.holdfast.openfeature;

import dev.openfeature.sdk.Structure;
import dev.openfeature.sdk.Value;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Converts an evaluation context to the JSON values that rules work on. */
final class Attributes {
  private Attributes() {}

  static Map<String, Object> of(Structure structure) {
    Map<String, Object> members = new HashMap<>();
    structure.asUnmodifiableMap().forEach((name, value) -> members.put(name, json(value)));
    return members;
  }

  private static Object json(Object value) {
    if (value instanceof Value wrapped) {
      return json(wrapped.asObject());
    } else if (value instanceof Structure structure) {
      return of(structure);
    } else if (value instanceof List<?> elements) {
      return elements.stream().map(Attributes::json).toList();
    } else if (value instanceof Number number) {
      return number(number);
    }
    return value instanceof Instant time ? time.toString() : value;
  }

  private static Object number(Number number) {
    if (number instanceof Integer || number instanceof Long || number instanceof Double) {
      return number;
    }
    if (number instanceof Float) {
      // Convert through text: widening the float would turn 0.1 into 0.10000000149.
      return Double.valueOf(number.toString());
    }
    if ((number instanceof BigInteger whole && whole.bitLength() < Long.SIZE)
        || (number instanceof BigDecimal decimal
            && decimal.compareTo(BigDecimal.valueOf(number.longValue())) == 0)) {
      return number.longValue();
    }
    return number.doubleValue();
  }
}
