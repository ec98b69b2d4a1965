package io.holdfast.server.cli.plan;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.admin.Preview;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.formats.keys.Secrets;
import io.holdfast.formats.layers.Layers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the keys whose values are masked in human-readable output. */
public final class SecretKeys {
  private SecretKeys() {}

  /**
   * Returns whether a key's name within its layer, or the form of a value, suggests a secret. With
   * an etcd server, which has no schemas, this is the only test available.
   */
  public static boolean looksSecret(Layers layers, Bytes key, Stream<Bytes> values) {
    String name = key.asUtf8();
    return Secrets.isKey(
        name.substring(layers.prefixOf(name).orElse("").length()), values.map(Bytes::asUtf8));
  }

  /** Returns the keys whose writes the preview marks as secret, so that their values are masked. */
  public static Set<String> in(Preview preview) {
    return preview.writes().stream()
        .filter(Preview.Write::secret)
        .map(write -> write.key().asUtf8())
        .collect(Collectors.toSet());
  }

  /**
   * Returns the current values of those of the given keys that any application under {@code root}
   * treats as a secret. It finds them by previewing the deletion of the keys.
   */
  public static Stream<Plan.Value> of(Connection store, List<Bytes> keys, String root) {
    List<KeyChange> deletes =
        keys.stream()
            .map(key -> new KeyChange(key, Optional.empty(), OptionalLong.empty()))
            .toList();
    Preview.Options options =
        Preview.Options.DEFAULT
            .withAssumed(List.of(deletes))
            .withPlan(Plan.Options.DEFAULT.withPrefix(root).withReveal(true));
    return Plans.changes(Previewer.of(store, List.of(), options).plan().applications())
        .filter(Plan.Change::secret)
        .flatMap(Plans::values);
  }

  /**
   * Returns the keys that would hold a secret after these writes. If the store cannot be asked,
   * returns all written keys.
   *
   * @param root the key prefix of the layers, if the user has named it
   */
  public static Set<String> among(
      Connection store,
      List<List<KeyChange>> revisions,
      Optional<String> root,
      Consumer<String> notes) {
    try {
      return in(Previewer.of(store, revisions, Previewer.optionsUnder(root)));
    } catch (HoldfastException failed) {
      notes.accept("cannot tell which values are secrets: " + failed.getMessage());
      return revisions.stream()
          .flatMap(List::stream)
          .map(one -> one.key().asUtf8())
          .collect(Collectors.toSet());
    }
  }

  /** Tests whether a key that the user may read is encrypted at rest. */
  public static Predicate<Bytes> encrypted(Connection store) {
    List<KeyRange> ranges = encryptedRanges(store).orElse(List.of());
    return key -> ranges.stream().anyMatch(range -> range.contains(key));
  }

  /** Returns the encrypted ranges; empty if the store does not show them, as for a guest. */
  public static Optional<List<KeyRange>> encryptedRanges(Connection store) {
    try {
      return Optional.of(Administration.of(store).encryption().readableRanges());
    } catch (HoldfastException failed) {
      return switch (failed.errorState()) {
        case PERMISSION_DENIED, INVALID_AUTHORISATION -> Optional.empty();
        case NOT_SUPPORTED -> Optional.of(List.of());
        default -> throw failed;
      };
    }
  }

  /**
   * Returns a copy of the plan with the values of these keys masked. The results of expanding
   * {@code ${...}} references are removed too, because they may contain those values.
   */
  public static Plan masking(Plan plan, Set<String> keys) {
    List<Plan.Application> applications = new ArrayList<>();
    for (Plan.Application one : plan.applications()) {
      List<Plan.Profile> profiles =
          one.profiles().stream().map(profile -> masking(profile, keys)).toList();
      applications.add(
          new Plan.Application(
              one.prefix(), one.application(), one.suggestion(), profiles, one.problems()));
    }
    return new Plan(plan.revision(), applications, plan.notes(), plan.schemaFree());
  }

  private static Plan.Profile masking(Plan.Profile profile, Set<String> keys) {
    Map<String, List<Plan.FlagChange>> flags = new HashMap<>(profile.flags());
    profile.changes().stream()
        .filter(change -> isMasked(change, keys) || isExpanded(change))
        .forEach(change -> flags.remove(change.name()));
    return new Plan.Profile(
        profile.profiles(),
        profile.changes().stream().map(change -> masking(change, keys)).toList(),
        flags);
  }

  private static boolean isMasked(Plan.Change change, Set<String> keys) {
    return change.after().filter(value -> keys.contains(value.key())).isPresent();
  }

  private static Plan.Change masking(Plan.Change change, Set<String> keys) {
    boolean secret = isMasked(change, keys);
    UnaryOperator<Plan.Value> shown =
        value ->
            new Plan.Value(
                value.value().filter(any -> !secret), Optional.empty(), value.key(), value.layer());
    return new Plan.Change(
        change.name(),
        change.before().map(shown),
        change.after().map(shown),
        secret || change.secret(),
        change.restartRequired(),
        change.problem());
  }

  private static boolean isExpanded(Plan.Change change) {
    return Plans.values(change).anyMatch(value -> value.expanded().isPresent());
  }
}
