package io.holdfast.server.member.replica;

import io.holdfast.server.apply.ClusterLevel;
import io.holdfast.server.apply.FeatureLevel;
import io.holdfast.server.apply.MemberRecord;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;

/**
 * Determines the cluster's feature level, which says what features all members support. The level
 * is recorded in the Raft log, so that all members change their behavior at the same entry. It is
 * raised to the floor at once, because members refuse older peers, and above the floor when all
 * members report newer versions. Thread-safe.
 */
final class ClusterLevels {
  private final MemberContext member;
  private final LongFunction<Optional<String>> versions;

  /**
   * Creates the instance for one member.
   *
   * @param versions the version that a member has reported, by its ID; empty if it has not
   */
  ClusterLevels(MemberContext member, LongFunction<Optional<String>> versions) {
    this.member = member;
    this.versions = versions;
  }

  /** Whether the cluster is new, or has data of an earlier release that is not yet raised. */
  boolean isBelowFloor() {
    return !member.applier().members().featureLevel().includes(FeatureLevel.FLOOR);
  }

  /** Returns the level to record, or empty if the Raft log already has it. */
  Optional<ClusterLevel> toRecord() {
    ClusterLevel recorded = member.applier().members().level().orElse(ClusterLevel.LEAST);
    ClusterLevel common = reportedByAll().orElse(recorded);
    FeatureLevel features =
        isBelowFloor()
            ? ofKnownMembers()
            : Collections.max(List.of(common.features(), recorded.features()));
    return Optional.of(new ClusterLevel(features.orFloor(), common.apiVersion()))
        .filter(next -> !next.equals(recorded));
  }

  /** Returns what all members support, or empty if one has not reported its version. */
  private Optional<ClusterLevel> reportedByAll() {
    List<Optional<String>> reported =
        member.applier().members().membership().members().values().stream()
            .map(this::versionOf)
            .toList();
    if (reported.isEmpty() || reported.contains(Optional.<String>empty())) {
      return Optional.empty();
    }
    List<String> versions = reported.stream().flatMap(Optional::stream).toList();
    FeatureLevel common = Collections.min(versions.stream().map(FeatureLevel::ofVersion).toList());
    String apiVersion =
        versions.stream()
            .flatMap(version -> ClusterVersion.parse(version).stream())
            .min(Comparator.naturalOrder())
            .map(lowest -> lowest + ".0")
            .orElse(ClusterLevel.LEAST.apiVersion());
    return Optional.of(new ClusterLevel(common, apiVersion));
  }

  /** A new cluster does not wait for a member that has not started yet. */
  private FeatureLevel ofKnownMembers() {
    return member.applier().members().membership().members().values().stream()
        .flatMap(one -> versionOf(one).stream())
        .map(FeatureLevel::ofVersion)
        .min(Comparator.naturalOrder())
        .orElse(FeatureLevel.FLOOR);
  }

  private Optional<String> versionOf(MemberRecord one) {
    return versions.apply(one.memberId());
  }
}
