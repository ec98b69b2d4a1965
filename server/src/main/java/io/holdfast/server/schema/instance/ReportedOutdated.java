package io.holdfast.server.schema.instance;

import io.holdfast.formats.layers.Reach;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.member.usecase.OutdatedInstances;
import io.holdfast.server.schema.Viewer;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Selects the outdated instances by the states that {@link InstanceTable} gives them. */
public record ReportedOutdated(MemberContext member) implements OutdatedInstances {
  private static final String BEHIND = "behind";
  private static final Set<String> STATES = Set.of("restart-required", "last-good-start", BEHIND);

  @Override
  public List<Outdated> in(StoreView view, Reach reach) {
    Viewer cluster = new Viewer(member.applier().auth(), Caller.CLUSTER);
    return reach.readers().stream()
        .map(folder -> InstanceTable.of(view, cluster, applicationOf(folder), Optional.empty()))
        .flatMap(table -> table.instances().stream())
        .filter(one -> STATES.contains(one.state()) && reach.includes(one.layers()))
        .map(one -> new Outdated(one.id(), one.name(), one.state().equals(BEHIND)))
        .toList();
  }

  /** The empty folder stands for all applications. */
  private static Optional<String> applicationOf(String folder) {
    return Optional.of(folder)
        .filter(one -> !one.isEmpty())
        .map(one -> one.substring(0, one.length() - 1));
  }
}
