package io.holdfast.server.cli.gitops;

import io.holdfast.driver.Bytes;
import io.holdfast.formats.exporting.Export;
import io.holdfast.formats.exporting.Writers;
import io.holdfast.formats.importing.ApplicationFile;
import io.holdfast.formats.importing.ApplicationFiles;
import io.holdfast.formats.importing.ApplicationFiles.Setting;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.Literals;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.keys.SpecifiedNames;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.KeyUpdate;
import io.holdfast.formats.layers.Layers;
import io.holdfast.formats.parse.ProfileExpression;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.content.Change;
import io.holdfast.server.cli.content.Changes;
import io.holdfast.server.cli.gitops.Unmanaged.Property;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes the writes that make an application's stored properties match its files. A property that
 * is already stored keeps its key. Layers are identified by their profile, which is empty for the
 * base layer.
 */
final class ApplicationUpdate {
  private final StoredApplication stored;
  private final FolderOptions options;
  private final Unmanaged unmanaged;
  private final boolean prune;
  private final BiPredicate<String, Long> appliedEarlier;
  private final Dialect dialect;
  private final Predicate<String> encrypted;
  private final SortedMap<String, Map<String, Setting>> settings = new TreeMap<>();

  /**
   * For each profile, the properties and lists whose stored keys must be deleted from that
   * profile's layer. The files now set them in another layer or in a document, and the old keys
   * would override that value.
   */
  private final Map<String, Set<String>> superseded = new HashMap<>();

  private final SortedMap<String, Map<Octets, StoredValue>> wanted = new TreeMap<>();
  private final List<Change> writes = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();
  private boolean changesAValue;
  private boolean leavesEntries;

  /**
   * Compares the files with the selected layers. Throws a {@link CommandFailure} if the differences
   * cannot be written safely in one revision.
   *
   * @param appliedEarlier whether this folder wrote to a profile's layer at a revision. Such a key
   *     is deleted if the files lack it, even without {@code prune}
   * @param encrypted whether the value of a key is encrypted at rest
   */
  ApplicationUpdate(
      ApplicationFiles files,
      StoredApplication all,
      FolderOptions options,
      Unmanaged unmanaged,
      boolean prune,
      BiPredicate<String, Long> appliedEarlier,
      Predicate<String> encrypted) {
    this.stored = unmanaged.rules().isEmpty() ? all : all.without(unmanaged::has);
    this.unmanaged = unmanaged;
    this.options = options;
    this.prune = prune;
    this.appliedEarlier = appliedEarlier;
    this.dialect = files.dialect();
    this.encrypted = encrypted;
    stored.layers().keySet().forEach(this::settings);
    files
        .layers()
        .forEach(
            (profile, layer) -> {
              if (options.hasProfile(profile)) {
                addSettings(profile, layer);
                keepOrder(profile, files);
              }
            });
    if (options.hasProfile("")) {
      settings.keySet().stream().filter(ProfileExpression::isName).toList().forEach(this::inline);
    }
    files.documents().values().forEach(this::addDocument);
    settings.forEach(this::compare);
    if (!writes.isEmpty() && keepsAllProperties()) {
      writes.clear();
    }
    if (prune && files.layers().isEmpty() && unmanaged.excluded().isEmpty()) {
      // The application is being deleted, so also delete the keys that set no property and only
      // mark a layer as existing.
      stored.layers().values().forEach(this::deleteMarks);
      writes.sort(Comparator.comparing(this::profileOf).thenComparing(Change::key));
    }
    writes.stream().filter(Comparison.DELETES.negate()).forEach(this::checkEncryption);
  }

  private void addSettings(String profile, Map<String, Setting> ofFiles) {
    Map<String, Setting> managed = settings(profile);
    ofFiles.forEach(
        (name, setting) -> {
          if (unmanaged.has(profile, name)) {
            notes.add(
                "warning: %s of %s is ignored, as %s lists it"
                    .formatted(name, setting.file().path(), Unmanaged.FILE));
          } else {
            managed.put(name, setting);
          }
        });
  }

