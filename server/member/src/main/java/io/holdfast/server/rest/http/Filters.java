package io.holdfast.server.rest.http;

import io.quarkus.vertx.http.runtime.CurrentVertxRequest;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.annotation.security.PermitAll;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HttpMethod;
import jakarta.ws.rs.NotAllowedException;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerResponseContext;
import jakarta.ws.rs.container.ResourceInfo;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.io.ByteArrayInputStream;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jboss.resteasy.reactive.server.ServerRequestFilter;
import org.jboss.resteasy.reactive.server.ServerResponseFilter;

/** The filters that run before and after every resource method. */
public class Filters {
  private final Map<Method, List<String>> queryParameters = new ConcurrentHashMap<>();

  @ServerRequestFilter(preMatching = true)
  public void restoreAddress(ContainerRequestContext request, RoutingContext routing) {
    request.setRequestUri(Exchange.of(routing).address().forMatching());
  }

  /** Checks the request against the method's annotations, identifies the caller, reads the body. */
  @ServerRequestFilter
  public Uni<Void> prepareCall(
      ContainerRequestContext request, RoutingContext routing, ResourceInfo resource) {
    Exchange exchange = Exchange.of(routing);
    Method method = resource.getResourceMethod();
    if (method.isAnnotationPresent(PermitAll.class)) {
      // A {@code @PermitAll} method serves a static document, so neither the caller nor the query
      // is checked.
      return Uni.createFrom().voidItem();
    }
    if (exchange.isHead() && !supportsHead(method)) {
      throw new NotAllowedException(HttpMethod.GET);
    }
    exchange.address().checkParameters(queryParameters.computeIfAbsent(method, Filters::declared));
    Produces produces = method.getAnnotation(Produces.class);
    if (produces != null) {
      exchange.checkAcceptable(produces.value()[0]);
    }
    LargeBody large = method.getAnnotation(LargeBody.class);
    if (large != null) {
      exchange.body().allow(large.bytesMax());
    }
    CompletionStage<Void> ready = exchange.identify();
    if (method.isAnnotationPresent(Consumes.class)) {
      ready =
          ready
              .thenCompose(identified -> exchange.body().read())
              .thenAccept(body -> request.setEntityStream(new ByteArrayInputStream(body)));
    }
    return Uni.createFrom().completionStage(ready);
  }

  /**
   * Whether a method supports HEAD. An event stream does not: it never ends, so it has no headers
   * that HEAD could return.
   */
  static boolean supportsHead(Method method) {
    Produces produces = method.getAnnotation(Produces.class);
    return method.isAnnotationPresent(GET.class)
        && (produces == null || !produces.value()[0].equals(ContentTypes.EVENT_STREAM));
  }

  private static List<String> declared(Method method) {
    return Stream.of(method.getParameters())
        .<AnnotatedElement>flatMap(
            parameter ->
                parameter.isAnnotationPresent(BeanParam.class)
                    ? Stream.of(parameter.getType().getDeclaredFields())
                    : Stream.of(parameter))
        .flatMap(element -> Stream.ofNullable(element.getAnnotation(QueryParam.class)))
        .map(QueryParam::value)
        .toList();
  }

  /**
   * Converts the response entity to JSON, and reserves its memory or refuses it. This is not left
   * to a {@code MessageBodyWriter}, because a HEAD response needs the content length too.
   */
  @ServerResponseFilter
  public void prepareResponse(ContainerResponseContext response, RoutingContext routing) {
    Optional<Payload> payload =
        Optional.ofNullable(response.getEntity())
            .map(entity -> entity instanceof Payload given ? given : Payload.json(entity));
    Exchange exchange = Exchange.of(routing);
    boolean succeeded = response.getStatusInfo().getFamily() == Response.Status.Family.SUCCESSFUL;
    Optional<Problem> refusal = payload.flatMap(body -> exchange.reserve(body, succeeded));
    if (refusal.isPresent()) {
      response.setStatus(refusal.get().status());
      // A client that kept the tag of a body that it never got would be sent 304 from then on.
      response.getHeaders().remove(HttpHeaders.ETAG);
      payload = Optional.of(refusal.get().payloadFor(exchange));
    }
    payload.ifPresent(
        body ->
            response.setEntity(body, new Annotation[0], MediaType.APPLICATION_OCTET_STREAM_TYPE));
    exchange.prepare(payload);
  }

  /** Makes the current request injectable into its resource. */
  @jakarta.enterprise.inject.Produces
  static Exchange exchange(CurrentVertxRequest request) {
    return Exchange.of(request.getCurrent());
  }
}
