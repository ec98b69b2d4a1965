package io.holdfast.server.rest.identity;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.rest.http.Exchange;
import io.quarkus.security.identity.SecurityIdentity;
import io.quarkus.security.identity.request.AuthenticationRequest;
import io.quarkus.security.runtime.QuarkusPrincipal;
import io.quarkus.security.runtime.QuarkusSecurityIdentity;
import io.quarkus.vertx.http.runtime.security.HttpSecurityUtils;
import java.util.Objects;

/** Converts between the store's callers and the identities of Quarkus Security. */
public final class Identities {
  private static final String CALLER = "holdfast.caller";

  private Identities() {}

  /** Converts an identity to the store's caller, with the roles from an OIDC token. */
  public static Caller callerOf(SecurityIdentity identity) {
    return Objects.requireNonNullElse(identity.getAttribute(CALLER), Caller.ANONYMOUS);
  }

  static QuarkusSecurityIdentity.Builder of(Caller caller) {
    QuarkusSecurityIdentity.Builder identity = QuarkusSecurityIdentity.builder();
    return caller instanceof Caller.SignedIn known
        ? identity.setPrincipal(new QuarkusPrincipal(known.user())).addAttribute(CALLER, known)
        : identity.setAnonymous(true);
  }

  static Exchange exchangeOf(AuthenticationRequest request) {
    return Exchange.of(HttpSecurityUtils.getRoutingContextAttribute(request));
  }
}
