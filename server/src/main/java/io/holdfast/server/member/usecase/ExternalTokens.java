package io.holdfast.server.member.usecase;

import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Role;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.service.Response;
import io.holdfast.server.token.ExternalUser;
import io.holdfast.server.token.OpenIdTokens;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Takes the tokens of an issuer outside beside the store's own. */
final class ExternalTokens implements Tokens {
  /** An issuer that hangs holds calls up no longer than this. */
  private static final long WAIT_SECONDS_MAX = 3;

  private final MemberContext member;
  private final OpenIdTokens outside;
  private final Tokens own;

  ExternalTokens(MemberContext member, OpenIdTokens outside, Tokens own) {
    this.member = member;
    this.outside = outside;
    this.own = own;
  }

  @Override
  public CompletionStage<Response<String>> assign(String user, long checkedRevision) {
    return own.assign(user, checkedRevision);
  }

  @Override
  public Caller recognize(String token) {
    long now = member.environment().wallMillis();
    Optional<ExternalUser> known = outside.known(token, now);
    if (known.isEmpty() && !outside.isOfIssuer(token)) {
      return own.recognize(token);
    }
    ExternalUser user =
        known
            .or(() -> outside.verify(token, now))
            .orElseThrow(EtcdError.INVALID_AUTH_TOKEN::asException);
    AuthState state = member.applier().auth();
    if (!hasRole(user, state)) {
      outside.reportNoRole(token);
    }
    return state.fromOutside(user.name(), user.roles()).withSubject(user.subject());
  }

  private static boolean hasRole(ExternalUser user, AuthState state) {
    return user.roles().stream()
            .anyMatch(role -> role.equals(Role.ROOT) || state.roles().containsKey(role))
        || state.users().containsKey(user.name())
        || state.roles().containsKey(Role.GUEST);
  }

  @Override
  public boolean isAhead(String token) {
    if (outside.known(token, member.environment().wallMillis()).isPresent()) {
      return false;
    }
    return outside.isOfIssuer(token) ? outside.isAhead(token) : own.isAhead(token);
  }

  /** The name may be given as the issuer has it. */
  @Override
  public boolean isTokenOf(String user, String password) {
    return outside.isTokenOf(user, password, member.environment().wallMillis());
  }

  @Override
  public CompletionStage<Void> settled() {
    return outside.settled().copy().completeOnTimeout(null, WAIT_SECONDS_MAX, TimeUnit.SECONDS);
  }
}
