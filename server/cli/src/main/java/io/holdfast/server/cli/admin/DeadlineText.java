package io.holdfast.server.cli.admin;

import io.holdfast.driver.admin.ApplicationProperties;
import io.holdfast.driver.rollout.Deadline;
import io.holdfast.driver.shared.internal.JsonText;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The deadlines of temporary changes as text and as JSON. */
public final class DeadlineText {
  private static final int NAMES_MAX = 10;

  private DeadlineText() {}

  /** Describes a deadline, for example as "temporary until 2026-01-02T15:04:05Z". */
  public static String of(Deadline deadline) {
    String due = deadline.due().map(at -> at.truncatedTo(ChronoUnit.SECONDS).toString()).orElse("");
    String state =
        switch (deadline.state()) {
          case "unpublished" -> "temporary for " + RolloutAnswers.time(deadline.duration());
          case "pending" -> "temporary until " + due;
          case "failing" -> "overdue since " + due + ", the restore fails and is retried";
          case "restored" -> "ended at its deadline " + due;
          default -> "deadline " + deadline.state();
        };
    return state + deadline.detail().map(text -> " (" + text + ")").orElse("");
  }

  /** Describes a deadline with the name of its rollout, for a list of properties. */
  public static String withRollout(Deadline deadline) {
    return of(deadline) + ", by rollout " + deadline.rollout().orElse("").replaceFirst("@.*", "");
  }

  public static Map<String, Deadline> byProperty(ApplicationProperties found) {
    Map<String, Deadline> deadlines = new HashMap<>();
    found.deadlines().forEach(one -> one.properties().forEach(name -> deadlines.put(name, one)));
    return deadlines;
  }

  /**
   * Describes the temporary changes that the property table of {@code config show} cannot show.
   * Those are the temporary removal of a property, which has no row, and a change whose automatic
   * undo will fail.
   */
  public static List<String> withoutRow(ApplicationProperties found) {
    Set<String> rows = new HashSet<>();
    found.properties().forEach(one -> rows.add(one.name()));
    return found.deadlines().stream()
        .filter(
            one ->
                one.properties().isEmpty()
                    ? one.detail().isPresent()
                    : !rows.containsAll(one.properties()))
        .map(
            one -> {
              List<String> removed =
                  one.properties().stream()
                      .filter(name -> !rows.contains(name))
                      .limit(NAMES_MAX)
                      .toList();
              return (removed.isEmpty()
                      ? "a change"
                      : "the removal of " + String.join(", ", removed))
                  + " is "
                  + withRollout(one);
            })
        .toList();
  }

  public static Map<String, Object> json(Deadline deadline) {
    Map<String, Object> json =
        JsonText.object(
            "duration_millis", deadline.duration().toMillis(), "state", deadline.state());
    deadline.due().ifPresent(at -> json.put("due", at));
    deadline.detail().ifPresent(text -> json.put("detail", text));
    deadline.cancelRequestedBy().ifPresent(user -> json.put("cancel_requested_by", user));
    deadline.rollout().ifPresent(name -> json.put("rollout", name));
    return json;
  }
}
