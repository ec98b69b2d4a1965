package io.holdfast.server.configuration.change;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.rollout.Evidence;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.formats.rollout.RestartConsent;
import io.holdfast.server.configuration.change.machine.Instance;
import io.holdfast.server.configuration.change.machine.Run;
import io.holdfast.server.configuration.model.StoredJson;
import io.holdfast.server.logging.SparseLog;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads and writes the records of rollouts, and reads the reports of instances. */
public final class RolloutJson {
  private static final SparseLog UNREADABLE =
      SparseLog.of(System.getLogger(RolloutJson.class.getName()));

  /**
   * The format that is written. Records of the formats from 1 on lack only some fields. Feature
   * level 12 has added the events and {@code errorsBefore} under the same number; see {@link
   * EarlierRecords}.
   */
  private static final int FORMAT = 4;

  private static final int REPORT_BYTES_MAX = 256 << 10;
  private static final int ENTRIES_MAX = 64;
  private static final int TEXT_CHARS_MAX = 500;
  private static final int LAYER_CHARS_MAX = 2_000;
  private static final int OMITTED_MAX = 1_000_000;
  private static final Map<String, Evidence.State> STATES =
      Maps.uniqueIndex(
          EnumSet.complementOf(EnumSet.of(Evidence.State.UNCHANGED)), Evidence.State::label);

  static final ObjectMapper JSON = StoredJson.MAPPER;

  /**
   * The JSON value under which a rollout is stored.
   *
   * @param decidedRevision the revision of the store from which this state of the rollout was
   *     computed. Unlike the key's own revision, it does not change when the value is re-encrypted
   */
  public record Versioned(int format, Rollout rollout, long decidedRevision) {}

  private RolloutJson() {}

  public static byte[] write(Rollout rollout, long decidedRevision) {
    ObjectNode tree = JSON.valueToTree(new Versioned(FORMAT, rollout, decidedRevision));
    EarlierRecords.addFieldsOfLevel11(tree.withObjectProperty("rollout"), rollout);
    return StoredJson.write(tree);
  }

  /**
   * Returns a placeholder report for an instance that has joined a rollout, until it writes its
   * own.
   */
  public static byte[] firstReport(Joining instance, long revision, long nowMillis) {
    ObjectNode report =
        JSON.createObjectNode()
            .put("format", 1)
            .put("instance", instance.name())
            .put("revision", revision)
            .put("since", Instant.ofEpochMilli(nowMillis).toString())
            .put("id", instance.id())
            .put("starting", true);
    instance.prefixes().forEach(report.putArray("prefixes")::add);
    for (String label : instance.labels()) {
      String[] parts = label.split("=", 2);
      report.withObjectProperty("labels").put(parts[0], parts[1]);
    }
    return StoredJson.write(report);
  }

  /**
   * Returns a rollout's stored JSON, edited so that the leader does not act on it: a rollout in
   * progress becomes a draft, and automatic restarts are turned off. It is used for the records
   * that a mirroring tool copies.
   */
  public static byte[] notStarted(byte[] record) {
    return new String(record, StandardCharsets.ISO_8859_1)
        .replace("\"state\":\"ACTIVE\"", "\"state\":\"DRAFT\"")
        .replaceFirst("\"exits\":\"\\w+\"", "\"exits\":\"NONE\"")
        .getBytes(StandardCharsets.ISO_8859_1);
  }

  /**
   * Parses a stored rollout. Returns empty, with a warning in the server log, if its format is
   * unknown. A rollout that was in progress in a restored backup is returned as paused, because it
   * may have been aborted after the backup was made.
   */
  public static Optional<Rollout> rollout(KeyValue pair, long restoredRevision) {
    try {
      JsonNode tree = JSON.readTree(pair.value());
      if (tree.path("rollout") instanceof ObjectNode record && !record.has("events")) {
        EarlierRecords.upgrade(record);
        EarlierRecords.addDefault(tree, "decidedRevision", pair.modRevision() - 1);
      }
      EarlierRecords.addDefault(tree.path("rollout").path("run"), "errorsBefore", Map.of());
      Versioned stored = JSON.treeToValue(tree, Versioned.class);
      return stored != null
              && stored.format() >= 1
              && stored.format() <= FORMAT
              && isUsable(stored.rollout())
          ? Optional.of(pausedIfRestored(stored, restoredRevision))
          : unreadable(Key.of(pair.key()));
    } catch (IOException malformed) {
      return unreadable(Key.of(pair.key()));
    }
  }

  private static Rollout pausedIfRestored(Versioned stored, long restoredRevision) {
    Rollout rollout = stored.rollout();
    if (stored.decidedRevision() >= restoredRevision) {
      return rollout;
    }
    Run run = rollout.isActive() ? rollout.run().afterRestore() : rollout.run();
    return rollout.at(
        run.with(run.turn().withRestored(rollout.isRestarting())), rollout.updatedMillis());
  }

