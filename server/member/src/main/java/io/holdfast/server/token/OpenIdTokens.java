package io.holdfast.server.token;

import com.google.common.hash.Hashing;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwa.AlgorithmConstraints.ConstraintType;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.consumer.ErrorCodes;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumer;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.keys.resolvers.JwksVerificationKeyResolver;
import org.jose4j.lang.UnresolvableKeyException;

/**
 * Tokens that an issuer outside makes for its users (OpenID Connect). Thread-safe; nobody waits for
 * the issuer here.
 */
public final class OpenIdTokens {
  /** What the issuer's clock may be ahead or behind. */
  private static final int SKEW_SECONDS = 60;

  /** Groups take room. */
  static final int CHARACTERS_MAX = 16_384;

  private static final int KNOWN_MAX = 10_000;

  /** No method that the public key alone would be enough to sign with. */
  private static final AlgorithmConstraints METHODS =
      new AlgorithmConstraints(
          ConstraintType.PERMIT,
          AlgorithmIdentifiers.RSA_USING_SHA256,
          AlgorithmIdentifiers.RSA_USING_SHA384,
          AlgorithmIdentifiers.RSA_USING_SHA512,
          AlgorithmIdentifiers.RSA_PSS_USING_SHA256,
          AlgorithmIdentifiers.RSA_PSS_USING_SHA384,
          AlgorithmIdentifiers.RSA_PSS_USING_SHA512,
          AlgorithmIdentifiers.ECDSA_USING_P256_CURVE_AND_SHA256,
          AlgorithmIdentifiers.ECDSA_USING_P384_CURVE_AND_SHA384,
          AlgorithmIdentifiers.ECDSA_USING_P521_CURVE_AND_SHA512,
          AlgorithmIdentifiers.EDDSA);

  /** Says what a token says before its signature is looked at: for nothing but whose it is. */
  private static final JwtConsumer UNVERIFIED =
      new JwtConsumerBuilder()
          .setSkipAllValidators()
          .setDisableRequireSignature()
          .setSkipSignatureVerification()
          .build();

  private final OpenIdOptions options;
  private final OpenIdKeys keys;
  private final BiConsumer<Level, String> log;
  private final VerifiedTokens<Verified> known = new VerifiedTokens<>(KNOWN_MAX);

  /** Counts only while the issuer's keys are these: a key that is withdrawn ends its tokens. */
  private record Verified(ExternalUser user, List<JsonWebKey> keys) implements Expiring {
    @Override
    public long endMillis() {
      return user.endMillis();
    }
  }

  private OpenIdTokens(OpenIdOptions options, OpenIdKeys keys, BiConsumer<Level, String> log) {
    this.log = log;
    this.options = options;
    this.keys = keys;
  }

  /**
   * Begins to fetch the issuer's keys.
   *
   * @throws io.holdfast.server.error.StartupException when the options cannot be used
   */
  public static OpenIdTokens open(OpenIdOptions options, LongSupplier nanoTime) {
    return open(options, nanoTime, new RejectionLog());
  }

  static OpenIdTokens open(
      OpenIdOptions options, LongSupplier nanoTime, BiConsumer<Level, String> log) {
    return new OpenIdTokens(options, OpenIdKeys.open(options, nanoTime), log);
  }

  public OpenIdOptions options() {
    return options;
  }

  /** An endpoint from the issuer's discovery document; empty if it is unknown or not secure. */
  public Optional<URI> endpoint(String name) {
    return keys.endpoint(name);
  }

  /** Fetches the discovery document if it is still unknown; never fails. */
  public CompletableFuture<Void> discover() {
    return keys.discover();
  }

  /** Starts to fetch the issuer's keys if that is due. The member calls it periodically. */
  public void refreshIfDue() {
    keys.refreshIfDue();
  }

  /** Logs why a valid token grants nothing. */
  public void reportNoRole(String token) {
    unverified(token)
        .ifPresent(
            claims ->
                log.accept(
                    Level.WARNING,
                    "an OIDC token grants no role: its claim "
                        + Rejections.shown(options.groupsClaim())
                        + " is "
                        + Rejections.shown(claim(claims.getClaimsMap(), options.groupsClaim()))
                        + "; "
                        + options.setting("group-roles")
                        + " must map one of its groups to an existing role"));
  }

  /** Whether a token that is given as a password is valid and names that user. */
  public boolean isTokenOf(String user, String token, long nowMillis) {
    if (!isOfIssuer(token)) {
      return false;
    }
    Optional<String> name = verify(token, nowMillis).map(ExternalUser::name);
    if (name.isEmpty()) {
      return false;
    }
    boolean same = name.get().equals(user) || name.get().equals(named(user));
    if (!same) {
      reject("it is for " + Rejections.shown(name.get()) + ", not for the given user name");
    }
    return same;
  }

  private void reject(String reason) {
    log.accept(Level.WARNING, Rejections.PREFIX + reason);
  }

  /** Whether a token says that it is of this issuer. */
  public boolean isOfIssuer(String token) {
    return unverified(token).filter(claims -> isOfIssuer(claims, options)).isPresent();
  }

  static boolean isOfIssuer(JwtClaims claims, OpenIdOptions options) {
    return options.issuer().toString().equals(claims.getClaimValueAsString("iss"));
  }

  /** The issuer that a token names, without verifying it. */
  public static Optional<String> issuerOf(String token) {
    return unverified(token).map(claims -> claims.getClaimValueAsString("iss"));
  }

