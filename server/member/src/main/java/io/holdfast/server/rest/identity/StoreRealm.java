package io.holdfast.server.rest.identity;

import io.grpc.Status;
import io.holdfast.api.etcdserverpb.AuthenticateRequest;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.Problem;
import io.quarkus.security.AuthenticationFailedException;
import java.security.Principal;
import java.security.spec.AlgorithmParameterSpec;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.wildfly.security.auth.SupportLevel;
import org.wildfly.security.auth.permission.LoginPermission;
import org.wildfly.security.auth.server.RealmIdentity;
import org.wildfly.security.auth.server.RealmUnavailableException;
import org.wildfly.security.auth.server.SecurityDomain;
import org.wildfly.security.auth.server.SecurityRealm;
import org.wildfly.security.authz.Attributes;
import org.wildfly.security.authz.AuthorizationIdentity;
import org.wildfly.security.authz.MapAttributes;
import org.wildfly.security.credential.Credential;
import org.wildfly.security.evidence.Evidence;
import org.wildfly.security.permission.PermissionVerifier;

/**
 * The store's users as an Elytron realm. It verifies a password with the Authenticate RPC, so the
 * limit on pending sign-ins and the audit log apply, and no password hash leaves the store.
 */
final class StoreRealm implements SecurityRealm {
  private static final String NAME = "holdfast";
  private static final String TOKEN = "token";
  private static final SecurityDomain DOMAIN =
      SecurityDomain.builder()
          .addRealm(NAME, new StoreRealm())
          .build()
          .setDefaultRealmName(NAME)
          .setPermissionMapper(
              (user, roles) -> PermissionVerifier.from(LoginPermission.getInstance()))
          .build();

  /** A password that the Authenticate RPC has checked: its token, or its failure. */
  private static final class Password implements Evidence {
    private final CompletableFuture<String> outcome;

    Password(CompletableFuture<String> outcome) {
      this.outcome = outcome;
    }
  }

  /**
   * Checks a password, and returns a token for the gRPC calls of this HTTP request. The user's
   * later requests get the same token while it is valid. Elytron's interface is blocking, so the
   * realm is asked once the RPC has ended, and needs no worker thread.
   */
  static CompletionStage<String> signIn(String name, String password, Exchange exchange) {
    CompletableFuture<String> outcome =
        exchange.signIn(
            AuthenticateRequest.newBuilder().setName(name).setPassword(password).build());
    return outcome.handle((token, failure) -> authenticate(name, new Password(outcome)));
  }

  private static String authenticate(String name, Password password) {
    try {
      return DOMAIN.authenticate(name, password).getAttributes().getFirst(TOKEN);
    } catch (SecurityException wrong) {
      throw new AuthenticationFailedException(wrong);
    } catch (RealmUnavailableException unavailable) {
      throw problemOf(unavailable.getCause());
    }
  }

  /**
   * Converts a failed sign-in to an error response. The response never says that a write may have
   * been applied, even after a timeout, because the operation that the client asked for was never
   * started.
   */
  private static Problem problemOf(Throwable failure) {
    if (Problem.isCausedBy(failure, EtcdError.TOKENS_ARE_ONLY_VERIFIED)) {
      return new Problem(
              401,
              Problem.nameOf(EtcdError.TOKENS_ARE_ONLY_VERIFIED),
              EtcdError.TOKENS_ARE_ONLY_VERIFIED.text(),
              "This member has no private key to sign in with a password. Send a token instead.")
          .header("WWW-Authenticate", "Bearer");
    }
    return Problem.of(Status.fromThrowable(failure), false);
  }

  @Override
  public RealmIdentity getRealmIdentity(Principal principal) {
    return new User(principal);
  }

  @Override
  public SupportLevel getCredentialAcquireSupport(
      Class<? extends Credential> type, String algorithm, AlgorithmParameterSpec parameters) {
    return SupportLevel.UNSUPPORTED;
  }

  @Override
  public SupportLevel getEvidenceVerifySupport(Class<? extends Evidence> type, String algorithm) {
    return type == Password.class ? SupportLevel.SUPPORTED : SupportLevel.UNSUPPORTED;
  }

  private final class User implements RealmIdentity {
    private final Principal principal;
    private final Attributes attributes = new MapAttributes();

    User(Principal principal) {
      this.principal = principal;
    }

    @Override
    public boolean verifyEvidence(Evidence evidence) throws RealmUnavailableException {
      try {
        attributes.addFirst(TOKEN, ((Password) evidence).outcome.join());
        return true;
      } catch (CompletionException failure) {
        if (Problem.isCausedBy(failure, EtcdError.AUTHENTICATION_FAILED)) {
          return false;
        }
        throw new RealmUnavailableException(failure);
      }
    }

    /**
     * Always true, so that an unknown user is rejected in the same way and time as a wrong
     * password.
     */
    @Override
    public boolean exists() {
      return true;
    }

    @Override
    public AuthorizationIdentity getAuthorizationIdentity() {
      return AuthorizationIdentity.basicIdentity(attributes);
    }

    @Override
    public Principal getRealmIdentityPrincipal() {
      return principal;
    }

    @Override
    public SupportLevel getCredentialAcquireSupport(
        Class<? extends Credential> type, String algorithm, AlgorithmParameterSpec parameters) {
      return SupportLevel.UNSUPPORTED;
    }

    @Override
    public <C extends Credential> C getCredential(Class<C> type) {
      return null;
    }

    @Override
    public SupportLevel getEvidenceVerifySupport(Class<? extends Evidence> type, String algorithm) {
      return StoreRealm.this.getEvidenceVerifySupport(type, algorithm);
    }
  }
}
