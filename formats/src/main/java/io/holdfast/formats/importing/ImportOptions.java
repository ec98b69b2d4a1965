package io.holdfast.formats.importing;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.ProfileLayers;
import io.holdfast.formats.layers.Layers;
import io.holdfast.formats.parse.ProfileExpression;
import io.holdfast.formats.text.Remedy;
import java.nio.charset.Charset;
import java.nio.charset.IllegalCharsetNameException;
import java.nio.charset.UnsupportedCharsetException;
import java.util.Locale;
import java.util.Optional;

/** How a file is read and imported. Each setter takes null for its default. */
public final class ImportOptions {
  /** What a file is. Unless it is given, the file's name and content decide. */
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

  /** What the names in a file are. Unless it is given, the file's structure decides. */
  public enum Names {
    /** Keys as they are written; nested names are joined by slashes, and nothing is interpreted. */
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
  private boolean document;
  private boolean inlineProfiles;
  private boolean replace;
  private boolean replaceProfiles;

  /** For a file of this name or path; empty if it has none. */
  public ImportOptions(String file) {
    fileName = file.substring(Math.max(file.lastIndexOf('/'), file.lastIndexOf('\\')) + 1);
  }

  String fileName() {
    return fileName;
  }

  /** How the caller names these options in messages; never null. */
  public ImportOptions withWording(Remedy.Wording value) {
    wording = value;
    return this;
  }

  public Remedy.Wording wording() {
    return wording;
  }

  /** Whether to accept what {@link CheckoutContent} refuses. */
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

  /** The rules by which the application reads its files. */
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
   * The file's encoding, by any name that Java knows.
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
   * The profile that the whole file belongs to; empty for none, whatever the file's name says.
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

  /** The application's folder, if the target folder is or lies in it. */
  public ImportOptions withLayer(String folder) {
    layer = Optional.ofNullable(folder);
    return this;
  }

  Optional<String> layer() {
    return layer;
  }

  /** What the layers of applications start with, beside {@code config/}. */
  public ImportOptions withRoot(String prefix) {
    root = Optional.ofNullable(prefix);
    return this;
  }

  /** The layers that the user has named, and the default ones. */
  Layers layers() {
    return layer
        .map(ProfileLayers::asFolder)
        .map(Layers::only)
        .orElse(Layers.NONE)
        .or(Layers.of(root));
  }

  /**
   * Whether {@code a.b} in the file changes a stored {@code a/b}, instead of replacing that key.
   */
  public ImportOptions withStoredSpellings(boolean value) {
    storedSpellings = value;
    return this;
  }

  /** Whether applications get the values without expanding them. */
  public ImportOptions withLiteral(boolean value) {
    literal = value;
    return this;
  }

  boolean literal() {
    return literal;
  }

  boolean storedSpellings() {
    return storedSpellings;
  }

  /** The name of the ConfigMap to import from a file that has several. */
  public ImportOptions withConfigMap(String name) {
    configMap = Optional.ofNullable(name);
    return this;
  }

  Optional<String> configMap() {
    return configMap;
  }

  /** What to remove from the start of each key of a Consul export. */
  public ImportOptions withStripPrefix(String prefix) {
    stripPrefix = Optional.ofNullable(prefix);
    return this;
  }

  Optional<String> stripPrefix() {
    return stripPrefix;
  }

  /** Whether the file is checked and stored under one key. */
  public ImportOptions withDocument(boolean value) {
    document = value;
    return this;
  }

  boolean document() {
    return document;
  }

  /** Whether profile sections stay in the folder, as {@code %profile} keys. */
  public ImportOptions withInlineProfiles(boolean value) {
    inlineProfiles = value;
    return this;
  }

  boolean inlineProfiles() {
    return inlineProfiles;
  }

  /**
   * Whether keys that the file lacks are deleted.
   *
   * @param folder in the file's own folder
   * @param profiles also in the layers of the profiles that it has sections for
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
