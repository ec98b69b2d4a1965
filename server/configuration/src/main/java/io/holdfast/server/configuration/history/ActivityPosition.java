package io.holdfast.server.configuration.history;

import com.google.common.base.Splitter;
import io.holdfast.server.configuration.change.usecase.RolloutActivity.Period;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;

/**
 * The position of an entry in the activity list, where later revisions come first.
 *
 * @param target the application's base layer
 */
public record ActivityPosition(long revision, String target)
    implements Comparable<ActivityPosition> {
  /** The position before all entries. */
  public static final ActivityPosition START = new ActivityPosition(Long.MAX_VALUE, "");

  private static final Comparator<ActivityPosition> ORDER =
      Comparator.comparingLong(ActivityPosition::revision)
          .reversed()
          .thenComparing(ActivityPosition::target);

  /**
   * The pagination token of the activity list. It names only an entry that the caller may read, so
   * it reveals nothing about other teams.
   *
   * @param period the requested time span as absolute times, because a relative time such as {@code
   *     2h} would move from page to page
   * @param after the entry after which the next page starts
   */
  public record PageToken(Period period, ActivityPosition after) {
    private static final int PARTS = 4;

    /**
     * Parses a token from {@link #encode}. Throws {@link IllegalArgumentException} if it is
     * malformed.
     */
    public static PageToken decode(String text) {
      List<String> parts = Splitter.on('.').limit(PARTS).splitToList(text);
      if (parts.size() < PARTS) {
        throw new IllegalArgumentException("too few parts");
      }
      return new PageToken(
          new Period(Long.parseLong(parts.get(0)), Long.parseLong(parts.get(1))),
          new ActivityPosition(
              Long.parseLong(parts.get(2)),
              new String(HexFormat.of().parseHex(parts.get(3)), StandardCharsets.UTF_8)));
    }

    String encode() {
      return String.join(
          ".",
          Long.toString(period.sinceMillis()),
          Long.toString(period.untilMillis()),
          Long.toString(after.revision),
          HexFormat.of().formatHex(after.target.getBytes(StandardCharsets.UTF_8)));
    }
  }

  @Override
  public int compareTo(ActivityPosition other) {
    return ORDER.compare(this, other);
  }
}
