package io.holdfast.server.configuration.api;

import io.holdfast.server.rest.http.JsonBodies;
import io.holdfast.server.rest.http.Problem;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.MultivaluedMap;
import jakarta.ws.rs.ext.MessageBodyReader;
import jakarta.ws.rs.ext.Provider;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Objects;

/**
 * A record that a resource method takes as its request body. Absent fields are null, false or 0.
 */
public interface JsonRequest {
  /** Accepts any content type, because curl sends that of a form by default. */
  @Provider
  class Reader implements MessageBodyReader<JsonRequest> {
    @Override
    public boolean isReadable(
        Class<?> type, Type generic, Annotation[] annotations, MediaType mediaType) {
      return JsonRequest.class.isAssignableFrom(type);
    }

    @Override
    public JsonRequest readFrom(
        Class<JsonRequest> type,
        Type generic,
        Annotation[] annotations,
        MediaType mediaType,
        MultivaluedMap<String, String> headers,
        InputStream body)
        throws IOException {
      return read(body.readAllBytes(), type);
    }
  }

  /** Parses a body as JSON; an absent body counts as an empty object. */
  static <T> T read(byte[] body, Class<T> type) {
    byte[] json = body == null || body.length == 0 ? new byte[] {'{', '}'} : body;
    try {
      return JsonBodies.read(new ByteArrayInputStream(json), type, "invalid-body", "a JSON object");
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  static Problem invalid(String detail) {
    return Problem.badRequest("invalid-body", detail);
  }

  /** Returns the list, or an empty one for null. Rejects null elements. */
  static <T> List<T> all(List<T> given) {
    if (given != null && given.stream().anyMatch(Objects::isNull)) {
      throw invalid("An array must not contain null.");
    }
    return given == null ? List.of() : given;
  }
}
