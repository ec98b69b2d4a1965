package io.holdfast.spring.internal.live;

import io.holdfast.spring.internal.live.TracedText.Origin;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Remembers the stored values that the application has read and that could become part of a SpEL
 * expression. Code may copy, split or join such a value before Spring evaluates it, so later
 * expressions are searched for its text. Thread-safe.
 */
final class Copies {
  private static final Pattern SYNTAX = Pattern.compile("[{'\"(\\[=]");
  private static final Pattern CODE = Pattern.compile("#\\{|['\"(\\[=]");

  /**
   * The minimum length of a stored value that is searched for in SpEL expressions. A shorter one
   * could occur in the application's own expressions by coincidence.
   */
  private static final int SHORTEST = 3;

  /**
   * Matches a part of a value that could start a SpEL expression. That is an opening brace after a
   * hash sign, or one that could end up after a hash sign when the application splits or joins
   * values, such as a brace at the start or after a comma. The capture runs up to the next closing
   * brace, comma or placeholder.
   */
  private static final Pattern OPENING =
      Pattern.compile("(?:^|[#}:,])\\s*+(?=(\\{(?:(?!\\\\*+\\$|[^{]\\{)[^,}]){0,64}+\\}?))");

  /**
   * A stored value that the application has read, and so may copy into a SpEL expression.
   *
   * @param expanded the value with its placeholders resolved
   * @param openings the beginnings of SpEL expressions that parts of the value could form, each
   *     starting with a hash sign and an opening brace
   */
  record Copy(Origin origin, String expanded, List<String> openings) {
    void markIn(TracedText text) {
      if (expanded.length() >= SHORTEST && CODE.matcher(expanded).find()) {
        text.assume(origin, expanded);
      }
      openings.forEach(opening -> text.assume(origin.changed(), opening));
    }
  }

  // For each property name, the first and the latest stored value that the application has read. It
  // may still hold a copy of either.
  private final Map<String, Copy> first = new ConcurrentHashMap<>();
  private final Map<String, Copy> latest = new ConcurrentHashMap<>();

  void remember(Origin origin, Supplier<String> expansion) {
    Copy known = latest.get(origin.name());
    if ((known == null || !known.origin.equals(origin)) && SYNTAX.matcher(origin.text()).find()) {
      String expanded = expansion.get();
      List<String> openings =
          Stream.of(origin.text(), expanded)
              .flatMap(text -> OPENING.matcher(text).results())
              .map(match -> "#" + match.group(1).strip())
              .distinct()
              .toList();
      Copy copy = new Copy(origin, expanded, openings);
      latest.put(origin.name(), copy);
      first.putIfAbsent(origin.name(), copy);
    }
  }

  Stream<Copy> all() {
    return Stream.concat(first.values().stream(), latest.values().stream());
  }
}
