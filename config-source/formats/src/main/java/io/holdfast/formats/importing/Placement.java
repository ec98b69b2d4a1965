package io.holdfast.formats.importing;

import io.holdfast.formats.importing.FileKeys.Kind;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.layers.ProfileLayers;
import io.holdfast.formats.parse.Limits;
import io.holdfast.formats.parse.ProfileExpression;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Position;
import io.holdfast.formats.text.Remedy;
import io.holdfast.formats.text.Remedy.Option;
import io.holdfast.formats.text.UnusableFileException;
import io.holdfast.formats.text.Warnings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Decides under which key prefix (folder) each key of an imported file is stored. For example, a
 * key of the profile {@code dev} goes under {@code config/shop,dev/} instead of {@code
 * config/shop/}.
 */
final class Placement {
  private static final Remedy LAYER = Option.LAYER.to("name the application's folder");
  private static final Remedy NO_PROFILE =
      Option.PROFILE.as(Remedy.NONE, "ignore the profile in its name");

  /** A profile-specific key. Its path excludes the profile prefix, such as {@code %dev,test.}. */
  private record Profiled(List<String> profiles, String path, StoredValue value) {}

  /** A folder in a profile's layer: the application, the profile, and the rest. */
  private static final Pattern IN_PROFILE =
      Pattern.compile("([^,]*[^,/]),([^,/]+)/(.*)", Pattern.DOTALL);

  private final Map<String, SortedMap<Octets, StoredValue>> folders = new LinkedHashMap<>();
  private final Dialect dialect;
  private Optional<String> targetProfile = Optional.empty();

  /**
   * Assigns each key of the file to the key prefix {@code folder}, or to the prefix of one of its
   * profiles.
   *
   * @throws IllegalArgumentException if an option does not fit that prefix
   */
  Placement(
      FileKeys file, String folder, ImportOptions options, Dialect dialect, Warnings warnings) {
    this.dialect = dialect;
    Optional<ProfileLayers> layers = ProfileLayers.of(folder, options.layer());
    Optional<String> profile = fileProfile(file, options);
    SortedMap<Octets, StoredValue> own = new TreeMap<>(file.keys());
    if (profile.isPresent() && layers.isPresent()) {
      folders.put(layers.get().folder(profile.get()), own);
      warnings.add(
          "the file belongs to the profile "
              + profile.get()
              + " and goes to "
              + layers.get().folder(profile.get()),
          options.profile().isPresent() ? new Remedy[0] : new Remedy[] {NO_PROFILE});
      return;
    }
    // The REST API parses a file without a folder to list its keys, which no profile affects.
    boolean placed = !folder.isEmpty() || options.profile().isPresent();
    if (placed && profile.isPresent() && !Layer.hasProfile(folder, profile.get())) {
      throw new UnusableFileException(
          "cannot tell the layer of the profile "
              + profile.get()
              + " for the folder '"
              + folder
              + "'",
          Layer.hasProfile(folder) ? new Remedy[] {NO_PROFILE} : new Remedy[] {LAYER, NO_PROFILE});
    }
    if (options.profile().isEmpty()
        && layers.isPresent()
        && (file.isConfiguration() || options.document())) {
      refuseProfileInName(options.fileName(), layers.get());
    }
    folders.put(folder, own);
    boolean hasSections =
        !options.inlineProfiles() && (file.kind() == Kind.FLAT || file.kind() == Kind.PROPERTIES);
    Matcher inProfile = IN_PROFILE.matcher(folder);
    if (hasSections && layers.isPresent()) {
      addLayers(takeProfiled(own), layers.get());
    } else if (hasSections && profile.isEmpty() && inProfile.matches()) {
      // In a profile's own file, a section needs both profiles, so there it stays a %profile key.
      List<Profiled> sections = takeProfiled(own);
      if (!sections.isEmpty()) {
        targetProfile = Optional.of(inProfile.group(2));
        if (!own.isEmpty()) {
          warnings.add(
              "properties outside the sections go only to %s; to give them to all profiles, import into %s/%s"
                  .formatted(folder, inProfile.group(1), inProfile.group(3)));
        }
        addLayers(sections, new ProfileLayers(inProfile.group(1), inProfile.group(3)));
      }
    } else if (hasSections
        && ProfileLayers.isAmbiguous(folder)
        && !takeProfiled(new TreeMap<>(own)).isEmpty()) {
      warnings.add(
          "keys of a profile stay in "
              + folder
              + " as %profile keys, which works only if that is the application's folder",
          LAYER);
    }
  }

