package io.holdfast.server.configuration.check.instance;

import io.holdfast.formats.layers.Reach;
import io.holdfast.formats.rollout.Evidence.State;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.check.Viewer;
import io.holdfast.server.configuration.model.KeySearch;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the running instances that do not use a stored value, from their reports. It checks no
 * permission.
 */
public record OutdatedInstances(MemberContext member) {
  private static final Set<String> OUTDATED =
      Set.of("restart-required", "last-good-start", "behind");
  private static final Set<State> UNUSED =
      Set.of(State.REJECTED, State.BUILD_TIME, State.STARTUP, State.OVERRIDDEN);

  /** A report that has none of these words uses all values, because reports omit empty lists. */
  private static final List<String> SIGNS =
      Stream.concat(
              Stream.of("restartRequired", "startFallback"), UNUSED.stream().map(State::label))
          .map(word -> '"' + word + '"')
          .toList();

  private static final long PROPERTY_BYTES = 150;

  /**
   * An instance that has not applied some value that the store has for it.
   *
   * @param id empty if it takes no part in rollouts
   */
  public record Outdated(String id, String name) {}

  /**
   * The stored properties that an instance does not use, each with the reason.
   *
   * @param seen the revision to which that refers; the maximum if the report does not say
   * @param fallback whether it has started with the values of the last good start
   */
  public record Unused(
      Outdated instance, long seen, boolean fallback, Map<String, State> properties) {}

  /**
   * Returns the application instances that have not applied some stored value. This includes one
   * that has merely not reported the latest change yet. An instance that has rejected a value is
   * left out, because it could not start with that value.
   *
   * @param reach only the instances that read one of its layers are returned
   */
  public List<Outdated> in(StoreView view, Reach reach) {
    Viewer cluster = new Viewer(member.applier().auth(), Caller.CLUSTER);
    return reach.readers().stream()
        .map(folder -> InstanceTable.of(view, cluster, applicationOf(folder), Optional.empty()))
        .flatMap(table -> table.instances().stream())
        .filter(one -> OUTDATED.contains(one.state()) && reach.includes(one.layers()))
        .map(one -> new Outdated(one.id(), one.name()))
        .toList();
  }

  /**
   * Returns what the instances reject, override or need a restart for. The reports are read one at
   * a time, because those of a large fleet may not fit in memory together.
   */
  public static List<Unused> unused(StoreView view, Reach reach) {
    List<Key> keys = new ArrayList<>();
    for (String folder : reach.readers()) {
      view.forEach(
          KeyRange.prefix(ReportKey.PREFIX + folder),
          false,
          pair -> {
            WorkMeter.hold(2L * pair.key().length);
            keys.add(Key.of(pair.key()));
          });
    }
    return keys.stream()
        .flatMap(
            key ->
                WorkMeter.part(
                    () ->
                        KeySearch.first(
                                view, KeyRange.single(key), true, OutdatedInstances::hasSign)
                            .flatMap(Report::of))
                    .stream())
        .filter(report -> reach.includes(report.layers()))
        .map(OutdatedInstances::unusedIn)
        .toList();
  }

  private static boolean hasSign(KeyValue report) {
    return SIGNS.stream()
        .anyMatch(new String(report.value(), StandardCharsets.ISO_8859_1)::contains);
  }

  private static Unused unusedIn(Report report) {
    Map<String, State> states = new HashMap<>();
    Stream.concat(report.startFallback().stream(), report.claims().restartRequired().stream())
        .forEach(name -> states.put(name, State.STARTUP));
    report.claims().listed().values().stream()
        .filter(one -> UNUSED.contains(one.state()))
        .forEach(one -> states.put(one.property(), one.state()));
    WorkMeter.hold(PROPERTY_BYTES * states.size());
    return new Unused(
        new Outdated(report.id(), report.name()),
        report.claims().hasStates() ? report.seen() : Long.MAX_VALUE,
        !report.startFallback().isEmpty(),
        states);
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
