package io.holdfast.formats.keys;

import io.holdfast.formats.keys.ProfileNames.Prefix;
import io.holdfast.formats.keys.StoredClaim.Rank;
import io.holdfast.formats.keys.StoredProperty.Visibility;
import io.holdfast.formats.parse.Entry;
import io.holdfast.formats.parse.ProfileExpression;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Warnings;
import io.holdfast.formats.text.WorkMeter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reads the properties that one stored key sets: its own value and, if that value is a whole
 * configuration file (a document), the file's entries. The file is parsed at most once. Not
 * thread-safe.
 */
public final class StoredKey {
  /**
   * The property values that were read from one key.
   *
   * @param problem why the key is unusable; never quotes its value
   * @param lostDocument whether the key is an unusable document, and has no former entries to keep
   */
  public record Reading(List<StoredClaim> claims, Optional<String> problem, boolean lostDocument) {
    public static Reading of(List<StoredClaim> claims) {
      return new Reading(claims, Optional.empty(), false);
    }

    static Reading rejected(List<StoredClaim> kept, String problem) {
      return new Reading(kept, Optional.of(problem), false);
    }

    static Reading rejectedDocument(List<StoredClaim> kept, String problem) {
      boolean lost = kept.stream().noneMatch(claim -> claim.rank().inDocument());
      return new Reading(kept, Optional.of(problem), lost);
    }
  }

  /**
   * The active profiles, highest priority first.
   *
   * @param documents the profiles that select stored files, such as {@code application-prod.yaml},
   *     and the YAML documents in a file
   * @param names the profiles that select names such as {@code %prod.greeting}
   */
  public record Profiles(List<String> documents, List<String> names) {
    public static final Profiles NONE = of(List.of());

    public static Profiles of(List<String> active) {
      return new Profiles(active, active);
    }
  }

  private final Octets key;
  private final Optional<String> path;
  private final StoredValue stored;
  private final Optional<StoredDocument> document;
  private final Dialect dialect;
  private boolean parsed;
  private Optional<List<Section>> sections = Optional.empty();

  /**
   * Creates a reader for a key and its value, by SmallRye's rules.
   *
   * @param layerLength the length in bytes of the key's layer prefix, such as {@code config/shop/}
   * @param documents whether a value that is a whole file, such as {@code application.yaml}, is
   *     expanded into properties
   */
  public StoredKey(Octets key, int layerLength, StoredValue stored, boolean documents) {
    this(key, layerLength, stored, documents, Dialect.SMALLRYE);
  }

  /**
   * Creates a reader for the properties that a key and its value set.
   *
   * @param layerLength the length in bytes of the key's layer prefix, such as {@code config/shop/}
   * @param documents whether a value that is a whole file, such as {@code application.yaml}, is
   *     expanded into properties
   * @param dialect whether Spring's or SmallRye's rules apply
   */
  public StoredKey(
      Octets key, int layerLength, StoredValue stored, boolean documents, Dialect dialect) {
    this.dialect = dialect;
    this.key = key;
    this.path = key.dropFirst(layerLength).text();
    this.stored = stored;
    this.document =
        documents && path.isPresent()
            ? StoredDocument.of(path.get(), stored.contentType())
            : Optional.empty();
  }

  /**
   * Returns whether an application would read this value unchanged if it were stored under this
   * path without a content type. It would not if, for example, the value were parsed as a file.
   */
  public static boolean keepsValue(String path, String value) {
    Octets bytes = Octets.utf8(value);
    Reading reading =
        new StoredKey(Octets.utf8(path), 0, StoredValue.of(bytes, Optional.empty()), true).read();
    return reading.claims().stream()
        .findFirst()
        .map(StoredClaim::property)
        .filter(property -> property.isListed() && property.value().equals(value))
        .isPresent();
  }

  public Octets key() {
    return key;
  }

  public Optional<StoredDocument> document() {
    return document;
  }

  /**
   * Returns the parsed sections (YAML documents) of the file that this key holds; none if it holds
   * a plain value.
   *
   * @throws InvalidFileException if the document is invalid
   */
  public List<Section> sections() {
    if (!parsed && document.isPresent()) {
      sections =
          document.get().parse(document.get().text(stored.value()).text(), new Warnings(), dialect);
    }
    parsed = true;
    return sections.orElse(List.of());
  }

