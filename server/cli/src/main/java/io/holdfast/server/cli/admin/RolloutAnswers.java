package io.holdfast.server.cli.admin;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.rollout.KeyDiff;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Value;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.server.cli.content.Changes;
import io.holdfast.server.cli.content.LineDifference;
import io.holdfast.server.cli.plan.PlanJson;
import io.holdfast.server.cli.text.Table;
import io.holdfast.server.cli.text.TerminalText;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Formats drafts and rollouts as text, as tables and as JSON. */
final class RolloutAnswers {
  private RolloutAnswers() {}

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static String time(Duration time) {
    return time.toString().substring("PT".length()).toLowerCase(Locale.ROOT);
  }

  /** Returns the rollout's status in one line, which changes only when the rollout progresses. */
  static String summary(Rollout rollout) {
    String summary = rollout.status().summary();
    return TerminalText.line(
        rollout.name() + ": " + (summary.isEmpty() ? word(rollout.state()) : summary));
  }

  private static Optional<String> rejection(Rollout rollout) {
    return rollout
        .draft()
        .rejection()
        .map(one -> "rejected by " + one.user() + ": " + one.message());
  }

  static CommandOutput brief(Rollout rollout) {
    return CommandOutput.line(summary(rollout), json(rollout));
  }

  static CommandOutput status(Rollout rollout) {
    Rollout.Content draft = rollout.draft();
    StringBuilder text = new StringBuilder(summary(rollout)).append('\n');
    line(text, "changes", draft.keys() + " in " + String.join(", ", draft.layers()));
    line(text, "message", draft.message());
    line(text, "author", draft.author().orElse(""));
    line(text, "approver", draft.approver().orElse(""));
    rollout.run().ifPresent(run -> describe(text, rollout, run));
    line(
        text,
        "conflicts",
        rollout.conflicts().stream().map(Bytes::asUtf8).collect(Collectors.joining(", ")));
    line(text, "actions", String.join(", ", new TreeSet<>(rollout.actions())));
    if (rollout.events().size() > 1) {
      text.append('\n')
          .append(
              new Table(
                      List.of("TIME", "EVENT"),
                      rollout.events().stream().map(RolloutAnswers::row).toList())
                  .columns());
    }
    Table table =
        new Table(
            List.of("INSTANCE", "STATE", "LABELS", "FAILURE"),
            rollout.instances().stream().map(one -> row(rollout, one)).toList());
    if (rollout.state() != Rollout.State.COMPLETED && !rollout.instances().isEmpty()) {
      text.append('\n').append(table.columns());
      int more = rollout.instanceCount() - rollout.instances().size();
      text.append(more > 0 ? "and " + more + " more\n" : "");
    }
    return new CommandOutput(text.toString(), json(rollout), Optional.of(table));
  }

  private static void describe(StringBuilder text, Rollout rollout, Rollout.Run run) {
    run.approvalSkipped()
        .map(
            skip ->
                "skipped by " + skip.user() + (skip.reason().isEmpty() ? "" : ": " + skip.reason()))
        .ifPresent(skip -> line(text, "approval", skip));
    line(text, "started", run.started() + run.startedBy().map(user -> " by " + user).orElse(""));
    line(
        text,
        "stages",
        run.stages().stream()
            .map(stage -> stage.selector() + "@" + time(stage.bake()))
            .collect(Collectors.joining(",")));
    if (rollout.state().isActive()) {
      line(text, "baked", time(run.baked().truncatedTo(ChronoUnit.SECONDS)));
    }
    run.ended().ifPresent(at -> line(text, "ended", at.toString()));
  }

  private static void line(StringBuilder text, String label, String value) {
    if (!value.isEmpty()) {
      text.append(String.format("  %-11s%s\n", label + ":", TerminalText.line(value)));
    }
  }

  private static List<String> row(Rollout.Event event) {
    return List.of(
        event.time().map(at -> at.truncatedTo(ChronoUnit.SECONDS).toString()).orElse(""),
        event.text());
  }

  private static List<String> row(Rollout rollout, Rollout.Instance instance) {
    boolean ended = rollout.run().flatMap(Rollout.Run::ended).isPresent();
    return List.of(
        instance.name(),
        ended ? instance.label() : word(instance.health()),
        String.join(",", instance.labels()),
        instance.failure().orElse(""));
  }

  static CommandOutput list(List<Rollout> rollouts) {
    Map<String, Long> uses =
        rollouts.stream().collect(Collectors.groupingBy(Rollout::name, Collectors.counting()));
    return CommandOutput.columns(
        List.of("NAME", "TARGET", "STATE", "KEYS", "AUTHOR", "APPROVER", "MESSAGE"),
        rollouts.stream()
            .map(
                one ->
                    List.of(
                        uses.get(one.name()) > 1 ? RolloutCommand.withLayers(one) : one.name(),
                        one.draft().target(),
                        one.status().label().replace(", ", ",").replace(' ', '-'),
                        Integer.toString(one.draft().keys()),
                        one.draft().author().orElse(""),
                        one.draft().approver().or(() -> rejection(one)).orElse(""),
                        one.draft().message()))
            .toList(),
        Map.of("rollouts", rollouts.stream().map(RolloutAnswers::json).toList()));
  }

