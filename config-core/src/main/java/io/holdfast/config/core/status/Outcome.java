package io.holdfast.config.core.status;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * What an application has made of a revision.
 *
 * @param rejected what keeps a former value or has no effect, each with the reason
 * @param published the same targets, with reasons that do not depend on the text of a value: for
 *     reports and health checks, whose readers may have no permission on the values
 * @param restartRequired the changed properties that are read only at startup
 * @param complete whether nothing keeps the value of an earlier revision
 * @param startable whether the beans can be created from this revision
 */
public record Outcome(
    Map<String, String> rejected,
    Map<String, String> published,
    Set<String> restartRequired,
    boolean complete,
    boolean startable) {
  /** Ends a published reason from which details are left out. */
  public static final String SEE_LOG = "; the instance's log has the details";

  /** The target of a failure after which it is not known what the application has. */
  public static final String UNEXPECTED_FAILURE = "holdfast-config";

  public static final Outcome APPLIED = new Outcome(Map.of(), Set.of(), true, true);

  /** Takes sorted copies. */
  public Outcome {
    rejected = Collections.unmodifiableMap(new TreeMap<>(rejected));
    published = Collections.unmodifiableMap(new TreeMap<>(published));
    restartRequired = Collections.unmodifiableSet(new TreeSet<>(restartRequired));
  }

  /** For reasons that can all be published. */
  public Outcome(
      Map<String, String> rejected,
      Set<String> restartRequired,
      boolean complete,
      boolean startable) {
    this(rejected, rejected, restartRequired, complete, startable);
  }

  /** The target of a property of whose value the application uses only the valid parts. */
  public static String partlyApplied(String property) {
    return property + " (partly applied)";
  }

  /** This outcome, with further rejections that do not concern beans and can be published. */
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

  /** This outcome together with that of another part of the application. */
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
   * This outcome, with unreadable keys. A parser's details follow a colon, and are not published.
   */
  public Outcome withKeys(Map<String, String> problems) {
    return with(problems, reason -> reason.replaceFirst("(?s): .*", SEE_LOG));
  }
}