  /**
   * Returns why a readable value is refused in a new write; see {@link StoredDocument#checkNew}.
   */
  public Optional<String> problemAsNew() {
    try {
      document
          .filter(one -> one.syntax() == Syntax.JSON)
          .ifPresent(one -> one.checkNew(one.text(stored.value()).text()));
      return Optional.empty();
    } catch (InvalidFileException invalid) {
      return Optional.of(problemOf(invalid));
    }
  }

  private String problemOf(InvalidFileException invalid) {
    return "invalid " + document.get().syntax().label() + " document: " + invalid.getMessage();
  }

  /**
   * Returns the parsed sections (YAML documents) of the configuration file that this key holds.
   * Unlike {@link #sections}, it returns an empty list instead of throwing if the file is invalid.
   */
  public List<Section> validSections() {
    try {
      return sections();
    } catch (InvalidFileException givesNoProperties) {
      return List.of();
    }
  }

  /**
   * Returns the entries of the configuration file that this key holds, from all its YAML documents,
   * each under its full property name. An invalid file has no entries.
   */
  public Stream<Entry> entries() {
    return validSections().stream()
        .flatMap(one -> one.entries().values().stream())
        .flatMap(entry -> document.orElseThrow().name(entry.name()).map(entry::named).stream());
  }

  /** Returns the name of the property that the key's own value sets. */
  public Optional<String> name() {
    return path.flatMap(PropertyName::of)
        .map(name -> dialect == Dialect.SPRING ? SpringNames.unquoted(name) : name);
  }

  /** Returns the properties that the key gives when no profile is active. */
  public Reading read() {
    return read(0, Profiles.NONE, List::of);
  }

  /**
   * Returns the properties that the key gives an application.
   *
   * @param layer the rank of the key's layer; a smaller one wins
   * @param former the values last read from this key, which stay in effect if it is now unreadable
   */
  public Reading read(int layer, Profiles profiles, Supplier<List<StoredClaim>> former) {
    if (path.isEmpty()) {
      return Reading.rejected(List.of(), "its name is not UTF-8");
    }
    Optional<String> name = PropertyName.of(path.get());
    if (name.isEmpty()) {
      return stored.value().length() == 0
          ? Reading.of(List.of())
          : Reading.rejected(
              List.of(),
              "it ends with a slash, which marks a folder; store the value under a key without it");
    }
    Optional<String> value = text();
    if (value.isEmpty()) {
      String problem = "its value is not valid UTF-8; store it again as UTF-8";
      return document
              .filter(one -> one.profile().map(profiles.documents()::contains).orElse(true))
              .isPresent()
          ? Reading.rejectedDocument(former.get(), problem)
          : Reading.rejected(former.get(), problem);
    }
    Claims claims = new Claims(profiles.names(), dialect == Dialect.SPRING);
    Rank rank = Rank.ofKey(layer);
    StoredProperty property = property(value.get());
    int fileProfile =
        document
            .flatMap(StoredDocument::profile)
            .map(profiles.documents()::indexOf)
            .orElse(StoredClaim.NO_PROFILE);
    try {
      if (fileProfile < 0 || hasSections()) {
        claims.add(rank, name.get(), property.with(Visibility.UNLISTED));
        if (fileProfile >= 0) {
          addEntries(claims, layer, fileProfile, profiles.documents(), property.key());
        }
      } else {
        claims.add(rank, name.get(), property);
        SpecifiedNames.of(path.get())
            .filter(slashed -> !claims.spring)
            .ifPresent(slashed -> claims.add(rank, slashed, property));
      }
    } catch (InvalidFileException invalid) {
      claims.add(rank, name.get(), property.with(Visibility.UNLISTED));
      String whole = claims.all.get(0).name();
      former.get().stream()
          .filter(claim -> claim.rank().inDocument() && !claim.name().equals(whole))
          .forEach(claims.all::add);
      return Reading.rejectedDocument(claims.all, problemOf(invalid));
    }
    return Reading.of(claims.all);
  }

  private StoredProperty property(String text) {
    return stored.isLiteral()
        ? new StoredProperty(Literals.escape(text, dialect), key.toString(), stored.modRevision())
            .asLiteral(text)
        : new StoredProperty(text, key.toString(), stored.modRevision());
  }

