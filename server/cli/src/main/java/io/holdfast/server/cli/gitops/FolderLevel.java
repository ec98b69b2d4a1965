package io.holdfast.server.cli.gitops;

import static io.holdfast.formats.layers.Layer.SHARED;

import io.holdfast.driver.Connection;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.cli.access.CommandFailure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Detects a folder argument at the wrong level: one application's folder, or the parent of the
 * folder of all applications. Also detects names that may stand for the wrong level.
 */
final class FolderLevel {
  private final ConfigurationFolder folder;
  private final FolderOptions options;
  private final Connection store;
  private final Path directory;

  /** The applications that are stored or named on the command line; null until first needed. */
  private Set<String> known;

  FolderLevel(ConfigurationFolder folder, FolderOptions options, Connection store) {
    this.folder = folder;
    this.options = options;
    this.store = store;
    directory = folder.directory().toAbsolutePath().normalize();
  }

  /** Throws a {@link CommandFailure} if the user has most likely meant another folder. */
  void check() {
    if (options.searchPaths().isPresent()) {
      return;
    }
    if (isTooDeep()) {
      throw CommandFailure.usage(
              "%s is probably one level too deep: it looks like the folder of one application, but its files would go to the shared layer"
                  .formatted(folder.directory()),
              "Specify %s --application %s. If all applications are to read these files, add --application application."
                  .formatted(directory.getParent(), directory.getFileName()))
          .unchanged();
    }
    for (String path : folder.skipped()) {
      Path entry = Path.of(path);
      if (entry.getNameCount() == 2
          && isApplication(directory.resolve(entry))
          && folder.applications().stream().noneMatch(this::isKnown)) {
        throw CommandFailure.usage(
                "%s is probably one level too high: %s looks like an application, but would be skipped"
                    .formatted(folder.directory(), path),
                "Specify %s, or skip it with --exclude %s/%s."
                    .formatted(
                        folder.directory().resolve(entry.getName(0)),
                        entry.getName(0),
                        entry.getName(1)))
            .unchanged();
      }
    }
  }

  /**
   * Throws a {@link CommandFailure} if a name can be that of an application or of a profile, and
   * neither the options nor the stored layers decide.
   */
  void checkNames() {
    List<String> likeProfiles =
        folder.applications().stream()
            .filter(name -> FlatNames.isUsualProfile(name) && options.searchPaths().isEmpty())
            .filter(name -> !folder.allFiles(name).stream().allMatch(SpringPrecedence::isFlat))
            .filter(name -> !options.knownApplications().contains(name) && !isKnown(name))
            .toList();
    if (!likeProfiles.isEmpty()) {
      throw CommandFailure.usage(
          "these folders can be applications or profiles: "
              + String.join("/, ", likeProfiles)
              + "/",
          "Add --search-paths '{profile}' for profiles, or --known-applications "
              + String.join(",", likeProfiles)
              + " for applications.");
    }
    List<AmbiguousFiles.File> guessed = new ArrayList<>(folder.guessed());
    if (!guessed.isEmpty()) {
      List<String> layers = StoredApplication.listLayers(store, options.root()).orElse(List.of());
      guessed.removeIf(
          file -> {
            String owner = file.applications().get(0);
            String profile = file.profileIn(owner);
            return !options.hasApplication(owner)
                || !options.hasProfile(profile)
                || layers.contains(new ApplicationKeys(options.root(), owner).layer(profile));
          });
    }
    AmbiguousFiles.refuse(guessed);
  }

  private boolean isTooDeep() {
    Path parent = directory.getParent();
    if (parent == null || !folder.isFlat() || !folder.applications().contains(SHARED)) {
      return false;
    }
    String name = directory.getFileName().toString();
    List<String> others =
        folder.applications().stream()
            .filter(other -> !other.equals(SHARED) && !other.equals(name))
            .toList();
    List<String> missing =
        options.applications().stream()
            .filter(named -> !folder.applications().contains(named))
            .toList();
    if (missing.contains(name)
        || (others.isEmpty()
            && !isTop(directory)
            && missing.stream().map(parent::resolve).anyMatch(FolderLevel::hasOwnFiles))) {
      return others.stream().noneMatch(this::isKnown);
    }
    if (name.equals(SHARED)
        || isTop(directory)
        || options.applications().contains(SHARED)
        || others.stream().anyMatch(this::isKnown)) {
      return false;
    }
    return isKnown(name)
        || (others.isEmpty()
            && list(parent)
                .filter(sibling -> !sibling.equals(name))
                .map(parent::resolve)
                .anyMatch(
                    sibling ->
                        (isTop(parent) || Files.isDirectory(sibling)) && isApplication(sibling)));
  }

  /**
   * Returns whether a file or folder belongs to an application, judging by its name or its location
   * in a checkout.
   */
  private boolean isApplication(Path entry) {
    String name = entry.getFileName().toString();
    // Before the first apply, the store knows no application names, so any entry at the top of a
    // Git checkout may be an application. Assume that this is the case as long as the store has no
    // shared layer. Afterwards, only known names count: other entries may be folders such as dev
    // and prod that hold only shared files.
    boolean atTop = isTop(entry.getParent()) && !isKnown(SHARED);
    if (ConfigurationFolder.isConfiguration(name)) {
      String stem = ConfigurationFolder.stem(name);
      return (atTop && stem.equals(SHARED)) || isKnown(stem);
    }
    return (atTop || isKnown(name)) && hasOwnFiles(entry);
  }

  private static boolean hasOwnFiles(Path entry) {
    String name = entry.getFileName().toString();
    return !name.startsWith(".")
        && list(entry).anyMatch(file -> ConfigurationFolder.inFolder(name, file).isPresent());
  }

  /** Lists a folder's entries; none for a file, or for a folder that the user may not list. */
  private static Stream<String> list(Path entry) {
    return Stream.ofNullable(entry.toFile().list()).flatMap(Stream::of);
  }

  private static boolean isTop(Path entry) {
    return Files.exists(entry.resolve(".git"));
  }

  /** Whether the store has this application, or the user has named it. */
  private boolean isKnown(String application) {
    if (known == null) {
      known = new HashSet<>(options.applications());
      StoredApplication.names(store, options.root()).ifPresent(known::addAll);
    }
    return known.contains(application);
  }
}
