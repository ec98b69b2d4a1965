package io.holdfast.formats.text;

import java.util.Collection;
import java.util.stream.Collectors;

/** Formats a list of names for a message, shortened to a maximum number of names. */
public final class ShortList {
  private ShortList() {}

  /** Returns a text such as {@code a, b and 3 more}, with at most {@code max} names. */
  public static String of(Collection<String> names, int max) {
    String more = names.size() > max ? " and " + (names.size() - max) + " more" : "";
    return names.stream().limit(max).collect(Collectors.joining(", ", "", more));
  }
}
