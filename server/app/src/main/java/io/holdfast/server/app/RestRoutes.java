package io.holdfast.server.app;

import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.app.log.LogLevelPage;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.api.ResourceServices;
import io.holdfast.server.console.ConsolePages;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.ops.HealthTotals;
import io.holdfast.server.ops.MemberMetrics;
import io.holdfast.server.rest.RestApi;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.ServedMember;
import io.holdfast.server.service.AuthService;
import io.holdfast.server.service.RequestObserver;
import io.holdfast.server.tls.TlsMaterial;
import io.vertx.ext.web.Router;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.Optional;

/**
 * Hangs the JSON gateway and the plain health pages into the HTTP server. The routes are there from
 * the start and say that the member is starting until {@link #open} gives them the API.
 */
@Singleton
public class RestRoutes {
  private final RestApi rest;
  private final ServerOptions.Pages pages;
  private final LogLevelPage logLevel;
  private volatile Optional<TlsMaterial> tls = Optional.empty();
  private volatile AuthService auth;

  @Inject
  RestRoutes(ServerOptions options, LogLevelPage logLevel, MemberMetrics metrics) {
    this(options, logLevel, metrics.health());
  }

  RestRoutes(ServerOptions options, LogLevelPage logLevel, HealthTotals health) {
    this.pages = options.pages();
    this.logLevel = logLevel;
    this.rest = new RestApi(options.limits().maxRequestBytes(), health);
  }

  void addTo(@Observes Router router) {
    pages.access().addTo(router, host -> isCertified(host) || requiresSignIn());
    new ConsolePages().addTo(router);
    if (pages.jsonGateway()) {
      rest.addTo(router);
    } else {
      rest.addWithoutGatewayTo(router);
    }
  }

  /** Makes the running member's configuration services injectable into a request's resource. */
  @Produces
  static ResourceServices resourceServices(Exchange exchange) {
    return exchange.useCases().extensions().get(ResourceServices.class);
  }

  private boolean isCertified(String host) {
    return tls.filter(material -> material.covers(host)).isPresent();
  }

  /** Whether authentication is enabled and guests have no permissions. */
  private boolean requiresSignIn() {
    try {
      if (auth != null) {
        auth.checkSignedIn(Caller.ANONYMOUS);
      }
      return false;
    } catch (StoreException anonymousRefused) {
      return true;
    }
  }

  /** Accepts the names in the client port's current certificate as the member's own. */
  void acceptNamesOf(TlsMaterial clientTls) {
    tls = Optional.of(clientTls);
  }

  /** What etcd serves to probes. */
  void addChecksTo(Router router) {
    rest.addChecksTo(router);
  }

  /** The budget of the member, once it runs. */
  MemoryBudget memory() {
    return rest.memory();
  }

  void open(ServedMember member) {
    auth = member.useCases().auth();
    rest.open(member);
    logLevel.open(auth, member.useCases().extensions().all(RequestObserver.class));
  }
}
