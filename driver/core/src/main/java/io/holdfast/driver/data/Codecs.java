package io.holdfast.driver.data;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/** Common codecs. All of them reject invalid input instead of guessing. */
public final class Codecs {
  private static final Codec<Bytes> BYTES = of(Function.identity(), Function.identity());
  private static final Codec<String> TEXT = of(Codecs::toUtf8, Codecs::fromUtf8);
  private static final Codec<Long> NUMBER =
      of(number -> Bytes.utf8(Long.toString(number)), Codecs::toNumber);

  private Codecs() {}

  /** Returns a codec that leaves bytes unchanged. */
  public static Codec<Bytes> bytes() {
    return BYTES;
  }

  /** Returns a codec for UTF-8 text. */
  public static Codec<String> text() {
    return TEXT;
  }

  /**
   * Returns a codec for integers as human-readable decimal text. Surrounding whitespace is ignored.
   * As keys, they sort as text: 10 comes before 9.
   */
  public static Codec<Long> number() {
    return NUMBER;
  }

  /** Returns a codec for enum constants by name. Decoding ignores case. */
  public static <E extends Enum<E>> Codec<E> enumeration(Class<E> type) {
    List<E> constants = List.of(type.getEnumConstants());
    return of(constant -> Bytes.utf8(constant.name()), stored -> constant(constants, stored));
  }

  /**
   * Returns a JSON codec for records and beans. It uses Jackson if that is on the driver's class
   * path, and otherwise JSON-B.
   *
   * <p>Unknown properties are ignored, so a newer version of an application can add some. Dates and
   * times are ISO 8601 strings; Jackson needs its module for them, which is used if present.
   *
   * @throws HoldfastException with state {@code 0A000} if neither library is present
   */
  public static <T> Codec<T> json(Class<T> type) {
    Objects.requireNonNull(type, "type");
    if (isPresent("com.fasterxml.jackson.databind.json.JsonMapper")) {
      return new JacksonCodec<>(type);
    }
    if (isPresent("jakarta.json.bind.JsonbBuilder")) {
      return new JsonbCodec<>(type);
    }
    throw noJson();
  }

  static HoldfastException noJson() {
    return new HoldfastException(
        ErrorState.NOT_SUPPORTED,
        "no JSON library found; add com.fasterxml.jackson.core:jackson-databind, or an"
            + " implementation of jakarta.json.bind such as org.eclipse:yasson, to the class"
            + " path");
  }

  /**
   * Returns the exception for a value that cannot be decoded. The reason must not quote the value.
   */
  static HoldfastException unreadable(String reason) {
    return new HoldfastException(ErrorState.DATA_CORRUPTED, reason);
  }

  private static boolean isPresent(String className) {
    try {
      Class.forName(className, false, Codecs.class.getClassLoader());
      return true;
    } catch (ClassNotFoundException absent) {
      return false;
    }
  }

  private static <T> Codec<T> of(Function<T, Bytes> encode, Function<Bytes, T> decode) {
    return new Codec<>() {
      @Override
      public Bytes encode(T value) {
        return encode.apply(Objects.requireNonNull(value, "value"));
      }

      @Override
      public T decode(Bytes stored) {
        return decode.apply(stored);
      }
    };
  }

  private static Bytes toUtf8(String text) {
    try {
      ByteBuffer encoded = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text));
      byte[] content = new byte[encoded.remaining()];
      encoded.get(content);
      return Bytes.of(content);
    } catch (CharacterCodingException unpaired) {
      throw HoldfastException.invalidArgument("the text contains an unpaired surrogate");
    }
  }

  private static String fromUtf8(Bytes stored) {
    try {
      return StandardCharsets.UTF_8
          .newDecoder()
          .decode(ByteBuffer.wrap(stored.toByteArray()))
          .toString();
    } catch (CharacterCodingException malformed) {
      throw unreadable("not valid UTF-8");
    }
  }

  private static Long toNumber(Bytes stored) {
    try {
      return Long.valueOf(stored.asUtf8().strip());
    } catch (NumberFormatException notDecimal) {
      throw unreadable("not a 64-bit decimal integer");
    }
  }

  private static <E extends Enum<E>> E constant(List<E> constants, Bytes stored) {
    String name = stored.asUtf8().strip();
    return constants.stream()
        .filter(constant -> constant.name().equals(name))
        .findFirst()
        .or(
            () ->
                constants.stream()
                    .filter(constant -> constant.name().equalsIgnoreCase(name))
                    .findFirst())
        .orElseThrow(
            () -> unreadable("expected one of " + constants.stream().map(Enum::name).toList()));
  }
}
