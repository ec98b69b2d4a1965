package io.holdfast.server.configuration.check.instance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.formats.rollout.Evidence;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The status report that one running instance has written to the store. Any program may write such
 * a key, so every field is validated.
 *
 * @param revision the last revision that the instance has applied completely
 * @param seen the store revision to which the property states in {@code claims} refer
 * @param plausible false if it names a revision that the store had not reached when it was written
 */
record Report(
    String application,
    String id,
    String name,
    long revision,
    long seen,
    boolean plausible,
    String since,
    List<String> layers,
    List<String> startFallback,
    Claims claims) {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int BYTES_MAX = 256 << 10;
  private static final int ENTRIES_MAX = 64;
  private static final int STEPS_PER_BYTE = 20;

  /** Parses a report. Returns empty for a key that is not one. */
  static Optional<Report> of(KeyValue pair) {
    String key = Key.of(pair.key()).toString();
    int slash = key.indexOf('/', ReportKey.PREFIX.length());
    if (slash < 0 || pair.value().length > BYTES_MAX) {
      return Optional.empty();
    }
    WorkMeter.spend((long) STEPS_PER_BYTE * pair.value().length);
    JsonNode json;
    try {
      json = JSON.readTree(pair.value());
    } catch (IOException notJson) {
      return Optional.empty();
    }
    List<String> layers =
        json.path("prefixes").valueStream().limit(ReportKey.LAYERS_MAX).map(Report::text).toList();
    long revision = json.path("revision").asLong(-1);
    if (json.path("format").asInt() != 1
        || revision < 0
        || layers.isEmpty()
        || !layers.stream().allMatch(layer -> ReportKey.allows(key, layer))) {
      return Optional.empty();
    }
    long seen = json.path("states").path("seen").asLong(revision);
    return Optional.of(
        new Report(
            key.substring(ReportKey.PREFIX.length(), slash),
            text(json.path("id")),
            text(json.path("instance")),
            revision,
            seen,
            Math.max(revision, seen) <= pair.modRevision(),
            text(json.path("since")),
            layers,
            texts(json.path("startFallback")),
            claims(json)));
  }

  private static Claims claims(JsonNode json) {
    Map<String, Evidence> listed = new HashMap<>();
    for (JsonNode one : json.path("evidence")) {
      add(listed, one.path("property"), one.path("state"), text(one.path("detail")));
    }
    JsonNode states = json.path("states");
    for (JsonNode group : states.path("listed")) {
      String by = text(group.path("by"));
      for (JsonNode name : group.path("names")) {
        add(listed, name, group.path("state"), by);
      }
    }
    // The report groups property names by state, and "others" gives the state of all remaining
    // properties. A newer client library may use a state that is unknown here, and that group is
    // skipped. Then ignore "others", because it would wrongly apply to the skipped properties.
    boolean understood =
        states.path("listed").valueStream().allMatch(one -> state(one.path("state")).isPresent());
    return new Claims(
        listed,
        state(states.path("others")).filter(any -> understood),
        states.isObject(),
        json.path("rejected")
            .valueStream()
            .limit(ENTRIES_MAX)
            .map(one -> new Claims.Rejection(text(one.path("target")), text(one.path("reason"))))
            .toList(),
        texts(json.path("restartRequired")));
  }

  private static void add(
      Map<String, Evidence> listed, JsonNode name, JsonNode state, String detail) {
    String property = text(name);
    state(state).ifPresent(one -> listed.put(property, new Evidence(property, one, detail)));
  }

  private static Optional<Evidence.State> state(JsonNode label) {
    return Evidence.State.of(label.asText());
  }

  private static List<String> texts(JsonNode array) {
    return array.valueStream().limit(ENTRIES_MAX).map(Report::text).toList();
  }

  /**
   * Returns a node's text with unpaired surrogates replaced, which JSON can contain but a response
   * cannot.
   */
  private static String text(JsonNode node) {
    String text = node.asText("");
    WorkMeter.spend(text.length());
    return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
  }
}
