package io.holdfast.server.service;

import io.holdfast.formats.flags.FlagChange;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The properties that a change of keys changes, as one caller may see them
 * (docs/reference/plans.md).
 *
 * @param applications those with a change, a problem or a suggestion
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
   * What the examined applications show of the written keys.
   *
   * @param keys those with a secret among their present or new properties, even a hidden one
   * @param unexamined those in layers that no examined application reads
   */
  public record SecretKeys(Set<String> keys, Set<String> unexamined) {}

  public Plan withNotes(Collection<String> more) {
    List<String> all = Stream.concat(notes.stream(), more.stream()).toList();
    return new Plan(applications, all, next, oversized, schemaFree, secrets);
  }

  public Plan with(SecretKeys others) {
    return new Plan(applications, notes, next, oversized, schemaFree, others);
  }

  /**
   * One application.
   *
   * @param suggestion the nearest known name, if nothing knows this one
   * @param profiles all that were examined, also those without a change
   * @param problems new ones, other than those of a changed property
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
   * One property.
   *
   * @param flags present for the definitions of feature flags, unless they are masked
   */
  public record Change(
      String name,
      Optional<Value> before,
      Optional<Value> after,
      boolean secret,
      boolean restartRequired,
      Optional<String> problem,
      Optional<List<FlagChange>> flags) {
    /** Plans are grouped by their changes, which mostly differ in the name. */
    @Override
    public int hashCode() {
      return name.hashCode();
    }

    /** The same as a secret, without its values. */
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
  }

  /**
   * One side of a change.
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
