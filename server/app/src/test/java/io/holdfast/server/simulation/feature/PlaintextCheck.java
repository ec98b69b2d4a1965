package io.holdfast.server.simulation.feature;

import io.holdfast.server.simulation.Machine;
import io.holdfast.server.simulation.SimulationFailure;
import io.holdfast.server.simulation.Timeline;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Searches everything that is written to any disk for values in the clear: WAL, store, snapshots
 * and WAL archive.
 */
final class PlaintextCheck {
  static final String NO_PLAINTEXT =
      "no value is written in the clear once its prefix is encrypted";

  private final Timeline timeline;
  private final Rules rules;
  private final Workload workload;
  private final Coverage coverage;
  private final Set<Write> seen = new HashSet<>();
  private final Map<Write, String> inFlight = new LinkedHashMap<>();

  PlaintextCheck(Timeline timeline, Rules rules, Workload workload, Coverage coverage) {
    this.timeline = timeline;
    this.rules = rules;
    this.workload = workload;
    this.coverage = coverage;
  }

  void written(Machine machine, Path file, ByteBuffer content) {
    byte[] bytes = new byte[content.remaining()];
    content.duplicate().get(bytes);
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    int at = text.indexOf(Write.VALUE_START);
    while (at >= 0) {
      int start = at + Write.VALUE_START.length();
      int end = start;
      while (end < text.length() && Character.isDigit(text.charAt(end))) {
        end++;
      }
      if (end > start && end < text.length() && text.charAt(end) == Write.VALUE_END) {
        found(workload.writes().get(Integer.parseInt(text, start, end, 10)), machine, file);
      }
      at = text.indexOf(Write.VALUE_START, end);
    }
  }

  /** What was in the clear before is copied later, to new members and to the archive. */
  private void found(Write write, Machine machine, Path file) {
    long since = rules.encryptedSinceNanos(write.key());
    if (!seen.add(write)) {
      return;
    }
    String where = write + " in " + file + " on " + machine;
    if (since == Long.MAX_VALUE) {
      coverage.count(Coverage.Event.PLAINTEXT_OF_UNENCRYPTED_KEY_SEEN);
    } else if (write.calledNanos() >= since) {
      timeline.fail(new SimulationFailure(NO_PLAINTEXT, where));
    } else {
      inFlight.put(write, where);
    }
  }

  /** Of the puts that began earlier, only one that timed out may reach a disk this late. */
  void checkWritesInFlight() {
    inFlight.forEach(
        (write, where) -> {
          if (write.isAcknowledged()) {
            throw new SimulationFailure(NO_PLAINTEXT, where + ", which was in flight");
          }
        });
  }
}
