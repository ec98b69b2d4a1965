package io.holdfast.server.schema.usecase;

import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.schema.Planner;
import io.holdfast.server.schema.SchemaCache;
import io.holdfast.server.schema.Viewer;
import io.holdfast.server.service.Plan;
import io.holdfast.server.service.PlanService;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

/** Gives other features the plans of this one. Thread-safe. */
public record Plans(MemberContext member, SchemaCache cache) implements PlanService {
  @Override
  public Plan ofChanges(
      Caller caller,
      long revision,
      List<Map<Octets, Optional<StoredValue>>> steps,
      Options options) {
    return planner(caller, revision, options).ofChanges(steps);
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
