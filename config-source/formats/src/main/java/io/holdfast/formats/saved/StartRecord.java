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
   * The start of one application instance that has not succeeded yet: it is still running, or has
   * failed.
   *
   * @param fingerprint the {@link StartValues#fingerprint} of the configuration that it starts with
   * @param revision the store revision of that configuration
   * @param askedIn if another instance has asked this one to confirm that it is still starting, and
   *     it has not responded yet, the sequence number of that request; otherwise 0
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
   * The result of {@link StartRecord#begin}: which configuration a new instance starts with, or
   * that it must wait.
   *
   * @param next the updated start record, which the caller must store before it acts on the verdict
   * @param round for {@link Verdict#WAIT}, the sequence number of the request that asks other
   *     starting instances to confirm that they are alive. Pass it to the next call of {@code
   *     begin} as {@code ownRound}. It is 0 for other verdicts
   */
  public record Decision(Verdict verdict, StartRecord next, long round) {}

  /**
   * Decides whether a new instance starts with the current configuration, or falls back to that of
   * the last successful start. It may first have to wait for other instances, whose starts are
   * unfinished, to confirm that they are alive, and then call this method again.
   *
   * @param id identifies the new instance's start
   * @param current the configuration that is in the store now
   * @param ownRound 0 on the first call; after waiting, the {@link Decision#round} that the
   *     previous call returned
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
    // silent has the unfinished starts that were asked to confirm that they are alive, and have
    // not. A fallback removes the ones that caused it from the record, picking from the front of
    // this list. Put the most recently asked first: other instances may be waiting for those asked
    // earlier, and need them in the record to fall back too.
    silent.sort(Comparator.comparingLong(Attempt::askedIn).reversed());
    List<Attempt> failures = reasonToFallBack(silent, fingerprint);
    if (failures.isEmpty() || proven.contains(current.contentHash())) {
      Attempt own = new Attempt(id, fingerprint, current.revision(), 0);
      return new Decision(Verdict.TRY_CURRENT, others.append(own), 0);
    }
    if (!waited) {
      return new Decision(Verdict.WAIT, asked, upTo);
    }
    // This instance falls back to the last good configuration. Remove the failed starts that caused
    // that from the record, so that the next instance tries the current configuration again. If the
    // cause is one failure with the current configuration, also remove the unresponsive starts with
    // other configurations, which could cause another fallback.
    List<Attempt> left = asked.select(attempt -> !failures.contains(attempt));
    if (failures.size() == 1) {
      left.removeIf(
          attempt -> silent.contains(attempt) && !attempt.fingerprint.equals(fingerprint));
    }
    return new Decision(Verdict.FALL_BACK, asked.with(left), 0);
  }

  /**
   * Returns those of the failed starts that justify falling back to the last good configuration, or
   * an empty list if the current one should be tried.
   *
   * <p>One failure with the current configuration is enough. One failure with another configuration
   * is not, because the current one may be the fix. Failures with two different configurations are
   * enough, so that frequent changes cannot prevent the fallback.
   *
   * @param fingerprint identifies the current configuration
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
   * Returns a copy of this record in which unfinished application starts are asked to confirm that
   * they are still running. At most {@link #ASKED_MAX} starts with the same configuration are newly
   * asked.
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
   * Returns a copy of this record in which the instance with this ID has confirmed that it is still
   * starting, so that it is not taken for failed. Returns this record if no other instance has
   * asked for that confirmation.
   */
  public StartRecord starting(long id) {
    return find(id)
        .filter(own -> own.askedIn > 0)
        .map(own -> with(select(attempt -> attempt.id != id)).append(own.asked(0)))
        .orElse(this);
  }

  /**
   * Returns a copy of this record after the start {@code own} has succeeded. Its configuration
   * becomes the one that later instances fall back to. Other unfinished starts are dropped from the
   * record, except those with a newer and different configuration.
   */
  public StartRecord started(Attempt own) {
    List<Attempt> later =
        select(
            other -> other.revision > own.revision && !other.fingerprint.equals(own.fingerprint));
    return new StartRecord(own.fingerprint, round, List.copyOf(later), proven, job);
  }

  /**
   * Returns a copy of this record that remembers that the application has started successfully with
   * this configuration. If the store has the same keys and values again later, new instances use
   * them and do not fall back to an older configuration.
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
