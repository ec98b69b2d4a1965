package io.holdfast.server.member.usecase;

import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.IssuedToken;
import io.holdfast.server.auth.Role;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.service.Response;
import io.holdfast.server.token.ExternalUser;
import io.holdfast.server.token.OpenIdTokens;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Accepts the tokens of OIDC issuers beside the store's own. */
final class ExternalTokens implements Tokens {
  /** The longest time that an unresponsive issuer can delay a call. */
  private static final long WAIT_SECONDS_MAX = 3;

  private final MemberContext member;
  private final List<OpenIdTokens> issuers;
  private final Tokens own;

  ExternalTokens(MemberContext member, List<OpenIdTokens> issuers, Tokens own) {
    this.member = member;
    this.issuers = issuers;
    this.own = own;
  }

  @Override
  public CompletionStage<Response<String>> assign(String user, long checkedRevision) {
    return own.assign(user, checkedRevision);
  }

  @Override
  public CompletionStage<Response<String>> share(String user, long checkedRevision) {
    return own.share(user, checkedRevision);
  }

  @Override
  public Caller recognize(String token) {
    long now = member.environment().wallMillis();
    Optional<ExternalUser> known = known(token, now);
    if (known.isPresent()) {
      return caller(known.get(), token);
    }
    return issuerOf(token)
        .map(
            issuer ->
                issuer.verify(token, now).orElseThrow(EtcdError.INVALID_AUTH_TOKEN::asException))
        .map(user -> caller(user, token))
        .orElseGet(() -> own.recognize(token));
  }

  @Override
  public Optional<IssuedToken> describe(String token) {
    Optional<OpenIdTokens> issuer = issuerOf(token);
    if (issuer.isEmpty()) {
      return own.describe(token);
    }
    return issuer
        .get()
        .verify(token, member.environment().wallMillis())
        .map(user -> new IssuedToken(IssuedToken.idOfJwt(token), user.name(), user.endMillis()));
  }

  /** Looks a token up among those that were verified before, which needs no parsing. */
  private Optional<ExternalUser> known(String token, long nowMillis) {
    for (OpenIdTokens issuer : issuers) {
      Optional<ExternalUser> user = issuer.known(token, nowMillis);
      if (user.isPresent()) {
        return user;
      }
    }
    return Optional.empty();
  }

  private Optional<OpenIdTokens> issuerOf(String token) {
    return issuers.stream().filter(issuer -> issuer.isOfIssuer(token)).findFirst();
  }

  private Caller caller(ExternalUser user, String token) {
    AuthState state = member.applier().auth();
    if (!hasRole(user, state)) {
      issuerOf(token).ifPresent(issuer -> issuer.reportNoRole(token));
    }
    return state
        .fromOutside(user.name(), user.roles())
        .withSubject(user.subject())
        .withTokenId(IssuedToken.idOfJwt(token));
  }

  private static boolean hasRole(ExternalUser user, AuthState state) {
    return user.roles().stream()
            .anyMatch(role -> role.equals(Role.ROOT) || state.roles().containsKey(role))
        || state.users().containsKey(user.name())
        || state.roles().containsKey(Role.GUEST);
  }

  @Override
  public boolean isAhead(String token) {
    if (known(token, member.environment().wallMillis()).isPresent()) {
      return false;
    }
    return issuerOf(token).map(issuer -> issuer.isAhead(token)).orElseGet(() -> own.isAhead(token));
  }

  /**
   * Whether the password is a valid OIDC token of this user. {@code user} may be the user's name in
   * the store or at the OIDC issuer.
   */
  @Override
  public boolean isTokenOf(String user, String password) {
    return issuers.stream()
            .anyMatch(issuer -> issuer.isTokenOf(user, password, member.environment().wallMillis()))
        && !member.applier().auth().revoked().contains(IssuedToken.idOfJwt(password));
  }

  @Override
  public CompletionStage<Void> settled() {
    return CompletableFuture.allOf(
            issuers.stream().map(OpenIdTokens::settled).toArray(CompletableFuture<?>[]::new))
        .completeOnTimeout(null, WAIT_SECONDS_MAX, TimeUnit.SECONDS);
  }
}
