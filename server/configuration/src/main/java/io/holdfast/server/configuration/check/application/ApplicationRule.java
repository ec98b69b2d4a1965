package io.holdfast.server.configuration.check.application;

import com.google.common.collect.Sets;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.keys.SpecifiedNames;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Dependencies;
import io.holdfast.formats.layers.EffectiveConfig;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.check.application.PropertyProblems.Problem;
import io.holdfast.server.configuration.check.rule.Finding;
import io.holdfast.server.configuration.check.rule.Finding.Topic;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks an application's properties against one of its schemas, under one list of profiles.
 *
 * @param profiles the active profiles, highest precedence first; if the schema was published for
 *     other profiles, missing properties are not reported
 * @param others the application's other schemas, newest first; a name that any of them declares is
 *     not a misspelling
 */
public record ApplicationRule(
    ApplicationKeys place, Declarations version, List<String> profiles, List<Declarations> others) {
  private static final int SUGGESTIONS_MAX = 200;

  /**
   * Whether a write of one key is valid whatever the other keys hold.
   *
   * @param value empty for a deletion
   * @param layers for each layer, the names that its values refer to and the keys that hold
   *     documents
   * @param parsed supplies the schema; asked only if its {@code stems} may concern the key. If it
   *     is empty, the result is false
   */
  public static boolean acceptsAlone(
      ApplicationKeys place,
      String key,
      Optional<StoredValue> value,
      List<Dependencies> layers,
      NameStems stems,
      Supplier<Optional<Declarations>> parsed) {
    WorkMeter.spend(layers.size());
    Optional<String> layer = place.layerOf(key);
    String path = layer.isEmpty() ? "" : key.substring(layer.get().length());
    String name = PropertyName.of(path).orElse("");
    Optional<String> type = value.isEmpty() ? Optional.empty() : value.get().contentType();
    if (name.isEmpty()
        || ProfileNames.isMarked(name)
        || name.contains("[")
        || layers.stream().anyMatch(one -> one.isDocument(key))
        || layers.stream().anyMatch(one -> one.mayBeReferenced(name, stems.dialect()))
        || StoredDocument.of(path, type).isPresent()) {
      return false;
    }
    Optional<String> text = value.isEmpty() ? Optional.empty() : value.get().plainText();
    if (value.isPresent() && (text.isEmpty() || text.get().indexOf('$') >= 0)) {
      return false;
    }
    return !stems.mayConcern(name)
        || parsed.get().filter(version -> acceptsAlone(version, path, name, text)).isPresent();
  }

  static boolean acceptsAlone(
      Declarations version, String path, String name, Optional<String> text) {
    return !version.mayReferTo(name)
        && SpecifiedNames.of(path).map(version::declarationsOf).orElse(List.of()).isEmpty()
        && !version.isOverridden(name)
        && version.acceptsAlone(name, text);
  }

  private Dialect dialect() {
    return version.schema().dialect();
  }

  private boolean mayBeReferenced(String name, List<Dependencies> layers) {
    WorkMeter.spend(layers.size());
    return version.mayReferTo(name)
        || layers.stream().anyMatch(one -> one.mayBeReferenced(name, dialect()));
  }

  /**
   * Finds the properties that a write makes invalid. A property that was already invalid, and keeps
   * its value, causes only a warning.
   *
   * @param before the application before the write; empty to report all problems as new
   * @param changed the keys that the write puts or deletes
   * @param allowed accepts names that must not be refused as misspellings
   */
  public Findings check(
      Optional<Application> before,
      Application after,
      Set<Octets> changed,
      Predicate<String> allowed,
      Findings findings) {
    new Check(before, after, changed, allowed, findings).run(version.exactNames());
    return findings;
  }

  /**
   * A fast variant of {@link #check} that looks only at the keys that a write can affect. Returns
   * true if the write certainly causes no violation, and no warning that the writer would be shown.
   * False means that the full check is needed.
   *
   * @param before the keys that {@link AffectedKeys} has read, before the write
   * @param after the same keys after the write
   */
  boolean acceptsAmong(Application before, Application after, Set<Octets> changed) {
    // Spring applications always need the full check. With relaxed binding, keys with other
    // spellings of a name (max-size, maxSize) set the same property, and may not have been read.
    if (!(version instanceof SmallRyeDeclarations exact)) {
      return false;
    }
    Findings findings = new Findings();
    Check check = new Check(Optional.of(before), after, changed, name -> false, findings);
    EffectiveConfig earlier = check.earlier.orElseThrow();
    Set<String> declared = new LinkedHashSet<>();
    for (String name : Sets.union(earlier.allNames(), check.now.allNames())) {
      if (!presence(earlier, name).equals(presence(check.now, name))
          && exact.affectsOthersByPresence(name)) {
        return false;
      }
      declared.add(name);
      declared.add(exact.declaredName(name));
    }
    declared.retainAll(version.exactNames());
    check.run(declared);
    return findings.all().stream()
        .noneMatch(one -> one.violation() || one.noteForWriter().isPresent() || one.suggestsName());
  }

  private static Optional<Boolean> presence(EffectiveConfig config, String name) {
    return config.winner(name).map(claim -> claim.property().isListed());
  }

  List<Dependencies> dependenciesIn(Application stored) {
    return place.layers(profiles).stream().map(stored::dependenciesOf).toList();
  }

  /** Whether none of the application's schemas reads a property, and no value refers to it. */
  boolean isUnknown(String name, List<Dependencies> layers) {
    return !version.knows(name)
        && !mayBeReferenced(name, layers)
        && others.stream().noneMatch(one -> one.knows(name) || one.mayReferTo(name));
  }

  Optional<String> nearest(String name) {
    return Stream.concat(others.stream(), Stream.of(version))
        .distinct()
        .flatMap(one -> one.nearest(name).stream())
        .findFirst();
  }

  private final class Check {
    private final Optional<Application> before;
    private final Application after;
    private final Set<String> changed;
    private final List<Dependencies> dependencies;
    private final Predicate<String> allowed;
    private final Findings findings;
    private final EffectiveConfig now;
    private final Optional<EffectiveConfig> earlier;

    private int suggestions;

    Check(
        Optional<Application> before,
        Application after,
        Set<Octets> changed,
        Predicate<String> allowed,
        Findings findings) {
      this.findings = findings;
      this.allowed = allowed;
      this.before = before;
      this.after = after;
      this.changed =
          changed.stream()
              .map(Octets::toString)
              .collect(Collectors.toCollection(LinkedHashSet::new));
      this.dependencies = dependenciesIn(after);
      this.now = version.resolve(after, profiles);
      this.earlier = before.map(stored -> version.resolve(stored, profiles));
    }

    /** Checks all stored properties, and those in {@code declared} even if they have no value. */
    void run(Set<String> declared) {
      boolean complete = profiles.equals(version.schema().profiles());
      String origin =
          " ["
              + version.label()
              + (profiles.isEmpty() ? "" : ", profile " + String.join(",", profiles))
              + "]";
      now.unreadable()
          .forEach(
              (key, problem) -> {
                if (hasNewValue(key)) {
                  findings.add(Finding.violation(key.toString(), "", problem), origin);
                }
              });
      for (StoredKey document : now.documents()) {
        if (before.isPresent() && hasNewValue(document.key())) {
          document
              .problemAsNew()
              .map(problem -> Finding.violation(document.key().toString(), "", problem))
              .ifPresent(finding -> findings.add(finding, origin));
        }
      }
      Set<Problem> problems = version.problems(now, complete, declared);
      Set<Problem> known =
          earlier
              .filter(any -> !problems.isEmpty())
              .map(config -> version.problems(config, complete, declared))
              .orElse(Set.of());
      for (Problem problem : problems) {
        boolean isNew = !known.contains(problem);
        String key = keyOf(problem.name(), isNew);
        if (isNew || !problem.isUnchecked()) {
          String message = problem + (isNew ? "" : " (as before)");
          findings.add(
              new Finding(
                  key, problem.name(), message, isNew && !problem.isUnchecked(), problem.topic()),
              origin);
        }
      }
      for (String name : now.names()) {
        StoredClaim claim = now.winner(name).orElseThrow();
        if (changed.contains(claim.property().key()) && !findings.isFull()) {
          boolean isNew = earlier.flatMap(config -> config.winner(name)).isEmpty();
          checkName(claim, isNew).ifPresent(finding -> findings.add(finding, origin));
        }
      }
    }

    private boolean hasNewValue(Octets key) {
      return before
          .map(stored -> stored.values().get(key))
          .filter(after.values().get(key)::sameAs)
          .isEmpty();
    }

    /** Returns the key to report a problem for, preferring the changed key that caused it. */
    private String keyOf(String name, boolean isNew) {
      Optional<String> present = now.anySpelling(name).map(claim -> claim.property().key());
      Optional<String> former =
          earlier.flatMap(config -> config.anySpelling(name)).map(claim -> claim.property().key());
      return present
          .filter(changed::contains)
          .or(() -> former.filter(changed::contains))
          .or(
              () ->
                  changed.stream()
                      .findFirst()
                      .filter(only -> isNew && before.isPresent() && changed.size() == 1))
          .or(() -> present)
          .orElseGet(() -> place.target() + PropertyName.toPath(name, true).orElse(name));
    }

    /**
     * Checks whether a property's name is unknown, or its stored value can have no effect. An
     * unknown name is only a warning, because code may look up any name. A new misspelled name
     * under the prefix of a {@code @ConfigMapping} is a violation, because the application would
     * reject it.
     */
    private Optional<Finding> checkName(StoredClaim claim, boolean isNew) {
      String name = claim.name();
      String key = claim.property().key();
      if (version.isFixedAtBuildTime(name)) {
        return Optional.of(
            new Finding(
                key, name, name + Finding.FIXED_AT_BUILD_TIME, false, Topic.WITHOUT_EFFECT));
      }
      boolean ownProfiles = profiles.equals(version.schema().profiles());
      if (before.isPresent() && ownProfiles && place.isOwn(key) && version.isOverridden(name)) {
        return Optional.of(
            new Finding(key, name, name + Finding.SET_ABOVE_STORE, false, Topic.OVERRIDDEN));
      }
      if (!isUnknown(name, dependencies)) {
        return Optional.empty();
      }
      boolean inMapping = version.isInMapping(name);
      if (!inMapping && !place.isOwn(key)) {
        return Optional.empty();
      }
      boolean mayRefuse = inMapping && isNew && place.isOwn(key) && dialect() == Dialect.SMALLRYE;
      Optional<String> meant =
          mayRefuse || suggestions++ < SUGGESTIONS_MAX ? nearest(name) : Optional.empty();
      if (!ownProfiles && !inMapping && meant.isEmpty()) {
        // The schema does not know this property, but do not warn about it. The schema was
        // published for other profiles than those being checked, and the application's own files
        // may define the property for the latter.
        return Optional.empty();
      }
      String message =
          name
              + " is not a known property"
              + meant.map(one -> "; did you mean " + one + "?").orElse("");
      return Optional.of(
          new Finding(
              key,
              name,
              message,
              mayRefuse && meant.isPresent() && !allowed.test(name),
              meant.isPresent() ? Topic.SUGGESTION : Topic.OTHER));
    }
  }
}
