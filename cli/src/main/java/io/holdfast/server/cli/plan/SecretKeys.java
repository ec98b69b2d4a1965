package io.holdfast.server.cli.plan;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Value;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.keys.Secrets;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Layers;
import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Octets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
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

/**
 * Finds the keys whose values are masked in output for people. Only the store knows which keys are
 * encrypted, the secrets that a schema or a team declares, and the values that a secret refers to.
 */
public final class SecretKeys {
  /** No key is likely to hold it, so writing it changes all properties of the key. */
  private static final Optional<Value> PROBE =
      Optional.of(new Value(Bytes.utf8("c0f5e1d2-probe"), Optional.empty()));

  private static final int DEPTH_MAX = 8;

  /** A key, and the values of it that are to be printed. */
  public record Shown(Bytes key, List<Value> values) {
    public Shown(Bytes key, Optional<Value> before, Optional<Value> after) {
      this(key, Stream.concat(before.stream(), after.stream()).toList());
    }

    /** By the key's name within its layer, or by the form of a value. */
    public boolean looksSecret(Layers layers) {
      String name = key.asUtf8();
      return Secrets.isKey(
          name.substring(layers.prefixOf(name).orElse("").length()),
          values.stream().map(value -> value.bytes().asUtf8()));
    }

    /** The keys that would give the same properties as the entries of its documents. */
    private Set<Bytes> entries() {
      String name = key.asUtf8();
      int file = name.lastIndexOf('/') + 1;
      Set<Bytes> entries = new HashSet<>();
      for (Value value : values) {
        StoredValue stored =
            StoredValue.of(
                Octets.of(value.bytes().toByteArray()), value.contentType().map(Bytes::asUtf8));
        for (Dialect dialect : Dialect.values()) {
          entriesOf(new StoredKey(Octets.utf8(name.substring(file)), 0, stored, true, dialect))
              .flatMap(entry -> PropertyName.toPath(ProfileNames.plain(entry), false).stream())
              .forEach(path -> entries.add(Bytes.utf8(name.substring(0, file) + path)));
        }
      }
      return entries;
    }
  }

  private SecretKeys() {}

  private static Stream<String> entriesOf(StoredKey key) {
    try {
      return key.sections().stream()
          .flatMap(section -> section.entries().keySet().stream())
          .flatMap(entry -> key.document().orElseThrow().name(entry).stream());
    } catch (InvalidFileException givesNoProperties) {
      return Stream.empty();
    }
  }

  /** The keys that give a secret among the changed properties. */
  public static Set<String> in(Plan plan) {
    return keysOf(valuesIn(plan));
  }

  static Set<String> in(Plan plan, boolean secret) {
    return keysOf(valuesIn(plan, change -> change.secret() == secret));
  }

  private static Set<String> keysOf(Stream<Plan.Value> values) {
    return values.map(Plan.Value::key).collect(Collectors.toCollection(HashSet::new));
  }

  private static Stream<Plan.Value> valuesIn(Plan plan) {
    return valuesIn(plan, Plan.Change::secret);
  }

  private static Stream<Plan.Value> valuesIn(Plan plan, Predicate<Plan.Change> wanted) {
    return plan.applications().stream()
        .flatMap(application -> application.profiles().stream())
        .flatMap(profile -> profile.changes().stream())
        .filter(wanted)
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
   * The keys that hold a secret; all of them if the store fails to say which.
   *
   * @param root what the layers start with, if the user has named it
   * @param plan that of the same changes, which decides on the plain keys that it names
   */
  public static Set<String> among(
      Connection store,
      List<Shown> keys,
      Optional<String> root,
      Optional<Plan> plan,
      Consumer<String> notes) {
    Set<String> secrets = new HashSet<>(plan.map(SecretKeys::in).orElse(Set.of()));
    Set<String> named = keysOf(plan.stream().flatMap(one -> valuesIn(one, change -> true)));
    Layers layers = Layers.of(root);
    try {
      Predicate<Bytes> encrypted = keys.isEmpty() ? key -> false : encrypted(store);
      Map<Bytes, Set<Bytes>> probes = new HashMap<>();
      for (Shown one : keys) {
        String name = one.key.asUtf8();
        if (encrypted.test(one.key) || one.looksSecret(layers)) {
          secrets.add(name);
        } else if (!secrets.contains(name)) {
          Set<Bytes> own = one.entries();
          if (!named.contains(name)) {
            own.add(one.key);
          }
          probes.put(one.key, own);
        }
      }
      Set<String> found =
          probe(
              store,
              probes.values().stream().flatMap(Set::stream).distinct().toList(),
              root,
              layers);
      probes.forEach(
          (key, own) -> {
            if (own.stream().anyMatch(probe -> found.contains(probe.asUtf8()))) {
              secrets.add(key.asUtf8());
            }
          });
    } catch (HoldfastException failed) {
      notes.accept("cannot tell which values are secrets: " + failed.getMessage());
      keys.forEach(one -> secrets.add(one.key.asUtf8()));
    }
    return secrets;
  }

  /** Tests whether a key that the user may read is encrypted at rest. */
  public static Predicate<Bytes> encrypted(Connection store) {
    List<KeyRange> ranges = encryptedRanges(store).orElse(List.of());
    return key -> ranges.stream().anyMatch(range -> range.contains(key));
  }

  /** Empty if the store does not show them to this user, who is a guest or asks an older member. */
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

  /** The plan without the values of some keys, and without expansions, which may contain them. */
  public static Plan masking(Plan plan, Set<String> keys) {
    List<Plan.Application> applications = new ArrayList<>();
    for (Plan.Application one : plan.applications()) {
      List<Plan.Profile> profiles =
          one.profiles().stream()
              .map(
                  profile ->
                      new Plan.Profile(
                          profile.profiles(),
                          profile.changes().stream().map(change -> masking(change, keys)).toList()))
              .toList();
      applications.add(
          new Plan.Application(
              one.prefix(), one.application(), one.suggestion(), profiles, one.problems()));
    }
    return new Plan(plan.revision(), applications, plan.notes(), plan.schemaFree());
  }

  private static Plan.Change masking(Plan.Change change, Set<String> keys) {
    boolean secret = change.after().filter(value -> keys.contains(value.key())).isPresent();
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

  /**
   * Plans a write of each key, also of one that is hidden or does not exist. For keys outside the
   * known layers, each folder that they have in common is taken for a layer in turn.
   */
  private static Set<String> probe(
      Connection store, Collection<Bytes> keys, Optional<String> root, Layers layers) {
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
