package io.holdfast.driver.data;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.HoldfastException;
import jakarta.json.bind.Jsonb;
import jakarta.json.bind.JsonbBuilder;
import jakarta.json.bind.JsonbException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** A JSON codec that uses JSON-B. No other class refers to JSON-B, which is optional. */
final class JsonbCodec<T> implements Codec<T> {
  private static final String BYTE_ORDER_MARK = "\uFEFF";

  private final Class<T> type;
  private final Jsonb jsonb;

  JsonbCodec(Class<T> type) {
    this.type = type;
    this.jsonb = create();
  }

  private static Jsonb create() {
    try {
      return JsonbBuilder.create();
    } catch (JsonbException withoutImplementation) {
      throw Codecs.noJson();
    }
  }

  @Override
  public Bytes encode(T value) {
    try {
      String json = jsonb.toJson(Objects.requireNonNull(value, "value"), type);
      return Bytes.of(json.getBytes(StandardCharsets.UTF_8));
    } catch (JsonbException unwritable) {
      throw HoldfastException.invalidArgument("a " + type.getName() + " cannot be written as JSON");
    }
  }

  @Override
  public T decode(Bytes stored) {
    String json = stored.asUtf8();
    T value;
    try {
      value = jsonb.fromJson(json.startsWith(BYTE_ORDER_MARK) ? json.substring(1) : json, type);
    } catch (RuntimeException malformed) {
      // Omit the cause: messages from JSON-B and its parser may quote the value.
      throw Codecs.unreadable("invalid JSON for " + type.getName());
    }
    if (value == null) {
      throw Codecs.unreadable("expected " + type.getName() + ", but found JSON null");
    }
    return value;
  }
}
