package io.holdfast.server.member.usecase;

import com.google.common.base.Ascii;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.layers.Reach;
import io.holdfast.formats.parse.ProfileExpression;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.member.usecase.ApplicationDirectory.Origin;
import io.holdfast.server.reserved.RecordKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Warns when a request names a profile that its application does not have. It never fails the
 * request: if the search is too large, there is no warning. Nor is there one for an application
 * without any profile, or for a layer that the caller may not read.
 */
public record UnknownProfiles(ApplicationDirectory directory) {
  private static final long STEPS_MAX = 200_000_000;
  private static final int WARNINGS_MAX = 5;
  private static final int NAMED_MAX = 10;
  private static final int NAME_CHARS_MAX = 100;

  /**
   * A profile that is named in a key, such as {@code dev} in {@code config/shop,dev/port}.
   *
   * @param start the part of the key up to where it names the profile, such as {@code
   *     config/shop,dev/}
   */
  public record Use(ApplicationKeys application, String profile, String start) {}

  /**
   * Returns the profiles that a key names in its layer or in its path. A key that is just the
   * layer's prefix, such as {@code config/shop,dev/}, yields none, because writing it creates the
   * profile.
   */
  public static List<Use> usesIn(String key, Layer layer) {
    String prefix = layer.prefix();
    String path = key.substring(prefix.length());
    List<Use> uses = new ArrayList<>(0);
    if (path.isEmpty() || key.startsWith(RecordKeys.FOLDER)) {
      return uses;
    }
    layer.profile().ifPresent(name -> uses.add(new Use(layer.owner(), name, prefix)));
    ProfileNames.inPath(path)
        .ifPresent(
            named -> {
              String start = prefix + path.substring(0, named.end());
              named.profiles().forEach(name -> uses.add(new Use(layer.owner(), name, start)));
            });
    StoredDocument.of(path, Optional.empty())
        .flatMap(StoredDocument::profile)
        .ifPresent(name -> uses.add(new Use(layer.owner(), name, key)));
    return uses;
  }

  /**
   * Returns warnings about the profiles that a read request asks for, but that the application
   * probably does not have, as after a typo.
   */
  public List<String> ofRead(ApplicationKeys application, Collection<String> profiles) {
    return warnings(profiles.stream().map(name -> new Use(application, name, "")), true);
  }

  /**
   * Returns the warnings about unknown profiles in a write. Any unknown profile can get one if the
   * application was created explicitly or has running instances. For other applications, writing a
   * key is the normal way to add a profile, so only a name that resembles a known profile gets one.
   */
  public List<String> ofWrite(Stream<Use> uses) {
    return warnings(uses.map(one -> new Use(one.application, one.profile, "")), false);
  }

  /**
   * Returns warnings about unknown profiles in the keys that some transactions put; see {@link
   * #ofWrite}.
   *
   * @param steps one map from keys to new values for each transaction; an empty value is a delete,
   *     and is ignored
   * @param layers returns the layer that a key belongs to, or empty if it is in none
   */
  public List<String> ofChanges(
      List<Map<Octets, Optional<StoredValue>>> steps, Function<Octets, Optional<Layer>> layers) {
    return ofWrite(
        steps.stream()
            .flatMap(step -> step.entrySet().stream())
            .filter(write -> write.getValue().isPresent())
            .map(Map.Entry::getKey)
            .flatMap(
                key ->
                    layers
                        .apply(key)
                        .map(layer -> usesIn(key.toString(), layer))
                        .orElse(List.of())
                        .stream()));
  }

  private List<String> warnings(Stream<Use> uses, boolean always) {
    Set<String> found = new LinkedHashSet<>();
    try {
      WorkMeter.part(
          STEPS_MAX,
          () -> {
            uses.distinct()
                .takeWhile(any -> found.size() < WARNINGS_MAX)
                .forEach(one -> warning(one, always).ifPresent(found::add));
            return found;
          });
    } catch (WorkMeter.Exceeded tooLarge) {
      return List.copyOf(found);
    }
    return List.copyOf(found);
  }

