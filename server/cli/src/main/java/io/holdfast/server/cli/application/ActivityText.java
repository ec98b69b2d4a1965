package io.holdfast.server.cli.application;

import static com.google.common.base.Strings.emptyToNull;

import io.holdfast.api.holdfastpb.ActivityEntry;
import io.holdfast.api.holdfastpb.ActivityRollout;
import io.holdfast.api.holdfastpb.ActivitySkippedApproval;
import io.holdfast.api.holdfastpb.HistoryEntry;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.internal.wire.PlanMessages;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.layers.Layer;
import io.holdfast.server.cli.plan.PlanJson;
import io.holdfast.server.cli.plan.PlanText;
import io.holdfast.server.cli.text.TerminalText;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One entry of the activity list, as text and as JSON.
 *
 * @param offset the zone offset of the times in the text
 */
record ActivityText(ActivityEntry entry, ZoneOffset offset) {
  private static final Pattern PLAIN_WORD = Pattern.compile("[\\w./][\\w./@,+=:-]*");

  Plan.Application changes() {
    return PlanMessages.application(entry.getDetails().getChanges());
  }

  /** Formats the entry as lines that are safe for a terminal, each ending with a line break. */
  String text() {
    HistoryEntry details = entry.getDetails();
    List<String> lines = new ArrayList<>();
    if (!details.getMessage().isEmpty()) {
      lines.add('"' + details.getMessage() + '"');
    }
    lines.add(facts());
    if (!entry.getRollout().getReason().isEmpty()) {
      lines.add("reason: " + entry.getRollout().getReason());
    }
    lines.addAll(entry.getRollout().getStatus().getRemarksList());
    PlanText.changes(List.of(changes())).lines().forEach(lines::add);
    if (details.getChanges().getChangesCount() == 0 && details.getKeysCount() > 0) {
      lines.add("keys: " + String.join(", ", details.getKeysList()));
    }
    if (entry.getOmittedChanges() > 0) {
      lines.add("and " + entry.getOmittedChanges() + " more; see holdfast config history");
    }
    Stream.concat(
            changes().problems().stream(),
            entry.getRollout().getStatus().getProblemsList().stream())
        .forEach(problem -> lines.add("problem: " + problem));
    String note = entry.getUndo().getNote();
    lines.add(undoCommand().map(command -> "undo: " + command).orElse("no undo: " + note));
    if (undoCommand().isPresent() && !note.isEmpty()) {
      lines.add("note: " + note);
    }
    return TerminalText.line(heading())
        + lines.stream().map(TerminalText::line).collect(Collectors.joining("\n  ", "\n  ", "\n"));
  }

  private String heading() {
    HistoryEntry details = entry.getDetails();
    ActivityRollout rollout = entry.getRollout();
    String label = rollout.getStatus().getLabel().getText();
    String what =
        switch (entry.getKind()) {
          case ROLLOUT -> "rollout " + rollout.getName() + " " + rollout.getState();
          case RESTART -> "restart";
          case DELETION -> "application deleted";
          default -> "change";
        };
    return (details.getTimeMillis() == 0 ? "unknown time" : time(details.getTimeMillis()))
        + "  "
        + details.getLayersList().stream().map(ActivityText::name).collect(Collectors.joining(" "))
        + "  "
        + what
        + (details.getUser().isEmpty() ? "" : "  by " + details.getUser())
        + (rollout.getAutomatic() ? " automatically" : "")
        + (label.isEmpty() || label.equals(rollout.getState()) ? "" : "  (" + label + ")")
        + (entry.hasApprovalSkipped() ? "  APPROVAL SKIPPED" : "");
  }

  private static String name(String layer) {
    int start = layer.startsWith(Layer.DEFAULT_ROOT) ? Layer.DEFAULT_ROOT.length() : 0;
    return layer.substring(start, Math.max(start, layer.length() - 1));
  }