  /** Plans to store the maps of a layer in a document, if keys would lose their order. */
  private void keepOrder(String profile, ApplicationFiles files) {
    StoredLayer layer = stored.layer(profile);
    OrderedMaps maps = new OrderedMaps(files.orderedMaps(profile), settings(profile));
    List<String> names = maps.properties();
    if (names.isEmpty() || (maps.isAlphabetical() && layer.orderedDocument().isEmpty())) {
      return;
    }
    ApplicationFile whole = files.documents().get(profile);
    Set<String> rivals = whole == null ? Set.of() : whole.units();
    changesAValue |= !maps.isKeptBy(layer);
    wanted(profile).put(OrderedMaps.KEY, StoredValue.of(maps.text(), Optional.empty()));
    for (String name : names) {
      Setting setting = settings(profile).remove(name);
      if (dialect.isIn(rivals, name)) {
        throw CommandFailure.usage(
            "the order of %s cannot be kept, as %s sets it too and is stored whole"
                .formatted(name, whole.source().path()),
            "Keep that map in one file.");
      }
      checkEncryption(layer.prefix(), name, layer.prefix(), OrderedMaps.KEY.toString());
      checkEncryption(layer.prefix(), setting.path(), layer.prefix(), OrderedMaps.KEY.toString());
      superseded(profile).add(dialect.unit(name));
    }
  }

  private void deleteMarks(StoredLayer layer) {
    layer.contents().keySet().stream()
        .filter(key -> !layer.all().containsKey(key) && !layer.isLeased(key))
        .forEach(key -> writes.add(layer.change(key, Optional.empty())));
  }

  private Map<String, Setting> settings(String profile) {
    return settings.computeIfAbsent(profile, any -> new HashMap<>());
  }

  private Set<String> superseded(String profile) {
    return superseded.computeIfAbsent(profile, any -> new HashSet<>());
  }

  private Map<Octets, StoredValue> wanted(String profile) {
    return wanted.computeIfAbsent(profile, any -> new HashMap<>());
  }

  /**
   * Plans to store some of a profile's properties in the base layer, as {@code %profile.name} keys,
   * instead of in the profile's own layer. This is done in two cases: the property is already
   * stored only that way, or it comes from a profile section of a base file and the base layer is
   * encrypted while the profile's layer is not.
   */
  private void inline(String profile) {
    String mark = ProfileNames.under(profile, "");
    Set<String> inBase =
        roots(stored.layer("").names().values().stream().filter(one -> one.startsWith(mark)));

    boolean exposed =
        encrypted.test(stored.prefix("") + mark) && !encrypted.test(stored.prefix(profile));
    if (inBase.isEmpty() && !exposed) {
      return;
    }
    Set<String> inLayer = roots(stored.layer(profile).names().values().stream());
    for (Map.Entry<String, Setting> entry : List.copyOf(settings(profile).entrySet())) {
      String root = dialect.visibleRoot(entry.getKey());
      Setting setting = entry.getValue();
      if ((inBase.contains(mark + root) && !inLayer.contains(root))
          || (exposed && setting.file().profile().isEmpty())) {
        settings("")
            .put(
                mark + entry.getKey(),
                new Setting(
                    mark + setting.path(), setting.value(), setting.file(), setting.text()));
        settings(profile).remove(entry.getKey());
        superseded(profile).add(root);
      } else {
        superseded("").add(mark + root);
      }
    }
  }

  private Set<String> roots(Stream<String> names) {
    return names.map(dialect::visibleRoot).collect(Collectors.toSet());
  }

