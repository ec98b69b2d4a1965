package io.holdfast.server.member.usecase;

import com.google.common.cache.CacheBuilder;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Caches password checks, so that the instances of an application, which all present the same
 * password, share one bcrypt check. Thread-safe.
 *
 * <p>Only the latest password that was presented for a user is remembered, as a salted digest. Any
 * other password evicts it, even if that attempt is then refused because too many bcrypt checks are
 * queued. So an attacker's first wrong guess removes the entry, and further guesses cannot be
 * tested cheaply against the cache. Unknown user names are treated like known ones.
 */
final class LatestPasswords {
  private static final int USERS_MAX = 10_000;

  private record Check(HashCode digest, CompletableFuture<Boolean> result) {}

  private final BiFunction<String, String, CompletionStage<Boolean>> bcrypt;

  /**
   * The latest password check for each user. The key is a digest of the user name, because a name
   * can be as long as a request.
   */
  private final Map<HashCode, Check> checks =
      CacheBuilder.newBuilder().maximumSize(USERS_MAX).<HashCode, Check>build().asMap();

  /**
   * Creates an empty cache.
   *
   * @param bcrypt checks whether a password matches a hash
   */
  LatestPasswords(BiFunction<String, String, CompletionStage<Boolean>> bcrypt) {
    this.bcrypt = bcrypt;
  }

  /**
   * Like {@link PasswordHasher#matches}, but reuses the user's latest check if the password is the
   * same.
   */
  CompletionStage<Boolean> matches(String user, String password, String hash) {
    HashCode name = digest(user);
    // Including the stored bcrypt hash salts the digest, and makes it differ after a password
    // change.
    Check check = new Check(digest(hash + "\0" + password), new CompletableFuture<>());
    Check latest =
        checks.merge(name, check, (known, next) -> known.digest.equals(next.digest) ? known : next);
    if (latest.equals(check)) {
      bcrypt
          .apply(password, hash)
          .whenComplete(
              (matches, failure) -> {
                if (failure != null || !matches) {
                  checks.remove(name, check);
                }
                if (failure == null) {
                  check.result.complete(matches);
                } else {
                  check.result.completeExceptionally(failure);
                }
              });
    }
    return latest.result.minimalCompletionStage();
  }

  private static HashCode digest(String text) {
    return Hashing.sha256().hashUnencodedChars(text);
  }
}
