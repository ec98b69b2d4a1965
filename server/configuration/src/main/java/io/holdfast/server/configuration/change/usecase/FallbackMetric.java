package io.holdfast.server.configuration.change.usecase;

import com.google.common.collect.Lists;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.server.configuration.change.RolloutJson;
import io.holdfast.server.configuration.change.StartScope;
import io.holdfast.server.configuration.change.Texts;
import io.holdfast.server.configuration.change.machine.Instance;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.ops.MetricFamilies;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Exports the metric {@code holdfast_start_fallback}. It has a series for each application and list
 * of profiles in which a running instance, or the last one to start, fell back to the values of the
 * last successful start.
 */
record FallbackMetric(StepRunner steps) {
  private static final int SERIES_MAX = 200;
  private static final int NAMES_MAX = 10;
  private static final List<String> LABELS =
      List.of("prefix", "application", "profiles", "properties", "instances");

  private record Fallback(Instance instance, List<String> properties) {}

  /**
   * Returns the metric's label values: the prefix, application, profiles and properties. They are
   * also stored, joined by line breaks, so that a fallback is still reported after its instance has
   * stopped.
   */
  static List<String> labels(StartScope scope, Collection<String> properties) {
    return Stream.of(
            scope.namespace() + scope.prefix(),
            scope.application(),
            String.join(",", Lists.reverse(scope.profiles())),
            some(properties))
        .map(label -> label.replace('\n', ' '))
        .toList();
  }

  private static String some(Collection<String> names) {
    return names.stream()
        .limit(NAMES_MAX)
        .map(Texts::shortened)
        .collect(Collectors.joining(", ", "", names.size() > NAMES_MAX ? " and more" : ""));
  }

  void addTo(MetricFamilies families) {
    families
        .by(LABELS, PinnedView.retrying(this::series), labels -> labels)
        .gauge(
            "holdfast_start_fallback",
            "1 if a running instance, or the latest one, has started with the values of the last good start.",
            labels -> 1);
  }

  private List<List<String>> series() {
    StoreView view = PinnedView.of(steps.member().store());
    Map<List<String>, List<String>> byEnvironment = new LinkedHashMap<>();
    Set<StartScope> scopes = new LinkedHashSet<>();
    view.forEach(
        KeyRange.prefix(StartScope.RECORDS),
        false,
        pair -> StartScope.of(Key.of(pair.key()).toString()).ifPresent(scopes::add));
    Map<List<String>, List<Fallback>> byApplication = new HashMap<>();
    for (StartScope scope : scopes) {
      List<String> layers = scope.place().layers(scope.profiles());
      List<Fallback> running =
          byApplication
              .computeIfAbsent(
                  List.of(scope.namespace(), scope.application()),
                  application -> reported(view, scope))
              .stream()
              .filter(one -> one.instance.prefixes().equals(layers))
              .toList();
      if (!running.isEmpty()) {
        add(
            view,
            byEnvironment,
            labels(
                scope,
                running.stream()
                    .flatMap(one -> one.properties.stream())
                    .distinct()
                    .sorted()
                    .toList()),
            some(running.stream().map(one -> one.instance.name()).sorted().toList()));
      }
    }
    view.forEach(
        KeyRange.prefix(StartScope.FALLBACKS),
        true,
        pair ->
            add(
                view,
                byEnvironment,
                List.of(new String(pair.value(), StandardCharsets.UTF_8).split("\n", -1)),
                ""));
    return List.copyOf(byEnvironment.values());
  }

  private static List<Fallback> reported(StoreView view, StartScope scope) {
    List<Fallback> found = new ArrayList<>();
    view.forEach(
        KeyRange.prefix(scope.namespace() + ReportKey.prefixOf(scope.application())),
        true,
        pair -> {
          List<String> properties = RolloutJson.startFallback(pair.value());
          if (!properties.isEmpty() && found.size() < SERIES_MAX) {
            Key key = Key.of(Key.of(pair.key()).toString().substring(scope.namespace().length()));
            RolloutJson.report(key, pair.value())
                .ifPresent(one -> found.add(new Fallback(one, properties)));
          }
        });
    return found;
  }

  private void add(
      StoreView view,
      Map<List<String>, List<String>> series,
      List<String> labels,
      String instances) {
    if (labels.size() == LABELS.size() - 1 && series.size() < SERIES_MAX) {
      // Hide the property names if any layer is encrypted, because a name can come from an
      // encrypted document.
      boolean hidden =
          new NamedLayers(view)
              .resolve(new ApplicationKeys(labels.get(0), labels.get(1))).prefixes().stream()
                  .map(KeyRange::prefix)
                  .anyMatch(steps.member().config().encryption().rules()::cover);
      series.putIfAbsent(
          labels.subList(0, 3),
          List.of(
              labels.get(0),
              labels.get(1),
              labels.get(2),
              hidden ? "(encrypted)" : labels.get(3),
              instances));
    }
  }
}
