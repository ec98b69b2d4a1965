package io.holdfast.openfeature;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The bytes that flagd hashes to assign a user to a variant: a JSON value in deterministic CBOR
 * (RFC 8949, section 4.2.1). Every number counts as a double, and a whole one is written as an
 * integer.
 */
final class HashInput {
  private static final int NEGATIVE = 0x20;
  private static final int TEXT = 0x60;
  private static final int ARRAY = 0x80;
  private static final int MAP = 0xa0;
  private static final int FALSE = 0xf4;
  private static final int TRUE = 0xf5;
  private static final int NULL = 0xf6;
  private static final int HALF = 0xf9;
  private static final int SINGLE = 0xfa;
  private static final int DOUBLE = 0xfb;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream(64);

  private HashInput() {}

  static byte[] of(Object value) {
    HashInput input = new HashInput();
    input.write(value);
    return input.out.toByteArray();
  }

  private void write(Object value) {
    if (value instanceof String text) {
      byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
      head(TEXT, bytes.length);
      out.writeBytes(bytes);
    } else if (value instanceof List<?> elements) {
      head(ARRAY, elements.size());
      elements.forEach(this::write);
    } else if (value instanceof Map<?, ?> members) {
      Map<byte[], Object> sorted = new TreeMap<>(Arrays::compareUnsigned);
      members.forEach((name, member) -> sorted.put(of(name), member));
      head(MAP, sorted.size());
      sorted.forEach(
          (name, member) -> {
            out.writeBytes(name);
            write(member);
          });
    } else if (value instanceof Number number) {
      number(number.doubleValue());
    } else {
      out.write(value instanceof Boolean flag ? (flag ? TRUE : FALSE) : NULL);
    }
  }

  private void number(double number) {
    if (number % 1 == 0 && number >= Long.MIN_VALUE && number < 0x1p64) {
      long bits = (long) (number >= 0x1p63 ? number - 0x1p64 : number);
      head(number < 0 ? NEGATIVE : 0, number < 0 ? ~bits : bits);
      return;
    }
    // In half precision, a number is a whole multiple of a step that depends on its exponent.
    int exponent = Math.max(-14, Math.getExponent(number));
    double steps = Math.scalb(Math.abs(number), 10 - exponent);
    int sign = number < 0 ? 0x8000 : 0;
    if (!Double.isFinite(number)) {
      fixed(HALF, Double.isNaN(number) ? 0x7e00 : sign | 0x7c00, Short.BYTES);
    } else if (exponent <= 15 && steps % 1 == 0) {
      fixed(HALF, sign | (((exponent + 14) << 10) + (int) steps), Short.BYTES);
    } else if ((float) number == number) {
      fixed(SINGLE, Float.floatToIntBits((float) number), Float.BYTES);
    } else {
      fixed(DOUBLE, Double.doubleToLongBits(number), Double.BYTES);
    }
  }

  /** Writes a type with an unsigned number, in as few bytes as that takes. */
  private void head(int type, long number) {
    if (number >= 0 && number < 24) {
      out.write(type | (int) number);
      return;
    }
    int power = 0;
    while (power < 3 && number >>> (Byte.SIZE << power) != 0) {
      power++;
    }
    fixed(type | (24 + power), number, 1 << power);
  }

  private void fixed(int first, long bits, int bytes) {
    out.write(first);
    for (int at = bytes - 1; at >= 0; at--) {
      out.write((int) (bits >>> (Byte.SIZE * at)));
    }
  }
}
