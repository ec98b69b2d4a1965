package io.holdfast.config.core.status;

import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.rollout.Evidence;
import io.holdfast.formats.rollout.Evidence.State;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The state of every stored property on this instance, such as applied or overridden, compacted to
 * fit the size limit of its status report.
 *
 * @param listed property names, grouped by their state and its cause
 * @param others the common state of all properties that are not in {@code listed}. Empty if they
 *     have none, because properties in other states had to be left out to fit the limit
 */
record ReportedStates(Map<Group, List<String>> listed, Optional<State> others) {
  static final int BYTES_MAX = 8192;

  /**
   * The estimated size of the JSON field names and punctuation around each list of properties that
   * have the same state and cause.
   */
  private static final int GROUP_BYTES = 48;

  /** The states in order of importance, which is the order in which they are listed. */
  private static final List<State> ORDER =
      List.of(
          State.REJECTED,
          State.STARTUP,
          State.BUILD_TIME,
          State.OVERRIDDEN,
          State.UNREAD,
          State.UNCHANGED,
          State.APPLIED);

  /**
   * The key by which properties are grouped in the report: their state, such as overridden, and the
   * config source or code that causes it.
   */
  record Group(State state, String by) {}

  /**
   * Compacts the states to fit {@link #BYTES_MAX}. Properties in one common state, such as applied,
   * are left out, and that state is reported once for "all others". If the rest still does not fit,
   * lists as many as fit, the most important first.
   */
  static ReportedStates of(Collection<Evidence> all) {
    List<Evidence> sorted =
        all.stream()
            .sorted(
                Comparator.comparing((Evidence one) -> ORDER.indexOf(one.state()))
                    .thenComparing(Evidence::property))
            .toList();
    for (State usual : List.of(State.APPLIED, State.UNCHANGED, State.UNREAD)) {
      ReportedStates states = listing(sorted, Optional.of(usual));
      if (states.others.isPresent()) {
        return states;
      }
    }
    return listing(sorted, Optional.empty());
  }

  private static ReportedStates listing(List<Evidence> sorted, Optional<State> others) {
    Map<Group, List<String>> listed = new LinkedHashMap<>();
    long bytes = 0;
    for (Evidence one : sorted) {
      String by = one.state() == State.APPLIED ? "" : InstanceReport.shortened(one.detail());
      if (others.equals(Optional.of(one.state())) && by.isEmpty()) {
        continue;
      }
      Group group = new Group(one.state(), by);
      bytes += bytes(one.property()) + (listed.containsKey(group) ? 0 : GROUP_BYTES + bytes(by));
      if (bytes > BYTES_MAX) {
        return new ReportedStates(listed, Optional.empty());
      }
      listed.computeIfAbsent(group, first -> new ArrayList<>()).add(one.property());
    }
    return new ReportedStates(listed, others);
  }

  private static int bytes(String text) {
    return JsonText.of(text).getBytes(StandardCharsets.UTF_8).length + 1;
  }

  /**
   * Returns the JSON of the status report's field {@code states}, which describes the given
   * revision.
   */
  Map<String, Object> json(long revision) {
    List<Object> groups = new ArrayList<>();
    listed.forEach(
        (group, names) ->
            groups.add(
                JsonText.object(
                    "state",
                    group.state.label(),
                    "by",
                    group.by.isEmpty() ? null : group.by,
                    "names",
                    names)));
    return JsonText.object(
        "seen",
        revision,
        "listed",
        groups.isEmpty() ? null : groups,
        "others",
        others.map(State::label).orElse(null));
  }
}
