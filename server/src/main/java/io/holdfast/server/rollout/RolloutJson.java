package io.holdfast.server.rollout;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.server.logging.SparseLog;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.rollout.machine.Instance;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads and writes the records of rollouts, and reads the reports of instances. */
public final class RolloutJson {
  private static final SparseLog UNREADABLE =
      SparseLog.of(System.getLogger(RolloutJson.class.getName()));
  private static final int FORMAT = 1;
  private static final int REPORT_BYTES_MAX = 256 << 10;
  private static final int ENTRIES_MAX = 64;
  private static final int TEXT_CHARS_MAX = 500;

  private static final ObjectMapper JSON =
      JsonMapper.builder()
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
          .visibility(PropertyAccessor.IS_GETTER, JsonAutoDetect.Visibility.NONE)
          .build();

  /** The value of a record's key. */
  public record Versioned(int format, Rollout rollout) {}

  private RolloutJson() {}

  public static byte[] write(Rollout rollout) {
    try {
      return JSON.writeValueAsBytes(new Versioned(FORMAT, rollout));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Turns the record of a rollout in progress into that of its draft, without parsing it. */
  public static byte[] notStarted(byte[] record) {
    return new String(record, StandardCharsets.ISO_8859_1)
        .replace("\"state\":\"ACTIVE\"", "\"state\":\"DRAFT\"")
        .getBytes(StandardCharsets.ISO_8859_1);
  }

  /** Empty, with a warning in the server log, for a record in another format. */
  static Optional<Rollout> rollout(KeyValue pair) {
    try {
      JsonNode tree = JSON.readTree(pair.value());
      addDefault(tree.at("/rollout/draft"), "approval", Signature.NONE);
      addDefault(tree.at("/rollout/draft"), "rejection", Rejection.NONE);
      addDefault(tree.at("/rollout/start"), "signature", Signature.NONE);
      Versioned stored = JSON.treeToValue(tree, Versioned.class);
      return stored != null && stored.format() == FORMAT && isUsable(stored.rollout())
          ? Optional.of(stored.rollout())
          : unreadable(pair);
    } catch (IOException malformed) {
      return unreadable(pair);
    }
  }

  /** For a field that earlier releases ignore, and do not write. */
  private static void addDefault(JsonNode parent, String field, Object none) {
    if (parent instanceof ObjectNode object && !object.has(field)) {
      object.set(field, JSON.valueToTree(none));
    }
  }

  private static boolean isUsable(Rollout rollout) {
    int stage = rollout.run().stage();
    return rollout.target().endsWith("/")
        && (rollout.state() != Rollout.State.ACTIVE
            || (stage >= 0 && stage < rollout.run().stages().size()));
  }

  /** Empty for a value that is not a report. Whatever an instance writes is bounded here. */
  static Optional<Instance> report(KeyValue pair) {
    String key = Key.of(pair.key()).toString();
    int slash = key.lastIndexOf('/');
    if (slash <= RolloutKeys.INSTANCES.length() || pair.value().length > REPORT_BYTES_MAX) {
      return unreadable(pair);
    }
    JsonNode report;
    try {
      report = JSON.readTree(pair.value());
    } catch (IOException malformed) {
      return unreadable(pair);
    }
    String id = report.path("id").asText();
    List<String> labels = new ArrayList<>();
    report.path("labels").properties().stream()
        .limit(ENTRIES_MAX)
        .forEach(one -> labels.add(text(one.getKey() + "=" + one.getValue().asText())));
    return Optional.of(
        new Instance(
            Assignment.ID.matcher(id).matches() ? id : "",
            key.substring(RolloutKeys.INSTANCES.length(), slash),
            Texts.shortened(report.path("instance").asText()),
            report.path("revision").asLong(),
            labels,
            report
                .path("prefixes")
                .valueStream()
                .limit(ENTRIES_MAX)
                .map(JsonNode::asText)
                .filter(layer -> ReportKey.allows(key, layer))
                .toList(),
            trials(report.path("rollouts"))));
  }

  private static Map<String, Instance.Trial> trials(JsonNode entries) {
    Map<String, Instance.Trial> trials = new HashMap<>();
    entries
        .valueStream()
        .limit(ENTRIES_MAX)
        .forEach(
            entry ->
                trials.put(
                    entry.path("run").asText(),
                    new Instance.Trial(
                        entry.path("check").asInt(),
                        entry.path("ready").asBoolean(),
                        text(entry.path("failure").asText("")),
                        entry.path("unaffected").asBoolean())));
    return trials;
  }

  private static String text(String given) {
    return Texts.shortened(given, TEXT_CHARS_MAX);
  }

  private static <T> Optional<T> unreadable(KeyValue pair) {
    UNREADABLE.say(
        () ->
            "ignoring the key "
                + Texts.shortened(Key.of(pair.key()).toString())
                + ": its value is not in a format that this release reads");
    return Optional.empty();
  }
}