  private void addDocument(ApplicationFile file) {
    String profile = file.source().profile();
    if (!options.hasProfile(profile)) {
      options.profiles().forEach(selected -> requireNoSection(file, selected));
      return;
    }
    StoredLayer layer = stored.layer(profile);
    Optional<StoredKey> present =
        layer
            .conditionalDocument()
            .filter(key -> key.document().orElseThrow().syntax() == file.syntax());
    Octets key = present.map(StoredKey::key).orElse(Octets.utf8("application." + file.syntax()));
    wanted(profile)
        .put(
            key,
            present.map(layer::textOf).filter(file.text()::equals).isPresent()
                ? layer.all().get(key).at(0)
                : StoredValue.of(Octets.utf8(file.text()), Optional.empty()));
    StoredKey former = layer.documents().get(key);
    if (!unmanaged
        .in(profile, new StoredKey(key, 0, wanted(profile).get(key), true))
        .equals(former == null ? Map.of() : unmanaged.in(profile, former))) {
      throw CommandFailure.failed(
          "%s is stored whole as %s, which would change a property that %s lists"
              .formatted(file.source().path(), layer.prefix() + key, Unmanaged.FILE),
          "Give that property a key of its own, and remove it from the file and the stored document.");
    }
    ApplicationFile.unitsByProfile(file.sections(), dialect)
        .forEach(
            (section, roots) -> {
              if (section.isEmpty() || profile.isEmpty()) {
                superseded(section.isEmpty() ? profile : section).addAll(roots);
              }
            });
  }

  /** Fails if a file that is not written has values for a selected profile. */
  private static void requireNoSection(ApplicationFile file, String profile) {
    if (file.sections().stream()
        .flatMap(section -> section.condition().stream())
        .anyMatch(condition -> ProfileExpression.matches(condition, List.of(profile)))) {
      throw CommandFailure.usage(
          "%s has a section for %s, but is stored whole in the base layer, which --profile does not select"
              .formatted(file.source().path(), profile),
          "Add --profile '' to apply the base layer too, or skip the file with --exclude.");
    }
  }

  private void compare(String profile, Map<String, Setting> properties) {
    StoredLayer layer = stored.layer(profile);
    Map<Octets, StoredValue> source = wanted(profile);
    properties.forEach(
        (name, setting) -> {
          Octets spelled = Octets.utf8(setting.path());
          Octets present = layer.keyOf(name).orElse(spelled);
          Octets key =
              present.equals(spelled) || givesSpecifiedName(present, setting) ? present : spelled;
          source.put(key, typed(key, setting, layer.all().get(key)));
        });
    SortedMap<Octets, Optional<StoredValue>> changes = new TreeMap<>();
    if (source.keySet().containsAll(layer.all().keySet())) {
      // The files produce every key that the layer has stored, so no two keys set the same
      // property. Just put the new and changed values, in any order.
      source.forEach(
          (key, value) -> {
            if (!layer.all().containsKey(key) || !layer.all().get(key).sameAs(value)) {
              changes.put(key, Optional.of(value));
            }
          });
    } else {
      merge(profile, changes);
    }
    changes.forEach(
        (key, value) -> {
          if (layer.isLeased(key) && value.isPresent()) {
            throw CommandFailure.failed(
                layer.prefix() + key + " belongs to a client's lease, so the files cannot set it",
                "Remove the property from the files, or list it in " + Unmanaged.FILE + ".");
          } else if (layer.isLeased(key)) {
            notes.add(layer.prefix() + key + " has a lease and is left alone");
          } else {
            writes.add(layer.change(key, value));
            changesAValue |= value.isPresent() && layer.names().containsKey(key);
          }
        });
  }

  /**
   * Returns whether the stored {@code key} can be reused for a property from the files. It always
   * can, except for MicroProfile REST Client and Fault Tolerance properties, whose names contain
   * slashes, as in {@code com.acme.Api/mp-rest/url}. For those, the key must map to exactly the
   * same property name.
   */
  private static boolean givesSpecifiedName(Octets key, Setting setting) {
    Optional<String> name = SpecifiedNames.of(setting.path());
    return name.isEmpty() || name.equals(SpecifiedNames.of(key.toString()));
  }

  /**
   * Returns the {@link #value} to store, marked as verbatim if it is a string that looks like a
   * number or a boolean, so that the Config Server protocol serves it as a string. The files that
   * {@code pull} writes do not show the mark, so in their layout only a new value changes it.
   */
  private StoredValue typed(Octets key, Setting setting, StoredValue held) {
    StoredValue value = value(key, setting.value(), held);
    if (value.isVerbatim() == setting.text()
        || value.isLiteral()
        || Writers.typedWithDecimals(setting.value().toString()) instanceof String
        || (held != null
            && held.sameAs(value)
            && !options.isLayoutOfConfigServer(setting.file()))) {
      return value;
    }
    return setting.text()
        ? StoredValue.of(setting.value(), Optional.of(StoredValue.VERBATIM))
        : value(key, setting.value(), null);
  }

