package io.holdfast.server.configuration.check.application;

import io.holdfast.api.internal.Spelling;
import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.text.WorkMeter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.BiFunction;
import java.util.regex.Pattern;

/** Finds the declared name that an unknown one is probably a misspelling of. Immutable. */
final class Suggestions {
  private static final Pattern NOT_A_LETTER = Pattern.compile("[^A-Za-z0-9]");
  private static final int LONG_NAME_CHARS = 12;
  private static final int NAME_CHARS_MAX = 300;
  private static final long STEPS_PER_CHAR = 20;

  /**
   * The declared property names that have wildcards at the same positions, such as {@code db.*.url}
   * and {@code db.*.user}, indexed for a fuzzy search.
   *
   * @param byLetters each name, keyed by its lowercase letters and digits
   */
  private record Group(List<String> wildcards, Map<String, String> byLetters, Spelling spelling) {}

  /**
   * The declared names, grouped by the positions of their wildcards. The group without wildcards is
   * first.
   */
  private final List<Group> groups = new ArrayList<>();

  Suggestions(List<String> declared) {
    Map<List<String>, List<String>> byWildcards = new LinkedHashMap<>();
    byWildcards.put(List.of(), new ArrayList<>());
    for (String name : declared) {
      byWildcards.computeIfAbsent(wildcardsOf(name), first -> new ArrayList<>()).add(name);
    }
    byWildcards.forEach(
        (wildcards, names) -> {
          Map<String, String> byLetters = new HashMap<>();
          names.forEach(name -> byLetters.putIfAbsent(letters(name), name));
          groups.add(new Group(wildcards, byLetters, new Spelling(names, WorkMeter::spend)));
        });
  }

  /**
   * Returns where a declared property name has wildcards, with one element per dot-separated
   * segment: {@code *} for any map key, {@code [*]} for any list index, or an empty string. For
   * example, {@code db.*.url} gives {@code ["", "*", ""]}. A name without wildcards gives an empty
   * list.
   */
  private static List<String> wildcardsOf(String name) {
    return name.contains("*")
        ? PropertyName.segments(name).stream()
            .map(one -> one.equals("*") ? one : one.endsWith("[*]") ? "[*]" : "")
            .toList()
        : List.of();
  }

  Optional<String> nearest(String name) {
    if (name.length() > NAME_CHARS_MAX) {
      return Optional.empty();
    }
    return first(name, (group, masked) -> Optional.ofNullable(group.byLetters.get(letters(masked))))
        .or(() -> first(name, (group, masked) -> group.spelling.nearest(masked, 1)))
        .or(
            () ->
                name.length() < LONG_NAME_CHARS
                    ? Optional.empty()
                    : first(name, (group, masked) -> group.spelling.nearest(masked, 2)));
  }

  private Optional<String> first(String name, BiFunction<Group, String, Optional<String>> search) {
    List<String> given = PropertyName.segments(name);
    for (Group group : groups) {
      WorkMeter.spend(STEPS_PER_CHAR * name.length());
      Optional<String> found = Optional.empty();
      if (group.wildcards.isEmpty()) {
        found = search.apply(group, name);
      } else if (group.wildcards.size() == given.size()) {
        found =
            search.apply(group, masked(given, group.wildcards)).map(one -> filledIn(one, given));
      }
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  private static String letters(String name) {
    return NOT_A_LETTER.matcher(name).replaceAll("").toLowerCase(Locale.ROOT);
  }

  /**
   * Joins the segments of a property name, replacing those at the positions of {@code wildcards}.
   * For example, {@code [db, main, url]} with {@code ["", "*", ""]} gives {@code db.*.url}.
   */
  private static String masked(List<String> given, List<String> wildcards) {
    StringJoiner name = new StringJoiner(".");
    for (int i = 0; i < given.size(); i++) {
      name.add(
          switch (wildcards.get(i)) {
            case "*" -> "*";
            case "[*]" -> ListNames.root(given.get(i)) + "[*]";
            default -> given.get(i);
          });
    }
    return name.toString();
  }

  /**
   * Replaces the wildcards of a declared name with the map keys and list indexes from the segments
   * in {@code given}. For example, {@code db.*.url} with {@code [db, main, ulr]} gives {@code
   * db.main.url}.
   */
  private static String filledIn(String pattern, List<String> given) {
    List<String> segments = new ArrayList<>(PropertyName.segments(pattern));
    for (int i = 0; i < segments.size(); i++) {
      String index = given.get(i).substring(ListNames.root(given.get(i)).length());
      String segment = segments.get(i);
      segments.set(i, segment.equals("*") ? given.get(i) : segment.replace("[*]", index));
    }
    return String.join(".", segments);
  }
}
