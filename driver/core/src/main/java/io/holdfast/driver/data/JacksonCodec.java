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

/** A JSON codec that uses Jackson. No other class refers to Jackson, which is optional. */
final class JacksonCodec<T> implements Codec<T> {
  private final Class<T> type;
  private final ObjectReader reader;
  private final ObjectWriter writer;

  JacksonCodec(Class<T> type) {
    this.type = type;
    JsonMapper mapper =
        JsonMapper.builder()
            // Load modules with Jackson's own class loader, not the thread's, so that their
            // versions match.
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
      // Report Jackson's message only for problems with the type; other messages may quote the
      // value.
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

  /** Describes the location of a problem. Jackson's message is omitted: it may quote the value. */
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
