package io.holdfast.server.rest.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.type.LogicalType;
import com.google.protobuf.ByteString;
import io.holdfast.api.internal.TextFile;
import io.holdfast.server.rest.stream.JsonPieces;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.stream.Collectors;

/** Maps the records of the REST API to and from JSON. Jackson is loaded on first use. */
public final class JsonBodies {
  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .defaultPropertyInclusion(
              JsonInclude.Value.construct(
                  JsonInclude.Include.NON_NULL, JsonInclude.Include.NON_NULL))
          .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
          .withCoercionConfig(
              LogicalType.Textual,
              text ->
                  text.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
                      .setCoercion(CoercionInputShape.Float, CoercionAction.Fail)
                      .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail))
          .addModule(
              new SimpleModule()
                  .addSerializer(ByteString.class, new Base64Bytes())
                  .addSerializer(JsonPieces.Utf8Value.class, new Utf8Bytes()))
          .build();

  private JsonBodies() {}

  /** Converts a small record to a JSON tree. */
  static ObjectNode tree(Object body) {
    return MAPPER.valueToTree(body);
  }

  /** Converts a record to JSON text, which refers to large keys and values without copying them. */
  public static JsonText text(Object body) {
    JsonText text = new JsonText();
    try {
      MAPPER.writeValue(text, body);
    } catch (IOException unfit) {
      throw new UncheckedIOException(unfit);
    }
    return text;
  }

  /**
   * Parses a JSON request body, or throws a {@link Problem} with status 400.
   *
   * @param problemName the name of that problem, whose detail never quotes a value from the body
   * @param expected what the body must be, for that detail
   */
  public static <T> T read(InputStream body, Class<T> type, String problemName, String expected)
      throws IOException {
    String detail = "The body must be " + expected + " in UTF-8.";
    try {
      T value = MAPPER.readValue(TextFile.decode(body.readAllBytes()), type);
      if (value != null) {
        return value;
      }
    } catch (UnrecognizedPropertyException unknown) {
      detail =
          "Unknown field. The fields are: "
              + unknown.getKnownPropertyIds().stream()
                  .map(String::valueOf)
                  .sorted()
                  .collect(Collectors.joining(", "))
              + ".";
    } catch (MismatchedInputException mismatch) {
      for (JsonMappingException.Reference step : mismatch.getPath()) {
        if (step.getFieldName() != null) {
          detail =
              "The field "
                  + step.getFieldName()
                  + " must be "
                  + describe(mismatch.getTargetType())
                  + ".";
        }
      }
    } catch (JsonProcessingException
        | CharConversionException
        | IllegalArgumentException malformed) {
      throw Problem.badRequest(problemName, detail);
    }
    throw Problem.badRequest(problemName, detail);
  }

  private static String describe(Class<?> type) {
    if (type == String.class) {
      return "a string";
    } else if (type == Boolean.class || type == boolean.class) {
      return "true or false";
    } else if (type == double.class) {
      return "a number";
    }
    return type == Long.class || type == long.class || type == int.class
        ? "an integer"
        : "of another type";
  }

  private static final class Base64Bytes extends JsonSerializer<ByteString> {
    @Override
    public void serialize(ByteString value, JsonGenerator generator, SerializerProvider provider)
        throws IOException {
      JsonText.writeValue(
          generator,
          value,
          bytes -> Base64.getEncoder().encodeToString(bytes.toByteArray()),
          JsonPieces::ofBytes);
    }
  }

  private static final class Utf8Bytes extends JsonSerializer<JsonPieces.Utf8Value> {
    @Override
    public void serialize(
        JsonPieces.Utf8Value value, JsonGenerator generator, SerializerProvider provider)
        throws IOException {
      JsonText.writeValue(generator, value.bytes(), ByteString::toStringUtf8, JsonPieces::ofUtf8);
    }
  }
}
