package io.holdfast.config.core.status;

import io.holdfast.formats.rollout.Evidence;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Builds the data entries of the configuration health check, without depending on MicroProfile
 * Health.
 */
public final class HealthData {
  private static final int ENTRIES_MAX = 100;

  private HealthData() {}

  /**
   * Returns the health check's data in display order. Each value is a {@code Long} or a {@code
   * String}.
   */
  public static Map<String, Object> of(ApplicationStatus following) {
    List<StoreStatus> stores = following.connections();
    // Read the last change's outcome after the stores' revisions, so that a new revision is never
    // shown with the outcome of an older one.
    Optional<Outcome> settled = following.settled();
    Outcome outcome = settled.orElseGet(following::outcome);
    Map<String, Object> data = new LinkedHashMap<>();
    stores.forEach(status -> data.put(status.store(), state(status, outcome, settled.isPresent())));
    data.put("age-seconds", following.age().toSeconds());
    data.put("lag-seconds", following.lag().toSeconds());
    if (!PrivateParts.missing().isEmpty()) {
      data.put("unsupported", String.join("; ", PrivateParts.missing()));
    }
    List<String> retained =
        stores.stream().flatMap(status -> status.retained().stream()).limit(ENTRIES_MAX).toList();
    if (!retained.isEmpty()) {
      data.put("retained", String.join(",", retained));
    }
    List<String> fallback =
        stores.stream()
            .flatMap(status -> status.startFallback().stream())
            .limit(ENTRIES_MAX)
            .toList();
    if (!fallback.isEmpty()) {
      data.put("start-fallback", String.join(",", fallback));
    }
    if (!outcome.restartRequired().isEmpty()) {
      data.put(
          "restart-required",
          outcome.restartRequired().stream().limit(ENTRIES_MAX).collect(Collectors.joining(",")));
    }
    List<Evidence> evidence = settled.isPresent() ? following.evidence() : List.of();
    for (Evidence.State state :
        List.of(Evidence.State.STARTUP, Evidence.State.OVERRIDDEN, Evidence.State.UNREAD)) {
      String names =
          evidence.stream()
              .filter(one -> one.state() == state)
              .filter(
                  one ->
                      state != Evidence.State.STARTUP
                          || !outcome.restartRequired().contains(one.property()))
              .map(
                  one -> one.property() + (one.detail().isEmpty() ? "" : " (" + one.detail() + ")"))
              .collect(Collectors.joining(","));
      if (!names.isEmpty()) {
        data.put(state.label(), names);
      }
    }
    outcome.published().entrySet().stream()
        .limit(ENTRIES_MAX)
        .forEach(rejection -> data.putIfAbsent(rejection.getKey(), rejection.getValue()));
    return data;
  }

  private static String state(StoreStatus status, Outcome outcome, boolean settled) {
    List<String> parts = new ArrayList<>();
    if (!status.connected()) {
      parts.add(
          (status.wrongStore() ? "wrong store for " : "unreachable for ")
              + Duration.between(status.since(), Instant.now()).toSeconds()
              + " s");
      parts.add("values of revision " + status.revision());
    } else {
      parts.add((settled ? "revision " : "applying revision ") + status.revision());
    }
    if (!status.retained().isEmpty()) {
      parts.add(
          (status.wrongStore() ? "" : "store replaced, ") + status.retained().size() + " retained");
    }
    if (!status.startFallback().isEmpty()) {
      parts.add("started with last good values");
    }
    if (!outcome.rejected().isEmpty()) {
      parts.add(outcome.rejected().size() + " rejected");
    }
    if (!outcome.restartRequired().isEmpty()) {
      parts.add("restart required");
    }
    return (settled && parts.size() == 1 ? "current, " : "") + String.join(", ", parts);
  }
}
