package io.holdfast.formats.schema;

import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.formats.text.WorkMeter;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The properties that an application's framework and its extensions define, such as {@code
 * quarkus.log.level}. There are thousands, so they are stored as compact trees of name segments,
 * and are looked up in that text without parsing it:
 *
 * <pre>
 * "quarkus.log": "{category{*{level=category-log-level~ min-level=fixed}} filter=string[]?}"
 * </pre>
 *
 * Each name is followed by {@code =} and its type, which is {@code fixed} for a build-time setting.
 * After the type come an enum's constants in parentheses, {@code []} for a list, {@code ?} if the
 * value may be empty, {@code ~} if a change needs no restart, {@code #} with a number that all
 * names of one setting share, {@code !} for {@link Trait#ADVISORY}, and {@code %} for {@link
 * Trait#NO_PLUS_HEX}. Malformed text is ignored.
 *
 * @param sections maps the first two segments of a name, such as {@code quarkus.log}, to the tree
 *     of the settings under them
 */
public record RuntimeSchema(SortedMap<String, String> sections) {
  public static final RuntimeSchema NONE = new RuntimeSchema(new TreeMap<>());

  private static final String FIXED = "fixed";
  private static final int SECTION_SEGMENTS = 2;
  private static final int SEGMENTS_MAX = 32;
  private static final String DELIMITERS = "={} ";
  private static final Pattern INDEX = Pattern.compile("\\[\\d{1,9}]$");
  private static final Pattern TYPE =
      Pattern.compile(
          "=([a-z-]++)(?:\\(([^(){} ]*+)\\))?(\\[])?(\\?)?(~)?(?:#(\\d{1,9}))?(!)?(%)?");

  /**
   * A property that the application's framework defines, such as {@code quarkus.log.level}. It is
   * never required, and has no default or constraint here.
   *
   * @param aliases a number shared by all names of one setting; 0 if it has no other name
   */
  public record Setting(PropertySchema property, int aliases) {
    /** Creates a build-time setting, which needs no type because a stored value has no effect. */
    public static Setting fixed(String name) {
      return of(name, ValueType.UNCHECKED, Set.of(Trait.BUILD_TIME), List.of(), 0);
    }

    public static Setting of(
        String name, ValueType type, Set<Trait> traits, List<String> values, int aliases) {
      String shown =
          traits.contains(Trait.BUILD_TIME)
              ? "fixed at build time"
              : type + (traits.contains(Trait.LIST) ? "[]" : "");
      return new Setting(
          new PropertySchema(
              name, type, shown, traits, Optional.empty(), Optional.empty(), values, List.of()),
          aliases);
    }

    /**
     * Returns whether some value would be invalid for this setting, so that checking it is
     * worthwhile.
     */
    public boolean canRefuse() {
      ValueType type = property.type();
      return type != ValueType.UNCHECKED
          && (type != ValueType.STRING || !property.is(Trait.MAY_BE_EMPTY));
    }
  }

  public RuntimeSchema {
    sections = Collections.unmodifiableSortedMap(new TreeMap<>(sections));
  }

  /** Builds the schema from settings. Of several with the same name, the first is kept. */
  public static RuntimeSchema of(Collection<Setting> settings) {
    Map<String, Node> roots = new TreeMap<>();
    for (Setting setting : settings) {
      String name = setting.property().name();
      List<String> segments = PropertyName.segments(name);
      if (name.chars().noneMatch(one -> DELIMITERS.indexOf(one) >= 0)) {
        Node node = roots.computeIfAbsent(sectionOf(segments), first -> new Node());
        for (String segment : belowSection(segments)) {
          node = node.children.computeIfAbsent(segment, first -> new Node());
        }
        node.type = node.type.isEmpty() ? typeOf(setting) : node.type;
      }
    }
    SortedMap<String, String> sections = new TreeMap<>();
    roots.forEach((section, root) -> sections.put(section, root.toString()));
    return new RuntimeSchema(sections);
  }

  /**
   * Returns a copy that also has the framework settings of another module of the application. Where
   * both have a section, such as {@code quarkus.log}, this schema's is kept.
   */
  RuntimeSchema with(RuntimeSchema module) {
    SortedMap<String, String> all = new TreeMap<>(module.sections);
    all.putAll(sections);
    return new RuntimeSchema(all);
  }

  private static final class Node {
    final Map<String, Node> children = new TreeMap<>();
    String type = "";

    @Override
    public String toString() {
      return children.isEmpty()
          ? type
          : children.entrySet().stream()
              .map(child -> child.getKey() + child.getValue())
              .collect(Collectors.joining(" ", type + "{", "}"));
    }
  }

  private static String typeOf(Setting setting) {
    PropertySchema property = setting.property();
    if (property.is(Trait.BUILD_TIME)) {
      return "=" + FIXED;
    }
    return "="
        + property.type()
        + (property.values().isEmpty() ? "" : "(" + String.join(",", property.values()) + ")")
        + (property.is(Trait.LIST) ? "[]" : "")
        + (property.is(Trait.MAY_BE_EMPTY) ? "?" : "")
        + (property.is(Trait.RESTART_REQUIRED) ? "" : "~")
        + (setting.aliases() == 0 ? "" : "#" + setting.aliases())
        + (property.is(Trait.ADVISORY) ? "!" : "")
        + (property.is(Trait.NO_PLUS_HEX) ? "%" : "");
  }

  private static String sectionOf(List<String> segments) {
    return String.join(".", segments.subList(0, Math.min(SECTION_SEGMENTS, segments.size())));
  }

  private static List<String> belowSection(List<String> segments) {
    return segments.subList(Math.min(SECTION_SEGMENTS, segments.size()), segments.size());
  }

  /**
   * Looks up the framework setting that a property name matches. A declared segment is preferred to
   * a map key wildcard, and a wildcard matches several segments only if nothing else fits.
   */
  public Optional<Setting> find(String name) {
    if (sections.isEmpty()) {
      return Optional.empty();
    }
    List<String> segments = PropertyName.segments(name);
    String tree = sections.get(sectionOf(segments));
    if (tree == null || segments.size() > SEGMENTS_MAX || segments.contains("")) {
      return Optional.empty();
    }
    List<String> rest = belowSection(segments);
    return search(tree, 0, rest, false)
        .or(() -> search(tree, 0, rest, true))
        .map(type -> setting(name, type));
  }

  /**
   * Looks up the Spring Boot setting that a property name matches. The name is given as the
   * segments that {@link BoundNames#elements} returns.
   */
  public Optional<Setting> findBound(List<String> elements) {
    if (sections.isEmpty() || elements.isEmpty()) {
      return Optional.empty();
    }
    int next = Math.min(SECTION_SEGMENTS, elements.size());
    for (String last : BoundNames.patternsOf(elements.get(next - 1))) {
      Optional<Matcher> type =
          Optional.ofNullable(sections.get(next == 1 ? last : elements.get(0) + "." + last))
              .flatMap(tree -> searchBound(tree, 0, last, belowSection(elements)));
      if (type.isPresent()) {
        return Optional.of(setting(String.join(".", elements), type.get()));
      }
    }
    return Optional.empty();
  }

  private static Optional<Matcher> searchBound(
      String tree, int node, String matched, List<String> rest) {
    if (rest.isEmpty() || matched.equals(BoundNames.KEYS)) {
      return search(tree, node, List.of(), false);
    }
    return BoundNames.patternsOf(rest.get(0)).stream()
        .flatMap(
            one ->
                child(tree, node, one)
                    .flatMap(next -> searchBound(tree, next, one, rest.subList(1, rest.size())))
                    .stream())
        .findFirst();
  }

  /**
   * Looks up a property name in a tree of settings, which has a text form such as {@code
   * {category{*{level=category-log-level}}}}. Returns a matcher that has matched the setting's type
   * in that text, or empty if no setting has the name.
   *
   * @param node the offset in {@code tree} after the name segments that have matched so far
   * @param segments the segments of the name that remain to be matched
   * @param dottedKey whether a {@code *} (a map key) may match all remaining segments instead of
   *     one
   */
  private static Optional<Matcher> search(
      String tree, int node, List<String> segments, boolean dottedKey) {
    if (segments.isEmpty()) {
      return Optional.of(TYPE.matcher(tree).region(node, tree.length())).filter(Matcher::lookingAt);
    }
    String segment = INDEX.matcher(segments.get(0)).replaceFirst("[*]");
    String key = segment.endsWith("[*]") ? "*[*]" : "*";
    List<String> rest = segments.subList(1, segments.size());
    Optional<Matcher> declared =
        child(tree, node, segment).flatMap(next -> search(tree, next, rest, dottedKey));
    if (declared.isPresent() || segment.equals(key)) {
      return declared;
    }
    boolean isKey = dottedKey && rest.stream().noneMatch(one -> one.endsWith("]"));
    return child(tree, node, key)
        .flatMap(
            next ->
                search(tree, next, rest, dottedKey)
                    .or(() -> isKey ? search(tree, next, List.of(), true) : Optional.empty()));
  }

  private static Optional<Integer> child(String tree, int node, String segment) {
    Optional<Integer> found = Optional.empty();
    int depth = 0;
    int at = node;
    for (; at < tree.length() && found.isEmpty(); at++) {
      char next = tree.charAt(at);
      depth += next == '{' ? 1 : next == '}' ? -1 : 0;
      if (depth <= 0 && (next == '}' || next == ' ')) {
        break;
      }
      int end = at + 1 + segment.length();
      if (depth == 1
          && (next == '{' || next == ' ')
          && end < tree.length()
          && DELIMITERS.indexOf(tree.charAt(end)) >= 0
          && tree.startsWith(segment, at + 1)) {
        found = Optional.of(end);
      }
    }
    WorkMeter.spend((long) at - node + segment.length());
    return found;
  }

  private static Setting setting(String name, Matcher type) {
    WorkMeter.spend((long) type.end() - type.start());
    if (type.group(1).equals(FIXED)) {
      return Setting.fixed(name);
    }
    Set<Trait> traits = EnumSet.noneOf(Trait.class);
    if (type.group(3) != null) {
      traits.add(Trait.LIST);
    }
    if (type.group(4) != null) {
      traits.add(Trait.MAY_BE_EMPTY);
    }
    if (type.group(7) != null) {
      traits.add(Trait.ADVISORY);
    }
    if (type.group(8) != null) {
      traits.add(Trait.NO_PLUS_HEX);
    }
    if (type.group(5) == null) {
      traits.add(Trait.RESTART_REQUIRED);
    }
    return Setting.of(
        name,
        ValueType.of(type.group(1)),
        traits,
        type.group(2) == null ? List.of() : List.of(type.group(2).split(",", -1)),
        type.group(6) == null ? 0 : Integer.parseInt(type.group(6)));
  }
}