  /**
   * Formats a draft's changes, followed by a line with its status and ID. {@code plan}, the effect
   * on the application's properties, appears only in the JSON output.
   */
  static CommandOutput diff(
      Rollout rollout, List<KeyDiff> keys, Optional<Plan> plan, Set<String> secret) {
    StringBuilder text = new StringBuilder();
    for (KeyDiff key : keys) {
      text.append(TerminalText.line(key.key().asUtf8()))
          .append(key.conflict() ? " (conflict: changed after the draft was created)\n" : "\n");
      text.append(difference(key, secret));
      if (key.after().isPresent() && !type(key.before()).equals(type(key.after()))) {
        String type = type(key.after()).isEmpty() ? "none" : type(key.after());
        text.append("  (content type: ").append(TerminalText.line(type)).append(")\n");
      }
    }
    int hidden = rollout.draft().keys() - keys.size();
    text.append(hidden > 0 ? "and " + Changes.keys(hidden) + " that you may not read\n" : "");
    text.append(summary(rollout)).append(" (ID ").append(rollout.draft().id()).append(")\n");
    Map<String, Object> json = json(rollout);
    json.put("changes", keys.stream().map(key -> json(key, secret)).toList());
    plan.ifPresent(one -> json.put("plan", PlanJson.of(one)));
    return new CommandOutput(text.toString(), json);
  }

  /**
   * Returns the diff lines between a key's old and new value. The values are masked if the store
   * has masked them, or if the key's name is in {@code secret}.
   */
  static String difference(KeyDiff key, Set<String> secret) {
    boolean masked = key.masked() || secret.contains(key.key().asUtf8());
    return LineDifference.of(key.before().map(Value::bytes), key.after().map(Value::bytes), masked);
  }

  private static String type(Optional<Value> value) {
    return value.flatMap(Value::contentType).map(Bytes::asUtf8).orElse("");
  }

  private static Map<String, Object> json(KeyDiff key, Set<String> secret) {
    boolean masked = key.masked() || secret.contains(key.key().asUtf8());
    Map<String, Object> json =
        JsonText.object("key", key.key(), "conflict", key.conflict(), "masked", masked);
    key.before().ifPresent(value -> json.put("before", masked ? Bytes.EMPTY : value.bytes()));
    key.after().ifPresent(value -> json.put("after", masked ? Bytes.EMPTY : value.bytes()));
    return json;
  }

  private static Map<String, Object> json(Rollout rollout) {
    Rollout.Content draft = rollout.draft();
    Map<String, Object> json =
        JsonText.object(
            "name", rollout.name(),
            "state", word(rollout.state()),
            "draft_id", draft.id(),
            "target", draft.target(),
            "message", draft.message(),
            "keys", draft.keys(),
            "created", draft.created(),
            "needs_approval", draft.needsApproval(),
            "conflicts", rollout.conflicts(),
            "instances", rollout.instances().stream().map(RolloutAnswers::json).toList());
    draft.author().ifPresent(user -> json.put("author", user));
    draft.deadline().ifPresent(one -> json.put("deadline", DeadlineText.json(one)));
    draft.approver().ifPresent(user -> json.put("approver", user));
    draft
        .rejection()
        .map(
            one ->
                JsonText.object("user", one.user(), "message", one.message(), "time", one.time()))
        .ifPresent(one -> json.put("rejection", one));
    rollout.run().ifPresent(run -> json.put("run", json(run)));
    RolloutFindings.addTo(json, rollout.findings());
    json.put(
        "status",
        JsonText.object(
            "label",
            rollout.status().label(),
            "summary",
            rollout.status().summary(),
            "problems",
            rollout.status().problems()));
    if (!rollout.events().isEmpty()) {
      json.put("actions", List.copyOf(new TreeSet<>(rollout.actions())));
      json.put(
          "events",
          rollout.events().stream()
              .map(
                  one ->
                      JsonText.object(
                          "kind",
                          one.kind(),
                          "user",
                          one.user().orElse(null),
                          "time",
                          one.time().orElse(null),
                          "text",
                          one.text()))
              .toList());
    }
    return json;
  }

  private static Map<String, Object> json(Rollout.Run run) {
    List<Map<String, Object>> stages =
        run.stages().stream()
            .map(
                one ->
                    JsonText.object(
                        "selector", one.selector(), "bake_millis", one.bake().toMillis()))
            .toList();
    Map<String, Object> json =
        JsonText.object(
            "stages", stages,
            "stage", run.stage(),
            "phase", word(run.phase()),
            "baked_millis", run.baked().toMillis(),
            "chosen", run.chosen(),
            "started", run.started());
    if (run.restart()) {
      json.put("restart", true);
    }
    if (run.requireTried()) {
      json.put("require_tried", true);
    }
    run.startedBy().ifPresent(user -> json.put("started_by", user));
    run.approvalSkipped()
        .map(skip -> JsonText.object("user", skip.user(), "reason", skip.reason()))
        .ifPresent(skip -> json.put("approval_skipped", skip));
    run.ended().ifPresent(at -> json.put("ended", at));
    run.reason().ifPresent(reason -> json.put("reason", reason));
    return json;
  }

  private static Map<String, Object> json(Rollout.Instance instance) {
    Map<String, Object> json =
        JsonText.object(
            "name", instance.name(),
            "state", word(instance.health()),
            "labels", instance.labels(),
            "revision", instance.revision());
    instance.failure().ifPresent(failure -> json.put("failure", failure));
    return json;
  }
}
