package io.holdfast.server.schema.instance;

import com.google.common.collect.Sets;
import io.holdfast.formats.layers.Reach;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.member.usecase.OutdatedInstances;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.schema.Viewer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the running instances that need a restart or lag behind the store, from their reports. */
public record ReportedOutdated(MemberContext member) implements OutdatedInstances {
  private static final Set<String> NEEDING_RESTART = Set.of("restart-required", "last-good-start");
  private static final Set<String> OUTDATED = Sets.union(NEEDING_RESTART, Set.of("behind"));

  @Override
  public List<Outdated> in(StoreView view, Reach reach) {
    return select(view, reach, reach.readers().stream(), OUTDATED);
  }

  @Override
  public List<Outdated> needingRestart(StoreView view, Reach reach) {
    return select(
        view,
        reach,
        reach.readers().stream()
            .filter(folder -> WorkMeter.part(() -> mayNeedRestart(view, folder))),
        NEEDING_RESTART);
  }

  private List<Outdated> select(
      StoreView view, Reach reach, Stream<String> folders, Set<String> states) {
    Viewer cluster = new Viewer(member.applier().auth(), Caller.CLUSTER);
    return folders
        .map(folder -> InstanceTable.of(view, cluster, applicationOf(folder), Optional.empty()))
        .flatMap(table -> table.instances().stream())
        .filter(one -> states.contains(one.state()) && reach.includes(one.layers()))
        .map(
            one ->
                new Outdated(
                    one.id(),
                    one.name(),
                    Stream.concat(one.restartRequired().stream(), one.startFallback().stream())
                        .toList()))
        .toList();
  }

  /**
   * Whether any instance report under a prefix may call for a restart. The reports are read one at
   * a time, because those of a large fleet may not fit in memory together.
   */
  private static boolean mayNeedRestart(StoreView view, String folder) {
    List<Key> keys = new ArrayList<>();
    view.forEach(
        KeyRange.prefix(ReportKey.PREFIX + folder),
        false,
        pair -> {
          WorkMeter.hold(2L * pair.key().length);
          keys.add(Key.of(pair.key()));
        });
    return keys.stream().anyMatch(key -> WorkMeter.part(() -> namesProperties(view, key)));
  }

  /**
   * Whether a report lists properties that need a restart, or for which the instance fell back to
   * earlier values at startup. A text search suffices, because reports omit empty lists.
   */
  private static boolean namesProperties(StoreView view, Key report) {
    List<String> texts = new ArrayList<>(1);
    view.forEach(
        KeyRange.single(report),
        true,
        pair -> texts.add(new String(pair.value(), StandardCharsets.ISO_8859_1)));
    return texts.stream()
        .anyMatch(
            text -> text.contains("\"restartRequired\"") || text.contains("\"startFallback\""));
  }

  /**
   * Removes the trailing slash from an application's segment of a key: {@code shop/} gives {@code
   * shop}. An empty string stands for all applications, and gives an empty result.
   */
  private static Optional<String> applicationOf(String folder) {
    return Optional.of(folder)
        .filter(one -> !one.isEmpty())
        .map(one -> one.substring(0, one.length() - 1));
  }
}
