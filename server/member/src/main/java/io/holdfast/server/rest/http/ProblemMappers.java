package io.holdfast.server.rest.http;

import io.grpc.Status;
import io.holdfast.server.error.EtcdError;
import io.quarkus.security.AuthenticationFailedException;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.CDI;
import jakarta.ws.rs.HttpMethod;
import jakarta.ws.rs.NotAllowedException;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.WebApplicationException;
import jakarta.ws.rs.core.Response;
import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jboss.resteasy.reactive.server.ServerExceptionMapper;

/** Turns every failure of a REST request into an RFC 9457 problem details response. */
public class ProblemMappers {
  private static final List<String> METHODS =
      List.of("GET", "HEAD", "PUT", "POST", "PATCH", "DELETE", "OPTIONS");

  /**
   * Maps any failure. The listed types are those for which the framework has mappers of its own.
   */
  @ServerExceptionMapper({
    Throwable.class,
    WebApplicationException.class,
    NotFoundException.class,
    AuthenticationFailedException.class
  })
  public Response map(Throwable failure, RoutingContext routing) {
    Exchange exchange = Exchange.of(routing);
    Problem problem;
    if (failure instanceof NotFoundException && failure.getCause() != null) {
      // Quarkus REST wraps the exception of a parameter converter in a NotFoundException.
      problem = exchange.problem(failure.getCause());
    } else if (failure instanceof NotFoundException || failure instanceof NotAllowedException) {
      problem = notServed(exchange.address().path());
    } else if (failure instanceof AuthenticationFailedException) {
      problem =
          new Problem(
                  401,
                  "authentication-failed",
                  EtcdError.AUTHENTICATION_FAILED.text(),
                  "Check the user name and the password.")
              .with("code", Status.Code.UNAUTHENTICATED.value())
              .header("WWW-Authenticate", "Bearer");
    } else {
      problem = exchange.problem(failure);
    }
    return Response.status(problem.status()).entity(problem.payloadFor(exchange)).build();
  }

  /**
   * Returns a 404, or a 405 with the allowed methods. Those come from the resources' annotations,
   * as the framework does not report them.
   */
  private static Problem notServed(String path) {
    String allowed =
        CDI.current().getBeanManager().getBeans(Object.class).stream()
            .map(Bean::getBeanClass)
            .filter(type -> type.isAnnotationPresent(Path.class))
            .flatMap(type -> Stream.of(type.getDeclaredMethods()))
            .filter(method -> serves(method, path))
            .flatMap(ProblemMappers::httpMethods)
            .distinct()
            .sorted(Comparator.comparing(METHODS::indexOf))
            .collect(Collectors.joining(", "));
    if (allowed.isEmpty()) {
      return Problem.unknownEndpoint();
    }
    return new Problem(405, "method-not-allowed", "Method not allowed", "Use " + allowed + ".")
        .header("Allow", allowed);
  }

  private static boolean serves(Method method, String path) {
    Path own = method.getAnnotation(Path.class);
    String template =
        method.getDeclaringClass().getAnnotation(Path.class).value()
            + (own == null ? "" : own.value());
    return path.matches(ApiGate.ROOT + template.replaceAll("\\{\\w+}", "[^/]+"));
  }

  private static Stream<String> httpMethods(Method method) {
    return Stream.of(method.getAnnotations())
        .flatMap(verb -> Stream.ofNullable(verb.annotationType().getAnnotation(HttpMethod.class)))
        .flatMap(
            verb ->
                Stream.of(
                    verb.value(), Filters.supportsHead(method) ? "HEAD" : "OPTIONS", "OPTIONS"));
  }
}
