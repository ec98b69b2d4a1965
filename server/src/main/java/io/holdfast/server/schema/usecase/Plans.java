package io.holdfast.server.schema.usecase;

import com.google.common.base.Strings;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.schema.FullCheck;
import io.holdfast.server.schema.Planner;
import io.holdfast.server.schema.SchemaCache;
import io.holdfast.server.schema.Viewer;
import io.holdfast.server.schema.rule.Finding;
import io.holdfast.server.service.Plan;
import io.holdfast.server.service.PlanService;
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

/** Implements {@link PlanService} for other features. Thread-safe. */
public record Plans(MemberContext member, SchemaCache cache) implements PlanService {
  private static final int ROOTS_MAX = 8;
  private static final long SEARCH_STEPS_MAX = 500_000_000;

  @Override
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

  @Override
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

  @Override
  public UsesVerdict ofUses(
      Caller caller, long revision, ApplicationKeys before, ApplicationKeys after) {
    FullCheck check = check(caller, revision);
    List<Finding> findings = check.ofUses(before, after);
    return new UsesVerdict(
        new Planner(check, under(after.root(), false, "")).ofUses(before, after),
        findings.stream().filter(Finding::violation).map(Finding::toString).toList(),
        findings.stream().flatMap(one -> one.noteForWriter().stream()).distinct().toList());
  }

  @Override
  public List<String> sharedOverrides(Caller caller, long revision, ApplicationKeys application) {
    return planner(caller, revision, under(application.root(), false, ""))
        .sharedOverrides(application);
  }

  private static Options under(String root, boolean reveal, String after) {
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
