package io.holdfast.server.rest;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.StatusRuntimeException;
import io.holdfast.server.rest.http.JsonPlace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Makes a message of a JSON object, as etcd's gateway does: names in either spelling, numbers with
 * or without quotes, bytes in base64; fields and words of enumerations that are not known are
 * passed over.
 *
 * <p>A request that was written in error must not be carried out as another: what does not fit its
 * field is refused, not made to fit. A refusal names the field and never shows the value, which may
 * be a password.
 */
final class JsonReader {
  /** {@link JsonSplitter} bounds what comes here. */
  private static final JsonFactory STRICT =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
          .build();

  private static final Pattern NUMBER =
      Pattern.compile("-?(0|[1-9]\\d*)(\\.\\d+)?([eE][+-]?\\d+)?");

  /** A longer text is no number that a request can have. */
  private static final int NUMBER_LENGTH_MAX = 100;

  private static final String NOT_BASE64 = "is not base64";
  private static final int BASE64_GROUP = 4;
  private static final String NOT_WHOLE = "must be an integer";
  private static final BigDecimal INT_MIN = BigDecimal.valueOf(Integer.MIN_VALUE);
  private static final BigDecimal INT_MAX = BigDecimal.valueOf(Integer.MAX_VALUE);
  private static final BigDecimal UNSIGNED_INT_MAX = BigDecimal.valueOf(0xFFFF_FFFFL);
  private static final BigDecimal LONG_MIN = BigDecimal.valueOf(Long.MIN_VALUE);
  private static final BigDecimal LONG_MAX = BigDecimal.valueOf(Long.MAX_VALUE);
  private static final BigDecimal UNSIGNED_LONG_MAX = new BigDecimal("18446744073709551615");

  private final JsonParser tokens;
  private final Consumer<String> passedOver;

  private JsonReader(JsonParser tokens, Consumer<String> passedOver) {
    this.tokens = tokens;
    this.passedOver = passedOver;
  }

