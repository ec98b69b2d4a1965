package io.holdfast.config.core.status;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * The result of applying a revision of the configuration to an application.
 *
 * @param rejected the fields, beans and keys that keep a previous value or have no effect, each
 *     with the reason
 * @param published the entries of {@code rejected}, with reasons that reveal nothing of a value.
 *     Status reports and health checks show these, because their readers may have no permission to
 *     read the values
 * @param restartRequired the changed properties that take effect only at the next start
 * @param complete whether every value is in effect, apart from those that need a restart
 * @param startable whether the application's beans could be created with this revision's values
 */
public record Outcome(
    Map<String, String> rejected,
    Map<String, String> published,
    Set<String> restartRequired,
    boolean complete,
    boolean startable) {
  /**
   * Ends a rejection's reason in reports and health checks, in place of details that could quote a
   * value.
   */
  public static final String SEE_LOG = "; the instance's log has the details";

  /**
   * The key in {@link #rejected} for an unexpected failure, after which the application's values
   * are unknown.
   */
  public static final String UNEXPECTED_FAILURE = "holdfast-config";

  public static final Outcome APPLIED = new Outcome(Map.of(), Set.of(), true, true);

  /** Stores sorted, unmodifiable copies of the collections. */
  public Outcome {
    rejected = Collections.unmodifiableMap(new TreeMap<>(rejected));
    published = Collections.unmodifiableMap(new TreeMap<>(published));
    restartRequired = Collections.unmodifiableSet(new TreeSet<>(restartRequired));
  }

  /**
   * Creates an outcome whose reasons quote no values, so that reports and health checks can show
   * them in full.
   */
  public Outcome(
      Map<String, String> rejected,
      Set<String> restartRequired,
      boolean complete,
      boolean startable) {
    this(rejected, rejected, restartRequired, complete, startable);
  }

  /**
   * Returns the name under which {@link #rejected} lists a property whose value is only partly
   * valid, such as {@code flags (partly applied)}. The application uses the valid parts of such a
   * value, for example some of the feature flags in it.
   */
  public static String partlyApplied(String property) {
    return property + " (partly applied)";
  }

  /**
   * Returns a copy with further rejections, which do not prevent beans from being created. Their
   * reasons appear in full in reports and health checks.
   */
  public Outcome with(Map<String, String> problems) {
    return with(problems, UnaryOperator.identity());
  }

  private Outcome with(Map<String, String> problems, UnaryOperator<String> publishable) {
    Map<String, String> all = new HashMap<>(rejected);
    all.putAll(problems);
    Map<String, String> shown = new HashMap<>(published);
    problems.forEach((target, reason) -> shown.put(target, publishable.apply(reason)));
    return new Outcome(all, shown, restartRequired, complete && problems.isEmpty(), startable);
  }

  /** Combines this outcome with that of another part of the application. */
  public Outcome and(Outcome other) {
    Map<String, String> all = new HashMap<>(other.rejected);
    all.putAll(rejected);
    Map<String, String> shown = new HashMap<>(other.published);
    shown.putAll(published);
    Set<String> restart = new TreeSet<>(restartRequired);
    restart.addAll(other.restartRequired);
    return new Outcome(
        all, shown, restart, complete && other.complete, startable && other.startable);
  }

  /**
   * Returns a copy that also lists store keys whose value cannot be parsed as rejected. Reports and
   * health checks show each reason only up to its first colon, because the parser's details after
   * it may quote the value.
   *
   * @param problems the reason for each such key
   */
  public Outcome withKeys(Map<String, String> problems) {
    return with(problems, reason -> reason.replaceFirst("(?s): .*", SEE_LOG));
  }
}
