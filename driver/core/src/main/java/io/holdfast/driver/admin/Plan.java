package io.holdfast.driver.admin;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The effect of a set of key changes on properties, for each application and list of profiles.
 *
 * @param revision the store revision that the change was compared with; the earliest one if
 *     computing the plan took several requests
 * @param applications the applications that have a property change or a new problem, or whose name
 *     may be misspelled
 * @param notes what the plan does not cover, and why
 * @param schemaFree whether it is known that no schema applies to the changes
 */
public record Plan(
    long revision, List<Application> applications, List<String> notes, boolean schemaFree) {
  public Plan {
    applications = List.copyOf(applications);
    notes = List.copyOf(notes);
  }

  /** Creates a plan with {@code schemaFree} set to false, meaning that a schema may apply. */
  public Plan(long revision, List<Application> applications, List<String> notes) {
    this(revision, applications, notes, false);
  }

  /** Returns whether any property changes. */
  public boolean hasChanges() {
    return applications.stream()
        .flatMap(application -> application.profiles().stream())
        .anyMatch(profile -> !profile.changes().isEmpty());
  }

  /**
   * The part of a plan that concerns one application. An entry with the literal name "application"
   * stands for all applications that read only the shared keys.
   *
   * @param prefix the key prefix under which applications are stored, such as {@code config/}
   * @param suggestion the most similar known name, if this application is unknown
   * @param profiles all profile lists that were examined, including those without a change
   * @param problems new problems that do not belong to a changed property, such as an invalid
   *     document
   */
  public record Application(
      String prefix,
      String application,
      Optional<String> suggestion,
      List<Profile> profiles,
      List<String> problems) {}

  /**
   * The property changes that an application sees with one list of active profiles, sorted by name.
   *
   * @param profiles later ones take precedence; empty if none is active
   * @param flags the changed feature flags, by the name of the property that defines them. Masked
   *     secrets are omitted. A property's list is empty if only its formatting changes
   */
  public record Profile(
      List<String> profiles, List<Change> changes, Map<String, List<FlagChange>> flags) {
    public Profile {
      flags = Map.copyOf(flags);
    }
  }

  /**
   * The planned change of one property.
   *
   * @param before empty for a new property
   * @param after empty for a removed property
   * @param problem why the application would reject the result
   */
  public record Change(
      String name,
      Optional<Value> before,
      Optional<Value> after,
      boolean secret,
      boolean restartRequired,
      Optional<String> problem) {
    /**
     * Returns a hash of the property name only. The name is usually enough to tell changes apart
     * when plans are grouped by their changes.
     */
    @Override
    public int hashCode() {
      return name.hashCode();
    }
  }

  /**
   * The change of one feature flag, as human-readable texts such as {@code 10%} and {@code 25%}.
   *
   * @param before empty for a new flag
   * @param after empty for a removed flag
   */
  public record FlagChange(String name, Optional<String> before, Optional<String> after) {}

  /**
   * The value of a property before or after a change.
   *
   * @param value unexpanded; empty for a secret that is not revealed, and for large feature flag
   *     definitions, whose changes are in {@link Profile#flags}
   * @param expanded with references expanded; empty if that changes nothing
   * @param key empty, like the layer, for a value from the application's own files or code that a
   *     new property replaces; {@code value} is then empty if the store does not know it
   */
  public record Value(
      Optional<String> value, Optional<String> expanded, String key, String layer) {}

  /**
   * Selects the applications and profiles that a plan covers, and whether it shows secrets.
   * Immutable.
   */
  public static final class Options {
    /**
     * The default options: the plan covers all applications that the changes affect, and masks
     * secrets.
     */
    public static final Options DEFAULT =
        new Options(Optional.empty(), List.of(), List.of(), List.of(), false, "");

    private final Optional<String> prefix;
    private final List<String> applications;
    private final List<String> excluded;
    private final List<List<String>> profiles;
    private final boolean reveal;
    private final String dialect;

    private Options(
        Optional<String> prefix,
        List<String> applications,
        List<String> excluded,
        List<List<String>> profiles,
        boolean reveal,
        String dialect) {
      this.dialect = dialect;
      this.prefix = prefix;
      this.applications = List.copyOf(applications);
      this.excluded = List.copyOf(excluded);
      this.profiles = profiles.stream().map(List::copyOf).toList();
      this.reveal = reveal;
    }

    /**
     * Sets the key prefix under which applications are stored, such as {@code config/}. The plan
     * needs it to tell which application a key belongs to. If a changed key does not start with
     * this prefix, its prefix is derived from the schemas, or else from a {@code config/} segment
     * in the key.
     */
    public Options withPrefix(String root) {
      return new Options(Optional.of(root), applications, excluded, profiles, reveal, dialect);
    }

    /** Limits the plan to these applications; an empty list selects all. */
    public Options withApplications(List<String> names) {
      return new Options(prefix, names, excluded, profiles, reveal, dialect);
    }

    /** Leaves these applications out. */
    public Options withExcluded(List<String> names) {
      return new Options(prefix, applications, names, profiles, reveal, dialect);
    }

    /**
     * Adds combinations of active profiles to compute the plan for. Within each list, later
     * profiles take precedence.
     */
    public Options withProfiles(List<List<String>> lists) {
      return new Options(prefix, applications, excluded, lists, reveal, dialect);
    }

    /** Sets whether to include the values of secrets. */
    public Options withReveal(boolean secrets) {
      return new Options(prefix, applications, excluded, profiles, secrets, dialect);
    }

    /**
     * Sets the framework whose rules for property names and values apply to an application that has
     * neither a schema nor a running instance: {@code spring}, or {@code smallrye}, which is the
     * default.
     */
    public Options withDialect(String name) {
      return new Options(prefix, applications, excluded, profiles, reveal, name);
    }

    /** Returns the name given to {@link #withDialect}, or an empty text. */
    public String dialect() {
      return dialect;
    }

    public Optional<String> prefix() {
      return prefix;
    }

    public List<String> applications() {
      return applications;
    }

    public List<String> excluded() {
      return excluded;
    }

    public List<List<String>> profiles() {
      return profiles;
    }

    public boolean reveal() {
      return reveal;
    }
  }
}