  /**
   * Returns whether the key holds a whole configuration file, and not a plain value under a name
   * that only looks like a file name.
   */
  public boolean hasSections() {
    return !sections().isEmpty() || sections.isPresent();
  }

  private Optional<String> text() {
    if (document.isEmpty()) {
      return stored.plainText();
    }
    try {
      return Optional.of(StoredText.withoutLineEnd(document.get().text(stored.value()).text()));
    } catch (InvalidFileException notText) {
      return Optional.empty();
    }
  }

  private void addEntries(
      Claims claims, int layer, int fileProfile, List<String> profiles, String keyText) {
    int after = sections().size();
    for (Section section : sections()) {
      after--;
      if (section.condition().filter(one -> !ProfileExpression.matches(one, profiles)).isEmpty()) {
        Rank rank = new Rank(layer, true, fileProfile, StoredClaim.NO_PROFILE, after);
        for (Entry entry : section.entries().values()) {
          StoredProperty property =
              new StoredProperty(entry.value().toString(), keyText, stored.modRevision());
          document
              .filter(one -> !claims.spring || !Section.isActivation(entry.name()))
              .flatMap(one -> one.name(entry.name()))
              .ifPresent(name -> claims.add(rank, name, property));
        }
      }
    }
  }

  /**
   * Collects the property values of one key, with the prefixes of active profiles, such as {@code
   * %prod.}, removed from their names.
   */
  private static final class Claims {
    /**
     * The estimated heap size of one {@link StoredClaim}, including its entries in the maps that
     * pick each property's winning value.
     */
    private static final long CLAIM_BYTES = 250;

    private final List<StoredClaim> all = new ArrayList<>(1);
    private final List<String> active;

    private final boolean spring;

    Claims(List<String> active, boolean spring) {
      this.spring = spring;
      this.active = active;
    }

    /**
     * Adds a property value, after removing the prefixes of active profiles from its name: if
     * {@code prod} is active, {@code %prod.port} is added as {@code port}. The framework sees all
     * layers as one config source, in which {@code %prod.port} always overrides {@code port}. If
     * the prefix were kept, a low-priority layer could therefore override a high-priority one.
     *
     * @param written the property's name as it is stored, with any profile prefixes
     */
    void add(Rank rank, String written, StoredProperty property) {
      String name = spring ? SpringNames.unquoted(written) : written;
      WorkMeter.hold(CLAIM_BYTES + name.length() + property.value().length());
      String plain = name;
      Rank effective = rank;
      for (Optional<Prefix> prefix = ProfileNames.at(plain, 0);
          prefix.isPresent();
          prefix = ProfileNames.at(plain, 0)) {
        WorkMeter.spend(plain.length());
        OptionalInt profile = profileRank(prefix.get().profiles());
        if (profile.isEmpty()) {
          break;
        }
        effective = effective.withProfile(profile.getAsInt());
        plain = plain.substring(prefix.get().end());
      }
      // For Spring, leave two kinds of name out of the list of property names. One is a name with
      // an inactive profile's prefix, because Spring would bind %dev.name as dev.name. The other is
      // an activation property such as spring.config.activate.on-profile, which Spring rejects in
      // an imported source.
      boolean hidden = spring && (ProfileNames.length(plain) > 0 || Section.isActivation(plain));
      all.add(
          new StoredClaim(
              effective, plain, hidden ? property.with(Visibility.UNLISTED) : property));
      if (plain.length() < name.length()) {
        all.add(new StoredClaim(rank, name, property.with(Visibility.EVENTS_ONLY)));
      }
    }

    /**
     * Ranks the profiles of a prefix such as {@code %dev,test.} as SmallRye Config does; a smaller
     * rank wins. The highest-priority active profile decides, and on a tie the prefix with fewer
     * profiles wins. The result is empty if none of them is active.
     */
    private OptionalInt profileRank(List<String> named) {
      return named.stream()
          .mapToInt(active::indexOf)
          .filter(index -> index >= 0)
          .map(index -> (index << Short.SIZE) + Math.min(named.size(), Short.MAX_VALUE))
          .min();
    }
  }
}
