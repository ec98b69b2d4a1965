package io.holdfast.server.configuration.model;

import io.holdfast.formats.flags.FlagChange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * How a change of keys would change the effective properties of applications, as one caller may see
 * it (docs/changes/edit.md).
 *
 * @param applications the applications that have a change or a problem, or whose name may be
 *     misspelled
 * @param notes what was left out, and why
 * @param next where the next page starts
 * @param oversized whether an application was left out because it exceeds a limit
 * @param schemaFree whether it is known that no schema applies to the changes
 */
public record Plan(
    List<Application> applications,
    List<String> notes,
    Optional<String> next,
    boolean oversized,
    boolean schemaFree,
    SecretKeys secrets) {
  /**
   * Which of the written keys hold secrets.
   *
   * @param keys the keys with a secret among their current or new properties, even an overridden
   *     one
   * @param unexamined the keys in layers that no examined application reads
   */
  public record SecretKeys(Set<String> keys, Set<String> unexamined) {}

  public Plan withNotes(Collection<String> more) {
    List<String> all = Stream.concat(notes.stream(), more.stream()).toList();
    return new Plan(applications, all, next, oversized, schemaFree, secrets);
  }

  public Plan with(SecretKeys others) {
    return new Plan(applications, notes, next, oversized, schemaFree, others);
  }

  /** Returns a copy in which each change is replaced. */
  public Plan withChanges(UnaryOperator<Change> replaced) {
    List<Application> all = new ArrayList<>();
    for (Application one : applications) {
      List<Profile> profiles =
          one.profiles.stream()
              .map(list -> new Profile(list.profiles, list.changes.stream().map(replaced).toList()))
              .toList();
      all.add(new Application(one.prefix, one.application, one.suggestion, profiles, one.problems));
    }
    return new Plan(all, notes, next, oversized, schemaFree, secrets);
  }

  /**
   * The plan of one application.
   *
   * @param suggestion the most similar name of an existing application, if this one is unknown
   * @param profiles all profiles that were examined, even those without a change
   * @param problems new problems, other than those of a changed property
   */
  public record Application(
      String prefix,
      String application,
      Optional<String> suggestion,
      List<Profile> profiles,
      List<String> problems) {}

  /** The changes under one list of profiles, in which later ones take precedence. */
  public record Profile(List<String> profiles, List<Change> changes) {}

  /**
   * The change of one effective property.
   *
   * @param before empty if the property is new. If it replaces a value that the application has
   *     from outside the store, that value, with an empty key and layer
   * @param after empty if the property is removed
   * @param flags if the property's value defines feature flags, how each flag changes; empty for
   *     other properties, and if the value is masked as a secret
   */
  public record Change(
      String name,
      Optional<Value> before,
      Optional<Value> after,
      boolean secret,
      boolean restartRequired,
      Optional<String> problem,
      Optional<List<FlagChange>> flags) {
    /** Hashes only the name, which is cheap and nearly always differs between changes. */
    @Override
    public int hashCode() {
      return name.hashCode();
    }

    public Change withRestart() {
      return new Change(name, before, after, secret, true, problem, flags);
    }

    /** Returns this change marked as secret, without its values. */
    public Change masked() {
      return new Change(
          name,
          before.map(Value::masked),
          after.map(Value::masked),
          true,
          restartRequired,
          problem,
          Optional.empty());
    }

    /** Returns this change without anything that comes from expanding its references. */
    public Change unexpanded() {
      boolean expands =
          Stream.concat(before.stream(), after.stream()).anyMatch(one -> one.expanded.isPresent());
      UnaryOperator<Value> plain =
          one -> new Value(one.value, Optional.empty(), one.key, one.layer);
      return new Change(
          name,
          before.map(plain),
          after.map(plain),
          secret,
          restartRequired,
          problem,
          flags.filter(any -> !expands));
    }
  }

  /**
   * A property's value before or after a change.
   *
   * @param value empty if it is masked
   * @param expanded present if it differs from {@code value}
   */
  public record Value(Optional<String> value, Optional<String> expanded, String key, String layer) {
    Value masked() {
      return new Value(Optional.empty(), Optional.empty(), key, layer);
    }
  }
}