  private Optional<String> warning(Use use, boolean always) {
    ApplicationKeys place = directory.resolve(use.application);
    String profile = use.profile;
    if (profile.isEmpty()
        || profile.equals(ProfileExpression.DEFAULT)
        || !directory.mayRead(place.layer(profile))) {
      return Optional.empty();
    }
    if (place.owners().stream().anyMatch(one -> directory.hasKey(one.layer(profile)))) {
      return storedTypo(place, profile);
    }
    Collection<ApplicationKeys> asked =
        place.isReadByOthers()
            ? directory.reachedBy(Reach.of(List.of(place.target())))
            : List.of(place);
    SortedSet<String> known = new TreeSet<>();
    SortedSet<String> created = new TreeSet<>();
    Set<String> declared = new HashSet<>();
    boolean deliberate = false;
    for (Origin origin : Origin.values()) {
      for (ApplicationKeys one : asked) {
        List<String> names = WorkMeter.part(() -> withoutTypos(one, origin));
        if (names.contains(profile)) {
          return Optional.empty();
        }
        known.addAll(names);
        if (origin == Origin.CREATION) {
          created.addAll(names);
        }
        if (origin != Origin.KEYS) {
          declared.addAll(names);
        }
        deliberate |= !names.isEmpty() && (origin == Origin.INSTANCES || directory.wasCreated(one));
      }
    }
    if (place.isReadByOthers()) {
      // A shared layer need not have been created, so its readers' profiles reveal its typos.
      known.removeIf(name -> !declared.contains(name) && similar(name, created).isPresent());
    }
    Optional<String> meant = similar(profile, known);
    if (known.isEmpty()
        || !(always || deliberate || meant.isPresent())
        || isKnownFromSharedKeys(place, profile)) {
      return Optional.empty();
    }
    return Optional.of(
        (place.isShared()
                ? "no known application has the"
                : shortened(place.application()) + " has no")
            + " profile "
            + shortened(profile)
            + "; the known profiles are "
            + listed(known, meant));
  }

  private boolean isKnownFromSharedKeys(ApplicationKeys place, String profile) {
    return sharedOf(place)
            .anyMatch(one -> WorkMeter.part(() -> isNamedBy(one, profile, Origin.KEYS)))
        && correction(place, profile, createdProfiles(place)).isEmpty();
  }

  /** Returns the profiles from one origin, except for probable typos in stored keys. */
  private List<String> withoutTypos(ApplicationKeys place, Origin origin) {
    List<String> names = directory.profiles(place, origin);
    if (origin != Origin.KEYS) {
      return names;
    }
    SortedSet<String> created = createdProfiles(place);
    return names.stream().filter(name -> correction(place, name, created).isEmpty()).toList();
  }

  /** Returns a warning if a profile that has stored keys is probably a typo. */
  private Optional<String> storedTypo(ApplicationKeys place, String profile) {
    SortedSet<String> created = createdProfiles(place);
    return correction(place, profile, created)
        .map(
            meant ->
                "the profile %s of %s has keys and no role or instance; the created profiles are %s"
                    .formatted(
                        shortened(profile),
                        shortened(place.application()),
                        listed(created, Optional.of(meant))));
  }

  private SortedSet<String> createdProfiles(ApplicationKeys place) {
    return new TreeSet<>(directory.profiles(place, Origin.CREATION));
  }

  /**
   * Returns the profile that was probably meant, if a profile that has stored keys is a typo. That
   * is so if its name resembles one of the profiles with which the application was created, and
   * nothing but keys names it.
   */
  private Optional<String> correction(
      ApplicationKeys place, String profile, SortedSet<String> created) {
    return created.contains(profile)
        ? Optional.empty()
        : similar(profile, created).filter(any -> !isIntended(directory.resolve(place), profile));
  }

  private boolean isIntended(ApplicationKeys place, String profile) {
    return sharedOf(place)
            .filter(one -> directory.hasKey(one.layer(profile)))
            .anyMatch(one -> isNamedBy(one, profile, Origin.CREATION, Origin.PERMISSIONS))
        || directory.users(place).known().stream()
            .anyMatch(one -> isNamedBy(one, profile, Origin.CREATION))
        || isNamedBy(place, profile, Origin.PERMISSIONS, Origin.SCHEMAS, Origin.INSTANCES);
  }

  private boolean isNamedBy(ApplicationKeys place, String profile, Origin... origins) {
    return Stream.of(origins).anyMatch(one -> directory.profiles(place, one).contains(profile));
  }

  private static Stream<ApplicationKeys> sharedOf(ApplicationKeys place) {
    return Stream.concat(place.named().stream(), Stream.of(place.shared()));
  }

  /**
   * Returns a known profile whose name is a near misspelling or an abbreviation of the given one.
   * For example, it finds {@code prod} for {@code production}, but not for {@code prod-eu}.
   */
  private static Optional<String> similar(String profile, SortedSet<String> known) {
    return ApplicationDirectory.nearest(profile, known)
        .or(
            () ->
                known.stream()
                    .filter(one -> abbreviates(one, profile) || abbreviates(profile, one))
                    .findFirst());
  }

  private static boolean abbreviates(String start, String name) {
    return start.length() > 2
        && name.startsWith(start)
        && name.substring(start.length()).chars().allMatch(Character::isLowerCase);
  }

  /** Lists the known profiles for a message, starting with the one that was probably meant. */
  private static String listed(SortedSet<String> known, Optional<String> meant) {
    return known.stream()
            .sorted(Comparator.comparing(one -> !meant.equals(Optional.of(one))))
            .limit(NAMED_MAX)
            .map(UnknownProfiles::shortened)
            .collect(Collectors.joining(", "))
        + (known.size() > NAMED_MAX ? " and " + (known.size() - NAMED_MAX) + " more" : "");
  }

  private static String shortened(String name) {
    return Ascii.truncate(name, NAME_CHARS_MAX, "...");
  }
}
