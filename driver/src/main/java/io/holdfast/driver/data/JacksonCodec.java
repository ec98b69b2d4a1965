package io.holdfast.driver.data;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.MapperBuilder;
import com.fasterxml.jackson.databind.exc.InvalidDefinitionException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.HoldfastException;
import java.io.IOException;
import java.util.Objects;

/** JSON by Jackson. The only class that knows it, so that it may be missing. */
final class JacksonCodec<T> implements Codec<T> {
  private final Class<T> type;
  private final ObjectReader reader;
  private final ObjectWriter writer;

  JacksonCodec(Class<T> type) {
    this.type = type;
    JsonMapper mapper =
        JsonMapper.builder()
            // Those that fit this Jackson, whatever else the calling thread's application has.
            .addModules(MapperBuilder.findModules(JsonMapper.class.getClassLoader()))
            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();
    this.reader = mapper.readerFor(type);
    this.writer = mapper.writerFor(type);
  }

  @Override
  public Bytes encode(T value) {
    try {
      return Bytes.of(writer.writeValueAsBytes(Objects.requireNonNull(value, "value")));
    } catch (JsonProcessingException unwritable) {
      // Problems of the type are told in Jackson's words; others may repeat the content.
      throw HoldfastException.invalidArgument(
          "a "
              + type.getName()
              + " cannot be written as JSON"
              + (unwritable instanceof InvalidDefinitionException definition
                  ? ": " + definition.getOriginalMessage()
                  : ""));
    }
  }

  @Override
  public T decode(Bytes stored) {
    T value;
    try {
      value = reader.readValue(stored.toByteArray());
    } catch (JsonProcessingException malformed) {
      throw Codecs.unreadable("invalid JSON for " + type.getName() + place(malformed));
    } catch (IOException impossible) {
      throw Codecs.unreadable("invalid JSON for " + type.getName());
    }
    if (value == null) {
      throw Codecs.unreadable("expected " + type.getName() + ", but found JSON null");
    }
    return value;
  }

  /** Where the problem is: what it is cannot be told without repeating the content. */
  private static String place(JsonProcessingException problem) {
    JsonLocation place = problem.getLocation();
    String hint =
        problem instanceof InvalidDefinitionException
            ? "; Jackson cannot instantiate it, check its constructors and property types"
            : "";
    return place == null
        ? hint
        : " at line " + place.getLineNr() + ", column " + place.getColumnNr() + hint;
  }
}
