package io.holdfast.server.reserved;

import java.util.Optional;

/**
 * The permission to plan changes of some keys without receiving their secrets. It is stored as read
 * permission on a reserved prefix that ends with the prefix of those keys. A wider permission, such
 * as one on {@code holdfast/}, does not grant it.
 */
public final class PlannerKeys {
  private static final String PREFIX = "holdfast/planners/";

  private PlannerKeys() {}

  /** Returns the prefix whose read permission allows planning the keys under {@code planned}. */
  public static String prefixFor(String planned) {
    return PREFIX + planned;
  }

  /** Returns the prefix of the keys that a read permission on {@code granted} allows planning. */
  public static Optional<String> plannedBy(String granted) {
    return Optional.of(granted)
        .filter(prefix -> prefix.startsWith(PREFIX) && prefix.length() > PREFIX.length())
        .map(prefix -> prefix.substring(PREFIX.length()));
  }
}
