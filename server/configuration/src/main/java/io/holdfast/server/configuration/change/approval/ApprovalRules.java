package io.holdfast.server.configuration.change.approval;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.server.configuration.change.ApprovalRule;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.model.LayerRecord;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.PrefixIndex;
import io.holdfast.server.reserved.CompanionKey;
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
  private final ByRule byRule;

  /** The shared layers that an application under an approval rule can read. */
  private final PrefixIndex<ApplicationKeys> sharedLayers;

  private final Map<ApplicationKeys, LayerRecord> records;

  private final SharedProtection shared;

  /**
   * The lookup table of {@link #resolve}. If the application {@code shop} uses the shared layer
   * {@code db}, the entry for {@code shop} lists {@code db}, and the entry for {@code db} is marked
   * as being used by another application.
   */
  private final Map<ApplicationKeys, ApplicationKeys> resolved = new HashMap<>();

  /** The part of the index that does not depend on shared layers. */
  private record ByRule(
      List<ProtectedProperties> properties,
      PrefixIndex<ApprovalRule> byKey,
      PrefixIndex<ProtectedProperties> byApplication,
      List<ApplicationKeys> applications) {
    static ByRule of(List<ApprovalRule> all) {
      List<ProtectedProperties> properties =
          all.stream().flatMap(rule -> ProtectedProperties.of(rule).stream()).toList();
      return new ByRule(
          properties,
          new PrefixIndex<>(all, rule -> ApplicationKeys.of(rule.prefix()).ownPrefixes()),
          new PrefixIndex<>(properties, one -> one.application().ownPrefixes()),
          properties.stream().map(ProtectedProperties::application).distinct().toList());
    }
  }

  /**
   * Builds the index.
   *
   * @param records the shared layers of each application that has any
   */
  public ApprovalRules(
      List<ApprovalRule> all, Map<ApplicationKeys, LayerRecord> records, long revision) {
    this(all, ByRule.of(all), records, revision);
  }

  private ApprovalRules(
      List<ApprovalRule> all,
      ByRule byRule,
      Map<ApplicationKeys, LayerRecord> records,
      long revision) {
    List<ApplicationKeys> users =
        records.entrySet().stream()
            .map(one -> one.getKey().using(one.getValue().uses()))
            .filter(one -> !one.uses().isEmpty())
            .toList();
    users.forEach(user -> user.named().forEach(layer -> resolved.put(layer, layer)));
    users.forEach(user -> resolved.put(user, user));
    this.all = all;
    this.byRule = byRule;
    this.records = records;
    this.revision = revision;
    this.shared = new SharedProtection(byRule.properties, records);
    this.sharedLayers =
        new PrefixIndex<>(
            byRule.applications.stream()
                .flatMap(
                    one -> Stream.concat(readableBy(one).named().stream(), Stream.of(one.shared())))
                .distinct()
                .toList(),
            ApplicationKeys::ownPrefixes);
  }

  /**
   * Returns an application with all layers that are shared with it. The rollout of a new list gives
   * its instances such a layer before the stored list has it.
   */
  private ApplicationKeys readableBy(ApplicationKeys application) {
    ApplicationKeys place = resolve(application);
    List<String> granted = records.getOrDefault(place, LayerRecord.NONE).granted();
    return place.using(Stream.concat(place.uses().stream(), granted.stream()).distinct().toList());
  }

  /** Returns the same rules at a revision that has other lists of shared layers. */
  public ApprovalRules withRecords(Map<ApplicationKeys, LayerRecord> others, long later) {
    return new ApprovalRules(all, byRule, others, later);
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
    List<ApprovalRule> found = new ArrayList<>(byRule.byKey.overlapping(keys));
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
    return !byRule.byKey.overlapping(keys).isEmpty() || !near(keys).isEmpty() || reachOthers(keys);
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
          for (ApprovalRule rule : byRule.byKey.overlapping(keys)) {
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
    boolean allProtected =
        !byRule.byKey.overlapping(KeyRange.single(Key.of(layer.root()))).isEmpty();
    return withParents(
        RolloutKeys.ACTIVE,
        allProtected
            ? List.of(layer.root())
            : Stream.concat(Stream.of(layer), byRule.applications.stream())
                .map(one -> readableBy(one).owners())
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
    return byRule.applications.stream().filter(one -> one.root().equals(root)).toList();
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
            byRule.byKey.overlapping(base).stream(),
            near(base).stream().map(ProtectedProperties::rule))
        .distinct()
        .toList();
  }

  /** Returns the rules that cover a list of shared layers, which concerns every profile. */
  List<ApprovalRule> coveringList(ApplicationKeys application) {
    return all.stream().filter(rule -> rule.concerns(application)).toList();
  }

  private List<ProtectedProperties> near(KeyRange keys) {
    return byRule.byApplication.overlapping(keys);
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
