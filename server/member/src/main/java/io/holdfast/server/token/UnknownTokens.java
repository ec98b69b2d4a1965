package io.holdfast.server.token;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.jose4j.jwt.JwtClaims;

/**
 * Logs why a token was rejected that is not from a configured OIDC issuer; {@link OpenIdTokens}
 * logs the others. The cluster's own tokens expire routinely, which is no warning. Thread-safe.
 */
public final class UnknownTokens {
  private static final Pattern SIMPLE = Pattern.compile("[A-Za-z]+\\.\\d+");

  /** The start of a JSON object in Base64, and so of a JWT. */
  private static final String JWT_START = "eyJ";

  private static final String OWN = "rejected a token: ";

  private final List<OpenIdOptions> issuers;
  private final BiConsumer<Level, String> log;

  public UnknownTokens(List<OpenIdOptions> issuers) {
    this(issuers, new RejectionLog());
  }

  UnknownTokens(List<OpenIdOptions> issuers, BiConsumer<Level, String> log) {
    this.issuers = issuers;
    this.log = log;
  }

  /** For a wrong password, which may be a token. Nothing is logged about any other password. */
  public void reportPassword(String password, long nowMillis) {
    if (password.startsWith(JWT_START)) {
      report(password, nowMillis);
    }
  }

  /** For a token that was rejected. */
  public void report(String token, long nowMillis) {
    Optional<JwtClaims> claims = OpenIdTokens.unverified(token);
    if (claims.isPresent()) {
      report(claims.get(), nowMillis);
    } else if (token.length() > OpenIdTokens.CHARACTERS_MAX) {
      warn("it is longer than " + OpenIdTokens.CHARACTERS_MAX + " characters");
    } else if (SIMPLE.matcher(token).matches()) {
      log.accept(
          Level.INFO,
          OWN + "this simple token has expired, was revoked, or is from another cluster");
    } else if (token.startsWith(JWT_START)) {
      warn("it is a malformed, truncated or encrypted JWT");
    } else if (!issuers.isEmpty()) {
      warn("it is not a JWT; instead of an opaque access token, send the ID token");
    } else {
      log.accept(Level.INFO, OWN + "it is neither a simple token nor a JWT");
    }
  }

  private void report(JwtClaims claims, long nowMillis) {
    if (!claims.hasClaim("iss")) {
      log.accept(Level.INFO, OWN + withoutIssuer(claims, nowMillis));
    } else if (issuers.isEmpty()) {
      warn("this member was started without --oidc-issuer-url");
    } else if (issuers.stream().noneMatch(issuer -> OpenIdTokens.isOfIssuer(claims, issuer))) {
      warn(Rejections.otherIssuer(claims, issuers));
    }
  }

  private static String withoutIssuer(JwtClaims claims, long nowMillis) {
    return claims.getClaimValue("exp") instanceof Long end && end <= nowMillis / 1000
        ? "it expired at " + Rejections.time(end)
        : "it has no iss claim, and is not a JWT that this cluster issued; see --auth-token";
  }

  private void warn(String reason) {
    log.accept(Level.WARNING, Rejections.PREFIX + reason);
  }
}
