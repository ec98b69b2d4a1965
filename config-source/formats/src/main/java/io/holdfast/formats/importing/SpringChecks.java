package io.holdfast.formats.importing;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.SpelText;
import io.holdfast.formats.parse.Entry;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.text.FileText;
import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Position;
import io.holdfast.formats.text.Remedy.Option;
import io.holdfast.formats.text.ShortList;
import io.holdfast.formats.text.Warnings;
import io.holdfast.formats.text.WorkMeter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Produces the warnings for a file that is, or may be, Spring Boot's. No warning quotes a value.
 */
final class SpringChecks {
  private static final int NAMES_MAX = 5;
  private static final Octets CIPHER = Octets.utf8("{cipher}");
  private static final Pattern BOOTSTRAP =
      Pattern.compile(
          "spring\\.(?:profiles\\.(?:active|default|include|group)|config\\.import)(?![\\w-])");

  private static final String EXPRESSION =
      " contains #{, and Spring Boot rejects a stored expression in @Value; replace it with its"
          + " result, or "
          + SpelText.ALLOW_IT;

  private SpringChecks() {}

  /**
   * Adds warnings about the parts of a configuration file that Spring Boot would read differently
   * or reject, such as {@code {cipher}} values and SpEL expressions.
   *
   * @param read the file's parsed properties, in sections such as YAML documents
   * @param dialect the framework by whose rules the file was parsed; empty if it is unknown, in
   *     which case SmallRye's rules were used
   */
  static void check(
      Syntax syntax,
      FileText file,
      List<Section> read,
      Optional<Dialect> dialect,
      Warnings warnings) {
    ciphers(read)
        .forEach(
            entry ->
                warnings.add(
                    entry.position(),
                    "warning: the store does not decrypt {cipher} values; replace them with their plain text, unless the application has the key"));
    if (!dialect.equals(Optional.of(Dialect.SMALLRYE))) {
      checkExpressions(read, warnings);
    }
    if (dialect.isEmpty()) {
      WorkMeter.part(() -> firstDifference(syntax, file.text(), read, false))
          .ifPresent(
              position ->
                  warnings.add(
                      position,
                      "read as SmallRye Config does, but Spring Boot reads this differently",
                      Option.DIALECT.as("spring", "read it by Spring's rules"),
                      Option.DIALECT.as("smallrye", "confirm this reading")));
    } else if (dialect.get() == Dialect.SPRING) {
      entries(read)
          .filter(entry -> BOOTSTRAP.matcher(entry.name()).lookingAt())
          .forEach(
              entry ->
                  warnings.add(
                      entry.position(),
                      "the store activates no profiles in the starter, and imports no files; keep "
                          + ListNames.root(entry.name())
                          + " in the application's own file"));
      if (syntax == Syntax.PROPERTIES
          && file.charset().equals(StandardCharsets.UTF_8)
          && file.text()
              .lines()
              .anyMatch(
                  line ->
                      !line.startsWith("#")
                          && line.chars().anyMatch(one -> one > Byte.MAX_VALUE))) {
        warnings.add(
            "read as UTF-8, while Spring Boot reads properties files as ISO-8859-1 by default");
      }
    }
  }

  private static void checkExpressions(List<Section> read, Warnings warnings) {
    List<Entry> found =
        entries(read).filter(entry -> SpelText.hasExpression(entry.value().toString())).toList();
    // If many properties contain a SpEL expression, give each the same warning, which names several
    // of them. Equal warnings are merged, so the user sees one line instead of many.
    String all = "each of " + ShortList.of(found.stream().map(Entry::name).toList(), NAMES_MAX);
    for (Entry entry : found) {
      warnings.add(
          entry.position(),
          "warning: " + (found.size() > NAMES_MAX ? all : entry.name()) + EXPRESSION,
          Option.LITERAL.to("store it as plain text"));
    }
  }

  /** The values that Spring Cloud Config has encrypted. */
  static Stream<Entry> ciphers(List<Section> sections) {
    return entries(sections).filter(entry -> entry.value().startsWith(CIPHER));
  }

  private static Stream<Entry> entries(List<Section> sections) {
    return sections.stream().flatMap(section -> section.entries().values().stream());
  }

  /**
   * Returns where Spring reads a file differently.
   *
   * @param types whether it matters that a number is quoted, as it does for Config Server's clients
   */
  static Optional<Position> firstDifference(
      Syntax syntax, String text, List<Section> read, boolean types) {
    if (syntax == Syntax.JSON
        || (syntax == Syntax.PROPERTIES && !text.contains("[]") && !text.contains("---"))) {
      return Optional.empty();
    }
    Set<Entry> same = entries(read).collect(Collectors.toSet());
    try {
      return entries(Dialect.SPRING.sections(syntax, text, new Warnings()))
          .filter(
              entry ->
                  !same.contains(
                      types ? entry : new Entry(entry.name(), entry.value(), entry.position())))
          .map(Entry::position)
          .findFirst();
    } catch (InvalidFileException invalidForSpring) {
      return Optional.of(invalidForSpring.position());
    }
  }
}