  /**
   * @param json begins with a brace, outside of which nothing is
   * @param passedOver told of each field that is not known, or has a word that is not
   * @throws StatusRuntimeException INVALID_ARGUMENT when the text is no such message
   */
  static Message read(String json, Message prototype, Consumer<String> passedOver) {
    try (JsonParser tokens = STRICT.createParser(json)) {
      try {
        Message.Builder message = prototype.newBuilderForType();
        tokens.nextToken();
        new JsonReader(tokens, passedOver).object(message);
        return message.build();
      } catch (JsonProcessingException malformed) {
        throw JsonMessages.invalid(JsonPlace.malformed(tokens));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("a text in memory cannot be read", e);
    }
  }

  /** Where the text of an object ends that is not complete. */
  static String placeOfEnd(String json) {
    try (JsonParser tokens = STRICT.createParser(json)) {
      try {
        tokens.nextToken();
        tokens.skipChildren();
      } catch (JsonProcessingException cut) {
        // The place is what is asked for.
      }
      return JsonPlace.of(tokens);
    } catch (IOException e) {
      throw new UncheckedIOException("a text in memory cannot be read", e);
    }
  }

  private void object(Message.Builder message) throws IOException {
    List<FieldDescriptor> given = new ArrayList<>();
    while (tokens.nextToken() == JsonToken.FIELD_NAME) {
      Optional<FieldDescriptor> known = field(message.getDescriptorForType(), tokens.currentName());
      tokens.nextToken();
      if (known.isEmpty()) {
        passedOver.accept(JsonPlace.field(tokens));
        tokens.skipChildren();
        continue;
      }
      FieldDescriptor field = known.get();
      expect(!given.contains(field), "is specified more than once");
      given.add(field);
      if (tokens.currentToken() != JsonToken.VALUE_NULL) {
        checkAlone(message, field);
        value(message, field);
      }
    }
  }

  /** Either spelling. */
  private static Optional<FieldDescriptor> field(Descriptor type, String name) {
    FieldDescriptor field = type.findFieldByName(name);
    return field != null
        ? Optional.of(field)
        : type.getFields().stream()
            .filter(candidate -> candidate.getJsonName().equals(name))
            .findFirst();
  }

  private void checkAlone(Message.Builder message, FieldDescriptor field) {
    OneofDescriptor group = field.getRealContainingOneof();
    if (group != null && message.hasOneof(group)) {
      String other = message.getOneofFieldDescriptor(group).getName();
      throw refusal("cannot be combined with " + other);
    }
  }

  private void value(Message.Builder message, FieldDescriptor field) throws IOException {
    if (!field.isRepeated()) {
      single(message, field).ifPresent(value -> message.setField(field, value));
      return;
    }
    expect(tokens.currentToken() == JsonToken.START_ARRAY, "must be an array: [...]");
    while (tokens.nextToken() != JsonToken.END_ARRAY) {
      single(message, field).ifPresent(value -> message.addRepeatedField(field, value));
    }
  }

  /** The value under way; nothing for a word that its enumeration does not have. */
  private Optional<Object> single(Message.Builder message, FieldDescriptor field)
      throws IOException {
    return switch (field.getJavaType()) {
      case MESSAGE -> {
        expect(tokens.currentToken() == JsonToken.START_OBJECT, "must be an object: {...}");
        Message.Builder inner = message.newBuilderForField(field);
        object(inner);
        yield Optional.of(inner.build());
      }
      case BOOLEAN -> {
        expect(tokens.currentToken().isBoolean(), "must be true or false, without quotes");
        yield Optional.of(tokens.getBooleanValue());
      }
      case ENUM -> word(field.getEnumType());
      case BYTE_STRING -> Optional.of(bytes());
      case STRING -> Optional.of(text());
      case INT -> Optional.of((int) integer(field));
      case LONG -> Optional.of(integer(field));
      case FLOAT, DOUBLE -> throw new IllegalStateException("no request has fractions: " + field);
    };
  }

  private Optional<Object> word(EnumDescriptor words) throws IOException {
    if (tokens.currentToken() == JsonToken.VALUE_STRING && !isNumber()) {
      EnumValueDescriptor value = words.findValueByName(tokens.getText());
      if (value == null) {
        passedOver.accept(JsonPlace.field(tokens));
      }
      return Optional.ofNullable(value);
    }
    if (!isNumber()) {
      throw refusal(
          words.getValues().stream()
              .map(EnumValueDescriptor::getName)
              .collect(Collectors.joining(", ", "must be one of ", "")));
    }
    return Optional.of(words.findValueByNumberCreatingIfUnknown((int) within(INT_MIN, INT_MAX)));
  }

  private String text() throws IOException {
    expect(tokens.currentToken() == JsonToken.VALUE_STRING, "must be a string");
    String text = tokens.getText();
    // Half of a surrogate pair has no UTF-8: it would be stored as a question mark.
    expect(StandardCharsets.UTF_8.newEncoder().canEncode(text), "contains an unpaired surrogate");
    return text;
  }

  /** Standard base64, or the one for addresses; either may go without its padding. */
  private ByteString bytes() throws IOException {
    expect(tokens.currentToken() == JsonToken.VALUE_STRING, "must be a base64 string");
    String text = tokens.getText();
    expect(text.length() % BASE64_GROUP == 0 || !text.endsWith("="), NOT_BASE64);
    boolean forAddresses = text.indexOf('-') >= 0 || text.indexOf('_') >= 0;
    try {
      return UnsafeByteOperations.unsafeWrap(
          (forAddresses ? Base64.getUrlDecoder() : Base64.getDecoder()).decode(text));
    } catch (IllegalArgumentException malformed) {
      throw refusal(NOT_BASE64);
    }
  }

  private long integer(FieldDescriptor field) throws IOException {
    expect(isNumber(), NOT_WHOLE);
    return switch (field.getType()) {
      case INT32, SINT32, SFIXED32 -> within(INT_MIN, INT_MAX);
      case UINT32, FIXED32 -> within(BigDecimal.ZERO, UNSIGNED_INT_MAX);
      case UINT64, FIXED64 -> within(BigDecimal.ZERO, UNSIGNED_LONG_MAX);
      default -> within(LONG_MIN, LONG_MAX);
    };
  }

  /** With or without quotes. */
  private boolean isNumber() throws IOException {
    return tokens.currentToken().isNumeric()
        || tokens.currentToken() == JsonToken.VALUE_STRING
            && tokens.getTextLength() <= NUMBER_LENGTH_MAX
            && NUMBER.matcher(tokens.getText()).matches();
  }

  private long within(BigDecimal least, BigDecimal most) throws IOException {
    BigDecimal number;
    try {
      number = new BigDecimal(tokens.getText());
    } catch (NumberFormatException beyondAllNumbers) {
      throw refusal(NOT_WHOLE);
    }
    if (number.compareTo(least) < 0 || number.compareTo(most) > 0) {
      throw refusal("must be a number from " + least + " to " + most);
    }
    BigDecimal shortest = number.stripTrailingZeros();
    expect(shortest.scale() <= 0, NOT_WHOLE);
    return shortest.longValue();
  }

  private void expect(boolean fits, String otherwise) {
    if (!fits) {
      throw refusal(otherwise);
    }
  }

  private StatusRuntimeException refusal(String reason) {
    return JsonMessages.invalid("the field " + JsonPlace.field(tokens) + " " + reason);
  }
}
