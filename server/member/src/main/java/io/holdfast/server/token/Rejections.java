package io.holdfast.server.token;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.consumer.ErrorCodes;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtContext;
import org.jose4j.jwx.JsonWebStructure;
import org.jose4j.lang.InvalidAlgorithmException;
import org.jose4j.lang.UnresolvableKeyException;

/**
 * Why an OIDC token was rejected, for the server log. The library's own messages are never used:
 * they contain the token.
 */
final class Rejections {
  static final String PREFIX = "rejected an OIDC token: ";

  private static final int SHOWN_CHARACTERS_MAX = 120;

  private Rejections() {}

  /**
   * @param hasKeys whether any of the issuer's keys is known
   */
  static String reason(InvalidJwtException failure, OpenIdOptions options, boolean hasKeys) {
    JwtContext token = failure.getJwtContext();
    if (token == null || token.getJwtClaims() == null || token.getJoseObjects().isEmpty()) {
      return "it is malformed";
    }
    JwtClaims claims = token.getJwtClaims();
    JsonWebStructure signed = token.getJoseObjects().get(0);
    if (failure.getCause() instanceof UnresolvableKeyException) {
      return hasKeys
          ? "the issuer publishes no key with kid "
              + shown(signed.getObjectHeader("kid"))
              + " for alg "
              + shown(signed.getObjectHeader("alg"))
          : "the issuer's keys have not been fetched; see the warning \"cannot fetch the keys\"";
    }
    if (failure.getCause() instanceof InvalidAlgorithmException
        || failure.hasErrorCode(ErrorCodes.SIGNATURE_MISSING)) {
      return "alg " + shown(signed.getObjectHeader("alg")) + " is not an allowed algorithm";
    }
    if (failure.hasErrorCode(ErrorCodes.SIGNATURE_INVALID)) {
      return "its signature is invalid";
    }
    if (failure.hasErrorCode(ErrorCodes.ISSUER_INVALID)) {
      return otherIssuer(claims, List.of(options));
    }
    if (failure.hasErrorCode(ErrorCodes.AUDIENCE_INVALID)
        || failure.hasErrorCode(ErrorCodes.AUDIENCE_MISSING)) {
      return "aud is "
          + shown(claims.getClaimValue("aud"))
          + ", but "
          + options.setting("client-id")
          + " is "
          + shown(options.clientId());
    }
    if (failure.hasErrorCode(ErrorCodes.EXPIRATION_MISSING)) {
      return "it has no exp claim";
    }
    if (failure.hasExpired()) {
      return "it expired at " + time(claims.getClaimValue("exp"));
    }
    return failure.hasErrorCode(ErrorCodes.NOT_YET_VALID)
        ? "it is not valid before " + time(claims.getClaimValue("nbf")) + "; compare the clocks"
        : "its header or claims are malformed";
  }

  static String otherIssuer(JwtClaims claims, List<OpenIdOptions> issuers) {
    return "iss is "
        + shown(claims.getClaimValue("iss"))
        + ", but "
        + issuers.stream()
            .map(
                one ->
                    (one.listed() ? "--oidc-issuers has " : "--oidc-issuer-url is ")
                        + shown(one.issuer()))
            .collect(Collectors.joining(" and "));
  }

  static String time(Object seconds) {
    return seconds instanceof Long whole && whole >= 0 && whole <= Instant.MAX.getEpochSecond()
        ? Instant.ofEpochSecond(whole).toString()
        : shown(seconds);
  }

  /** Anybody can write a token: what it says is quoted, cut short and kept to printable ASCII. */
  static String shown(Object value) {
    if (value == null) {
      return "(none)";
    }
    String text = value.toString();
    StringBuilder shown = new StringBuilder("\"");
    int at = 0;
    for (; at < text.length() && shown.length() <= SHOWN_CHARACTERS_MAX; at++) {
      char one = text.charAt(at);
      if (one < ' ' || one > '~' || one == '"' || one == '\\') {
        shown.append(String.format(Locale.ROOT, "\\u%04x", (int) one));
      } else {
        shown.append(one);
      }
    }
    return shown.append(at < text.length() ? "\"..." : "\"").toString();
  }
}
