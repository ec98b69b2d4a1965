package io.holdfast.server.schema.usecase;

import com.google.common.base.Strings;
import com.google.common.collect.Maps;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.schema.Planner;
import io.holdfast.server.schema.SchemaCache;
import io.holdfast.server.schema.Viewer;
import io.holdfast.server.service.Plan;
import io.holdfast.server.service.PlanService;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.IntStream;

/** Gives other features the plans of this one. Thread-safe. */
public record Plans(MemberContext member, SchemaCache cache) implements PlanService {
  private static final int ROOTS_MAX = 8;
  private static final long ROOT_STEPS_MAX = 150_000_000;

  @Override
  public Plan ofChanges(
      Caller caller,
      long revision,
      List<Map<Octets, Optional<StoredValue>>> steps,
      Options options) {
    Planner planner = planner(caller, revision, options);
    Plan plan = planner.ofChanges(steps);
    List<Map<Octets, Optional<StoredValue>>> outside =
        steps.stream()
            .<Map<Octets, Optional<StoredValue>>>map(
                step -> Map.copyOf(Maps.filterKeys(step, key -> planner.layerOf(key).isEmpty())))
            .toList();
    Set<String> secret = new HashSet<>(plan.secrets().keys());
    try {
      for (String root : commonFolders(outside)) {
        secret.addAll(
            WorkMeter.part(ROOT_STEPS_MAX, () -> secretsUnder(root, caller, revision, outside)));
      }
    } catch (WorkMeter.Exceeded tooLarge) {
      outside.forEach(step -> step.keySet().forEach(key -> secret.add(key.toString())));
    }
    return plan.with(new Plan.SecretKeys(secret, plan.secrets().unexamined()));
  }

  /** Includes the keys that no page of the plan examines. */
  private Set<String> secretsUnder(
      String root, Caller caller, long revision, List<Map<Octets, Optional<StoredValue>>> steps) {
    List<Plan.SecretKeys> pages = new ArrayList<>();
    for (Optional<String> after = Optional.of(""); after.isPresent(); ) {
      Options options =
          new Options(
              Optional.of(root),
              Set.of(),
              Set.of(),
              List.of(),
              false,
              after.get(),
              Optional.empty());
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
   * An application may read keys from a root that the store does not know. To find their secrets,
   * each folder that they have in common counts as that root in turn, starting with the empty one.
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
      String prefix,
      String application,
      SortedMap<Octets, StoredValue> before,
      SortedMap<Octets, StoredValue> after,
      boolean reveal) {
    Options options =
        new Options(
            Optional.of(prefix), Set.of(), Set.of(), List.of(), reveal, "", Optional.empty());
    return planner(caller, member.store().currentRevision(), options)
        .between(new ApplicationKeys(prefix, application), before, after);
  }

  private Planner planner(Caller caller, long revision, Options options) {
    return new Planner(
        new PinnedView(member.store(), revision, bytes -> {}),
        cache,
        new Viewer(member.applier().auth(), caller),
        options);
  }
}
