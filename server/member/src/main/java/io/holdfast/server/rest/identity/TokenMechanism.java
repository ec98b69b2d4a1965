package io.holdfast.server.rest.identity;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.service.AuthService;
import io.quarkus.security.credential.TokenCredential;
import io.quarkus.security.identity.AuthenticationRequestContext;
import io.quarkus.security.identity.IdentityProvider;
import io.quarkus.security.identity.IdentityProviderManager;
import io.quarkus.security.identity.SecurityIdentity;
import io.quarkus.security.identity.request.TokenAuthenticationRequest;
import io.quarkus.vertx.http.runtime.security.ChallengeData;
import io.quarkus.vertx.http.runtime.security.HttpAuthenticationMechanism;
import io.quarkus.vertx.http.runtime.security.HttpSecurityUtils;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpHeaders;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;

/**
 * Authenticates with {@code Authorization: Bearer TOKEN}, or the token alone as etcd accepts it.
 */
@Singleton
public class TokenMechanism implements HttpAuthenticationMechanism {
  @Override
  public Uni<SecurityIdentity> authenticate(
      RoutingContext routing, IdentityProviderManager providers) {
    String header = routing.request().getHeader(HttpHeaders.AUTHORIZATION);
    if (header == null) {
      return Uni.createFrom().nullItem();
    }
    TokenCredential token = new TokenCredential(header.replaceFirst("^(?i)Bearer +", ""), "bearer");
    return providers.authenticate(
        HttpSecurityUtils.setRoutingContextAttribute(
            new TokenAuthenticationRequest(token), routing));
  }

  @Override
  public Uni<ChallengeData> getChallenge(RoutingContext routing) {
    return Uni.createFrom().item(new ChallengeData(401, "WWW-Authenticate", "Bearer"));
  }

  /** Recognizes the cluster's tokens and those of the OIDC issuer. */
  @Singleton
  public static class Tokens implements IdentityProvider<TokenAuthenticationRequest> {
    @Override
    public Class<TokenAuthenticationRequest> getRequestType() {
      return TokenAuthenticationRequest.class;
    }

    @Override
    public Uni<SecurityIdentity> authenticate(
        TokenAuthenticationRequest request, AuthenticationRequestContext context) {
      return identify(Identities.exchangeOf(request), request.getToken());
    }
  }

  /**
   * Identifies a token's user. For a token that another member has just issued, it first waits for
   * this member to catch up.
   */
  static Uni<SecurityIdentity> identify(Exchange exchange, TokenCredential token) {
    AuthService auth = exchange.useCases().auth();
    Uni<?> current =
        auth.isEnabled() && auth.isAhead(token.getToken())
            ? Uni.createFrom().completionStage(exchange.here(auth.catchUp()))
            : Uni.createFrom().voidItem();
    return current.map(
        done -> Identities.of(recognize(auth, token.getToken())).addCredential(token).build());
  }

  private static Caller recognize(AuthService auth, String token) {
    try {
      return auth.isEnabled() ? auth.recognize(token) : Caller.ANONYMOUS;
    } catch (StoreException invalid) {
      // An invalid token is not rejected here. The identity keeps it, so the gRPC services reject
      // it and write the audit record.
      return Caller.ANONYMOUS;
    }
  }
}
