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
 * What is known about the starts of one version in one environment, and the decision that follows
 * from it (docs/adr/0079). Every method is a pure function.
 *
 * <p>An attempt with untried values is noted before it begins, and removed when it has succeeded.
 * One that remains is either still running or has failed. A new instance asks it, and takes silence
 * for a failure. A fallback uses up the failure that caused it, so attempts alternate.
 *
 * @param good the {@link StartValues#fingerprint} of the last good start; empty if there was none
 * @param round how often attempts have been asked whether they are running
 * @param attempts the unfinished attempts; the one that was heard from last comes last
 * @param proven the {@link StartValues#contentHash} of recent good starts, the latest first
 * @param job whether the program has ended by itself, and so must never get earlier values
 */
public record StartRecord(
    String good, long round, List<Attempt> attempts, List<String> proven, boolean job) {
  public static final StartRecord NONE = new StartRecord("", 0, List.of(), List.of(), false);
  public static final StartRecord JOB = new StartRecord("", 0, List.of(), List.of(), true);

  /** How many versions of an environment keep their last good start. */
  public static final int VERSIONS_MAX = 5;

  private static final int FORMAT = 2;
  private static final int PROVEN_MAX = 100;
  private static final int ATTEMPTS_MAX = 100;

  /** Each response is a write, so a new instance does not ask all of its neighbors. */
  private static final int ASKED_MAX = 4;

  /**
   * An attempt with the values that were current at a revision.
   *
   * @param askedIn the round to which it has not responded yet, or 0
   */
  public record Attempt(long id, String fingerprint, long revision, long askedIn) {
    private Attempt asked(long round) {
      return new Attempt(id, fingerprint, revision, round);
    }
  }

  /** What a new instance is to do. */
  public enum Verdict {
    /** It starts with the current values, and has nothing to report. */
    KNOWN_GOOD,
    TRY_CURRENT,
    /** It gives earlier attempts time to respond, and asks again. */
    WAIT,
    FALL_BACK,
    /** It is a job, and always starts with the current values. */
    JOB
  }

  /** A verdict, which holds once {@code next} is stored, and the round to name after a wait. */
  public record Decision(Verdict verdict, StartRecord next, long round) {}

  /**
   * Decides how an instance starts.
   *
   * @param ownRound the round of its previous decision, or 0
   * @param waited whether the attempts that have not responded count as failed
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
    // The failures of earlier rounds are left to the instances that have asked for them.
    silent.sort(Comparator.comparingLong(Attempt::askedIn).reversed());
    List<Attempt> failures = reasonToFallBack(silent, fingerprint);
    if (failures.isEmpty() || proven.contains(current.contentHash())) {
      Attempt own = new Attempt(id, fingerprint, current.revision(), 0);
      return new Decision(Verdict.TRY_CURRENT, others.append(own), 0);
    }
    if (!waited) {
      return new Decision(Verdict.WAIT, asked, upTo);
    }
    // Failures with superseded values must not cause a second fallback in a row.
    List<Attempt> left = asked.select(attempt -> !failures.contains(attempt));
    if (failures.size() == 1) {
      left.removeIf(
          attempt -> silent.contains(attempt) && !attempt.fingerprint.equals(fingerprint));
    }
    return new Decision(Verdict.FALL_BACK, asked.with(left), 0);
  }

  /**
   * One failure with the current values is enough. After one with other values, the current ones
   * may be the fix; but after two, values that keep changing must not prevent the fallback.
   */
  private static List<Attempt> reasonToFallBack(List<Attempt> failed, String fingerprint) {
    Map<String, Attempt> byValues = new LinkedHashMap<>();
    failed.forEach(attempt -> byValues.putIfAbsent(attempt.fingerprint, attempt));
    if (byValues.containsKey(fingerprint)) {
      return List.of(byValues.get(fingerprint));
    }
    return byValues.size() < 2 ? List.of() : List.copyOf(byValues.values()).subList(0, 2);
  }

  /** Asks a few attempts with each set of values. */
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

  /** Notes that an attempt is still running. This changes nothing unless it has been asked. */
  public StartRecord starting(long id) {
    return find(id)
        .filter(own -> own.askedIn > 0)
        .map(own -> with(select(attempt -> attempt.id != id)).append(own.asked(0)))
        .orElse(this);
  }

  /** Makes the values of an attempt the good ones. Only attempts with later values remain. */
  public StartRecord started(Attempt own) {
    List<Attempt> later =
        select(
            other -> other.revision > own.revision && !other.fingerprint.equals(own.fingerprint));
    return new StartRecord(own.fingerprint, round, List.copyOf(later), proven, job);
  }

  /** Notes that the application has started with these values, in case they are stored again. */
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

  /** Finds nothing for a fallback, or for an attempt that a neighbor's success has overtaken. */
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

  /** Returns this record with other attempts. */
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

  /** Throws IOException if the bytes are truncated, or in another format. */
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
