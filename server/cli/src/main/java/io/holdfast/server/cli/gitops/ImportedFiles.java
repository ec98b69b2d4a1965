package io.holdfast.server.cli.gitops;

import io.holdfast.formats.importing.ApplicationFile;
import io.holdfast.formats.importing.ApplicationFile.Source;
import io.holdfast.formats.importing.FileImport;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.server.cli.access.CommandFailure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Follows {@code spring.config.import} in the files of one application, as Config Server does. Each
 * object is used once.
 *
 * <p>Spring loads a file only once: first what applies to all profiles, from the highest precedence
 * down, and then what depends on a profile.
 */
final class ImportedFiles {
  /** The profile file of an imported file, such as {@code db-prod.yml}, wins over all others. */
  private static final int RANK_OF_VARIANTS = 1 << 30;

  private static final Pattern FILE = Pattern.compile("[^$*?\\[\\\\:\"<>|\\p{Cntrl}]+");
  private static final Pattern ON_DISK = Pattern.compile("/|file:|classpath\\*?:");

  private final ConfigurationFolder folder;
  private final Optional<Dialect> dialect;

  /** The paths that are loaded under every profile; null while those are being followed. */
  private Set<String> always;

  /** The profile files of the imported files, by their paths, highest precedence first. */
  private final Map<String, Source> variants = new LinkedHashMap<>();

  private final Set<String> direct = new HashSet<>();

  ImportedFiles(ConfigurationFolder folder, Optional<Dialect> dialect) {
    this.folder = folder;
    this.dialect = dialect;
  }

  static boolean areIn(ApplicationFile file) {
    return file.sections().stream().anyMatch(section -> !FileImport.in(section).isEmpty());
  }

  /**
   * Returns the files with what they import, followed by the profile files of the imported ones.
   *
   * @param shared the shared files without a profile, which Spring loads with these
   */
  List<ApplicationFile> addTo(List<ApplicationFile> files, List<ApplicationFile> shared) {
    List<ApplicationFile> base =
        Stream.concat(files.stream(), shared.stream())
            .filter(file -> file.source().profile().isEmpty())
            .sorted(Comparator.comparingInt(file -> -file.source().rank()))
            .toList();
    Set<String> first = pathsOf(base);
    base.forEach(file -> follow(file, first));
    always = first;
    variants.clear();

    Set<String> loaded = pathsOf(base);
    Map<ApplicationFile, ApplicationFile> followed = new HashMap<>();
    for (ApplicationFile file : base) {
      Set<String> before = Set.copyOf(variants.keySet());
      followed.put(file, follow(file, loaded));
      if (!files.contains(file)) {
        variants.keySet().retainAll(before);
      }
    }
    List<ApplicationFile> all = new ArrayList<>();
    files.forEach(file -> all.add(followed.computeIfAbsent(file, this::followInProfile)));
    List<Source> weakestFirst = new ArrayList<>(variants.values());
    Collections.reverse(weakestFirst);
    weakestFirst.stream()
        .filter(variant -> !direct.contains(variant.path()))
        .forEach(variant -> all.add(followInProfile(folder.read(variant, dialect))));
    return all;
  }

  private static Set<String> pathsOf(List<ApplicationFile> files) {
    return new HashSet<>(files.stream().map(file -> file.source().path()).toList());
  }

  private ApplicationFile followInProfile(ApplicationFile file) {
    Set<String> loaded = new HashSet<>(always);
    loaded.add(file.source().path());
    return follow(file, loaded);
  }

  private ApplicationFile follow(ApplicationFile file, Set<String> loaded) {
    if (!areIn(file)) {
      return file;
    }
    List<List<ApplicationFile>> imports = new ArrayList<>();
    for (int index = file.sections().size() - 1; index >= 0; index--) {
      Section section = file.sections().get(index);
      if (section.condition().isEmpty()) {
        imports.add(0, importsOf(file, section, loaded));
      } else if (always == null) {
        imports.add(0, List.of());
      } else {
        Set<String> inProfile = new HashSet<>(always);
        inProfile.addAll(loaded);
        imports.add(0, importsOf(file, section, inProfile));
      }
    }
    try {
      return file.importing(imports);
    } catch (IllegalArgumentException unfit) {
      throw folder.invalid(file.source().path(), unfit.getMessage());
    }
  }

  private List<ApplicationFile> importsOf(
      ApplicationFile file, Section section, Set<String> loaded) {
    List<FileImport> strongestFirst = new ArrayList<>(FileImport.in(section));
    Collections.reverse(strongestFirst);
    List<String> paths =
        strongestFirst.stream()
            .flatMap(one -> resolve(file.source().path(), one).stream())
            .filter(loaded::add)
            .toList();
    Source importer = file.source();
    List<String> profiles =
        section
            .condition()
            .map(Dialect.SPRING::layersOf)
            .orElse(importer.profile().isEmpty() ? List.of() : List.of(importer.profile()));
    List<ApplicationFile> imported = new ArrayList<>();
    for (String path : paths) {
      direct.add(path);
      addVariants(path, importer, profiles);
      Source source =
          new Source(
              path, importer.profile(), importer.rank(), importer.spring(), importer.byFolder());
      imported.add(0, follow(folder.read(source, dialect), loaded));
    }
    return imported;
  }

  /**
   * Finds the profile files of an imported file.
   *
   * @param profiles the profiles under which it is imported; empty for all
   */
  private void addVariants(String path, Source importer, List<String> profiles) {
    String stem = ConfigurationFolder.stem(path);
    int rank = RANK_OF_VARIANTS | importer.rank();
    for (String other : folder.filesBeside(path)) {
      Optional.of(other)
          .filter(one -> one.endsWith(path.substring(stem.length())) && !folder.isBaseFile(one))
          .flatMap(one -> ConfigurationFolder.profile(ConfigurationFolder.stem(one), stem))
          .filter(FolderOptions::isName)
          .filter(profile -> profiles.isEmpty() || profiles.contains(profile))
          .ifPresent(
              profile ->
                  variants.putIfAbsent(other, new Source(other, profile, rank, importer.spring())));
    }
  }

  /** Returns the path of an imported file; empty if Config Server serves nothing for the import. */
  private Optional<String> resolve(String importer, FileImport one) {
    String location = one.location();
    if (!one.isRelative()) {
      String name = location.replaceFirst("(?s).*[/:]", "");
      if (ON_DISK.matcher(location).lookingAt()
          && (name.isEmpty() || name.contains("*") || folder.hasFileNamed(name))) {
        throw refusal(
            importer,
            one,
            "depends on where Config Server runs; remove its prefix, and make the path relative to this file");
      }
      return Optional.empty();
    }
    if (!FILE.matcher(location).matches()
        || Syntax.ofName(location).filter(syntax -> syntax != Syntax.JSON).isEmpty()) {
      throw refusal(
          importer,
          one,
          "is not the path of a YAML or properties file; list each file by its name");
    }
    Path path = Path.of(importer).resolveSibling(location).normalize();
    if (path.startsWith("..")) {
      throw refusal(importer, one, "leads out of the folder; move the imported file into it");
    }
    String relative = path.toString().replace(path.getFileSystem().getSeparator(), "/");
    if (Files.exists(folder.directory().resolve(path))) {
      return Optional.of(relative);
    }
    if (!one.optional() || folder.isUnavailable(relative)) {
      throw refusal(
          importer, one, "names " + relative + ", which is missing; add it, or remove the import");
    }
    return Optional.empty();
  }

  private CommandFailure refusal(String importer, FileImport one, String problem) {
    return folder.invalid(importer, one.position(), "an import " + problem, "");
  }
}
