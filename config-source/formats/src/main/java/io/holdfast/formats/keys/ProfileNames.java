package io.holdfast.formats.keys;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The only parser of the profile prefixes in property names and key paths. {@code %prod,test.name}
 * applies under either profile, and {@code %eu.%prod.name} under both together.
 */
public final class ProfileNames {
  /** A regular expression for a profile prefix, such as {@code %prod.}, in the text of a file. */
  static final String IN_TEXT = "%[^.\\s]++\\.";

  /** The character that starts every profile prefix. */
  static final String MARK = "%";

  /**
   * One profile prefix of a property name, such as {@code %prod,test.}.
   *
   * @param profiles the listed profiles; the property applies if any of them is active
   * @param end the index after the prefix's closing dot
   */
  public record Prefix(List<String> profiles, int end) {}

  private ProfileNames() {}

  /**
   * Returns whether a property name or key starts with {@code %}, as {@code %prod.port} does.
   * Applications never bind a property under such a name, only under the name without the profile
   * prefix.
   */
  public static boolean isMarked(String name) {
    return name.startsWith("%");
  }

  /** Returns whether any part of a key may have a profile prefix. It does not parse the key. */
  public static boolean mayBeIn(String key) {
    return key.contains(MARK);
  }

  /** Adds a profile prefix to a property name, giving {@code %profile.name}. */
  public static String under(String profile, String name) {
    return "%" + profile + "." + name;
  }

  /**
   * Returns the names that can set a property under the given profiles, such as {@code %prod.port}
   * and {@code port}. The profiles and the result are ordered highest priority first.
   */
  public static List<String> spellings(List<String> profiles, String name) {
    return Stream.concat(profiles.stream().map(one -> under(one, name)), Stream.of(name)).toList();
  }

  /**
   * Parses the profile prefix, such as {@code %prod.}, that starts at an index of a property name.
   */
  public static Optional<Prefix> at(String name, int start) {
    int end = endOf(name, start);
    return end == start
        ? Optional.empty()
        : Optional.of(new Prefix(List.of(name.substring(start + 1, end - 1).split(",", -1)), end));
  }

  /**
   * Parses the first profile prefix of a key's path, which may be written {@code %prod.} or {@code
   * %prod/}.
   */
  public static Optional<Prefix> inPath(String path) {
    return isMarked(path) ? at(path.replace('/', '.'), 0) : Optional.empty();
  }

  /**
   * Returns the profile prefixes of a name, such as {@code %eu.} and {@code %prod.} in {@code
   * %eu.%prod.port}, from left to right.
   */
  public static List<Prefix> prefixes(String name) {
    List<Prefix> all = new ArrayList<>(0);
    for (Optional<Prefix> next = at(name, 0); next.isPresent(); next = at(name, next.get().end)) {
      all.add(next.get());
    }
    return all;
  }

  /**
   * Returns all profiles that a name's prefixes mention, such as {@code prod} and {@code test} for
   * {@code %prod,test.port}.
   */
  public static Set<String> named(String name) {
    Set<String> named = new HashSet<>();
    prefixes(name).forEach(prefix -> named.addAll(prefix.profiles));
    return named;
  }

  /** Returns the total length of a name's profile prefixes. */
  public static int length(String name) {
    int length = 0;
    for (int end = endOf(name, 0); end > length; end = endOf(name, end)) {
      length = end;
    }
    return length;
  }

  /** Returns a name without its profile prefixes, such as {@code port} for {@code %prod.port}. */
  public static String plain(String name) {
    return name.substring(length(name));
  }

  private static int endOf(String name, int start) {
    int dot = name.startsWith("%", start) ? name.indexOf('.', start) : -1;
    return dot > start + 1 ? dot + 1 : start;
  }
}
