package io.holdfast.server.cli.admin;

import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.admin.ApplicationProperties.Property;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.parse.Tree;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.formats.text.Warnings;
import io.holdfast.server.cli.TerminalText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** The reporting instances of an application that read one list of layers. */
record Instances(List<Report> reports) {

  /**
   * What one instance has reported.
   *
   * @param rejected the targets and reasons of its rejections, which name the properties
   */
  record Report(
      String name,
      long revision,
      List<String> rejected,
      List<String> restartRequired,
      List<String> startFallback) {}

  static Instances read(
      Connection store, String application, List<String> layers, Consumer<String> warnings) {
    List<Report> reports = new ArrayList<>();
    String folder = ReportKey.prefixOf(application);
    try {
      for (KeyValue stored : store.range(RangeRequest.of(KeyRange.prefix(folder))).keyValues()) {
        try {
          if (layers.stream().allMatch(layer -> ReportKey.allows(stored.key().toString(), layer))) {
            parse(stored.value().asUtf8(), layers).ifPresent(reports::add);
          }
        } catch (IllegalArgumentException invalid) {
          warnings.accept("warning: a key under " + folder + " is not an instance report");
        }
      }
    } catch (HoldfastException failed) {
      if (failed.errorState() != ErrorState.PERMISSION_DENIED) {
        throw failed;
      }
      warnings.accept("warning: instances are left out: no permission to read " + folder);
    }
    for (Report report : reports) {
      if (!report.startFallback.isEmpty()) {
        warnings.accept(
            TerminalText.line(
                "warning: "
                    + report.name
                    + " started with the last good values; changed since then: "
                    + String.join(", ", report.startFallback)));
      }
    }
    return new Instances(reports);
  }

  private static Optional<Report> parse(String text, List<String> layers) {
    return Syntax.JSON.trees(text, true, new Warnings()).stream()
        .filter(Tree.Mapping.class::isInstance)
        .map(Tree.Mapping.class::cast)
        .filter(json -> texts(json.get("prefixes")).equals(layers))
        .findFirst()
        .map(
            json ->
                new Report(
                    json.text("instance").orElse(""),
                    Long.parseLong(json.text("revision").orElse("")),
                    texts(json.get("rejected")),
                    texts(json.get("restartRequired")),
                    texts(json.get("startFallback"))));
  }

  /** The strings anywhere in a value. */
  private static List<String> texts(Optional<Tree> value) {
    List<String> texts = new ArrayList<>();
    Tree tree = value.orElse(null);
    if (tree instanceof Tree.Scalar scalar) {
      texts.add(scalar.value().toString());
    } else if (tree instanceof Tree.Sequence list) {
      list.elements().forEach(element -> texts.addAll(texts(Optional.of(element))));
    } else if (tree instanceof Tree.Mapping object) {
      object.members().forEach(member -> texts.addAll(texts(Optional.of(member.value()))));
    }
    return texts;
  }

  int count() {
    return reports.size();
  }

  /** The names of the instances, by what they have made of a property. */
  Map<String, List<String>> byState(Property property) {
    Pattern named =
        Pattern.compile("(?<![\\w.-])" + Pattern.quote(property.name()) + "(?![\\w-]|\\.\\w)");
    Map<String, List<String>> names = new TreeMap<>();
    for (Report report : reports) {
      Optional<String> state =
          property
              .source()
              .map(source -> source.modRevision() <= report.revision ? "applied" : "pending");
      if (report.rejected.stream().anyMatch(text -> named.matcher(text).find())) {
        state = Optional.of("rejected");
      } else if (report.restartRequired.contains(property.name())) {
        state = Optional.of("restart required");
      }
      state.ifPresent(one -> names.computeIfAbsent(one, key -> new ArrayList<>()).add(report.name));
    }
    return names;
  }
}
