package io.holdfast.server.cli.gitops;

import static io.holdfast.formats.layers.Layer.SHARED;
import static io.holdfast.server.cli.gitops.ConfigurationFolder.inFolder;
import static io.holdfast.server.cli.gitops.ConfigurationFolder.isYamlOrProperties;
import static io.holdfast.server.cli.gitops.ConfigurationFolder.name;
import static io.holdfast.server.cli.gitops.ConfigurationFolder.parent;
import static io.holdfast.server.cli.gitops.ConfigurationFolder.profile;
import static io.holdfast.server.cli.gitops.ConfigurationFolder.stem;

import io.holdfast.formats.importing.ApplicationFile.Source;
import io.holdfast.server.cli.gitops.SearchPaths.Place;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/** Assigns the files of a folder to applications and profiles by Config Server's search paths. */
final class SearchedLayout {
  private final ConfigurationFolder folder;
  private final FolderOptions options;
  private final SearchPaths search;
  private final Set<String> assigned = new HashSet<>();

  SearchedLayout(ConfigurationFolder folder, FolderOptions options, SearchPaths search) {
    this.folder = folder;
    this.options = options;
    this.search = search;
  }

  /**
   * Assigns the files as Config Server finds them: by search path, then by folder, then by name.
   * Returns the other paths.
   */
  List<String> assign(List<String> paths) {
    Map<String, List<Place>> places = new TreeMap<>();
    Set<String> stems = new TreeSet<>();
    Set<String> folders = new TreeSet<>();
    List<String> files = paths.stream().filter(path -> isYamlOrProperties(name(path))).toList();
    for (String path : files) {
      for (Place place : places.computeIfAbsent(parent(path), this::placesOf)) {
        if (place.application().isEmpty()) {
          stems.add(stemIn(place, path));
        } else if (inFolder(place.application(), name(path)).isPresent()) {
          folders.add(place.application());
        }
      }
    }
    FlatNames names = new FlatNames(stems, folders, options.knownApplications());
    List<String> order = List.copyOf(places.keySet());
    for (String path : files) {
      for (Place place : places.get(parent(path))) {
        int position = place.order() * order.size() + order.indexOf(parent(path));
        add(path, place, position, names);
      }
    }
    return paths.stream()
        .filter(path -> !assigned.contains(path) && !path.equals(Unmanaged.FILE))
        .toList();
  }

  private void add(String path, Place place, int position, FlatNames names) {
    String stem = stem(name(path));
    Optional<String> owner;
    if (!place.application().isEmpty()) {
      owner =
          Stream.of(place.application(), SHARED)
              .filter(one -> profile(stem, one).isPresent())
              .findFirst();
    } else if (!place.profile().isEmpty()) {
      owner = Optional.of(stemIn(place, path)).filter(one -> !names.hasProfile(one));
    } else {
      owner = folder.applicationOf(path, names);
    }
    String named = owner.flatMap(one -> profile(stem, one)).orElse("");
    // No layer stands for a file such as dev/orders-eu.yml, which needs two profiles at once.
    if (owner.isPresent()
        && (named.isEmpty() || place.profile().isEmpty() || named.equals(place.profile()))) {
      assigned.add(path);
      folder.add(
          place.application().isEmpty() ? owner.get() : place.application(),
          new Source(
              path,
              named.isEmpty() ? place.profile() : named,
              2 * position + (owner.get().equals(SHARED) ? 0 : 1),
              true,
              named.isEmpty() && !place.profile().isEmpty()));
    }
  }

  /** Returns a file's name without its extension, and without the profile of its folder. */
  private static String stemIn(Place place, String path) {
    String stem = stem(name(path));
    String suffix = "-" + place.profile();
    return !place.profile().isEmpty() && stem.endsWith(suffix)
        ? stem.substring(0, stem.length() - suffix.length())
        : stem;
  }

  /** Decides whether a folder that both {application} and {profile} match is one or the other. */
  private List<Place> placesOf(String directory) {
    List<Place> all = search.placesOf(directory);
    List<Place> places = new ArrayList<>(all);
    // A folder that a search path names, such as common, is for all applications and none itself.
    if (all.stream().anyMatch(search::isNamed)) {
      places.removeIf(one -> !one.application().isEmpty());
    }
    for (Place place : all) {
      String name = place.application();
      if (!name.isEmpty()
          && all.stream().anyMatch(one -> !one.equals(place) && one.profile().equals(name))) {
        if (options.knownApplications().contains(name)) {
          places.removeIf(one -> one.profile().equals(name));
        } else if (FlatNames.isUsualProfile(name)) {
          places.remove(place);
        } else {
          folder.addAmbiguous(new AmbiguousFiles.File(directory, name, List.of(name)));
        }
      }
    }
    return places;
  }

  /** Adds the profiles in which an excluded file could set properties of an application. */
  void addProfiles(String path, String application, boolean copies, Set<String> profiles) {
    String stem = stem(name(path));
    for (Place place : search.placesOf(parent(path))) {
      boolean own = place.application().equals(application);
      if (own || place.application().isEmpty()) {
        Function<String, String> inPlace = named -> named.isEmpty() ? place.profile() : named;
        profile(stem, application)
            .map(inPlace)
            .or(
                () ->
                    profile(stem, SHARED)
                        .map(inPlace)
                        .filter(name -> own || (copies && !name.isEmpty())))
            .ifPresent(profiles::add);
      }
    }
  }
}
