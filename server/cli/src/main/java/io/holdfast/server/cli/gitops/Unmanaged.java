package io.holdfast.server.cli.gitops;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.parse.Entry;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.text.Octets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The properties that {@code holdfast apply} leaves unchanged in the store, because the
 * configuration folder declares that it does not manage them.
 *
 * @param rules the name patterns from the folder's file {@code .holdfast-unmanaged}
 * @param excluded the profiles of the files that {@code --exclude} skips; an empty string stands
 *     for a file without a profile
 */
record Unmanaged(List<Rule> rules, Set<String> excluded) {
  static final String FILE = ".holdfast-unmanaged";

  private static final String ANY = "*";
  private static final Pattern LINE =
      Pattern.compile("(?![.!])(?:(\\*|[^/,*=]+)(?:,(\\*|[^/,*]*))?/)?+((?!%)[^\\s=]+)");

  /** A placeholder for an asterisk while a name is normalized, which removes punctuation. */
  private static final String WILDCARD = "0wildcard0";

  /**
   * One line of the file: a pattern of normalized property names, and the application and profile
   * that it applies to. Either of those can be {@code *} for all.
   */
  record Rule(String application, String profile, Pattern names) {
    static Rule of(String application, String profile, String glob) {
      String regex =
          Pattern.quote(normalized(glob.replace(ANY, WILDCARD))).replace(WILDCARD, "\\E.*\\Q");
      // A pattern such as "hosts" also matches the list's elements, such as "hosts.0".
      return new Rule(
          application, profile, Pattern.compile(regex + "(?:\\.\\d+(?:\\..*)?)?", Pattern.DOTALL));
    }
  }

  /**
   * A property name without its {@code %profile} prefixes, and the profiles for which it is set.
   * The base layer is the empty profile.
   */
  record Property(Set<String> profiles, String name) {
    static Property of(Collection<String> layers, String name) {
      Set<String> profiles = new HashSet<>(layers);
      profiles.addAll(ProfileNames.named(name));
      if (profiles.size() > 1) {
        profiles.remove("");
      }
      return new Property(profiles, ProfileNames.plain(name));
    }

    /**
     * Returns the properties that a stored document (such as a YAML file in one key) sets, each
     * with its value.
     *
     * @param profile the profile of the layer that holds the document; empty for the base layer
     */
    static Map<Property, Octets> in(String profile, StoredKey key) {
      StoredDocument document = key.document().orElseThrow();
      Map<Property, Octets> entries = new LinkedHashMap<>();
      for (Section section : key.validSections()) {
        List<String> layers = new ArrayList<>(List.of(profile, document.profile().orElse("")));
        section
            .condition()
            .map(Dialect.SPRING::layersOf)
            .ifPresent(named -> layers.addAll(named.isEmpty() ? List.of(ANY) : named));
        for (Entry entry : section.entries().values()) {
          document
              .name(entry.name())
              .filter(name -> !Section.isActivation(name))
              .ifPresent(name -> entries.put(of(layers, name), entry.value()));
        }
      }
      return entries;
    }

    boolean isIn(String profile) {
      return profile.equals(ANY) || profiles.contains(ANY) || profiles.contains(profile);
    }

    /**
     * Returns the lines for {@code .holdfast-unmanaged} that declare this property unmanaged, such
     * as {@code orders,prod/db.password}. There is one line for each of its profiles, so that the
     * same name stays managed in other layers.
     */
    Stream<String> lines(String application) {
      String start = new ApplicationKeys("", application).profilesPrefix();
      return profiles.stream()
          .map(profile -> start + profile + "/" + name.replaceAll("^%|[\\s=]", ANY));
    }
  }

  /**
   * Parses the {@link #FILE}. Throws an {@link IllegalArgumentException} that gives the number of
   * an invalid line, but never its content.
   */
  static Unmanaged parse(String text, String root, Set<String> applications) {
    List<Rule> rules = new ArrayList<>();
    List<String> lines = text.lines().map(String::strip).toList();
    for (int index = 0; index < lines.size(); index++) {
      String line = lines.get(index);
      if (line.isEmpty() || line.startsWith("#")) {
        continue;
      }
      boolean wholeKey = line.startsWith(root) && line.indexOf('/', root.length()) > 0;
      Matcher parts = LINE.matcher(wholeKey ? line.substring(root.length()) : line);
      // Also reject a symbolic link that Git has checked out as a text file: its content is a path
      // that ends with this file's name.
      if (!parts.matches() || line.endsWith(FILE)) {
        throw new IllegalArgumentException(
            "line " + (index + 1) + ": expected one name, such as db.password or orders,prod/db.*");
      }
      String application = Objects.requireNonNullElse(parts.group(1), ANY);
      rules.add(
          Rule.of(application, Objects.requireNonNullElse(parts.group(2), ANY), parts.group(3)));
      if (parts.group(2) == null
          && !application.equals(ANY)
          && !applications.contains(application)) {
        // The text before the slash is not a known application. So a line such as db/password may
        // be meant as the key of the property db.password. Add a rule for that reading too.
        rules.add(Rule.of(ANY, ANY, line));
      }
    }
    return new Unmanaged(rules, Set.of());
  }

  /**
   * Normalizes a property name as Spring's relaxed binding does, so that different spellings match.
   * This is done for SmallRye Config applications too, so that a wrong guess of the framework
   * cannot get an unmanaged property deleted.
   */
  private static String normalized(String name) {
    return SpringNames.visible(name.replace('/', '.').replace('[', '.').replace("]", ""))
        .replace('[', '.')
        .replace("]", "");
  }

  /**
   * Returns only the rules for one application. Call the other methods on this result, because they
   * do not check a rule's application.
   */
  Unmanaged of(String application, Set<String> excludedProfiles) {
    return new Unmanaged(
        rules.stream()
            .filter(rule -> rule.application.equals(ANY) || rule.application.equals(application))
            .toList(),
        excludedProfiles);
  }

  boolean has(Property property) {
    String name = normalized(property.name);
    return rules.stream()
        .anyMatch(rule -> property.isIn(rule.profile) && rule.names.matcher(name).matches());
  }

  boolean has(String profile, String name) {
    return !rules.isEmpty() && has(Property.of(List.of(profile), name));
  }

  /**
   * Returns whether a key holds a single property, rather than a document, and that property is
   * unmanaged.
   */
  boolean has(StoredLayer layer, Octets key) {
    return layer.names().containsKey(key) && has(layer.profile(), layer.names().get(key));
  }

  /**
   * Returns those properties of a stored document (such as a YAML file in one key) that are
   * declared unmanaged, each with its value.
   *
   * @param profile the profile of the layer that holds the document; empty for the base layer
   */
  Map<Property, Octets> in(String profile, StoredKey document) {
    Map<Property, Octets> entries =
        rules.isEmpty() ? new LinkedHashMap<>() : Property.in(profile, document);
    entries.keySet().removeIf(property -> !has(property));
    return entries;
  }

  /**
   * Returns whether {@code --prune} must keep a property, because it is unmanaged or may be set in
   * a file that {@code --exclude} skips. A skipped file without a profile may set any property,
   * since it can have sections for every profile.
   */
  boolean keeps(Property property) {
    return excluded.contains("")
        || excluded.stream().anyMatch(property::isIn)
        || (!rules.isEmpty() && has(property));
  }
}
