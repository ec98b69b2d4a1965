package io.holdfast.formats.saved;

import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The startup history of one application version in one environment. It decides whether a new
 * instance starts with the current configuration, or falls back to the last one that started
 * successfully (docs/adr/0079). Every method is a pure function.
 *
 * <p>A start with untried values (an attempt) is recorded before it begins, and removed when it
 * succeeds. An attempt that remains is either still running or has failed. A new instance asks such
 * attempts to confirm that they are running, and counts those that do not respond as failed. A
 * fallback removes the failure that caused it, so the next start tries the current values again.
 *
 * @param good the {@link StartValues#fingerprint} of the last successful start; empty if there was
 *     none
 * @param round how many times attempts have been asked to confirm that they are running
 * @param attempts the unfinished attempts; the one that responded most recently comes last
 * @param proven the {@link StartValues#contentHash} of recent successful starts, the latest first
 * @param job whether the program is a job that exits by itself, and so must never get earlier
 *     values
 */
public record StartRecord(
    String good, long round, List<Attempt> attempts, List<String> proven, boolean job) {
  public static final StartRecord NONE = new StartRecord("", 0, List.of(), List.of(), false);
  public static final StartRecord JOB = new StartRecord("", 0, List.of(), List.of(), true);

  /**
   * The number of application versions in each environment for which the values of the last
   * successful start are kept.
   */
  public static final int VERSIONS_MAX = 5;

  private static final int FORMAT = 2;
  private static final int PROVEN_MAX = 100;
  private static final int ATTEMPTS_MAX = 100;

  /**
   * The maximum number of unfinished starts with the same values that a new instance asks to
   * confirm that they are running. It is small because each confirmation is a write.
   */
  private static final int ASKED_MAX = 4;

  /**
   * An unfinished application start with the values that were current at a revision.
   *
   * @param askedIn the number of the liveness check that the instance has not answered yet, or 0
   */
  public record Attempt(long id, String fingerprint, long revision, long askedIn) {
    private Attempt asked(long round) {
      return new Attempt(id, fingerprint, revision, round);
    }
  }

  /** Which configuration values a new application instance starts with. */
  public enum Verdict {
    /**
     * The current values are those of the last successful start, so the instance just uses them.
     */
    KNOWN_GOOD,
    TRY_CURRENT,
    /**
     * The instance waits for other starting instances to confirm that they are running, and then
     * decides again.
     */
    WAIT,
    FALL_BACK,
    /** The program is a job that exits by itself, so it always starts with the current values. */
    JOB
  }

  /**
   * The decision on how an instance starts.
   *
   * @param next the updated record, which must be stored before the verdict applies
   * @param round after {@link Verdict#WAIT}, the number to pass to {@link StartRecord#begin} as
   *     {@code ownRound}
   */
  public record Decision(Verdict verdict, StartRecord next, long round) {}

  /**
   * Decides whether an instance starts with the current values, waits, or falls back to those of
   * the last successful start.
   *
   * @param ownRound the {@link Decision#round} of this instance's previous decision, or 0
   * @param waited whether the wait is over, so that unfinished starts that have not responded count
   *     as failed
   */
  public Decision begin(long id, StartValues current, long ownRound, boolean waited) {
    if (job) {
      return new Decision(Verdict.JOB, this, 0);
    }
    String fingerprint = current.fingerprint();
    if (fingerprint.equals(good)) {
      return new Decision(Verdict.KNOWN_GOOD, with(List.of()), 0);
    }
    StartRecord others = with(select(attempt -> attempt.id != id));
    StartRecord asked = ownRound == 0 && !good.isEmpty() ? others.ask() : others;
    long upTo = ownRound == 0 ? asked.round : ownRound;
    List<Attempt> silent = asked.select(attempt -> attempt.askedIn > 0 && attempt.askedIn <= upTo);
    // Put the unresponsive starts that were asked most recently first, so that a fallback of this
    // instance removes those. Other instances may be waiting for the ones that were asked earlier,
    // and need them in the record to fall back too.
    silent.sort(Comparator.comparingLong(Attempt::askedIn).reversed());
    List<Attempt> failures = reasonToFallBack(silent, fingerprint);
    if (failures.isEmpty() || proven.contains(current.contentHash())) {
      Attempt own = new Attempt(id, fingerprint, current.revision(), 0);
      return new Decision(Verdict.TRY_CURRENT, others.append(own), 0);
    }
    if (!waited) {
      return new Decision(Verdict.WAIT, asked, upTo);
    }
    // Remove the failed starts that cause this fallback, so that the next start tries the current
    // values again. If the cause is a single failure with the current values, also remove the
    // unresponsive starts with other values, which could cause another fallback.
    List<Attempt> left = asked.select(attempt -> !failures.contains(attempt));
    if (failures.size() == 1) {
      left.removeIf(
          attempt -> silent.contains(attempt) && !attempt.fingerprint.equals(fingerprint));
    }
    return new Decision(Verdict.FALL_BACK, asked.with(left), 0);
  }

  /**
   * Returns the failed starts that justify a fallback to the last good values, or none. One failure
   * with the current values is enough. One failure with other values is not, because the current
   * ones may be the fix. Two failures with different values are, so that frequent changes cannot
   * prevent the fallback.
   */
  private static List<Attempt> reasonToFallBack(List<Attempt> failed, String fingerprint) {
    Map<String, Attempt> byValues = new LinkedHashMap<>();
    failed.forEach(attempt -> byValues.putIfAbsent(attempt.fingerprint, attempt));
    if (byValues.containsKey(fingerprint)) {
      return List.of(byValues.get(fingerprint));
    }
    return byValues.size() < 2 ? List.of() : List.copyOf(byValues.values()).subList(0, 2);
  }

  /**
   * Marks unfinished starts as having to confirm that they are still running, at most {@link
   * #ASKED_MAX} for each set of values.
   */
  private StartRecord ask() {
    Map<String, Integer> counts = new HashMap<>();
    List<Attempt> next = new ArrayList<>();
    for (Attempt attempt : attempts) {
      boolean asks =
          attempt.askedIn == 0 && counts.merge(attempt.fingerprint, 1, Integer::sum) <= ASKED_MAX;
      next.add(asks ? attempt.asked(round + 1) : attempt);
    }
    return counts.isEmpty()
        ? this
        : new StartRecord(good, round + 1, List.copyOf(next), proven, job);
  }

  /**
   * Records that an instance is still starting. This changes nothing unless another instance has
   * asked it to confirm that.
   */
  public StartRecord starting(long id) {
    return find(id)
        .filter(own -> own.askedIn > 0)
        .map(own -> with(select(attempt -> attempt.id != id)).append(own.asked(0)))
        .orElse(this);
  }

  /**
   * Records a successful start, whose values become the fallback. Only the unfinished starts with
   * newer, different values stay in the record.
   */
  public StartRecord started(Attempt own) {
    List<Attempt> later =
        select(
            other -> other.revision > own.revision && !other.fingerprint.equals(own.fingerprint));
    return new StartRecord(own.fingerprint, round, List.copyOf(later), proven, job);
  }

  /**
   * Records that the application has started successfully with these values, so that they cause no
   * fallback if they are stored again later.
   */
  public StartRecord proving(StartValues values) {
    return new StartRecord(
        good,
        round,
        attempts,
        Stream.concat(Stream.of(values.contentHash()), proven.stream())
            .distinct()
            .limit(PROVEN_MAX)
            .toList(),
        job);
  }

  /**
   * Returns the unfinished start with this ID. The result is empty if that instance fell back to
   * earlier values, or if another instance's successful start has removed the entry.
   */
  public Optional<Attempt> find(long id) {
    return select(attempt -> attempt.id == id).stream().findFirst();
  }

  private List<Attempt> select(Predicate<Attempt> wanted) {
    return attempts.stream().filter(wanted).collect(Collectors.toCollection(ArrayList::new));
  }

  private StartRecord append(Attempt attempt) {
    List<Attempt> all = new ArrayList<>(attempts);
    all.add(attempt);
    return with(all.subList(Math.max(0, all.size() - ATTEMPTS_MAX), all.size()));
  }

  /** Returns a copy with the given list of unfinished starts. */
  public StartRecord with(List<Attempt> others) {
    return new StartRecord(good, round, List.copyOf(others), proven, job);
  }

  public void write(DataOutput out) throws IOException {
    out.writeByte(FORMAT);
    out.writeUTF(good);
    out.writeLong(round);
    out.writeInt(attempts.size());
    for (Attempt attempt : attempts) {
      out.writeLong(attempt.id);
      out.writeUTF(attempt.fingerprint);
      out.writeLong(attempt.revision);
      out.writeLong(attempt.askedIn);
    }
    out.writeInt(proven.size());
    for (String hash : proven) {
      out.writeUTF(hash);
    }
    out.writeBoolean(job);
  }

  /**
   * Reads a record that {@link #write} wrote.
   *
   * @throws IOException if the bytes are truncated, or in an unsupported format
   */
  public static StartRecord read(DataInputStream in) throws IOException {
    int format = in.readByte();
    if (format < 1 || format > FORMAT) {
      throw new IOException("the record of starts has an unsupported format");
    }
    String good = in.readUTF();
    long round = in.readLong();
    List<Attempt> attempts = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      attempts.add(new Attempt(in.readLong(), in.readUTF(), in.readLong(), in.readLong()));
    }
    List<String> proven = new ArrayList<>();
    for (int left = format > 1 ? in.readInt() : 0; left > 0; left--) {
      proven.add(in.readUTF());
    }
    return new StartRecord(
        good, round, List.copyOf(attempts), List.copyOf(proven), format > 1 && in.readBoolean());
  }
}
