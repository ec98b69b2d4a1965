package io.holdfast.server.rest.identity;

import io.holdfast.server.rest.http.Exchange;
import io.quarkus.security.credential.TokenCredential;
import io.quarkus.security.identity.AuthenticationRequestContext;
import io.quarkus.security.identity.IdentityProvider;
import io.quarkus.security.identity.IdentityProviderManager;
import io.quarkus.security.identity.SecurityIdentity;
import io.quarkus.security.identity.request.UsernamePasswordAuthenticationRequest;
import io.quarkus.vertx.http.runtime.security.BasicAuthenticationMechanism;
import io.quarkus.vertx.http.runtime.security.ChallengeData;
import io.quarkus.vertx.http.runtime.security.HttpAuthenticationMechanism;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Singleton;

/** HTTP Basic authentication, against the {@link StoreRealm}. */
@Singleton
public class PasswordMechanism implements HttpAuthenticationMechanism {
  private final HttpAuthenticationMechanism basic = new BasicAuthenticationMechanism(null, true);

  /**
   * Authenticates with a password. While authentication is disabled the header is ignored, as it
   * may be meant for a proxy.
   */
  @Override
  public Uni<SecurityIdentity> authenticate(
      RoutingContext routing, IdentityProviderManager providers) {
    return Exchange.of(routing).useCases().auth().isEnabled()
        ? basic.authenticate(routing, providers)
        : Uni.createFrom().nullItem();
  }

  /**
   * Sends no challenge, or browsers would prompt for a password and then send it with every
   * request.
   */
  @Override
  public Uni<ChallengeData> getChallenge(RoutingContext routing) {
    return Uni.createFrom().nullItem();
  }

  /** Runs before {@link TokenMechanism}, which takes any Authorization header. */
  @Override
  public int getPriority() {
    return DEFAULT_PRIORITY + 1;
  }

  /**
   * Exchanges a password for a token, which authenticates the gRPC calls made for this HTTP
   * request.
   */
  @ApplicationScoped
  public static class Passwords implements IdentityProvider<UsernamePasswordAuthenticationRequest> {
    @Override
    public Class<UsernamePasswordAuthenticationRequest> getRequestType() {
      return UsernamePasswordAuthenticationRequest.class;
    }

    @Override
    public Uni<SecurityIdentity> authenticate(
        UsernamePasswordAuthenticationRequest request, AuthenticationRequestContext context) {
      Exchange exchange = Identities.exchangeOf(request);
      String password = new String(request.getPassword().getPassword());
      return Uni.createFrom()
          .completionStage(StoreRealm.signIn(request.getUsername(), password, exchange))
          .flatMap(
              token -> TokenMechanism.identify(exchange, new TokenCredential(token, "bearer")));
    }
  }
}
