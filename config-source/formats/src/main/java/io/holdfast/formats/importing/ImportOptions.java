package io.holdfast.formats.importing;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.layers.Layers;
import io.holdfast.formats.layers.ProfileLayers;
import io.holdfast.formats.parse.ProfileExpression;
import io.holdfast.formats.text.Remedy;
import java.nio.charset.Charset;
import java.nio.charset.IllegalCharsetNameException;
import java.nio.charset.UnsupportedCharsetException;
import java.util.Locale;
import java.util.Optional;

/** How a file is read and imported. Each setter takes null for its default. */
public final class ImportOptions {
  /** The format of a file. By default, it is detected from the file's name and content. */
  public enum Format {
    YAML,
    JSON,
    PROPERTIES,
    ENV,
    CONSUL,
    CONFIGMAP;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * How an import interprets the names in a file: as store keys, or as an application's property
   * names. By default, this is inferred from the file's structure.
   */
  public enum Names {
    /**
     * Each name becomes a store key as it is written, without the rules for property names. Nested
     * names are joined by slashes: {@code host} under {@code db} gives {@code db/host}.
     */
    KEYS,
    /** Property names, as an application reads them from the file. */
    PROPERTIES;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final String fileName;
  private Optional<Format> format = Optional.empty();
  private Optional<Names> names = Optional.empty();
  private Optional<Charset> encoding = Optional.empty();
  private Optional<String> profile = Optional.empty();
  private Optional<String> layer = Optional.empty();
  private Optional<String> configMap = Optional.empty();
  private Optional<String> stripPrefix = Optional.empty();
  private Optional<String> root = Optional.empty();
  private Optional<Dialect> dialect = Optional.empty();
  private Remedy.Wording wording = Remedy.FLAGS;
  private boolean asWritten;
  private boolean storedSpellings;
  private boolean literal;
  private boolean allProperties;
  private boolean document;
  private boolean inlineProfiles;
  private boolean replace;
  private boolean replaceProfiles;

  /**
   * Creates the default options for a file with this name or path. Pass an empty string if the
   * content has no file name.
   */
  public ImportOptions(String file) {
    fileName = file.substring(Math.max(file.lastIndexOf('/'), file.lastIndexOf('\\')) + 1);
  }

  String fileName() {
    return fileName;
  }

  /**
   * Sets how error messages and warnings refer to these options, for example as command-line flags.
   * The value must not be null.
   */
  public ImportOptions withWording(Remedy.Wording value) {
    wording = value;
    return this;
  }

  public Remedy.Wording wording() {
    return wording;
  }

  /**
   * Sets whether to skip the {@link CheckoutContent} checks, which reject ciphertext, templates and
   * merge conflicts.
   */
  public ImportOptions withAsWritten(boolean value) {
    asWritten = value;
    return this;
  }

  boolean asWritten() {
    return asWritten;
  }

  public ImportOptions withFormat(Format value) {
    format = Optional.ofNullable(value);
    return this;
  }

  Optional<Format> format() {
    return format;
  }

  public ImportOptions withNames(Names value) {
    names = Optional.ofNullable(value);
    return this;
  }

  Optional<Names> names() {
    return names;
  }

  /** Sets whether the file is read by the rules of Spring Boot or of SmallRye Config. */
  public ImportOptions withDialect(Dialect value) {
    dialect = Optional.ofNullable(value);
    return this;
  }

  Optional<Dialect> dialect() {
    return dialect;
  }

  boolean hasNames(Names value) {
    return names.equals(Optional.of(value));
  }

  /**
   * Sets the file's encoding, by any name that Java knows.
   *
   * @throws IllegalArgumentException if there is no such encoding
   */
  public ImportOptions withEncoding(String name) {
    try {
      encoding = Optional.ofNullable(name).map(Charset::forName);
    } catch (IllegalCharsetNameException | UnsupportedCharsetException unknown) {
      throw new IllegalArgumentException(
          "unknown encoding " + name + "; examples: UTF-8, ISO-8859-1, windows-1252", unknown);
    }
    return this;
  }

