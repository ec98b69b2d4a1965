package io.holdfast.server.rest;

import io.vertx.core.json.jackson.JacksonCodec;
import io.vertx.core.spi.JsonFactory;
import io.vertx.core.spi.json.JsonCodec;

/**
 * Keeps Vert.x's {@code JsonObject} on Jackson's streaming API. Vert.x would otherwise load an
 * {@code ObjectMapper} for the first health probe or audit record. Vert.x finds this class through
 * {@code ServiceLoader}.
 */
public final class StreamingJsonFactory implements JsonFactory {
  @Override
  public JsonCodec codec() {
    return new JacksonCodec();
  }

  @Override
  public int order() {
    return Integer.MIN_VALUE;
  }
}
