package io.holdfast.server.cli.admin;

import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.server.input.Webhook;
import io.holdfast.server.input.WebhookProgress;
import io.holdfast.server.input.WebhookProgress.Failures;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One entry of {@code holdfast webhook list}.
 *
 * @param hook the definition; empty if its format is unknown
 * @param progress the delivery progress; empty until the leader has stored it
 */
record WebhookStatus(String name, Optional<Webhook> hook, Optional<WebhookProgress> progress) {
  List<String> row() {
    return List.of(
        name,
        (target().isEmpty() ? "all applications" : target())
            + (profiles().isEmpty() ? "" : " in " + String.join(" ", profiles())),
        String.join(" ", events()),
        Long.toString(revision()),
        state()
            + failing()
                .map(
                    one ->
                        " since "
                            + one.since().truncatedTo(ChronoUnit.SECONDS)
                            + ": "
                            + one.error())
                .orElse("")
            + undelivered());
  }

  private String undelivered() {
    Failures failures = failures();
    return (failures.waiting().isEmpty()
            ? ""
            : "; " + failures.waiting().size() + " waiting for a retry")
        + (failures.dropped() == 0 ? "" : "; " + failures.dropped() + " dropped")
        + (failures.cause().isEmpty() || failing().isPresent() ? "" : " after " + failures.cause())
        + pausedUntil().map(at -> "; paused until " + at).orElse("");
  }

  private Optional<Instant> pausedUntil() {
    return Optional.of(Instant.ofEpochMilli(failures().pausedUntilMillis()))
        .filter(at -> at.isAfter(Instant.now()))
        .map(at -> at.truncatedTo(ChronoUnit.SECONDS));
  }

  Map<String, Object> json() {
    return JsonText.object(
        "name", name,
        "target", target(),
        "events", events(),
        "revision", revision(),
        "state", state(),
        "since", progress.map(WebhookProgress::since).orElse(null),
        "error", failing().map(WebhookProgress::error).orElse(null),
        "profiles", profiles(),
        "waiting", failures().waiting().size(),
        "dropped", failures().dropped(),
        "paused_until", pausedUntil().orElse(null),
        "last_error", failures().cause().isEmpty() ? null : failures().cause());
  }

  private String state() {
    if (hook.isEmpty()) {
      return "unreadable";
    } else if (progress.isEmpty()) {
      return "not started";
    } else if (failures().disabled()) {
      return "disabled";
    }
    return failing().isPresent() || !failures().waiting().isEmpty() ? "failing" : "ok";
  }

  private Optional<WebhookProgress> failing() {
    return progress.filter(one -> !one.error().isEmpty());
  }

  private Failures failures() {
    return progress.map(WebhookProgress::failures).orElse(Failures.NONE);
  }

  private String target() {
    return hook.map(Webhook::target).orElse("");
  }

  private List<String> profiles() {
    return hook.map(Webhook::profiles).orElse(List.of());
  }

  private List<String> events() {
    return hook.map(Webhook::events).orElse(List.of());
  }

  private long revision() {
    return progress.map(WebhookProgress::revision).orElse(0L);
  }
}