  /**
   * Returns the keys to write, grouped by the key prefix that they go under. The prefix for the
   * file's main content, such as {@code config/shop/}, comes first. Those for its profile-specific
   * properties, such as {@code config/shop,dev/}, follow.
   */
  Map<String, SortedMap<Octets, StoredValue>> folders() {
    return folders;
  }

  /** Returns the target folder's profile, if it has one and the file has sections. */
  Optional<String> targetProfile() {
    return targetProfile;
  }

  private static Optional<String> fileProfile(FileKeys file, ImportOptions options) {
    if (options.profile().isPresent()) {
      return options.profile().filter(name -> !name.isEmpty());
    }
    return (file.hasWholeLists() || file.kind() == Kind.CONDITIONAL)
            && Syntax.ofName(options.fileName()).isPresent()
        ? StoredDocument.profileOf(options.fileName()).filter(ProfileExpression::isName)
        : Optional.empty();
  }

  /**
   * Refuses a file whose name, such as {@code orders-prod.yml}, suggests a profile. The suffix may
   * mean something else, as in {@code orders-old.yml}, so the import does not choose a profile from
   * it.
   */
  private static void refuseProfileInName(String fileName, ProfileLayers layers) {
    String application = layers.application().substring(layers.application().lastIndexOf('/') + 1);
    Matcher name =
        Pattern.compile(
                "(?:.*[/\\\\])?" + Pattern.quote(application) + "-([\\w-]+)\\.(?:ya?ml|properties)")
            .matcher(fileName);
    if (name.matches()) {
      throw new UnusableFileException(
          "its name may contain a profile",
          Option.PROFILE.as(name.group(1), "give it to that profile, as in Spring Cloud Config"),
          Option.PROFILE.as(Remedy.NONE, "give it to all profiles"));
    }
  }

  private static List<Profiled> takeProfiled(SortedMap<Octets, StoredValue> keys) {
    List<Profiled> taken = new ArrayList<>();
    for (Octets key : List.copyOf(keys.keySet())) {
      String path = key.toString();
      ProfileNames.inPath(path)
          .filter(one -> one.end() < path.length())
          .filter(one -> one.profiles().stream().allMatch(ProfileExpression::isName))
          .ifPresent(
              one ->
                  taken.add(
                      new Profiled(one.profiles(), path.substring(one.end()), keys.remove(key))));
    }
    return taken;
  }

  /**
   * Assigns each profile-specific key to the key prefix of each of its profiles. For example,
   * {@code %dev,test.x} becomes {@code x} under both {@code config/shop,dev/} and {@code
   * config/shop,test/}. {@code %dev.x} overrides {@code %dev,test.x}, as in SmallRye Config.
   */
  private void addLayers(List<Profiled> keys, ProfileLayers layers) {
    Map<String, NavigableMap<Integer, Map<String, Profiled>>> byProfile = new TreeMap<>();
    Limits copies = new Limits(0);
    for (Profiled key : keys) {
      String name = PropertyName.of(key.path()).orElse(key.path());
      for (String profile : key.profiles()) {
        if (!profile.equals(key.profiles().get(0))) {
          copies.count(key.value().value().length(), Position.START);
        }
        byProfile
            .computeIfAbsent(profile, any -> new TreeMap<>())
            .computeIfAbsent(key.profiles().size(), any -> new HashMap<>())
            .put(name, key);
      }
    }
    if (byProfile.size() > ApplicationProperties.PROFILES_MAX) {
      throw new UnusableFileException(
          "more than " + ApplicationProperties.PROFILES_MAX + " profiles",
          ApplicationProperties.WHOLE);
    }
    byProfile.forEach(
        (profile, byCount) -> {
          NavigableMap<String, Profiled> merged = new TreeMap<>();
          byCount.descendingMap().values().forEach(some -> WholeLists.override(merged, some));
          // The target's own section overrides the properties outside the sections.
          SortedMap<Octets, StoredValue> layer =
              folders.computeIfAbsent(layers.folder(profile), first -> new TreeMap<>());
          Set<String> units =
              merged.keySet().stream().map(dialect::unit).collect(Collectors.toSet());
          layer
              .keySet()
              .removeIf(
                  key ->
                      key.text()
                          .flatMap(PropertyName::of)
                          .filter(name -> dialect.isIn(units, name))
                          .isPresent());
          merged.values().forEach(key -> layer.put(Octets.utf8(key.path()), key.value()));
        });
  }
}