  /**
   * Returns the value to store for a property of the files. That is {@code held}, the key's current
   * value, if an application would read the same text from it. {@code held} is null for a new key.
   */
  private StoredValue value(Octets key, Octets value, StoredValue held) {
    Optional<String> text = value.text();
    if (text.isEmpty()) {
      return held != null && held.value().equals(value)
          ? held.at(0)
          : StoredValue.of(value, Optional.empty());
    }
    if (held != null && held.isLiteral()) {
      // The stored value is marked as literal, so "${" in it is plain text. A file can express that
      // only by escaping it. So escape the stored text too before comparing the two.
      return held.plainText().map(one -> Literals.escape(one, dialect)).equals(text)
          ? held.at(0)
          : value(key, value, null);
    }
    if (held != null && StoredLayer.valueOf(key, held).equals(text)) {
      return held.at(0);
    }
    StoredValue typed =
        StoredValue.of(
            value,
            held == null || held.plainText().isEmpty() ? Optional.empty() : held.contentType());
    return StoredLayer.valueOf(key, typed).equals(text)
        ? typed
        : StoredValue.of(value, Optional.of(StoredValue.VERBATIM));
  }

  /**
   * Adds to {@code changes} the puts and deletes for a profile's layer, in the case that the layer
   * has stored keys that do not come from the configuration files. An empty value means a delete.
   */
  private void merge(String profile, SortedMap<Octets, Optional<StoredValue>> changes) {
    StoredLayer layer = stored.layer(profile);
    Map<Octets, StoredValue> source = wanted(profile);
    layer
        .names()
        .forEach(
            (key, name) -> {
              if (!settings(profile).containsKey(name)
                  && (dialect.isIn(superseded(profile), name)
                      || (!unmanaged.keeps(Property.of(List.of(profile), name))
                          && isObsolete(layer, key)))) {
                changes.put(key, Optional.empty());
              }
            });
    layer.documents().keySet().stream()
        .filter(key -> !source.containsKey(key))
        .filter(key -> key.equals(OrderedMaps.KEY) || isObsolete(layer, key))
        .filter(key -> !keepDocument(layer, key))
        .forEach(key -> changes.put(key, Optional.empty()));
    if (prune) {
      layer.others().stream()
          .filter(key -> !source.containsKey(key))
          .forEach(key -> notes.add(layer.prefix() + key + " gives no property and is left alone"));
    }
    if (dialect == Dialect.SPRING) {
      KeyUpdate.listRemainders(layer.all(), source, dialect)
          .forEach(key -> changes.put(key, Optional.empty()));
    }
    Map<Octets, StoredValue> kept = new HashMap<>(layer.all());
    changes.keySet().forEach(kept::remove);
    KeyUpdate update = KeyUpdate.merging(kept, source, Layers.ONE);
    if (!update.conflicts().isEmpty()) {
      throw CommandFailure.failed(
          "one revision cannot keep the order of these keys: "
              + update.describeConflicts(stored.prefix(profile)),
          "Delete one key of each pair, or use --prune.");
    }
    changes.putAll(update.changes());
  }

  /** Returns whether to delete a stored key that the files lack. */
  private boolean isObsolete(StoredLayer layer, Octets key) {
    return prune || appliedEarlier.test(layer.profile(), layer.all().get(key).modRevision());
  }

  /**
   * Returns whether {@code --prune} must keep a stored document because it has unmanaged
   * properties. Warns about its other properties that are not in the files and so stay too.
   */
  private boolean keepDocument(StoredLayer layer, Octets key) {
    Set<Property> entries = Property.in(layer.profile(), layer.documents().get(key)).keySet();
    if (entries.stream().noneMatch(unmanaged::keeps)) {
      return false;
    }
    for (Property entry : entries) {
      if (!unmanaged.keeps(entry)
          && !entry.profiles().stream()
              .allMatch(
                  profile -> settings.getOrDefault(profile, Map.of()).containsKey(entry.name()))) {
        leavesEntries = true;
        notes.add(
            "warning: %s is not pruned, as its document %s has unmanaged properties; give these keys of their own"
                .formatted(entry.name(), layer.prefix() + key));
      }
    }
    return true;
  }

