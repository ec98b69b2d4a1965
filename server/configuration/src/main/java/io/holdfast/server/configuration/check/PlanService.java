package io.holdfast.server.configuration.check;

import com.google.common.base.Strings;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.check.rule.Finding;
import io.holdfast.server.configuration.model.Plan;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.PinnedView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Computes which effective properties a change of keys would alter. Each method leaves out what the
 * caller may not read. Call it only inside {@code ClientWork}, which limits the work and memory of
 * parsing. Thread-safe.
 */
public record PlanService(MemberContext member, SchemaCache cache) {
  private static final int ROOTS_MAX = 8;
  private static final long SEARCH_STEPS_MAX = 500_000_000;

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
  public record Options(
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
   * The effect of changing which shared layers an application uses.
   *
   * @param violations the schema violations that the change would cause
   */
  public record UsesVerdict(Plan plan, List<String> violations, List<String> warnings) {}

  /**
   * Returns one page of the effective properties that some writes would change, starting from the
   * store at a revision.
   *
   * @param steps one map of writes for each following revision; an empty value deletes its key
   */
  public Plan ofChanges(
      Caller caller,
      long revision,
      List<Map<Octets, Optional<StoredValue>>> steps,
      Options options) {
    Planner planner = planner(caller, revision, options);
    Plan plan = planner.ofChanges(steps);
    if (!options.after().isEmpty()) {
      return plan;
    }
    Set<String> secret = new HashSet<>(plan.secrets().keys());
    // Collect the values that a later step overwrites, to search them for secrets separately. The
    // plan covers only the final value of each key, so it would miss them.
    Set<Octets> later = new HashSet<>();
    List<Map<Octets, Optional<StoredValue>>> replaced = new ArrayList<>();
    List<Map<Octets, Optional<StoredValue>>> outside = new ArrayList<>();
    for (Map<Octets, Optional<StoredValue>> step : Lists.reverse(steps)) {
      replaced.add(Map.copyOf(Maps.filterKeys(step, later::contains)));
      outside.add(0, Map.copyOf(Maps.filterKeys(step, key -> planner.layerOf(key).isEmpty())));
      later.addAll(step.keySet());
    }
    replaced.removeIf(Map::isEmpty);
    secret.addAll(
        orAll(
            replaced,
            () ->
                replaced.stream()
                    .map(
                        step ->
                            WorkMeter.part(
                                () -> ofChanges(caller, revision, List.of(step), options)))
                    .map(Plan::secrets)
                    .flatMap(found -> Sets.union(found.keys(), found.unexamined()).stream())));
    secret.addAll(
        orAll(
            outside,
            () ->
                commonFolders(outside).stream()
                    .flatMap(root -> secretsUnder(root, caller, revision, outside).stream())));
    return plan.with(new Plan.SecretKeys(secret, plan.secrets().unexamined()));
  }

  /**
   * Runs a search for the written keys that hold secrets. If it exceeds its work limit, returns all
   * written keys, so that all are masked.
   */
  private static List<String> orAll(
      List<Map<Octets, Optional<StoredValue>>> steps, Supplier<Stream<String>> search) {
    try {
      return WorkMeter.part(SEARCH_STEPS_MAX, () -> search.get().distinct().toList());
    } catch (WorkMeter.Exceeded tooLarge) {
      return steps.stream().flatMap(step -> step.keySet().stream()).map(Octets::toString).toList();
    }
  }

  /**
   * Returns the written keys that hold secrets, assuming that {@code root} is the prefix of the
   * layers. A key that could not be checked as part of any application is treated as a secret.
   */
  private Set<String> secretsUnder(
      String root, Caller caller, long revision, List<Map<Octets, Optional<StoredValue>>> steps) {
    List<Plan.SecretKeys> pages = new ArrayList<>();
    for (Optional<String> after = Optional.of(""); after.isPresent(); ) {
      Options options = under(root, false, after.get());
      Plan page = WorkMeter.part(() -> planner(caller, revision, options).ofChanges(steps));
      pages.add(page.secrets());
      after = page.next();
    }
    Set<String> secret = new HashSet<>(pages.get(0).unexamined());
    pages.forEach(page -> secret.retainAll(page.unexamined()));
    pages.forEach(page -> secret.addAll(page.keys()));
    return secret;
  }

  /**
   * Returns the prefixes up to a slash that all written keys share, starting with the empty one:
   * for {@code a/b/x} and {@code a/b/y}, also {@code a/} and {@code a/b/}. The search for secrets
   * tries each as the root prefix of the layers, because an application may use a root that the
   * store does not know.
   */
  private static List<String> commonFolders(List<Map<Octets, Optional<StoredValue>>> steps) {
    Optional<String> common =
        steps.stream()
            .flatMap(step -> step.keySet().stream())
            .map(Octets::toString)
            .reduce(Strings::commonPrefix);
    return common.stream()
        .flatMap(
            start ->
                IntStream.rangeClosed(0, start.length())
                    .filter(end -> end == 0 || start.charAt(end - 1) == '/')
                    .mapToObj(end -> start.substring(0, end)))
        .limit(ROOTS_MAX)
        .toList();
  }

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
  public Plan between(
      Caller caller,
      ApplicationKeys former,
      ApplicationKeys next,
      SortedMap<Octets, StoredValue> before,
      SortedMap<Octets, StoredValue> after,
      boolean reveal) {
    return planner(caller, member.store().currentRevision(), under(next.root(), reveal, ""))
        .between(former, next, before, after);
  }

  /**
   * Returns the effect of a new list of shared layers. {@code before} and {@code after} are the
   * application with its current and its new list.
   */
  public UsesVerdict ofUses(
      Caller caller, long revision, ApplicationKeys before, ApplicationKeys after) {
    FullCheck check = check(caller, revision);
    List<Finding> findings = check.ofUses(before, after);
    return new UsesVerdict(
        new Planner(check, under(after.root(), false, "")).ofUses(before, after),
        findings.stream().filter(Finding::violation).map(Finding::toString).toList(),
        findings.stream().flatMap(one -> one.noteForWriter().stream()).distinct().toList());
  }

  /**
   * Describes the values that a list of shared layers changes for a Config Server client that asks
   * for those layers by name. Without the list, any layer with a profile wins over any layer
   * without one.
   */
  public List<String> sharedOverrides(Caller caller, long revision, ApplicationKeys application) {
    return planner(caller, revision, under(application.root(), false, ""))
        .sharedOverrides(application);
  }

  /** Returns the properties that change with an application's list of shared layers. */
  public Plan ofList(
      Caller caller,
      long revision,
      ApplicationKeys before,
      ApplicationKeys after,
      Options options) {
    return planner(caller, revision, options).ofUses(before, after);
  }

  /** Returns the options for a plan of everything under a prefix such as {@code config/}. */
  public static Options under(String root, boolean reveal, String after) {
    return new Options(
        Optional.of(root), Set.of(), Set.of(), List.of(), reveal, after, Optional.empty());
  }

  private Planner planner(Caller caller, long revision, Options options) {
    return new Planner(check(caller, revision), options);
  }

  private FullCheck check(Caller caller, long revision) {
    PinnedView store = new PinnedView(member.store(), revision, bytes -> {});
    return new FullCheck(store, cache, new Viewer(member.applier().auth(), caller));
  }
}