  private String facts() {
    HistoryEntry details = entry.getDetails();
    List<String> facts = new ArrayList<>(List.of("revision " + details.getRevision()));
    if (!details.getOrigin().isEmpty()) {
      facts.add(details.getOrigin());
    }
    if (entry.getKind() == ActivityEntry.Kind.ROLLOUT) {
      facts.add(
          "started "
              + time(entry.getRollout().getStartedMillis())
              + (entry.getRollout().getRestart() ? " with restarts" : ""));
    }
    if (entry.getRollout().getDueMillis() != 0) {
      facts.add("temporary until " + time(entry.getRollout().getDueMillis()));
    }
    return String.join("; ", facts);
  }

  private String time(long millis) {
    return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(
        Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).atOffset(offset));
  }

  private Optional<String> undoCommand() {
    String rollout = word(entry.getRollout().getName() + "@" + entry.getRollout().getDraftId());
    return switch (entry.getUndo().getKind()) {
      case REVERT -> Optional.of("holdfast rollout revert " + rollout);
      case ABORT -> Optional.of("holdfast rollout abort " + rollout);
      case ROLLBACK -> Optional.of(rollback());
      default -> Optional.empty();
    };
  }

  /**
   * Returns the command that undoes this entry. An application name that starts with a dash is put
   * after {@code --}, so that it is not parsed as an option. Anyone who may write keys can choose
   * such a name.
   */
  private String rollback() {
    String name = entry.getApplication();
    String arguments = word(name) + " " + entry.getDetails().getRevision();
    String options =
        "--undo"
            + (entry.getPrefix().equals(Layer.DEFAULT_ROOT)
                ? ""
                : " --prefix=" + word(entry.getPrefix()));
    return "holdfast config rollback "
        + (name.startsWith("-") ? options + " -- " + arguments : arguments + " " + options);
  }

  /** Quotes a text for a POSIX shell if necessary. */
  private static String word(String text) {
    return PLAIN_WORD.matcher(text).matches() ? text : "'" + text.replace("'", "'\\''") + "'";
  }

  Map<String, Object> json() {
    HistoryEntry details = entry.getDetails();
    ActivitySkippedApproval skipped = entry.getApprovalSkipped();
    return JsonText.object(
        "kind", entry.getKind().name().toLowerCase(Locale.ROOT),
        "prefix", entry.getPrefix(),
        "application", entry.getApplication(),
        "revision", details.getRevision(),
        "time", instant(details.getTimeMillis()),
        "user", emptyToNull(details.getUser()),
        "message", emptyToNull(details.getMessage()),
        "origin", emptyToNull(details.getOrigin()),
        "layers", List.copyOf(details.getLayersList()),
        "keys", List.copyOf(details.getKeysList()),
        "profiles", changes().profiles().stream().map(PlanJson::of).toList(),
        "problems", changes().problems(),
        "omitted_changes", entry.getOmittedChanges(),
        "rollout", entry.hasRollout() ? json(entry.getRollout()) : null,
        "approval_skipped",
            entry.hasApprovalSkipped()
                ? JsonText.object(
                    "user", skipped.getUser(), "reason", emptyToNull(skipped.getReason()))
                : null,
        "undo",
            JsonText.object(
                "kind", entry.getUndo().getKind().name().toLowerCase(Locale.ROOT),
                "command", undoCommand().orElse(null),
                "note", emptyToNull(entry.getUndo().getNote())));
  }

  private static Map<String, Object> json(ActivityRollout rollout) {
    return JsonText.object(
        "name",
        rollout.getName(),
        "draft_id",
        rollout.getDraftId(),
        "state",
        rollout.getState().replace(' ', '-'),
        "status",
        rollout.getStatus().getLabel().getText(),
        "automatic",
        rollout.getAutomatic(),
        "started",
        instant(rollout.getStartedMillis()),
        "restart",
        rollout.getRestart(),
        "restarting",
        rollout.getRestarting(),
        "awaiting_restart",
        rollout.getAwaitingRestart(),
        "reason",
        emptyToNull(rollout.getReason()));
  }

  private static String instant(long millis) {
    return millis == 0 ? null : Instant.ofEpochMilli(millis).toString();
  }
}
