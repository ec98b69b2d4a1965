package io.holdfast.driver.internal.wire;

import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How a server sends watch progress notifications, which report the revision that all watchers of a
 * stream have reached.
 */
public enum StreamProgress {
  /** The server sends a progress notification after events, without a request. */
  AFTER_EVENTS,
  /**
   * The server sends a progress notification when the client requests one, and only after all
   * earlier events.
   */
  ON_REQUEST,
  /** The server's progress response may overtake events, or its version is unknown. */
  UNRELIABLE;

  private static final Pattern VERSION = Pattern.compile("(\\d{1,9})\\.(\\d{1,9})\\.(\\d{1,9})");

  /**
   * Classifies a server by its etcd version. Before 3.4.31 and 3.5.13, etcd could send a progress
   * notification ahead of pending events.
   */
  public static StreamProgress ofVersion(String version) {
    Matcher parts = VERSION.matcher(version);
    if (!parts.matches()) {
      return UNRELIABLE;
    }
    int[] found = new int[3];
    Arrays.setAll(found, index -> Integer.parseInt(parts.group(index + 1)));
    int[] fixed = found[1] == 4 ? new int[] {3, 4, 31} : new int[] {3, 5, 13};
    return Arrays.compare(found, fixed) >= 0 ? ON_REQUEST : UNRELIABLE;
  }
}