  private static boolean isUsable(Rollout rollout) {
    int stage = rollout.run().stage();
    return rollout.target().endsWith("/")
        && (rollout.state() != Rollout.State.ACTIVE
            || (stage >= 0 && stage < rollout.run().stages().size()));
  }

  /**
   * Parses the status report of an application instance, limiting the size of all its fields.
   * Returns empty for a value that is not such a report.
   */
  public static Optional<Instance> report(Key place, byte[] value) {
    String key = place.toString();
    int slash = key.lastIndexOf('/');
    if (slash <= RolloutKeys.INSTANCES.length() || value.length > REPORT_BYTES_MAX) {
      return unreadable(place);
    }
    JsonNode report;
    try {
      report = JSON.readTree(value);
    } catch (IOException malformed) {
      return unreadable(place);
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
                .limit(ReportKey.LAYERS_MAX)
                .map(JsonNode::asText)
                .filter(layer -> layer.length() <= LAYER_CHARS_MAX && ReportKey.allows(key, layer))
                .toList(),
            report.path("starting").asBoolean(),
            report.path("stopping").asBoolean(),
            trials(report.path("rollouts")),
            Optional.of(report.path("restart")).filter(JsonNode::isObject).map(RolloutJson::answer),
            report.path("startRevision").asLong(Long.MAX_VALUE),
            // The instance is still initializing if its report has the field startRevision, but not
            // yet the field states. A client library of an earlier release writes neither.
            report.has("startRevision") && !report.has("states"),
            ReportedErrors.parse(report.path("errors"))));
  }

  private static RestartConsent.Answer answer(JsonNode answer) {
    String consent = answer.path("consent").asText();
    return Assignment.ID.matcher(consent).matches()
        ? new RestartConsent.Answer(
            text(answer.path("run").asText()),
            answer.path("check").asInt(),
            answer.path("ready").asBoolean(),
            consent)
        : RestartConsent.Answer.NONE;
  }

  /**
   * Returns the properties for which an instance reports that it fell back to the values of the
   * last successful start.
   */
  public static List<String> startFallback(byte[] report) {
    // Few reports have the field startFallback, so search the text before parsing it.
    if (report.length > REPORT_BYTES_MAX
        || !new String(report, StandardCharsets.ISO_8859_1).contains("\"startFallback\"")) {
      return List.of();
    }
    try {
      return JSON.readTree(report)
          .path("startFallback")
          .valueStream()
          .limit(ENTRIES_MAX)
          .map(name -> text(name.asText()))
          .toList();
    } catch (IOException malformed) {
      return List.of();
    }
  }

  /**
   * Whether an instance's status report could contain a configuration value. It could if it has
   * free text from the application, such as an exception's message, or is not valid JSON.
   */
  public static boolean mayQuoteValues(KeyValue report) {
    try {
      JsonNode tree = JSON.readTree(report.value());
      return Stream.of("rejected", "failure", "notReady", "detail")
          .flatMap(field -> tree.findValues(field).stream())
          .anyMatch(text -> !text.isEmpty() || !text.asText("").isEmpty());
    } catch (IOException malformed) {
      return true;
    }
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
                        text(entry.path("notReady").asText("")),
                        text(entry.path("failure").asText("")),
                        entry.path("unaffected").asBoolean(),
                        evidence(entry))));
    return trials;
  }

  private static Optional<Instance.Changed> evidence(JsonNode trial) {
    if (!trial.path("evidence").isArray()) {
      return Optional.empty();
    }
    Map<String, Evidence> listed = new HashMap<>();
    for (JsonNode one : trial.path("evidence")) {
      String property = text(one.path("property").asText());
      listed.put(
          property,
          new Evidence(
              property, state(one.path("state").asText()), text(one.path("detail").asText(""))));
    }
    Map<Evidence.State, Integer> omitted = new EnumMap<>(Evidence.State.class);
    for (Map.Entry<String, JsonNode> one : trial.path("omitted").properties()) {
      int count = Math.min(one.getValue().asInt(), OMITTED_MAX);
      if (count > 0) {
        omitted.merge(state(one.getKey()), count, Math::max);
      }
    }
    return Optional.of(new Instance.Changed(listed, omitted));
  }

  /**
   * Parses the state that an instance reports for a changed property, such as {@code applied}. An
   * unknown state, from a later release, counts as unread, because it does not prove that the value
   * was applied.
   */
  private static Evidence.State state(String label) {
    return STATES.getOrDefault(label, Evidence.State.UNREAD);
  }

  private static String text(String given) {
    return Texts.shortened(given, TEXT_CHARS_MAX);
  }

  static <T> Optional<T> unreadable(Key key) {
    UNREADABLE.say(
        () ->
            "ignoring the key "
                + Texts.shortened(key.toString())
                + ": its value is not in a format that this release reads");
    return Optional.empty();
  }
}
