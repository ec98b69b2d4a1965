package io.holdfast.server.simulation.feature;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Counts what happened in runs, to show that the checks had something to check. */
final class Coverage {
  /** Each must happen in the runs of a build. */
  enum Event {
    WRITE_ACKNOWLEDGED,
    READ_ANSWERED,
    OUTSIDER_DENIED,
    QUOTA_ENFORCED,
    DEFAULT_TTL_GIVEN,
    TENANT_CHANGED,
    PREFIX_ENCRYPTED,
    KEY_ROTATED,
    PLAINTEXT_OF_UNENCRYPTED_KEY_SEEN,
    MEMBER_JOINED,
    READ_ONLY_MEMBER_CUT_OFF,
    PAUSED_INSIDE_A_STEP,
    RESTORED_TO_TIME,
    RESTORED_TO_REVISION,
    RESTORE_REFUSED,
    AUDIT_LINE_FOUND,
    AUDIT_GAP_MARKED,
    SCHEMA_ENFORCED,
    DIRECT_WRITE_REFUSED,
    UNAPPROVED_START_REFUSED,
    ROLLOUT_COMPLETED,
    ROLLOUT_ABORTED,
    ROLLED_BACK
  }

  private final Map<Event, Long> counts = new EnumMap<>(Event.class);

  void count(Event event) {
    counts.merge(event, 1L, Long::sum);
  }

  void add(Coverage other) {
    other.counts.forEach((event, count) -> counts.merge(event, count, Long::sum));
  }

  List<Event> missing() {
    return Arrays.stream(Event.values()).filter(event -> !counts.containsKey(event)).toList();
  }

  @Override
  public String toString() {
    return counts.toString();
  }
}