  static Optional<JwtClaims> unverified(String token) {
    if (!mayBeOne(token)) {
      return Optional.empty();
    }
    try {
      return Optional.ofNullable(UNVERIFIED.processToClaims(token));
    } catch (InvalidJwtException noToken) {
      return Optional.empty();
    }
  }

  /** Whom a token names that was verified before. Cheap. */
  public Optional<ExternalUser> known(String token, long nowMillis) {
    if (!mayBeOne(token)) {
      return Optional.empty();
    }
    return known
        .find(token, nowMillis)
        .filter(verified -> verified.keys().equals(keys.known()))
        .map(Verified::user);
  }

  /** Simple tokens have one dot, and are not looked at twice. */
  private static boolean mayBeOne(String token) {
    return token.length() <= CHARACTERS_MAX && token.indexOf('.') != token.lastIndexOf('.');
  }

  /** Whom a token names; empty when it is not good, or its key is not known yet. */
  public Optional<ExternalUser> verify(String token, long nowMillis) {
    Optional<ExternalUser> before = known(token, nowMillis);
    if (before.isPresent() || !mayBeOne(token)) {
      return before;
    }
    List<JsonWebKey> present = keys.known();
    JwtConsumer rules =
        signedWith(present)
            .setExpectedIssuer(options.issuer().toString())
            .setExpectedAudience(options.clientId())
            .setRequireExpirationTime()
            .setAllowedClockSkewInSeconds(SKEW_SECONDS)
            .setEvaluationTime(NumericDate.fromMilliseconds(nowMillis))
            .build();
    try {
      Optional<ExternalUser> user = user(rules.processToClaims(token));
      user.ifPresent(verified -> known.add(token, new Verified(verified, present)));
      return user;
    } catch (InvalidJwtException refused) {
      reject(Rejections.reason(refused, options, !present.isEmpty()));
      return Optional.empty();
    } catch (MalformedClaimException refused) {
      reject("its exp claim is malformed");
      return Optional.empty();
    }
  }

  /** A token without a key ID matches several keys; each is tried. */
  private static JwtConsumerBuilder signedWith(List<JsonWebKey> keys) {
    JwksVerificationKeyResolver resolver = new JwksVerificationKeyResolver(keys);
    resolver.setDisambiguateWithVerifySignature(true);
    return new JwtConsumerBuilder()
        .setVerificationKeyResolver(resolver)
        .setJwsAlgorithmConstraints(METHODS);
  }

  /**
   * Whether a token is signed with a key that is being fetched: {@link #settled} tells when it may
   * be shown again.
   */
  public boolean isAhead(String token) {
    if (!mayBeOne(token)) {
      return false;
    }
    try {
      signedWith(keys.known()).setSkipAllValidators().build().process(token);
      return false;
    } catch (InvalidJwtException failure) {
      // If the issuer uses no key IDs, or always the same, only the signature reveals a new key.
      boolean unknownKey =
          failure.getCause() instanceof UnresolvableKeyException
              || failure.hasErrorCode(ErrorCodes.SIGNATURE_INVALID);
      return unknownKey && keys.refresh();
    }
  }

  /** Completes when no keys are being fetched; never fails. */
  public CompletableFuture<Void> settled() {
    return keys.settled();
  }

  /** What somebody is called here whom the issuer calls so. */
  private String named(String user) {
    return options.userPrefix() + user;
  }

  private Optional<ExternalUser> user(JwtClaims claims) throws MalformedClaimException {
    Object name = claim(claims.getClaimsMap(), options.userClaim());
    if (!(name instanceof String text) || text.isBlank()) {
      reject("it has no user name in the claim " + Rejections.shown(options.userClaim()));
      return Optional.empty();
    }
    if (isUnverifiedAddress(claims)) {
      reject("email_verified is not true");
      return Optional.empty();
    }
    Set<String> roles = new TreeSet<>();
    for (Object group : list(claim(claims.getClaimsMap(), options.groupsClaim()))) {
      roles.addAll(options.rolesByGroup().getOrDefault(String.valueOf(group), List.of()));
    }
    return Optional.of(
        new ExternalUser(
            named(text),
            subject(claims),
            List.copyOf(roles),
            claims.getExpirationTime().getValueInMillis() + SKEW_SECONDS * 1000L));
  }

  /** Unlike a name, the issuer and subject of a user never change. */
  private String subject(JwtClaims claims) {
    String subject = claims.getClaimValueAsString("sub");
    // An issuer is a URL, which has no space.
    return subject == null || subject.isEmpty()
        ? ""
        : Hashing.sha256()
            .hashString(options.issuer() + " " + subject, StandardCharsets.UTF_8)
            .toString();
  }

  /** Issuers let people enter any address, and say beside it whether it is theirs. */
  private boolean isUnverifiedAddress(JwtClaims claims) {
    return options.userClaim().equals("email")
        && claims.hasClaim("email_verified")
        && !Boolean.parseBoolean(claims.getClaimValueAsString("email_verified"));
  }

  /** The claim of that name, or a nested one. Any dot may separate two names or be part of one. */
  private static Object claim(Map<?, ?> claims, String name) {
    Object found = claims.get(name);
    for (int dot = name.indexOf('.'); found == null && dot > 0; dot = name.indexOf('.', dot + 1)) {
      if (claims.get(name.substring(0, dot)) instanceof Map<?, ?> inner) {
        found = claim(inner, name.substring(dot + 1));
      }
    }
    return found;
  }

  private static List<?> list(Object groups) {
    if (groups instanceof List<?> several) {
      return several;
    }
    return groups == null ? List.of() : List.of(groups);
  }
}
