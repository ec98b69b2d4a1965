package io.holdfast.server.rollout.approval;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.server.member.usecase.LayerRecord;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.PrefixIndex;
import io.holdfast.server.reserved.CompanionKey;
import io.holdfast.server.rollout.ApprovalRule;
import io.holdfast.server.rollout.RolloutKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * All approval rules, indexed by prefix so that a key is compared only with the rules of its own
 * application. Immutable.
 */
public final class ApprovalRules {
  private final List<ApprovalRule> all;
  private final long revision;
  private final PrefixIndex<ApprovalRule> byKey;
  private final PrefixIndex<ProtectedProperties> byApplication;

  /** The shared layers that are read by an application under an approval rule. */
  private final PrefixIndex<ApplicationKeys> sharedLayers;

  private final SharedProtection shared;
  private final List<ApplicationKeys> applications;

  /**
   * The lookup table of {@link #resolve}. If the application {@code shop} uses the shared layer
   * {@code db}, the entry for {@code shop} lists {@code db}, and the entry for {@code db} is marked
   * as being used by another application.
   */
  private final Map<ApplicationKeys, ApplicationKeys> resolved = new HashMap<>();

  /**
   * Builds the index.
   *
   * @param records the shared layers of each application that has any
   */
  public ApprovalRules(
      List<ApprovalRule> all, Map<ApplicationKeys, LayerRecord> records, long revision) {
    List<ApplicationKeys> users =
        records.entrySet().stream()
            .map(one -> one.getKey().using(one.getValue().uses()))
            .filter(one -> !one.uses().isEmpty())
            .toList();
    users.forEach(user -> user.named().forEach(layer -> resolved.put(layer, layer)));
    users.forEach(user -> resolved.put(user, user));
    List<ProtectedProperties> properties =
        all.stream().flatMap(rule -> ProtectedProperties.of(rule).stream()).toList();
    this.all = all;
    this.revision = revision;
    this.byKey = new PrefixIndex<>(all, rule -> ApplicationKeys.of(rule.prefix()).ownPrefixes());
    this.byApplication = new PrefixIndex<>(properties, one -> one.application().ownPrefixes());
    this.shared = new SharedProtection(properties, records);
    this.applications =
        properties.stream().map(ProtectedProperties::application).distinct().toList();
    this.sharedLayers =
        new PrefixIndex<>(
            applications.stream()
                .flatMap(
                    one -> Stream.concat(resolve(one).named().stream(), Stream.of(one.shared())))
                .distinct()
                .toList(),
            ApplicationKeys::ownPrefixes);
  }

  public List<ApprovalRule> all() {
    return all;
  }

  /**
   * Returns the key ranges of the applications' base layers in which a rule can refuse a write.
   * Even a rule on one profile can, because the profile inherits from the base layer.
   */
  public static Stream<KeyRange> baseLayersOf(ApprovalRule rule) {
    return ProtectedProperties.of(rule).stream()
        .map(one -> KeyRange.prefix(one.application().target()));
  }

  /** Returns the revision at which the rules were read. */
  public long revision() {
    return revision;
  }

  /**
   * Returns the rules that cover a key or a range by its name alone, whatever the values are. It
   * parses no document.
   */
  public List<ApprovalRule> coveringName(KeyRange keys) {
    List<ApprovalRule> found = new ArrayList<>(byKey.overlapping(keys));
    if (keys.isSingle()) {
      Key key = ownerOf(keys.start());
      for (ProtectedProperties one : near(KeyRange.single(key))) {
        if (one.placeOf(key).filter(one::covers).isPresent()) {
          found.add(one.rule());
        }
      }
    }
    return found;
  }

  /** Whether a change of these keys could be subject to a rule. */
  public boolean concerns(KeyRange keys) {
    return !byKey.overlapping(keys).isEmpty() || !near(keys).isEmpty() || reachOthers(keys);
  }

  /** Whether some of the keys are in a shared layer that an application under a rule can read. */
  public boolean reachOthers(KeyRange keys) {
    return !shared.near(keys).isEmpty();
  }

  List<ProtectedProperties> readersOf(ProtectedProperties inSharedLayer) {
    return shared.readersOf(inSharedLayer);
  }

  /**
   * Returns the key ranges to read in order to find the approved rollouts in progress that a write
   * could affect. The ranges are under {@link RolloutKeys#ACTIVE}, where rollouts in progress are
   * marked. The result is empty if no application that reads the written keys has an approval rule.
   */
  public Set<KeyRange> activeKeysNear(Stream<KeyRange> written) {
    Set<String> targets = new LinkedHashSet<>();
    written.forEach(
        keys -> {
          near(keys).forEach(one -> addTargets(one.application(), targets));
          sharedLayers.overlapping(keys).forEach(layer -> targets.add(layer.root()));
          for (ApprovalRule rule : byKey.overlapping(keys)) {
            Optional<Layer> layer =
                keys.isSingle() ? Layer.of(Key.of(keys.start()).toString()) : Optional.empty();
            layer
                .filter(one -> one.root().startsWith(rule.prefix()))
                .ifPresentOrElse(
                    one -> addTargets(one.owner(), targets), () -> targets.add(rule.prefix()));
          }
        });
    return withParents(RolloutKeys.ACTIVE, targets);
  }