  /**
   * Returns whether a property that should be pruned stays, because it is in a stored document that
   * also has unmanaged properties.
   */
  boolean leavesEntries() {
    return leavesEntries;
  }

  /**
   * Returns whether the planned writes would leave all properties as they are, and change only how
   * they are stored, such as in single keys instead of a YAML document.
   */
  private boolean keepsAllProperties() {
    if (stored.layers().isEmpty() || changesAValue) {
      return false;
    }
    Export export =
        new Export(stored.prefix(""), Export.Style.APPLICATION, Syntax.PROPERTIES, true)
            .withDialect(Optional.of(dialect));
    try {
      return export.givesSame(stored.model().values(), after().values());
    } catch (IllegalArgumentException dependsOnSeveralProfiles) {
      // A section that depends on several profiles at once cannot be exported as a list of
      // properties. Assume that the properties differ, so that the writes are kept.
      return false;
    }
  }

  /** Refuses to write a profile's value in plain text if that of the base layer is encrypted. */
  private void checkEncryption(Change change) {
    String profile = profileOf(change);
    String path = pathOf(change);
    if (!profile.isEmpty() || ProfileNames.isMarked(path)) {
      String plain = ProfileNames.plain(PropertyName.of(path).orElseThrow());
      checkEncryption(stored.prefix(""), plain, stored.prefix(profile), path);
    }
  }

  /**
   * Fails if copying a property to another layer would expose a value that is encrypted at rest.
   *
   * @param from the key prefix of the source layer
   * @param name the property's name
   * @param to the key prefix of the target layer
   * @param path the target key, relative to its layer
   */
  void checkEncryption(String from, String name, String to, String path) {
    if (!encrypted.test(to + path)
        && (encrypted.test(from + name) || encrypted.test(from + name.replace('.', '/')))) {
      throw CommandFailure.failed(
          name + " is encrypted at rest in " + from + ", and would not be in " + to + path,
          "First run, as an administrator: holdfast encryption add " + to);
    }
  }

  String profileOf(Change change) {
    return stored.place().profileOf(change.key().asUtf8()).orElse("");
  }

  /** Returns the name of a change's key relative to its layer. */
  String pathOf(Change change) {
    String key = change.key().asUtf8();
    return key.substring(stored.place().layerOf(key).orElseThrow().length());
  }

  /**
   * Returns the keys and values that the application's configuration files translate to. Each key
   * includes its layer's prefix, and every value is present.
   */
  Map<Octets, Optional<StoredValue>> wanted() {
    Map<Octets, Optional<StoredValue>> all = new HashMap<>();
    wanted.forEach(
        (profile, keys) -> {
          Octets prefix = Octets.utf8(stored.prefix(profile));
          keys.forEach((key, held) -> all.put(prefix.concat(key), Optional.of(held)));
        });
    return all;
  }

  /** Returns the application's own layers as they will be after the planned writes. */
  Application after() {
    Map<Octets, Optional<StoredValue>> values = new HashMap<>();
    for (Change change : writes) {
      values.put(
          Octets.of(change.key().toByteArray()),
          change.after().map(held -> held.asStored().at(Long.MAX_VALUE)));
    }
    return stored.model().readAs(dialect, true).with(values);
  }

  /** Returns whether a stored key remains that the files do not produce. */
  boolean leavesOtherKeys() {
    Set<Bytes> written =
        writes.stream()
            .filter(Comparison.CREATES.negate())
            .map(Change::key)
            .collect(Collectors.toSet());
    return stored.layers().values().stream()
        .anyMatch(
            layer ->
                layer.all().keySet().stream()
                    .filter(Predicate.not(wanted(layer.profile())::containsKey))
                    .anyMatch(key -> !written.contains(Bytes.utf8(layer.prefix() + key))));
  }

  Set<Change> deletions() {
    return writes.stream().filter(Comparison.DELETES).collect(Collectors.toSet());
  }

  Changes changes() {
    return new Changes(writes, List.of());
  }

  List<String> notes() {
    return notes;
  }
}
