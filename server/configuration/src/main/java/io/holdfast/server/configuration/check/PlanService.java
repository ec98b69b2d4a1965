package io.holdfast.server.service;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.auth.Caller;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

/**
 * Computes which effective properties a change of keys would alter. Each method leaves out what the
 * caller may not read. Call it only inside {@code ClientWork}, which limits the work and memory of
 * parsing.
 */
public interface PlanService {
  /**
   * What a plan covers.
   *
   * @param prefix the root prefix of the layers; for keys outside it, the root is taken from the
   *     schemas, and defaults to {@code config/}
   * @param applications the names of the applications to include; empty for all that read a changed
   *     key
   * @param profiles lists of profiles to compare besides those found in the store, each with the
   *     highest precedence first
   * @param after the {@link Plan#next} of the previous page, or empty
   * @param dialect whether to assume Spring's or SmallRye Config's rules for an application that
   *     has neither a schema nor a running instance
   */
  record Options(
      Optional<String> prefix,
      Set<String> applications,
      Set<String> excluded,
      List<List<String>> profiles,
      boolean reveal,
      String after,
      Optional<Dialect> dialect) {
    public Options withPrefix(String root) {
      return new Options(
          Optional.of(root), applications, excluded, profiles, reveal, after, dialect);
    }
  }

  /**
   * Returns one page of the effective properties that some writes would change, starting from the
   * store at a revision.
   *
   * @param steps one map of writes for each following revision; an empty value deletes its key
   */
  Plan ofChanges(
      Caller caller,
      long revision,
      List<Map<Octets, Optional<StoredValue>>> steps,
      Options options);

  /**
   * Compares one application's effective properties between two sets of stored values. Each set
   * covers the application's own layers and the shared ones. The current schemas apply. If no
   * property differs, the plan's list of applications is empty.
   *
   * @param former identifies the application's layers before the change, including the named shared
   *     layers that it used then
   * @param next identifies its layers after the change
   * @param before the earlier values by full key, without the keys that store content types
   * @param after the later values, in the same form
   * @param reveal whether to show the values of secrets instead of masking them
   */
  Plan between(
      Caller caller,
      ApplicationKeys former,
      ApplicationKeys next,
      SortedMap<Octets, StoredValue> before,
      SortedMap<Octets, StoredValue> after,
      boolean reveal);

  /**
   * The effect of changing which shared layers an application uses.
   *
   * @param violations the schema violations that the change would cause
   */
  record UsesVerdict(Plan plan, List<String> violations, List<String> warnings) {}

  /**
   * Returns the effect of a new list of shared layers. {@code before} and {@code after} are the
   * application with its current and its new list.
   */
  UsesVerdict ofUses(Caller caller, long revision, ApplicationKeys before, ApplicationKeys after);

  /**
   * Describes the properties for which a Spring Cloud Config client can get a shared layer's value,
   * while the Holdfast libraries use a value that overrides it. The two rank layers differently:
   * for Spring Cloud Config, any layer with a profile wins over any layer without one.
   */
  List<String> sharedOverrides(Caller caller, long revision, ApplicationKeys application);
}
