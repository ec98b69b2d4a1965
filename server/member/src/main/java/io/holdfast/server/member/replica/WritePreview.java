package io.holdfast.server.member.replica;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.math.LongMath;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.service.Refusals;
import io.holdfast.server.service.WriteFinding;
import io.holdfast.server.service.WriteFinding.Kind;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Collects the refusals and warnings that one transaction would get from the write checks, without
 * writing it. A check whose {@link WriteRequest} has a preview reports its findings here and
 * proceeds, without counting or logging anything. One thread uses it at a time.
 */
public final class WritePreview implements Refusals {
  /**
   * The state shared by the transactions that one request previews: the writes assumed so far,
   * their quota usage, and the notes for the user.
   */
  public static final class Series {
    /**
     * The limit on the refusals and warnings of one request. Beyond it, each previewed transaction
     * keeps only its first refusal and first warning of each kind.
     */
    private static final int FINDINGS_MAX = 5_000;

    private final AssumedWrites written;
    private final Map<String, Long> usage;
    private final Set<String> notes = new LinkedHashSet<>();
    private int findings;

    /**
     * Creates the state for one preview request. A client may split a preview into several
     * requests.
     *
     * @param usage how much of each quota the writes of the earlier requests would use; it comes
     *     from the client, and is not trusted
     */
    public Series(AssumedWrites written, Map<String, Long> usage) {
      this.written = written;
      this.usage = new HashMap<>(usage);
    }

    /** Begins the preview of a transaction that sees all writes assumed so far. */
    public WritePreview next() {
      return new WritePreview(this, written.count(), true);
    }

    /**
     * Begins the preview of an independent transaction, such as a draft's. It does not see the
     * writes of the other previewed transactions, nor add to their quota usage.
     */
    public WritePreview separate() {
      return new WritePreview(this, 0, false);
    }

    public Map<String, Long> usage() {
      return usage;
    }

    /** Returns the messages that tell the user what the preview could not check. */
    public Set<String> notes() {
      return notes;
    }
  }

  private static final int NOTES_MAX = 50;

  private final Series series;
  private final int earlierRevisions;
  private final boolean cumulative;
  private final Set<WriteFinding> findings = new LinkedHashSet<>();
  private final Multiset<Map.Entry<Kind, Boolean>> kinds = HashMultiset.create();

  private WritePreview(Series series, int earlierRevisions, boolean cumulative) {
    this.series = series;
    this.earlierRevisions = earlierRevisions;
    this.cumulative = cumulative;
  }

  /**
   * Returns a preview of the same transaction whose findings are discarded, so that a check can be
   * repeated without reporting twice.
   */
  WritePreview discarding() {
    return new WritePreview(new Series(series.written, Map.of()), earlierRevisions, false);
  }

  /**
   * Returns the store as the previewed transaction would see it, with the earlier previewed writes
   * applied. Nothing that is read from it may be cached.
   */
  public StoreView over(StoreView store) {
    return series.written.over(store, earlierRevisions);
  }

  /**
   * Adds to the amount of a quota that the previewed transactions would use. Returns the total from
   * before this call, which is what the earlier transactions of the same preview would use. For an
   * independent transaction (see {@link Series#separate}), it records nothing and returns 0.
   */
  public long use(String quota, long amount) {
    if (!cumulative) {
      return 0;
    }
    long earlier = series.usage.getOrDefault(quota, 0L);
    series.usage.put(quota, LongMath.saturatedAdd(earlier, amount));
    return earlier;
  }

  @Override
  public void add(WriteFinding finding, StoreException error) {
    add(finding);
  }

  public void add(WriteFinding finding) {
    boolean first = kinds.add(Map.entry(finding.kind(), finding.refusal()), 1) == 0;
    if (!first && series.findings >= Series.FINDINGS_MAX) {
      series.notes.add("there are more findings than these; preview fewer changes at a time");
    } else if (findings.add(finding)) {
      series.findings++;
    }
  }

  /** Adds a message that tells the user what the preview could not check. */
  public void note(String text) {
    series.notes.add(
        series.notes.size() < NOTES_MAX || series.notes.contains(text)
            ? text
            : "more things could not be checked; preview fewer changes at a time");
  }

  public boolean hasRefusal(Kind kind) {
    return kinds.contains(Map.entry(kind, true));
  }

  public List<WriteFinding> findings() {
    return List.copyOf(findings);
  }
}
