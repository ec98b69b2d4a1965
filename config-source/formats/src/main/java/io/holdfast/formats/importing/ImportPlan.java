package io.holdfast.formats.importing;

import io.holdfast.formats.importing.FileKeys.Kind;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.KnownDialect;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.KeyUpdate;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.layers.Layers;
import io.holdfast.formats.layers.Overlaps;
import io.holdfast.formats.layers.ProfileLayers;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.text.Message;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Remedy;
import io.holdfast.formats.text.Remedy.Option;
import io.holdfast.formats.text.UnusableFileException;
import io.holdfast.formats.text.Warnings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes the changes that importing a file makes. The caller reads the stored keys under the
 * prefixes that {@link #folders} returns, and passes them to {@link #update}.
 */
public final class ImportPlan {
  private static final int OVERLAPS_MAX = 5;

  private final String folder;
  private final ImportOptions options;
  private final byte[] content;
  private Warnings warnings;
  private FileKeys file;
  private List<Section> sections;
  private Dialect dialect;
  private boolean dialectKnown;
  private final Set<Octets> listRemainders = new HashSet<>();
  private Map<String, SortedMap<Octets, StoredValue>> wanted;
  private Optional<String> targetProfile;
  private boolean inPlace;

  /**
   * For a file that is stored whole under one key, the names of the properties and lists that it
   * sets, by key prefix. Stored keys with these names would override the file, so the import
   * deletes them.
   */
  private final Map<String, Set<String>> superseded = new TreeMap<>();

  /**
   * Reads the whole file.
   *
   * @param folder the key prefix to import the file under, with its trailing slash; empty for the
   *     root
   * @throws IllegalArgumentException if the file is invalid or ambiguous
   */
  public ImportPlan(byte[] content, String folder, ImportOptions options) {
    this.folder = folder;
    this.options = options;
    this.content = content;
    read(options.dialect());
  }

  private void read(Optional<Dialect> known) {
    warnings = new Warnings();
    KeyFileReader reader = new KeyFileReader(options, folder, known, warnings);
    file = reader.read(content);
    dialect = reader.dialect();
    dialectKnown = reader.isDialectKnown();
    sections =
        reader.sections().isEmpty() && file.hasWholeLists()
            ? List.of(file.asSection())
            : reader.sections();
    boolean leavesOut = file.isConfiguration() && file.hasWholeLists() && !options.allProperties();
    if (leavesOut) {
      file = file.changeable();
    }
    Placement placement = new Placement(file, folder, options, dialect, warnings);
    wanted = placement.folders();
    targetProfile = placement.targetProfile();
    noteLocalProperties(reader, leavesOut);
    superseded.clear();
    if (file.kind() == Kind.CONDITIONAL) {
      String own = folders().get(0);
      Optional<ProfileLayers> layers =
          ProfileLayers.of(folder, options.layer())
              .filter(any -> own.equals(folder) && !options.inlineProfiles());
      ApplicationFile.unitsByProfile(reader.sections(), dialect)
          .forEach(
              (profile, units) -> {
                String mark =
                    profile.isEmpty() || Layer.hasProfile(own, profile)
                        ? ""
                        : ProfileNames.under(profile, "");
                units.forEach(
                    root ->
                        superseded.computeIfAbsent(own, any -> new HashSet<>()).add(mark + root));
                layers
                    .filter(any -> !profile.isEmpty())
                    .ifPresent(all -> superseded.put(all.folder(profile), units));
              });
    }
  }

  private void noteLocalProperties(KeyFileReader reader, boolean leftOut) {
    if (options.hasNames(ImportOptions.Names.KEYS)) {
      return;
    }
    boolean whole = options.document() || file.kind() == Kind.CONDITIONAL;
    boolean test =
        Layer.hasProfile(wanted.keySet().iterator().next(), LocalProperties.TEST)
            || (options.document()
                && StoredDocument.profileOf(options.fileName())
                    .equals(Optional.of(LocalProperties.TEST)));
    List<Message> notes =
        LocalProperties.notes(
            sections,
            test,
            knownDialect(),
            !whole,
            name -> leftOut && LocalProperties.cannotChange(name));
    notes.forEach(note -> warnings.add(note.text(), note.remedies().toArray(Remedy[]::new)));
    if (!notes.isEmpty()
        || (dialectKnown && !reader.sections().isEmpty() && file.kind() != Kind.FLAT_EXPORT)) {
      warnings.add(LocalProperties.advice(dialect));
    }
  }

  /**
   * Returns the key prefix of the application that the file is imported for, such as {@code
   * config/shop/}. The caller looks up that application's schema, to learn whether the file should
   * be read by Spring's or SmallRye's rules. Returns empty if an option already sets those rules,
   * or if the file holds plain keys instead of properties.
   */
  public Optional<String> schemaTarget() {
    boolean hasProperties =
        file.hasWholeLists() || file.kind() == Kind.CONDITIONAL || options.document();
    return options.dialect().isEmpty() && hasProperties
        ? Layer.baseOf(layers().prefixOf(folder).orElse(folder))
        : Optional.empty();
  }

  /**
   * Chooses whether to read the file by Spring's or SmallRye's rules (the dialect), given what the
   * store knows about the target application. A dialect that the application has declared always
   * applies. One that the store only presumes applies if the file itself suggests none.
   *
   * @return empty if neither applies
   */
  public Optional<Dialect> dialectFrom(KnownDialect known) {
    return dialectKnown ? known.published() : known.effective();
  }

  /**
   * Parses the imported file again by the given framework's rules, Spring's or SmallRye's. Pass the
   * result of {@link #dialectFrom}, and do so before computing the changes.
   *
   * @throws IllegalArgumentException if the file is invalid in that dialect
   */
  public void followSchema(Dialect published) {
    read(Optional.of(published));
    if (file.keys().isEmpty()) {
      throw new IllegalArgumentException("the file gives this application no properties");
    }
    if (published == Dialect.SPRING) {
      warnings.add("read by Spring's rules, as the store knows the application to use Spring Boot");
    }
  }

  /** Returns which framework's rules the file is read by: Spring Boot's or SmallRye Config's. */
  public Dialect dialect() {
    return dialect;
  }

  /** Returns the dialect if an option, the store or the file's content has decided it. */
  public Optional<Dialect> knownDialect() {
    return Optional.of(dialect).filter(any -> dialectKnown);
  }

  /**
   * Returns the message that Spring Boot reads the file differently, if the file goes to a layer
   * and its dialect is not known.
   */
  public Optional<Message> ambiguity() {
    return warnings.messages().stream()
        .filter(any -> !dialectKnown && layers().prefixOf(folder).isPresent())
        .filter(one -> one.remedies().stream().anyMatch(how -> how.option() == Option.DIALECT))
        .findFirst();
  }

  /**
   * Returns whether the files beside this one matter: it is an application's configuration file,
   * and no option says which profile it belongs to.
   */
  public boolean dependsOnOtherFiles() {
    return (file.isConfiguration() || options.document())
        && options.profile().isEmpty()
        && Syntax.ofName(options.fileName()).isPresent()
        && !folder.isEmpty();
  }

  /** Returns the locations in the file's {@code spring.config.import}. */
  public List<FileImport> imports() {
    return sections.stream().flatMap(section -> FileImport.in(section).stream()).toList();
  }

  /** Returns the first property that both files set, under any profiles. */
  public Optional<String> propertySharedWith(ImportPlan other) {
    Set<String> units = other.names().map(dialect::unit).collect(Collectors.toSet());
    return names().filter(name -> units.contains(dialect.unit(name))).findFirst();
  }

  private Stream<String> names() {
    return sections.stream()
        .flatMap(section -> section.entries().keySet().stream())
        .filter(name -> !Section.isActivation(name) && !LocalProperties.cannotChange(name))
        .map(ProfileNames::plain);
  }

  public FileKeys file() {
    return file;
  }

  /** Returns the key prefixes that the import writes under, each with its trailing slash. */
  public List<String> folders() {
    return Stream.concat(wanted.keySet().stream(), superseded.keySet().stream())
        .distinct()
        .toList();
  }

  /**
   * Returns whether the import writes keys under a profile's prefix, such as {@code
   * config/shop,dev/}, which is outside the prefix that the file is imported to.
   */
  public boolean usesLayers() {
    return !wanted.keySet().equals(Set.of(folder));
  }

  /**
   * Stores the file's profile-specific properties as {@code %profile.name} keys under the import's
   * target prefix, instead of under each profile's own prefix, such as {@code config/shop,dev/}.
   *
   * @return false if there are none, or if the whole file or the target belongs to a profile
   */
  public boolean inlineProfiles(String reason) {
    if (superseded.keySet().retainAll(wanted.keySet())) {
      warnings.add("keys in the layers of its profiles stay and win over it, since " + reason);
      return true;
    }
    if (wanted.size() == 1 || targetProfile.isPresent()) {
      return false;
    }
    wanted = Map.of(folder, file.keys());
    warnings.add("profile sections stay in " + folder + " as %profile keys, since " + reason);
    return true;
  }

  /**
   * Prevents the import from bypassing encryption at rest. If the target prefix, such as {@code
   * config/shop/}, is encrypted but a profile's prefix, such as {@code config/shop,dev/}, is not,
   * the profile's values stay under the target prefix as {@code %profile.name} keys.
   *
   * @param encrypted tests whether a key's value is encrypted; empty if the user may not read the
   *     encryption rules
   * @throws IllegalArgumentException if the whole file would go to a profile's unencrypted prefix
   */
  public void keepEncrypted(Optional<Predicate<Octets>> encrypted) {
    if (encrypted.isEmpty()) {
      warnings.add(
          "if " + folder + " is encrypted at rest, its profiles need a rule of their own",
          wanted.size() == 1 || targetProfile.isPresent()
              ? new Remedy[0]
              : new Remedy[] {Option.INLINE_PROFILES.to("keep sections in it")});
      return;
    }
    for (String layer : folders()) {
      boolean exposed =
          wanted.getOrDefault(layer, new TreeMap<>()).keySet().stream()
              .anyMatch(
                  key ->
                      encrypted.get().test(Octets.utf8(folder).concat(key))
                          && !encrypted.get().test(Octets.utf8(layer).concat(key)));
      String reason = folder + " is encrypted at rest and " + layer + " is not";
      if (exposed && !inlineProfiles(reason)) {
        throw new IllegalArgumentException(
            reason + "; first run: holdfast encryption add " + layer);
      }
    }
  }

  /**
   * Returns whether {@link #update} deletes this key, even if it has a lease, because the file
   * replaces the list that it belongs to.
   */
  public boolean isListRemainder(Octets key) {
    return listRemainders.contains(key);
  }

  /**
   * Returns the key prefixes that applications are known to read their configuration from. Under
   * such a prefix, a stored key may set the same property as an imported key with another name, as
   * {@code a/b} and {@code a.b} do.
   */
  public Layers layers() {
    return options.layers();
  }

  /**
   * Returns the import's changes for a single transaction: each full key with its new value, or
   * with an empty {@code Optional} to delete it.
   *
   * @throws IllegalArgumentException if two keys set the same property, and the one that should win
   *     must be written later than the other, which a single transaction cannot do
   */
  public SortedMap<Octets, Optional<StoredValue>> changes(SortedMap<Octets, StoredValue> stored) {
    KeyUpdate update = update(stored);
    if (!update.conflicts().isEmpty()) {
      throw new UnusableFileException(
          "one revision cannot keep the order of the keys: "
              + update.describeConflicts()
              + ". Set each property in only one of them",
          Option.IN_STEPS.to("write several revisions"));
    }
    update.notes().forEach(warnings::add);
    return update.changes();
  }

  /**
   * Computes the writes that import the file, so that applications get the properties that it sets.
   *
   * @param stored the keys that are in the store now, by full name. It must include those under the
   *     prefixes that the import writes to ({@link #folders}). If possible, it also includes the
   *     other keys of the {@link #layers} that contain these prefixes
   */
  public KeyUpdate update(SortedMap<Octets, StoredValue> stored) {
    inPlace = (wanted.size() > 1 || targetProfile.isPresent()) && isStoredAsWritten(stored);
    Map<Octets, StoredValue> kept = new HashMap<>(stored);
    Map<Octets, StoredValue> source = new HashMap<>();
    Set<Octets> hiding = hidingKeys(stored);
    targetProfile
        .filter(any -> !inPlace)
        .ifPresent(profile -> hiding.addAll(inlineKeys(stored, profile)));
    hiding.forEach(kept::remove);
    Layers layers = options.layers();
    boolean replace = options.replace();
    for (var target : (inPlace ? Map.of(folder, file.keys()) : wanted).entrySet()) {
      Octets prefix = Octets.utf8(target.getKey());
      SortedMap<Octets, StoredValue> present = new TreeMap<>();
      stored.tailMap(prefix).entrySet().stream()
          .takeWhile(key -> key.getKey().startsWith(prefix))
          .filter(key -> !hiding.contains(key.getKey()))
          .forEach(key -> present.put(key.getKey().dropFirst(prefix.length()), key.getValue()));
      SortedMap<Octets, StoredValue> given =
          options.storedSpellings()
              ? FolderKeys.inStoredSpellings(target.getValue(), present)
              : target.getValue();
      FolderKeys own =
          new FolderKeys(
              file,
              options.literal() ? FolderKeys.asLiterals(given) : given,
              present,
              replace,
              dialect,
              warnings);
      own.keys().forEach((name, value) -> source.put(prefix.concat(name), value));
      own.listRemainders().forEach(name -> listRemainders.add(prefix.concat(name)));
      if (replace) {
        present.forEach(
            (name, held) -> {
              // A replacing import deletes the stored keys that the file lacks. The exception, for
              // a configuration file, is a key without a value whose name is just the prefix, such
              // as config/shop/. The web console creates such a key to show a folder.
              if (!file.hasWholeLists() || name.length() + held.value().length() > 0) {
                kept.remove(prefix.concat(name));
              }
            });
      } else if (options.replace() && own.others().findAny().isPresent()) {
        warnings.add(
            target.getKey() + " keeps keys that the file lacks",
            Option.REPLACE_PROFILES.to("delete them"));
      } else if (options.document() || file.kind() == Kind.CONDITIONAL) {
        own.checkDocument();
      }
      if (givesProperties(own.keys())) {
        layers = layers.or(Layers.only(target.getKey()));
      }
      replace = options.replaceProfiles();
    }
    listRemainders.forEach(kept::remove);
    Map<Octets, StoredValue> promised = KeyUpdate.merged(kept, source, layers);
    if (!file.hasWholeLists()) {
      kept.forEach(promised::putIfAbsent);
    }
    if (file.isOrdered()) {
      KeyUpdate.warningIfLayer(stored, promised, layers, folder).ifPresent(warnings::add);
    } else {
      warnOfTies(source, layers.or(Layers.only(folder)));
    }
    return KeyUpdate.replacing(stored, promised, layers);
  }

  /**
   * Returns the stored keys that would override properties of a file that is stored whole under one
   * key.
   */
  private Set<Octets> hidingKeys(Map<Octets, StoredValue> stored) {
    Set<Octets> hiding = new HashSet<>();
    superseded.forEach(
        (layer, units) -> {
          Octets prefix = Octets.utf8(layer);
          stored.keySet().stream()
              .filter(key -> key.startsWith(prefix))
              .filter(
                  key ->
                      options.replaceProfiles()
                          || key.dropFirst(prefix.length())
                              .text()
                              .flatMap(PropertyName::of)
                              .filter(name -> dialect.isIn(units, name))
                              .isPresent())
              .forEach(hiding::add);
        });
    return hiding;
  }

  /**
   * Returns the keys such as {@code %prod.port} in the target, the layer of that profile, which
   * would override a property of the file.
   */
  private List<Octets> inlineKeys(Map<Octets, StoredValue> stored, String profile) {
    Octets prefix = Octets.utf8(folder);
    Set<String> units =
        wanted.get(folder).keySet().stream()
            .flatMap(key -> key.text().flatMap(PropertyName::of).stream())
            .map(dialect::unit)
            .collect(Collectors.toSet());
    Predicate<String> overrides =
        name ->
            ProfileNames.at(name, 0)
                .filter(mark -> mark.profiles().contains(profile))
                .filter(mark -> dialect.isIn(units, name.substring(mark.end())))
                .isPresent();
    return stored.keySet().stream()
        .filter(key -> key.startsWith(prefix))
        .filter(
            key ->
                key.dropFirst(prefix.length())
                    .text()
                    .flatMap(PropertyName::of)
                    .filter(overrides)
                    .isPresent())
        .toList();
  }

  /**
   * Returns whether the imported file holds an application's properties rather than plain data. If
   * so, the target prefix is treated as one that applications read their configuration from. A file
   * with two keys for one property, such as {@code a.b} and {@code a/b}, counts as plain data.
   */
  private boolean givesProperties(Map<Octets, StoredValue> keys) {
    return options.document()
        || file.kind() == Kind.CONDITIONAL
        || (file.hasWholeLists()
            && Overlaps.rivals(keys, Dialect.SMALLRYE).stream()
                .allMatch(Overlaps.Rivals::inDocuments));
  }

  private void warnOfTies(Map<Octets, StoredValue> source, Layers layers) {
    layers.overlaps(source).stream()
        .filter(one -> source.get(one.loser()).modRevision() == FolderKeys.NEWEST)
        .limit(OVERLAPS_MAX)
        .forEach(
            one ->
                warnings.add(
                    "warning: %s and %s both set %s, and the file does not record which wins; applications get the former. Remove one, or import an exact export"
                        .formatted(one.winner(), one.loser(), one.property())));
  }

  /**
   * Returns whether the imported file is flat (has no nesting), and each of its entries is already
   * stored under the target prefix with the same name and value. That includes entries such as
   * {@code %dev.port}. This happens when keys are exported and then imported to the same place.
   */
  private boolean isStoredAsWritten(SortedMap<Octets, StoredValue> stored) {
    Octets prefix = Octets.utf8(folder);
    return file.kind() == Kind.FLAT
        && file.keys().entrySet().stream()
            .allMatch(
                key -> {
                  StoredValue present = stored.get(prefix.concat(key.getKey()));
                  return present != null && present.value().equals(key.getValue().value());
                });
  }

  /**
   * Returns the messages for the user: the recognized format, where profiles go, and all warnings
   * so far. None quotes a value.
   */
  public List<Message> messages() {
    List<Message> notes = new ArrayList<>(List.of(file.description().after("read as ")));
    if (wanted.size() > 1 && !inPlace) {
      notes.add(
          new Message(
              "profile sections go to "
                  + String.join(" and ", folders().subList(1, wanted.size()))));
    }
    notes.addAll(warnings.messages());
    return notes;
  }

  /**
   * Returns the {@link #messages} as text, with options named as {@link ImportOptions#wording}
   * specifies.
   */
  public List<String> notes() {
    return messages().stream().map(one -> one.worded(options.wording())).toList();
  }
}
