package io.holdfast.spring.internal.live;

import io.holdfast.formats.keys.SpelText;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.util.PlaceholderResolutionException;
import org.springframework.util.PropertyPlaceholderHelper;

/** A text with the positions of the stored values in it. Not thread-safe. */
final class TracedText {
  /**
   * A stored value that occurs in the text.
   *
   * @param name the name of its property
   * @param text the value with its placeholders unresolved; for a literal value, the text that the
   *     application gets
   * @param literal whether it was stored as a literal value, which must reach the application
   *     unexpanded
   * @param allowed whether the application lets it contain SpEL code
   */
  record Origin(String name, String text, boolean literal, boolean allowed) {
    /**
     * Returns a copy with {@code literal} set to false. It is used for a fragment of the stored
     * value, because only the whole value counts as literal.
     */
    Origin changed() {
      return new Origin(name, text, false, allowed);
    }
  }

  /**
   * The value that the property sources have for a placeholder, with its origin if it is stored.
   */
  record Found(String value, Optional<Origin> origin) {}

  private record Span(Origin origin, int start, int end) {}

  private static final PropertyPlaceholderHelper PLACEHOLDERS =
      new PropertyPlaceholderHelper("${", "}", ":", '\\', true);

  // Unicode noncharacters that are put around stored values while placeholders are resolved, so
  // that the values can be found in the result. A marked value has the form NUMBER + index + START
  // + value + END, where the index identifies the stored property.
  private static final String NUMBER = "\ufdd0";
  private static final String START = "\ufdd1";
  private static final String END = "\ufdd2";
  private static final String RANDOM = "\ufdd3";
  private static final Pattern MARK =
      Pattern.compile(NUMBER + "(\\d+)" + START + "|(" + END + ")|" + RANDOM);
  private static final Pattern RESERVED = Pattern.compile("[" + NUMBER + "-" + RANDOM + "]");

  /**
   * The text that replaces a placeholder whose name is partly random, as in {@code
   * ${a.${random.int}}}. Its value cannot be predicted, so this assumes the worst: the SpEL check
   * rejects this text wherever it appears.
   */
  private static final String ANYTHING = "#{'\"(";

  private static final Pattern PLACEHOLDER_SYNTAX = Pattern.compile("\\$\\{|[$}:\\\\]");

  /**
   * Matches punctuation that commonly joins placeholders, such as a dot or a slash. On its own it
   * is harmless in an expression, so it is not marked as stored.
   */
  private static final Pattern SEPARATORS = Pattern.compile("[-./,;@]*+");

