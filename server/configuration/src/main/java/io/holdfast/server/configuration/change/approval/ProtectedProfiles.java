package io.holdfast.server.configuration.change.approval;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.server.configuration.change.ApprovalRule;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.mvcc.KeyRange;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The profiles of one application that approval rules protect. In these, a draft must make exactly
 * the property changes that were approved.
 *
 * @param profiles empty if all profiles are protected
 */
record ProtectedProfiles(ApplicationKeys place, Set<String> profiles) {

  /**
   * Returns the protected profiles that a draft affects, for each application. For a draft of a
   * shared layer, this includes the applications that read the layer and are under an approval
   * rule.
   *
   * @param applicationsUnder lists the applications under a prefix such as {@code config/}
   */
  static List<ProtectedProfiles> of(
      ApplicationKeys target,
      List<Change> changes,
      List<ApprovalRule> covering,
      ApprovalRules all,
      Function<String, Set<ApplicationKeys>> applicationsUnder) {
    Set<ProtectedProfiles> found = new LinkedHashSet<>();
    List<ApprovalRule> stored = covering.stream().filter(rule -> !rule.isImplied()).toList();
    List<ApplicationKeys> implied =
        covering.stream()
            .filter(ApprovalRule::isImplied)
            .map(rule -> ApplicationKeys.of(rule.prefix()))
            .toList();
    Set<ApplicationKeys> places = placesOf(target, changes, stored);
    places.addAll(implied);
    for (ApplicationKeys owner : places) {
      ApplicationKeys place = all.resolve(owner);
      Optional<ProtectedProfiles> own = under(stored, place);
      own.ifPresent(found::add);
      if (own.isPresent() || implied.contains(place)) {
        readersOf(place, stored, all, applicationsUnder)
            .forEach(one -> under(all.concerning(one), one).ifPresent(found::add));
      }
    }
    return found.stream().sorted(Comparator.comparing(one -> one.place.target())).toList();
  }

  /**
   * Returns the protected profiles of every application that reads a changed layer, even if the
   * changes themselves need no approval.
   */
  static List<ProtectedProfiles> reading(
      ApplicationKeys target,
      List<Change> changes,
      ApprovalRules all,
      Function<String, Set<ApplicationKeys>> applicationsUnder) {
    Set<ApplicationKeys> readers = new LinkedHashSet<>();
    for (ApplicationKeys owner : placesOf(target.withoutProfile(), changes, List.of())) {
      ApplicationKeys place = all.resolve(owner);
      readers.add(place);
      readers.addAll(readersOf(place, all.concerning(place), all, applicationsUnder));
    }
    return readers.stream().flatMap(one -> under(all.concerning(one), one).stream()).toList();
  }

  /**
   * Returns the other applications that read {@code place} as a shared layer and are under an
   * approval rule. That is either a rule on the application itself, or one of {@code rules} on a
   * parent prefix such as {@code config/}.
   */
  private static List<ApplicationKeys> readersOf(
      ApplicationKeys place,
      List<ApprovalRule> rules,
      ApprovalRules all,
      Function<String, Set<ApplicationKeys>> applicationsUnder) {
    if (!place.isReadByOthers()) {
      return List.of();
    }
    Set<ApplicationKeys> readers = new LinkedHashSet<>(all.applicationsUnder(place.root()));
    if (rules.stream().anyMatch(rule -> isAbove(rule, place))) {
      readers.addAll(applicationsUnder.apply(place.root()));
      readers.addAll(all.usersUnder(place.root()));
    }
    readers.remove(place);
    return readers.stream().map(all::resolve).filter(one -> one.owners().contains(place)).toList();
  }

  /**
   * Returns the applications that a draft changes. The draft's target prefix alone does not tell:
   * it can cover many applications, like {@code config/}, or only part of one, like {@code
   * config/shop/mail/}.
   */
  private static Set<ApplicationKeys> placesOf(
      ApplicationKeys target, List<Change> changes, List<ApprovalRule> covering) {
    Set<ApplicationKeys> places = new LinkedHashSet<>();
    changes.forEach(one -> Layer.of(one.key().toString()).map(Layer::owner).ifPresent(places::add));
    covering.stream()
        .flatMap(rule -> ProtectedProperties.of(rule).stream())
        .filter(one -> !one.profiles().isEmpty())
        .forEach(one -> places.add(one.application()));
    if (places.stream().noneMatch(one -> one.root().startsWith(target.target()))) {
      places.add(target);
    }
    return places;
  }

  private static Optional<ProtectedProfiles> under(
      List<ApprovalRule> rules, ApplicationKeys place) {
    Set<String> profiles = new TreeSet<>();
    boolean all = false;
    for (ApprovalRule rule : rules) {
      all |= isAbove(rule, place);
      for (ProtectedProperties one : ProtectedProperties.of(rule)) {
        if (one.application().equals(place)) {
          all |= one.profiles().isEmpty();
          profiles.addAll(one.profiles());
        }
      }
    }
    return all || !profiles.isEmpty()
        ? Optional.of(new ProtectedProfiles(place, all ? Set.of() : profiles))
        : Optional.empty();
  }

  private static boolean isAbove(ApprovalRule rule, ApplicationKeys place) {
    return place.root().startsWith(rule.prefix());
  }

  boolean includes(List<String> active) {
    return profiles.isEmpty() || !Collections.disjoint(profiles, active);
  }

  /**
   * Returns the combinations of active profiles that are always checked: each protected profile
   * alone or, if all are protected, no active profile.
   */
  List<List<String>> ownLists() {
    return profiles.isEmpty() ? List.of(List.of()) : profiles.stream().map(List::of).toList();
  }

  /**
   * Returns the key ranges of the layers that the application reads with these combinations of
   * active profiles, or of all its layers if every profile is protected.
   */
  Set<KeyRange> layersOf(Stream<List<String>> lists) {
    Set<KeyRange> layers = new HashSet<>();
    (profiles.isEmpty()
            ? place.prefixes().stream()
            : lists.flatMap(active -> place.layers(active).stream()))
        .forEach(prefix -> layers.add(KeyRange.prefix(prefix)));
    return layers;
  }

  /**
   * Returns the protected profiles for a new list of shared layers, with the layers of both lists.
   */
  static List<ProtectedProfiles> ofList(Change change, List<ApprovalRule> covering) {
    ApplicationKeys after = change.newList().orElseThrow();
    List<String> both =
        Stream.concat(change.formerList().orElseThrow().uses().stream(), after.uses().stream())
            .distinct()
            .toList();
    return under(covering, after.using(both)).stream().toList();
  }
}
