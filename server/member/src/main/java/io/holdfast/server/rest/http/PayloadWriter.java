package io.holdfast.server.rest.http;

import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.MultivaluedMap;
import jakarta.ws.rs.ext.Provider;
import java.io.OutputStream;
import java.lang.annotation.Annotation;
import java.lang.reflect.Type;
import org.jboss.resteasy.reactive.server.core.ResteasyReactiveRequestContext;
import org.jboss.resteasy.reactive.server.spi.ResteasyReactiveResourceInfo;
import org.jboss.resteasy.reactive.server.spi.ServerMessageBodyWriter;
import org.jboss.resteasy.reactive.server.spi.ServerRequestContext;

/** Writes a {@link Payload} without blocking, and suspends the request until that is done. */
@Provider
@Produces(MediaType.APPLICATION_OCTET_STREAM)
public class PayloadWriter implements ServerMessageBodyWriter<Payload> {
  @Override
  public boolean isWriteable(
      Class<?> type, Type generic, ResteasyReactiveResourceInfo target, MediaType mediaType) {
    return type == Payload.class;
  }

  @Override
  public boolean isWriteable(
      Class<?> type, Type generic, Annotation[] annotations, MediaType mediaType) {
    return type == Payload.class;
  }

  @Override
  public void writeResponse(Payload payload, Type generic, ServerRequestContext context) {
    ResteasyReactiveRequestContext request = (ResteasyReactiveRequestContext) context;
    Exchange exchange = Exchange.of(request.unwrap(RoutingContext.class));
    payload.write(exchange);
    if (!exchange.isEnded()) {
      request.suspend();
      exchange.onEnd(request::resume);
    }
  }

  @Override
  public void writeTo(
      Payload payload,
      Class<?> type,
      Type generic,
      Annotation[] annotations,
      MediaType mediaType,
      MultivaluedMap<String, Object> headers,
      OutputStream body) {
    throw new IllegalStateException("writer interceptors would block the event loop");
  }
}