  private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{Nd}_$]++");

  final String text;
  private final List<Span> spans;

  /**
   * The places in the text where a stored value of only word characters was found. Such a match may
   * be a coincidence, like {@code on} in {@code connection}, so it counts as stored only if it
   * covers a whole word.
   */
  private final List<Span> inWords = new ArrayList<>();

  TracedText(String text) {
    this(text, new ArrayList<>());
  }

  private TracedText(String text, List<Span> spans) {
    this.text = text;
    this.spans = spans;
  }

  /** Resolves the placeholders of a template with Spring's parser; empty if they are circular. */
  static Optional<TracedText> resolve(String template, Function<String, Optional<Found>> sources) {
    Map<Origin, Integer> origins = new LinkedHashMap<>();
    try {
      String marked =
          PLACEHOLDERS.replacePlaceholders(
              unreserved(template), key -> marked(key, sources, origins).orElse(null));
      return Optional.of(unmarked(marked, List.copyOf(origins.keySet())));
    } catch (PlaceholderResolutionException circular) {
      return Optional.empty();
    }
  }

  private static Optional<String> marked(
      String key, Function<String, Optional<Found>> sources, Map<Origin, Integer> origins) {
    if (key.contains(RANDOM)) {
      return Optional.of(ANYTHING);
    }
    String name = MARK.matcher(key).replaceAll("");
    return sources
        .apply(name)
        .map(
            found -> {
              String value = unreserved(found.value);
              if (found.origin.isEmpty()) {
                return name.startsWith("random.") ? RANDOM + value : value;
              }
              // Give the same stored value the same index in its marker each time. Spring detects
              // circular placeholders by comparing their text, which includes the markers.
              origins.putIfAbsent(found.origin.get(), origins.size());
              return NUMBER + origins.get(found.origin.get()) + START + value + END;
            });
  }

  private static String unreserved(String text) {
    return RESERVED.matcher(text).replaceAll("?");
  }

  private static TracedText unmarked(String marked, List<Origin> origins) {
    StringBuilder text = new StringBuilder();
    List<Span> spans = new ArrayList<>();
    Deque<Span> open = new ArrayDeque<>();
    Matcher mark = MARK.matcher(marked);
    while (mark.find()) {
      mark.appendReplacement(text, "");
      if (mark.group(1) != null) {
        open.push(new Span(origins.get(Integer.parseInt(mark.group(1))), text.length(), 0));
      } else if (mark.group(2) != null) {
        Span span = open.pop();
        spans.add(new Span(span.origin, span.start, text.length()));
      }
    }
    return new TracedText(mark.appendTail(text).toString(), spans);
  }

  /**
   * Throws if the text contains a stored literal value that looks like a placeholder. A literal
   * value must reach the application unchanged, but Spring would expand it in a second pass.
   */
  void checkLiterals() {
    checkExpanded(origin -> origin.literal);
  }

  /**
   * Throws if the text has a SpEL expression and contains a stored value that still has a
   * placeholder. A second pass of placeholder expansion could turn that into code.
   *
   * @param prefix the delimiter that starts an expression
   */
  void checkOperands(String prefix) {
    if (text.contains(prefix)) {
      checkExpanded(origin -> !origin.allowed);
    }
  }

  private void checkExpanded(Predicate<Origin> concerned) {
    for (Span span : spans) {
      if (concerned.test(span.origin) && text.substring(span.start, span.end).contains("${")) {
        throw StoredCodeException.expandedAgain(span.origin.name);
      }
    }
  }

  /** The stored properties in the text. */
  List<String> names() {
    return spans.stream().map(span -> span.origin.name).distinct().toList();
  }

  /**
   * Searches the text for these stored values, and marks each match as coming from the store. A
   * value with placeholder syntax may have been expanded, and so no longer appear as a whole. In
   * that case, its fragments between the placeholder characters are searched for too.
   *
   * @param expandsAgain whether the text was expanded twice, so that a value may have become part
   *     of one of the application's own placeholders
   */
  void assume(Collection<Origin> origins, boolean expandsAgain) {
    boolean mayExpand = expandsAgain || origins.stream().anyMatch(one -> one.text.contains("$"));
    for (Origin origin : origins) {
      assume(origin, origin.text.strip());
      if (mayExpand) {
        PLACEHOLDER_SYNTAX
            .splitAsStream(origin.text)
            .map(String::strip)
            .filter(part -> !SEPARATORS.matcher(part).matches())
            .distinct()
            .forEach(part -> assume(origin.changed(), part));
      }
    }
  }

  /**
   * Marks each occurrence of {@code part} in the text as coming from the stored value {@code
   * origin}.
   */
  void assume(Origin origin, String part) {
    boolean isWord = WORD.matcher(part).matches();
    int at = part.isEmpty() ? -1 : text.indexOf(part);
    while (at >= 0) {
      (isWord ? inWords : spans).add(new Span(origin, at, at + part.length()));
      at = text.indexOf(part, at + 1);
    }
  }

  /**
   * Returns the text for Spring to evaluate, after checking that no stored value in it is SpEL
   * code.
   *
   * @param prefix the delimiter that starts an expression, normally a hash sign and an opening
   *     brace
   * @param suffix the delimiter that ends an expression
   * @throws StoredCodeException if Spring would run stored text as code
   */
  String checked(String prefix, String suffix) {
    BitSet stored = new BitSet();
    BitSet literal = new BitSet();
    BitSet letters = new BitSet();
    for (Span span : spans) {
      if (!span.origin.allowed) {
        stored.set(span.start, span.end);
      }
      if (span.origin.literal) {
        literal.set(span.start, span.end);
      }
    }
    inWords.stream()
        .filter(span -> !span.origin.allowed)
        .forEach(span -> letters.set(span.start, span.end));
    if (!letters.isEmpty()) {
      WORD.matcher(text)
          .results()
          .filter(word -> letters.nextClearBit(word.start()) >= word.end())
          .forEach(word -> stored.set(word.start(), word.end()));
    }
    SpelText.Verdict verdict = SpelText.examine(text, stored, literal, prefix, suffix);
    if (verdict.violation().isPresent()) {
      SpelText.Violation violation = verdict.violation().get();
      throw new StoredCodeException(nameAt(violation.position()), violation.cause().message());
    }
    return verdict.template();
  }

  /** Returns the name of the innermost stored property at a position of the text. */
  private String nameAt(int position) {
    List<Span> all = new ArrayList<>(spans);
    all.addAll(inWords);
    return all.stream()
        .filter(span -> !span.origin.allowed && span.start <= position && position < span.end)
        .findFirst()
        .orElseThrow()
        .origin
        .name;
  }
}