  Optional<Charset> encoding() {
    return encoding;
  }

  /**
   * Sets the profile that the whole file belongs to; empty for none, whatever the file's name says.
   *
   * @throws IllegalArgumentException if it is not one profile's name
   */
  public ImportOptions withProfile(String name) {
    if (name != null && !name.isEmpty() && !ProfileExpression.isName(name)) {
      throw new IllegalArgumentException(
          "invalid profile " + name + "; give one name, such as dev");
    }
    profile = Optional.ofNullable(name);
    return this;
  }

  Optional<String> profile() {
    return profile;
  }

  /**
   * Sets the application's key prefix, such as {@code config/shop/}. The prefix that the file is
   * imported under must equal it or start with it.
   */
  public ImportOptions withLayer(String folder) {
    layer = Optional.ofNullable(folder);
    return this;
  }

  Optional<String> layer() {
    return layer;
  }

  /** Sets a key prefix under which applications are stored, in addition to {@code config/}. */
  public ImportOptions withRoot(String prefix) {
    root = Optional.ofNullable(prefix);
    return this;
  }

  /**
   * Returns the layers, which are the key prefixes that applications read their configuration from,
   * such as {@code config/shop/}. They are the prefix set with {@link #withLayer}, and the
   * application prefixes under {@code config/} or under the root set with {@link #withRoot}.
   */
  Layers layers() {
    return layer
        .map(ProfileLayers::asFolder)
        .map(Layers::only)
        .orElse(Layers.NONE)
        .or(Layers.of(root));
  }

  /**
   * Sets whether an import keeps the spelling of existing keys. The keys {@code a.b} and {@code
   * a/b} set the same property. If true, {@code a.b} in the file updates a stored {@code a/b}; if
   * false, the key {@code a.b} replaces it.
   */
  public ImportOptions withStoredSpellings(boolean value) {
    storedSpellings = value;
    return this;
  }

  /**
   * Sets whether the values are stored as literals, in which applications do not expand {@code
   * ${...}}.
   */
  public ImportOptions withLiteral(boolean value) {
    literal = value;
    return this;
  }

  /** Sets whether to keep the properties that the store cannot change, instead of omitting them. */
  public ImportOptions withAllProperties(boolean value) {
    allProperties = value;
    return this;
  }

  boolean allProperties() {
    return allProperties;
  }

  boolean literal() {
    return literal;
  }

  boolean storedSpellings() {
    return storedSpellings;
  }

  /** Sets the name of the ConfigMap to import from a file that has several. */
  public ImportOptions withConfigMap(String name) {
    configMap = Optional.ofNullable(name);
    return this;
  }

  Optional<String> configMap() {
    return configMap;
  }

  /** Sets the prefix to remove from each key of a Consul export. */
  public ImportOptions withStripPrefix(String prefix) {
    stripPrefix = Optional.ofNullable(prefix);
    return this;
  }

  Optional<String> stripPrefix() {
    return stripPrefix;
  }

  /** Sets whether the file is checked and stored whole, under one key. */
  public ImportOptions withDocument(boolean value) {
    document = value;
    return this;
  }

  boolean document() {
    return document;
  }

  /**
   * Sets whether profile-specific properties are stored as {@code %profile.name} keys under the
   * import's target prefix, instead of under each profile's own prefix, such as {@code
   * config/shop,dev/}.
   */
  public ImportOptions withInlineProfiles(boolean value) {
    inlineProfiles = value;
    return this;
  }

  boolean inlineProfiles() {
    return inlineProfiles;
  }

  /**
   * Sets whether stored keys that the file lacks are deleted.
   *
   * @param folder whether to delete them under the key prefix that the file is imported to
   * @param profiles whether to also delete them in the layers of the profiles that the file has
   *     sections for
   */
  public ImportOptions withReplace(boolean folder, boolean profiles) {
    replace = folder || profiles;
    replaceProfiles = profiles;
    return this;
  }

  boolean replace() {
    return replace;
  }

  boolean replaceProfiles() {
    return replaceProfiles;
  }
}
