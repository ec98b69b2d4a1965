package io.holdfast.server.member.usecase;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Reach;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Queries the reports that running instances have written to the store. */
public record InstanceReports(StoreView store) {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int REPORT_BYTES_MAX = 256 << 10;
  private static final long INSTANCE_BYTES = 200;
  private static final long SEARCH_STEPS_MAX = 4 << 20;

  /**
   * Returns the lists of active profiles of an application's instances, each with the highest
   * precedence first.
   */
  public Set<List<String>> profiles(ApplicationKeys place) {
    return WorkMeter.part(
        () -> {
          Set<List<String>> lists = new LinkedHashSet<>();
          store.forEach(
              KeyRange.prefix(ReportKey.prefixOf(place.application())),
              true,
              pair -> {
                List<String> layers = layersIn(pair);
                if (layers.contains(place.target())) {
                  lists.add(profilesIn(layers, place));
                }
              });
          return lists;
        });
  }

  /**
   * Returns the application's instances that read different named shared layers than {@code
   * recorded} lists, grouped by the layers that they read.
   */
  public List<OtherLayers> withOtherLayers(ApplicationKeys recorded) {
    List<Key> keys = new ArrayList<>();
    store.forEach(
        KeyRange.prefix(ReportKey.prefixOf(recorded.application())),
        false,
        pair -> {
          WorkMeter.hold(INSTANCE_BYTES + pair.key().length);
          keys.add(Key.of(pair.key()));
        });
    Map<List<String>, List<OtherLayers.Instance>> byList = new LinkedHashMap<>();
    for (Key key : keys) {
      // Reports are read one at a time, because those of a large fleet need not fit in memory
      // together.
      JsonNode report =
          WorkMeter.part(
              () ->
                  KeySearch.first(store, KeyRange.single(key), true, any -> true)
                      .map(InstanceReports::parse)
                      .orElseGet(MissingNode::getInstance));
      List<String> layers = layersIn(report);
      ApplicationKeys.ofLayers(layers)
          .filter(read -> read.equals(recorded) && !read.uses().equals(recorded.uses()))
          .ifPresent(
              read -> {
                OtherLayers.Instance one =
                    new OtherLayers.Instance(
                        report.path("instance").asText(), profilesIn(layers, recorded));
                WorkMeter.hold(one.toString().length());
                byList.computeIfAbsent(read.uses(), first -> new ArrayList<>()).add(one);
              });
    }
    return byList.entrySet().stream()
        .map(one -> new OtherLayers(recorded, one.getKey(), one.getValue()))
        .toList();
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
