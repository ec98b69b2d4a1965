package io.holdfast.server.member.usecase;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.IssuedToken;
import io.holdfast.server.service.Response;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** What users get when they sign in, and who shows it afterwards. Thread-safe. */
public interface Tokens {
  /**
   * A token for a user whose password was right.
   *
   * @param checkedRevision of users and permissions when it was; AUTH_REVISION_OLD when they have
   *     changed since
   */
  CompletionStage<Response<String>> assign(String user, long checkedRevision);

  /** Like {@link #assign}, for a token that stays in this member, so that requests may share it. */
  default CompletionStage<Response<String>> share(String user, long checkedRevision) {
    return assign(user, checkedRevision);
  }

  /**
   * Who shows a token. Cheap.
   *
   * @throws io.holdfast.server.error.StoreException INVALID_AUTH_TOKEN, AUTH_REVISION_OLD
   */
  Caller recognize(String token);

  /** Describes a token for its revocation; empty if it is known that no member accepts it. */
  Optional<IssuedToken> describe(String token);

  /** Whether a token is of a change that this member has not applied yet. Cheap. */
  boolean isAhead(String token);

  /**
   * Whether a user may show this password as a token. Clients that know only passwords sign in with
   * a token of another issuer that way.
   */
  default boolean isTokenOf(String user, String password) {
    return false;
  }

  /** Completes when what is being fetched to check tokens is there; never fails. */
  default CompletionStage<Void> settled() {
    return CompletableFuture.completedStage(null);
  }
}
