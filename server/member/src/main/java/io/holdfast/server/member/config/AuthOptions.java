package io.holdfast.server.member.config;

import io.holdfast.server.token.JwtOptions;
import io.holdfast.server.token.OpenIdOptions;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * How users sign in.
 *
 * @param tokenTtlSeconds how long a simple token lives after its last use
 * @param bcryptCost the work of hashing a password, as a power of two; 4 to 31
 * @param passwordCharactersMin of new passwords
 * @param signedTokens how tokens are signed; empty for simple ones
 * @param issuers whose tokens are taken beside the store's own
 */
public record AuthOptions(
    long tokenTtlSeconds,
    int bcryptCost,
    int passwordCharactersMin,
    Optional<JwtOptions> signedTokens,
    List<OpenIdOptions> issuers) {
  /** The bounds of bcrypt itself. */
  public static final int BCRYPT_COST_MIN = 4;

  /** See {@link #BCRYPT_COST_MIN}. */
  public static final int BCRYPT_COST_MAX = 31;

  /** bcrypt looks at no more; whoever chose a longer password shall know. */
  public static final int PASSWORD_BYTES_MAX = 72;

  public AuthOptions {
    if (tokenTtlSeconds <= 0) {
      throw new IllegalArgumentException("a token lives for a time: " + tokenTtlSeconds + " s");
    }
    if (bcryptCost < BCRYPT_COST_MIN || bcryptCost > BCRYPT_COST_MAX) {
      throw new IllegalArgumentException("bcrypt has no cost of " + bcryptCost);
    }
  }

  /** With the store's own tokens only. */
  public AuthOptions(long tokenTtlSeconds, int bcryptCost, Optional<JwtOptions> signedTokens) {
    this(tokenTtlSeconds, bcryptCost, 0, signedTokens, List.of());
  }

  /** Whether bcrypt uses the whole password. */
  public static boolean fitsBcrypt(String password) {
    return password.getBytes(StandardCharsets.UTF_8).length <= PASSWORD_BYTES_MAX;
  }

  /** etcd's: simple tokens of 300 seconds, cost 10. */
  public static AuthOptions defaults() {
    return new AuthOptions(300, 10, Optional.empty());
  }
}
