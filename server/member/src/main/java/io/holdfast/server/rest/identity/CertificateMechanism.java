package io.holdfast.server.rest.identity;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.service.AuthService;
import io.quarkus.security.identity.IdentityProviderManager;
import io.quarkus.security.identity.SecurityIdentity;
import io.quarkus.vertx.http.runtime.security.ChallengeData;
import io.quarkus.vertx.http.runtime.security.HttpAuthenticationMechanism;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;

/**
 * With {@code --rest-cert-auth}, a request without an Authorization header is authenticated as the
 * user in the client certificate.
 */
@Singleton
public class CertificateMechanism implements HttpAuthenticationMechanism {
  @Override
  public Uni<SecurityIdentity> authenticate(
      RoutingContext routing, IdentityProviderManager providers) {
    Exchange exchange = Exchange.of(routing);
    AuthService auth = exchange.useCases().auth();
    return Uni.createFrom()
        .optional(
            exchange
                .certifiedName()
                .map(
                    name ->
                        Identities.of(auth.isEnabled() ? auth.certified(name) : Caller.ANONYMOUS)
                            .addAttribute(Exchange.CERTIFIED_NAME, name)
                            .build()));
  }

  @Override
  public Uni<ChallengeData> getChallenge(RoutingContext routing) {
    return Uni.createFrom().nullItem();
  }

  /**
   * Runs after the other mechanisms: a token, even an invalid one, takes precedence over the
   * certificate.
   */
  @Override
  public int getPriority() {
    return DEFAULT_PRIORITY - 1;
  }
}
