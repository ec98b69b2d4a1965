package io.holdfast.spring.internal.live;

import io.holdfast.spring.internal.live.TracedText.Origin;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The values that were read and could be a part of an expression. Code may have copied them
 * anywhere, split or joined them, and Spring may have expanded the result. Thread-safe.
 */
final class Copies {
  private static final Pattern SYNTAX = Pattern.compile("[{'\"(\\[=]");
  private static final Pattern CODE = Pattern.compile("#\\{|['\"(\\[=]");

  /** Shorter texts occur in the application's own expressions by coincidence. */
  private static final int SHORTEST = 3;

  /**
   * A brace that follows a hash sign or may come to follow one, and the start of the text that
   * stays with it: up to a closing brace, a comma or a placeholder.
   */
  private static final Pattern OPENING =
      Pattern.compile("(?:^|[#}:,])\\s*+(?=(\\{(?:(?!\\\\*+\\$|[^{]\\{)[^,}]){0,64}+\\}?))");

  /** {@code openings} are the beginnings of the expressions that the value can open. */
  record Copy(Origin origin, String expanded, List<String> openings) {
    void markIn(TracedText text) {
      if (expanded.length() >= SHORTEST && CODE.matcher(expanded).find()) {
        text.assume(origin, expanded);
      }
      openings.forEach(opening -> text.assume(origin.changed(), opening));
    }
  }

  // By name, the first and the latest value that was read.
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
