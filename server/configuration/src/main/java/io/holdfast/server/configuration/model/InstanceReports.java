package io.holdfast.server.configuration.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Reach;
import io.holdfast.formats.rollout.Evidence;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Queries the reports that running instances have written to the store. */
public record InstanceReports(StoreView store) {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int REPORT_BYTES_MAX = 256 << 10;

  private static final int NAMES_MAX = 2_000;
  private static final long NAME_BYTES = 100;
  private static final long SEARCH_STEPS_MAX = 4 << 20;

  /**
   * Returns the active profiles of an application's instances, and what they know about restarts.
   * The reports are read one at a time, because those of a large fleet may not fit in memory.
   */
  public RunningProfiles running(ApplicationKeys place) {
    return WorkMeter.part(
        () -> {
          List<KeyRange> keys = new ArrayList<>();
          store.forEach(
              KeyRange.prefix(ReportKey.prefixOf(place.application())),
              false,
              pair -> {
                WorkMeter.hold(NAME_BYTES + pair.key().length);
                keys.add(KeyRange.single(pair.key()));
              });
          Map<List<String>, Set<String>> readOnce = new LinkedHashMap<>();
          for (KeyRange key : keys) {
            JsonNode report =
                WorkMeter.part(
                    () ->
                        KeySearch.first(store, key, true, any -> true)
                            .map(InstanceReports::parse)
                            .orElse(MissingNode.getInstance()));
            List<String> layers = layersIn(report);
            if (layers.contains(place.target())) {
              Set<String> names =
                  readOnce.computeIfAbsent(profilesIn(layers, place), first -> new HashSet<>());
              readOnceIn(report).forEach(name -> add(name, names));
            }
          }
          return new RunningProfiles(readOnce);
        });
  }

  private static void add(String name, Set<String> names) {
    if (names.size() < NAMES_MAX && names.add(name)) {
      WorkMeter.hold(NAME_BYTES + 2L * name.length());
    }
  }

  /**
   * Returns the properties that would need a restart if they changed, and those that have changed
   * and need one. The libraries of earlier releases report only the latter.
   */
  private static Stream<String> readOnceIn(JsonNode report) {
    Stream<JsonNode> changed =
        report
            .path("states")
            .path("listed")
            .valueStream()
            .filter(group -> group.path("state").asText().equals(Evidence.State.STARTUP.label()))
            .map(group -> group.path("names"));
    return Stream.concat(
            Stream.of(report.path("readOnce"), report.path("restartRequired")), changed)
        .flatMap(JsonNode::valueStream)
        .map(JsonNode::asText);
  }

  /** Whether an instance of an application reports that it reads a shared layer. */
  public boolean hasReader(ApplicationKeys application, ApplicationKeys layer) {
    return first(application.readers(), Reach.of(List.of(layer.target()))).isPresent();
  }

  private static List<String> profilesIn(List<String> layers, ApplicationKeys place) {
    return layers.stream().flatMap(one -> place.profileOf(one).stream()).toList();
  }

  /**
   * Returns the prefixes, such as {@code config/}, under which running instances read their
   * configuration. It checks only the first instance of each application name.
   */
  Set<String> roots() {
    Set<String> roots = new LinkedHashSet<>();
    for (String folder : KeySearch.folders(store, ReportKey.PREFIX)) {
      WorkMeter.part(() -> KeySearch.first(store, KeyRange.prefix(folder), true, any -> true))
          .flatMap(report -> layersIn(report).stream().findFirst())
          .flatMap(ApplicationKeys::ofTarget)
          .ifPresent(place -> roots.add(place.root()));
    }
    return roots;
  }

  /**
   * Returns the dialect (Spring or SmallRye property rules) of a running instance of the
   * application, or empty if none runs.
   */
  public Optional<Dialect> dialect(ApplicationKeys place) {
    return first(place.application() + "/", Reach.of(List.of(place.target())))
        .map(pair -> parse(pair).path("dialect").asText())
        .map(name -> Dialect.named(name).orElse(Dialect.SMALLRYE));
  }

  /**
   * Whether a running instance reports that it reads one of the layers. Also true if there are too
   * many reports to search.
   */
  public boolean mayHaveAnyIn(Reach reach) {
    try {
      return WorkMeter.part(
          SEARCH_STEPS_MAX,
          () -> reach.readers().stream().anyMatch(folder -> first(folder, reach).isPresent()));
    } catch (WorkMeter.Exceeded tooMany) {
      return true;
    }
  }

  private Optional<KeyValue> first(String folder, Reach reach) {
    return WorkMeter.part(
        () ->
            KeySearch.first(
                store,
                KeyRange.prefix(ReportKey.PREFIX + folder),
                true,
                pair -> reach.includes(layersIn(pair))));
  }

  /** Parses a report. Returns a missing node if the value is malformed or too large. */
  private static JsonNode parse(KeyValue report) {
    try {
      return report.value().length > REPORT_BYTES_MAX
          ? MissingNode.getInstance()
          : JSON.readTree(report.value());
    } catch (IOException malformed) {
      return MissingNode.getInstance();
    }
  }

  private static List<String> layersIn(KeyValue report) {
    return layersIn(parse(report));
  }

  private static List<String> layersIn(JsonNode report) {
    return report
        .path("prefixes")
        .valueStream()
        .limit(ReportKey.LAYERS_MAX)
        .map(JsonNode::asText)
        .toList();
  }
}