  /**
   * Returns the ranges of {@link RolloutKeys#ACTIVE} for the rollouts that can meet one of a shared
   * layer in a protected profile. Unlike {@link #activeKeysNear}, it leaves out all other
   * applications, and takes time in proportion to the number of protected ones.
   */
  public Set<KeyRange> activeKeysOfReaders(ApplicationKeys layer) {
    boolean allProtected = !byKey.overlapping(KeyRange.single(Key.of(layer.root()))).isEmpty();
    return withParents(
        RolloutKeys.ACTIVE,
        allProtected
            ? List.of(layer.root())
            : Stream.concat(Stream.of(layer), applications.stream())
                .map(one -> resolve(one).owners())
                .filter(owners -> owners.contains(layer))
                .flatMap(owners -> owners.stream().map(ApplicationKeys::target))
                .toList());
  }

  /** Returns the ranges in which the rules that concern these applications are stored. */
  public static Set<KeyRange> keysOfRules(Collection<ApplicationKeys> applications) {
    return withParents(
        RolloutKeys.APPROVAL,
        applications.stream().flatMap(one -> one.ownPrefixes().stream()).toList());
  }

  /**
   * Returns the keys in a folder that are named after these prefixes, after a prefix below them, or
   * after a parent prefix. For example, a rollout or a rule of {@code config/} concerns {@code
   * config/shop/} too.
   */
  private static Set<KeyRange> withParents(String folder, Collection<String> prefixes) {
    Set<KeyRange> ranges = new LinkedHashSet<>();
    for (String prefix : prefixes) {
      ranges.add(KeyRange.prefix(folder + prefix));
      for (int end = prefix.indexOf('/');
          end >= 0 && end < prefix.length() - 1;
          end = prefix.indexOf('/', end + 1)) {
        ranges.add(KeyRange.single(Key.of(folder + prefix.substring(0, end + 1))));
      }
    }
    return ranges;
  }

  private void addTargets(ApplicationKeys application, Set<String> targets) {
    ApplicationKeys owner = resolve(application);
    targets.add(owner.isReadByOthers() ? owner.root() : owner.target());
    owner.named().forEach(layer -> targets.add(layer.target()));
    targets.add(owner.shared().target());
  }

  /**
   * Returns the application with the named shared layers that it uses. Those are loaded only if
   * there is at least one approval rule.
   */
  public ApplicationKeys resolve(ApplicationKeys application) {
    return resolved.getOrDefault(application, application);
  }

  /**
   * Returns the applications under a prefix such as {@code config/} that an approval rule names.
   */
  List<ApplicationKeys> applicationsUnder(String root) {
    return applications.stream().filter(one -> one.root().equals(root)).toList();
  }

  /**
   * Returns the applications under a prefix such as {@code config/} that use a named shared layer,
   * including those without any key of their own.
   */
  List<ApplicationKeys> usersUnder(String root) {
    return resolved.values().stream()
        .filter(one -> !one.uses().isEmpty() && one.root().equals(root))
        .toList();
  }

  /**
   * Returns the approval rules on an application's keys, or on a parent prefix such as {@code
   * config/}.
   */
  List<ApprovalRule> concerning(ApplicationKeys place) {
    KeyRange base = KeyRange.prefix(place.target());
    return Stream.concat(
            byKey.overlapping(base).stream(), near(base).stream().map(ProtectedProperties::rule))
        .distinct()
        .toList();
  }

  private List<ProtectedProperties> near(KeyRange keys) {
    return byApplication.overlapping(keys);
  }

  /** Returns what is protected in a key's layer, by its own rules and by those of its readers. */
  private Stream<ProtectedProperties> around(Key key) {
    KeyRange single = KeyRange.single(key);
    return Stream.concat(near(single).stream(), shared.near(single).stream());
  }

  /**
   * Returns what the approval rules protect, limited to the rules whose properties could be set by
   * a document, such as a YAML file, stored under this key.
   */
  List<ProtectedProperties> reachableFrom(Key key) {
    return around(key)
        .filter(one -> one.placeOf(key).filter(one::isReachableFrom).isPresent())
        .toList();
  }

  /**
   * Whether the key is in a base layer or a shared layer, and names a property that a profile under
   * an approval rule could inherit from it.
   */
  boolean isInheritable(Key key) {
    return around(key).anyMatch(one -> one.placeOf(key).flatMap(one::inheritable).isPresent());
  }

  /**
   * Maps a key that stores another key's content type to that other key. Any other key is returned
   * unchanged.
   */
  public static Key ownerOf(byte[] key) {
    return Key.of(CompanionKey.owner(key).orElse(key));
  }
}
