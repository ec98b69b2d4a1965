package io.holdfast.formats.keys;

import io.holdfast.formats.parse.Entry;
import io.holdfast.formats.parse.ProfileExpression;
import io.holdfast.formats.parse.PropertiesParser;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.parse.Tree;
import io.holdfast.formats.parse.TreeProperties;
import io.holdfast.formats.parse.YamlParser;
import io.holdfast.formats.text.Warnings;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The configuration framework whose rules an application follows for property names, lists and
 * files.
 */
public enum Dialect {
  /** MicroProfile Config, as SmallRye Config implements it. */
  SMALLRYE,
  /** Spring Boot. */
  SPRING;

  /** The dialect with this {@link #toString name}. */
  public static Optional<Dialect> named(String name) {
    return Stream.of(values()).filter(dialect -> dialect.toString().equals(name)).findFirst();
  }

  /**
   * Returns the name under which related properties are resolved together. For example, {@code
   * hosts[0]} and {@code hosts[1]} both have the root {@code hosts}. For Spring, all relaxed
   * spellings have the same root.
   */
  public String root(String name) {
    return this == SPRING ? SpringNames.root(uniform(name)) : ListNames.root(name);
  }

  /**
   * Normalizes a name so that all spellings of a property are equal, such as {@code max-size} and
   * {@code maxSize} in Spring. SmallRye names are unchanged.
   */
  public String uniform(String name) {
    return this == SPRING ? SpringNames.uniform(name) : name;
  }

  /**
   * Normalizes a name like {@link #uniform}, but keeps visible non-ASCII characters, which Spring's
   * binder ignores. For example, {@code title.é} and {@code title.ü} stay different, because a
   * placeholder can look up each of them. Two names with the same result are the same property, so
   * the value of one may replace that of the other.
   */
  public String visible(String name) {
    return this == SPRING ? SpringNames.visible(name) : name;
  }

  /**
   * Returns the name up to its first list index, normalized by {@link #visible}. For example,
   * {@code hosts[1].port} gives {@code hosts}.
   */
  public String visibleRoot(String name) {
    return this == SPRING ? SpringNames.root(visible(name)) : root(name);
  }

  /**
   * Returns the name of the list or property that is replaced as a whole when this name is set.
   * {@code hosts[0]} gives {@code hosts}. In Spring, {@code pages[404]} gives itself, because it
   * may be a map entry.
   */
  public String unit(String name) {
    int list = name.indexOf("[0]");
    return this == SPRING ? visible(list < 0 ? name : name.substring(0, list)) : root(name);
  }

  /**
   * Returns whether a property name is one of the given names, or an element of a list that is
   * among them. For example, {@code hosts[0]} is in a set that contains {@code hosts}.
   *
   * @param units names of properties and whole lists, normalized by {@link #unit} or {@link
   *     #visibleRoot}
   */
  public boolean isIn(Set<String> units, String name) {
    return this == SPRING ? SpringSources.isIn(units, visible(name)) : units.contains(root(name));
  }

  /** Parses a YAML or JSON text into one tree for each document. */
  public List<Tree> trees(Syntax syntax, String text, Warnings warnings) {
    return this == SPRING && syntax == Syntax.YAML
        ? YamlParser.parseAsSpring(text, warnings)
        : syntax.trees(text, false, warnings);
  }

  /**
   * Flattens parsed YAML or JSON documents into properties, and returns one section (a group of
   * properties) for each document.
   *
   * @param length the number of characters in the parsed text. It limits how large the result may
   *     grow, because YAML aliases can expand a small file enormously
   */
  public List<Section> sections(List<Tree> trees, int length, Warnings warnings) {
    return this == SPRING
        ? SpringSections.ofTrees(trees, length, warnings)
        : TreeProperties.of(trees, length);
  }

  /**
   * Parses a file into its properties, with one section for each YAML document or {@code #---}
   * block.
   */
  public List<Section> sections(Syntax syntax, String text, Warnings warnings) {
    if (syntax != Syntax.PROPERTIES) {
      return sections(trees(syntax, text, warnings), text.length(), warnings);
    }
    return this == SPRING
        ? SpringSections.ofProperties(text, warnings)
        : PropertiesParser.parse(text, warnings);
  }

  /**
   * Returns the profiles that a YAML document's condition lists, such as {@code dev} and {@code
   * test} for {@code on-profile: dev,test}. An import stores the document's properties under the
   * key prefix of each of these profiles. The result is empty for a condition that is not a simple
   * list, such as {@code prod & eu}.
   */
  public List<String> layersOf(Entry condition) {
    return this == SPRING
        ? ProfileExpression.alternativesWithDefault(condition)
        : ProfileExpression.alternatives(condition);
  }

  /**
   * Returns the profiles in effect. Without an active profile, Spring has the profile {@code
   * default}.
   */
  public List<String> inEffect(List<String> active) {
    return active.isEmpty() && this == SPRING ? List.of(ProfileExpression.DEFAULT) : active;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
