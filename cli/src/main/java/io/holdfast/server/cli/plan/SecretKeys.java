package io.holdfast.server.cli.plan;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Value;
import io.holdfast.formats.layers.Layers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the keys whose values a plan would mask. Only the store knows the secrets that a schema
 * declares, and the values that a secret refers to.
 */
public final class SecretKeys {
  /** No key is likely to hold it, so writing it changes all properties of the key. */
  private static final Optional<Value> PROBE =
      Optional.of(new Value(Bytes.utf8("c0f5e1d2-probe"), Optional.empty()));

  private static final int DEPTH_MAX = 8;

  private SecretKeys() {}

  /** The keys that give a secret among the changed properties. */
  public static Set<String> in(Plan plan) {
    return keysOf(valuesIn(plan));
  }

  private static Set<String> keysOf(Stream<Plan.Value> values) {
    return values.map(Plan.Value::key).collect(Collectors.toCollection(HashSet::new));
  }

  private static Stream<Plan.Value> valuesIn(Plan plan) {
    return plan.applications().stream()
        .flatMap(application -> application.profiles().stream())
        .flatMap(profile -> profile.changes().stream())
        .filter(Plan.Change::secret)
        .flatMap(change -> Stream.concat(change.before().stream(), change.after().stream()));
  }

  /** The present values of some keys under a root that are a secret to any application. */
  public static Stream<Plan.Value> of(Connection store, List<Bytes> keys, String root) {
    List<KeyChange> deletes =
        keys.stream()
            .map(key -> new KeyChange(key, Optional.empty(), OptionalLong.empty()))
            .toList();
    return Plans.of(store, deletes, Plan.Options.DEFAULT.withPrefix(root).withReveal(true)).stream()
        .flatMap(SecretKeys::valuesIn);
  }

  /**
   * Plans a write of each key, also of one that is hidden or does not exist. For keys outside the
   * known layers, each folder that they have in common is taken for a layer in turn.
   *
   * @param root what the layers start with, if the user has named it
   */
  public static Set<String> among(Connection store, Collection<Bytes> keys, Optional<String> root) {
    Layers layers = Layers.of(root);
    List<KeyChange> inLayers = new ArrayList<>();
    List<KeyChange> others = new ArrayList<>();
    for (Bytes key : keys) {
      (layers.prefixOf(key.asUtf8()).isPresent() ? inLayers : others)
          .add(new KeyChange(key, PROBE, OptionalLong.empty()));
    }
    Set<String> secrets = new HashSet<>(probe(store, inLayers, root));
    for (String assumed : commonFolders(others)) {
      secrets.addAll(probe(store, others, Optional.of(assumed)));
    }
    return secrets;
  }

  private static Set<String> probe(
      Connection store, List<KeyChange> writes, Optional<String> root) {
    if (writes.isEmpty()) {
      return Set.of();
    }
    Optional<Plan> plan =
        Plans.of(
            store, writes, root.map(Plan.Options.DEFAULT::withPrefix).orElse(Plan.Options.DEFAULT));
    return plan.map(SecretKeys::in).orElse(Set.of());
  }

  /** Starts with the root, whose name is empty; none without keys. */
  private static List<String> commonFolders(List<KeyChange> writes) {
    List<String> keys = writes.stream().map(write -> write.key().asUtf8()).sorted().toList();
    List<String> folders = new ArrayList<>();
    int end = 0;
    while (!keys.isEmpty()
        && folders.size() < DEPTH_MAX
        && keys.get(keys.size() - 1).startsWith(keys.get(0).substring(0, end))) {
      folders.add(keys.get(0).substring(0, end));
      end = keys.get(0).indexOf('/', end) + 1;
      if (end == 0) {
        break;
      }
    }
    return folders;
  }
}
