package io.holdfast.server.configuration.check.application;

import io.holdfast.formats.importing.LocalProperties;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.EffectiveConfig;
import io.holdfast.formats.schema.PropertySchema;
import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.server.configuration.model.Plan;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * An application's effective properties under one list of profiles, with their declarations,
 * problems and secrets according to its schemas.
 */
final class Resolution {
  private final List<String> profiles;

  /** The application's schemas, starting with those that were published for these profiles. */
  private final List<Declarations> versions;

  private final EffectiveConfig config;
  private final SecretRule secrets;
  private final Predicate<String> hasSecretForm;
  private Map<String, List<StoredClaim>> claims;

  /**
   * Resolves the layers.
   *
   * @param profiles highest precedence first
   * @param declared the schemas to apply, the newest first
   */
  Resolution(Application stored, List<String> profiles, List<Declarations> declared) {
    this(stored, profiles, declared, SecretRule::hasSecretForm);
  }

  /** Resolves the layers, with a cached form of {@link SecretRule#hasSecretForm}. */
  Resolution(
      Application stored,
      List<String> profiles,
      List<Declarations> declared,
      Predicate<String> hasSecretForm) {
    this.profiles = profiles;
    this.hasSecretForm = hasSecretForm;
    versions =
        declared.stream()
            .sorted(
                Comparator.comparing(
                        (Declarations one) -> !one.schema().profiles().equals(profiles))
                    .thenComparing(one -> !one.schema().runtimeProfiles().equals(profiles)))
            .toList();
    config =
        versions.isEmpty() ? stored.resolve(profiles) : versions.get(0).resolve(stored, profiles);
    secrets = new SecretRule(stored.place(), stored.context(), versions);
  }

  EffectiveConfig config() {
    return config;
  }

  List<Declarations> versions() {
    return versions;
  }

  /** Returns all stored values of a property, both effective and overridden. */
  List<StoredClaim> claimsOn(String name) {
    if (claims == null) {
      claims = new HashMap<>();
      for (StoredClaim claim : config.claims()) {
        claims
            .computeIfAbsent(config.dialect().visible(claim.name()), first -> new ArrayList<>(1))
            .add(claim);
      }
    }
    return claims.getOrDefault(config.dialect().visible(name), List.of());
  }

  /** Returns why the application would reject each invalid property, by property name. */
  Map<String, String> problems() {
    Map<String, String> problems = new HashMap<>();
    for (Declarations version : versions) {
      boolean complete = version.schema().profiles().equals(profiles);
      // The effective values in "config" were resolved with the profiles and framework of the first
      // schema in "versions". Skip a schema for which either differs, because that application
      // version would see other values.
      boolean sameValues =
          version.activeUnder(profiles).equals(versions.get(0).activeUnder(profiles))
              && version.schema().dialect() == config.dialect();
      if ((complete && sameValues) || version.equals(versions.get(0))) {
        version.problems(config, complete, version.exactNames()).stream()
            .filter(problem -> !problem.isUnchecked())
            .forEach(problem -> problems.putIfAbsent(problem.name(), problem.toString()));
      }
    }
    return problems;
  }

  /**
   * Returns the normalized names of the secrets among {@code names}, and of all properties that
   * they refer to.
   */
  Set<String> secretsAmong(Collection<String> names) {
    Deque<String> found = new ArrayDeque<>(names.stream().filter(this::isSecret).toList());
    Set<String> secrets = new HashSet<>();
    found.forEach(name -> secrets.add(config.identity(name)));
    while (!found.isEmpty()) {
      for (String value : valuesOf(found.pop())) {
        SecretRule.referencesIn(value).stream()
            .filter(name -> secrets.add(config.identity(name)))
            .forEach(found::add);
      }
    }
    return secrets;
  }

  /** Whether any of a property's values is a secret, even an overridden one. */
  boolean isSecret(String name) {
    // Include the effective value too: it may be stored under another spelling of the name, or be
    // joined from the elements of a list.
    List<StoredClaim> all = new ArrayList<>(claimsOn(name));
    config.winner(name).filter(winner -> !all.contains(winner)).ifPresent(all::add);
    return all.isEmpty()
        ? secrets.isSecret(name)
        : all.stream()
            .anyMatch(
                claim ->
                    secrets.isSecret(claim, this::valuesOf)
                        || hasSecretForm.test(claim.property().value()));
  }

  private List<String> valuesOf(String name) {
    List<String> values = new ArrayList<>(2);
    for (StoredClaim claim : claimsOn(name)) {
      values.add(claim.property().value());
    }
    // The effective value of a list may be joined from its elements.
    Optional<StoredClaim> winner = config.winner(name);
    if (winner.isPresent() && !values.contains(winner.get().property().value())) {
      values.add(winner.get().property().value());
    }
    return values;
  }

  /**
   * Returns the value that the application has from its own files or code, if storing {@code next}
   * would change it. Only the schemas that were published for these profiles know such values.
   */
  Optional<Plan.Value> ownValueReplacedBy(String name, Plan.Value next) {
    return versions.stream()
        .filter(one -> one.schema().profiles().equals(profiles) && !one.isOverridden(name))
        .filter(any -> !LocalProperties.isSetting(name))
        .flatMap(version -> ownValue(version, name).stream())
        .filter(
            own ->
                own.value().isEmpty()
                    || !(own.value().equals(next.value()) || own.value().equals(next.expanded())))
        .findFirst();
  }

  private static Optional<Plan.Value> ownValue(Declarations version, String name) {
    Optional<String> text =
        version.declarationsOf(name).stream()
            .flatMap(one -> one.defaultValue().stream())
            .findFirst();
    // The default that a list element is declared with is that of the whole list.
    Optional<String> shown =
        text.filter(value -> !name.endsWith("]") && !SecretRule.hasSecretForm(value));
    return text.isPresent() || version.hasOwnValue(name)
        ? Optional.of(new Plan.Value(shown, Optional.empty(), "", ""))
        : Optional.empty();
  }

  boolean needsRestart(String name) {
    return versions.stream().anyMatch(version -> version.needsRestart(name));
  }

  /** Whether any of the application's schemas declares a property with this trait. */
  boolean has(String name, Trait trait) {
    return !versions.isEmpty()
        && declarationsOf(name).stream().anyMatch(property -> property.is(trait));
  }

  List<PropertySchema> declarationsOf(String name) {
    return versions.stream().flatMap(version -> version.declarationsOf(name).stream()).toList();
  }
}
