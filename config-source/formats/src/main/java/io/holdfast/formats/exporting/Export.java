package io.holdfast.formats.exporting;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.DialectSigns;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.layers.Layers;
import io.holdfast.formats.layers.ProfileLayers;
import io.holdfast.formats.parse.ProfileExpression;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Warnings;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Exports the keys under a prefix (the folder), such as {@code config/shop/}, as a file. The caller
 * reads the keys under all {@link #prefixes} from the store, and passes them to {@link #write}.
 */
public final class Export {
  /** The layout of the exported file. */
  public enum Style {
    /**
     * A file with one entry for each key. Names are relative to the exported key prefix: exporting
     * {@code config/shop/} writes {@code config/shop/db/host} as {@code db/host}.
     */
    FLAT,
    /** The properties that an application gets, written like its own configuration file. */
    APPLICATION,
    /**
     * A lossless file, from which an import restores the keys byte for byte, including binary
     * names, binary values and content types.
     */
    EXACT;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private static final int OVERLAPS_MAX = 5;

  private final String folder;
  private final Style style;
  private final Syntax syntax;
  private final Optional<ProfileLayers> layers;
  private final Warnings warnings = new Warnings();
  private Optional<Dialect> known = Optional.empty();

  /**
   * Prepares an export.
   *
   * @param folder the prefix of the keys
   * @param profiles whether an application's file also includes its profile-specific keys
   * @throws IllegalArgumentException if the style cannot have that syntax
   */
  public Export(String folder, Style style, Syntax syntax, boolean profiles) {
    if (style == Style.EXACT && syntax == Syntax.PROPERTIES) {
      throw new IllegalArgumentException("an exact export is YAML or JSON, not properties");
    }
    this.folder = style == Style.APPLICATION ? ProfileLayers.asFolder(folder) : folder;
    this.style = style;
    this.syntax = syntax;
    // Treat the exported prefix as an application's, such as config/shop/. The keys of its profiles
    // are then under prefixes such as config/shop,prod/.
    layers =
        style == Style.APPLICATION && profiles
            ? ProfileLayers.of(this.folder, Optional.of(this.folder))
            : Optional.empty();
  }

  /**
   * Sets the framework, Spring Boot or SmallRye Config, that an application's file is written for.
   * Without one, it is inferred from the keys.
   */
  public Export withDialect(Optional<Dialect> dialect) {
    known = dialect;
    return this;
  }

  /**
   * Returns the application's key prefix, under which the caller can look up its schema to learn
   * its framework. Empty unless the style is {@link Style#APPLICATION}.
   */
  public Optional<String> schemaTarget() {
    return style == Style.APPLICATION
        ? Layer.baseOf(Layers.DEFAULT.prefixOf(folder).orElse(folder))
        : Optional.empty();
  }

  /**
   * Returns the key prefixes to read: the exported one, such as {@code config/shop/}, and, if
   * profiles are included, the prefix that all profiles share, such as {@code config/shop,}.
   */
  public List<String> prefixes() {
    return Stream.concat(Stream.of(folder), layers.map(ProfileLayers::prefix).stream()).toList();
  }

  /**
   * Returns the key prefixes to read for only these profiles: the exported prefix, such as {@code
   * config/shop/}, and one for each profile, such as {@code config/shop,prod/}. For an empty list,
   * the same as {@link #prefixes()}.
   */
  public List<String> prefixes(List<String> profiles) {
    if (profiles.isEmpty()) {
      return prefixes();
    }
    if (layers.isEmpty() || !profiles.stream().allMatch(ProfileExpression::isName)) {
      throw new IllegalArgumentException(
          "selecting profiles needs their plain names, an application's folder, and the style"
              + " application with profile layers (on the command line, add --style application)");
    }
    return Stream.concat(Stream.of(folder), profiles.stream().distinct().map(layers.get()::folder))
        .toList();
  }

  /**
   * Returns the content of the file.
   *
   * @param stored the keys by their full names
   * @throws IllegalArgumentException if this style cannot represent a key; the message names the
   *     key and an alternative
   */
  public String write(SortedMap<Octets, StoredValue> stored) {
    if (style == Style.APPLICATION) {
      return application(stored);
    }
    int length = Octets.utf8(folder).length();
    SortedMap<Octets, StoredValue> keys = new TreeMap<>();
    stored.forEach((key, value) -> keys.put(key.dropFirst(length), value));
    // Keys such as a.b and a/b set the same property only under a prefix that applications read
    // their configuration from. Treat the exported prefix as one, so that such conflicts are always
    // detected: the file may later be imported under such a prefix.
    Layers places = Layers.DEFAULT.or(Layers.only(folder));
    if (style == Style.EXACT) {
      Set<Octets> contested =
          places.contested(stored).stream()
              .map(key -> key.dropFirst(length))
              .collect(Collectors.toSet());
      return ExactExport.write(keys, contested, syntax);
    }
    places.overlaps(stored).stream()
        .limit(OVERLAPS_MAX)
        .forEach(
            one ->
                warnings.add(
                    "warning: %s and %s both set %s, and this file does not record that the former wins; --style exact does"
                        .formatted(one.winner(), one.loser(), one.property())));
    return flat(keys);
  }

  private String application(SortedMap<Octets, StoredValue> stored) {
    Application application = model(stored);
    Optional<Dialect> dialect = known.or(application::signs);
    boolean spring = dialect.equals(Optional.of(Dialect.SPRING));
    if (spring && syntax != Syntax.JSON) {
      if (known.isEmpty()) {
        warnings.add(
            "written for Spring Boot, whose properties it has (--dialect smallrye overrides that)");
      }
      return new SpringExport(application.readAs(Dialect.SPRING, true)).write(syntax, warnings);
    }
    SortedMap<String, String> properties = LayerProperties.of(application, warnings);
    if (spring) {
      warnings.add(
          "warning: Spring Boot reads no JSON files, so this one follows SmallRye Config; use --format yaml");
    } else if (dialect.isEmpty() && syntax != Syntax.JSON && differsForSpring(properties)) {
      warnings.add(
          "written for SmallRye Config, and Spring Boot would read it differently; "
              + DialectSigns.REMEDY);
    }
    return syntax == Syntax.PROPERTIES
        ? Writers.properties(properties)
        : NestedProperties.write(properties, syntax);
  }

  /**
   * Returns whether Spring would read the exported file differently from SmallRye Config. The
   * causes are {@code %profile} prefixes, backslashes in a comma-separated list, and a name that
   * has both a value and nested properties.
   */
  private boolean differsForSpring(SortedMap<String, String> properties) {
    return properties.keySet().stream()
        .anyMatch(
            name ->
                ProfileNames.isMarked(name)
                    || (syntax == Syntax.PROPERTIES
                        ? properties.containsKey(name + "[0]")
                            && properties.get(name).contains("\\")
                        : !properties.subMap(name + ".", name + "/").isEmpty()));
  }

  /**
   * Returns whether two sets of stored keys give an application the same properties under each
   * profile.
   *
   * @throws IllegalArgumentException if a property depends on a combination of profiles
   */
  public boolean givesSame(
      SortedMap<Octets, StoredValue> one, SortedMap<Octets, StoredValue> other) {
    Dialect dialect = known.orElse(Dialect.SMALLRYE);
    return LayerProperties.of(model(one).readAs(dialect, true), warnings)
        .equals(LayerProperties.of(model(other).readAs(dialect, true), warnings));
  }

  /**
   * Returns an {@code Application} for the given keys, which computes the properties that they set.
   * {@code Application} needs a non-empty key prefix. When the whole store is exported, the prefix
   * is empty, so {@code /} is used instead and put before each key.
   */
  private Application model(SortedMap<Octets, StoredValue> stored) {
    Octets front = Octets.utf8(folder.isEmpty() ? "/" : "");
    SortedMap<Octets, StoredValue> keys = new TreeMap<>();
    stored.forEach((key, value) -> keys.put(front.concat(key), value));
    return new Application(ApplicationKeys.of(front + folder), keys);
  }

  /** Returns the warnings about the file that was written. */
  public List<String> notes() {
    return warnings.lines();
  }

  private String flat(SortedMap<Octets, StoredValue> keys) {
    SortedMap<String, String> texts = new TreeMap<>();
    SortedMap<String, Object> values = new TreeMap<>();
    SortedMap<String, String> types = new TreeMap<>();
    keys.forEach(
        (key, stored) -> {
          String name =
              key.text()
                  .orElseThrow(() -> unfit("the name of the key " + folder + key + " is not text"));
          Optional<String> text = stored.value().text();
          if (text.isEmpty() && syntax != Syntax.YAML) {
            throw unfit("the value of " + name + " is not text, which only YAML can hold");
          }
          if (text.filter(value -> TypeComments.isNeeded(name, value, stored)).isPresent()) {
            if (syntax == Syntax.JSON && stored.isLiteral()) {
              throw unfit("the value of " + name + " is literal, which flat JSON cannot record");
            }
            if (syntax == Syntax.JSON && TypeComments.isDocumentByType(name, stored)) {
              throw unfit(
                  name + " is a document by its content type, which flat JSON cannot record");
            }
            types.put(name, stored.contentType().orElseThrow());
          }
          text.ifPresent(value -> texts.put(name, value));
          values.put(name, text.isPresent() ? text.get() : stored.value().toByteArray());
        });
    return (syntax == Syntax.JSON ? "" : TypeComments.write(types))
        + (syntax == Syntax.PROPERTIES ? Writers.properties(texts) : Writers.tree(values, syntax));
  }

  static IllegalArgumentException unreadable(Octets key, String problem) {
    return unfit("applications cannot read " + key + ": " + problem);
  }

  static IllegalArgumentException unfit(String problem) {
    return new IllegalArgumentException(problem + "; --style exact exports every key");
  }
}
