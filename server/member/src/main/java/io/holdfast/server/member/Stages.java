package io.holdfast.server.member;

import io.holdfast.server.member.config.Heap;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.member.config.MemberEnvironment;
import io.holdfast.server.member.duty.Duties;
import io.holdfast.server.member.duty.Duty;
import io.holdfast.server.member.opening.OpenedStorage;
import io.holdfast.server.member.opening.Resources;
import io.holdfast.server.member.replica.Replica;
import io.holdfast.server.member.usecase.UseCases;
import io.holdfast.server.token.OpenIdTokens;
import io.holdfast.server.token.SignedTokens;
import java.util.List;
import java.util.Optional;

/**
 * The components of a member, built but not yet started. Both a real start and a dry run use it.
 */
record Stages(Replica replica, UseCases useCases, Duties duties, List<OpenIdTokens> issuers) {

  /**
   * What a member needs to sign and verify authentication tokens.
   *
   * @param own signs and verifies the cluster's own JWTs; empty if they are not configured
   * @param issuers one token verifier for each OIDC issuer
   */
  record Tokens(Optional<SignedTokens> own, List<OpenIdTokens> issuers) {
    static Tokens open(MemberConfig config, MemberEnvironment environment) {
      return new Tokens(
          config.auth().signedTokens().map(SignedTokens::open),
          config.auth().issuers().stream()
              .map(options -> OpenIdTokens.open(options, environment.clock()::nanoTime))
              .toList());
    }
  }

  /**
   * Opens the member's storage, and builds its components and features.
   *
   * @param resources collects what was opened, which the caller must close, even after a failure
   */
  static Stages build(MemberConfig config, MemberEnvironment environment, Resources resources) {
    // Open the token keys and the features' resources before any file is changed, so that a start
    // that fails on an invalid flag leaves the files as they were.
    Tokens tokens = Tokens.open(config, environment);
    List<ServerFeature> features = ServerFeature.all();
    features.forEach(feature -> feature.open(config, resources));
    // Grow the heap now, while it is nearly empty and the full GC that this needs is short.
    environment.heap().ifPresent(Heap::widen);
    OpenedStorage storage = OpenedStorage.open(config, environment, resources);
    Replica replica = new Replica(storage, resources);
    UseCases useCases = new UseCases(replica, tokens.own(), tokens.issuers(), resources);
    FeatureContext context = new FeatureContext(replica, useCases, resources);
    features.forEach(feature -> feature.install(context));
    if (!tokens.issuers().isEmpty()) {
      context.add(
          Duty.class,
          Duty.atEveryTick(
              "OIDC keys", now -> tokens.issuers().forEach(OpenIdTokens::refreshIfDue)));
    }
    return new Stages(
        replica, useCases, new Duties(replica, useCases, resources), tokens.issuers());
  }
}
