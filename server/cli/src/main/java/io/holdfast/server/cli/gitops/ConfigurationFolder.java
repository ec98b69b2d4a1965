package io.holdfast.server.cli.gitops;

import static io.holdfast.formats.layers.Layer.SHARED;

import io.holdfast.formats.importing.ApplicationFile;
import io.holdfast.formats.importing.ApplicationFile.Source;
import io.holdfast.formats.importing.ApplicationFiles;
import io.holdfast.formats.importing.CheckoutContent;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.text.FileText;
import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Message;
import io.holdfast.formats.text.Position;
import io.holdfast.formats.text.ShortList;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.Reasons;
import io.holdfast.server.cli.plan.PublishedDialects;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Assigns the files of a folder to applications and profiles. Paths use forward slashes. */
final class ConfigurationFolder {
  /**
   * The maximum file size. It is twice the 8 MiB that can be written in one revision, because a
   * UTF-16 file can be twice as large as the stored text.
   */
  private static final int FILE_MEBIBYTES_MAX = 16;

  private static final int NAMED_MAX = 100;
  private static final int RANK_OF_OWN_FOLDER = 1;
  private static final int RANK_OF_OWN_NAME = 2;

  private static final Pattern ENCRYPTED =
      Pattern.compile("(?i)\\.(?:gpg|pgp|asc|age|enc|encrypted|secret|sops|vault)$");
  private static final Pattern OF_MERGETOOL =
      Pattern.compile("_(?:BACKUP|BASE|LOCAL|REMOTE)_\\d+\\.\\w+$");

  private final Path directory;
  private final FolderOptions options;
  private final Predicate<String> excluded;
  private final Predicate<String> asWritten;
  private final SortedMap<String, List<Source>> applications = new TreeMap<>();
  private final List<String> skipped = new ArrayList<>();
  private final List<AmbiguousFiles.File> guessed = new ArrayList<>();
  private final List<AmbiguousFiles.File> ambiguous = new ArrayList<>();
  private final Optional<SearchedLayout> searched;
  private final Checkout checkout;

  /** The paths of all files that are not excluded, at any depth. */
  private final List<String> paths;

  /** The tracked paths that this checkout lacks. */
  private final List<String> unavailable;

  private final List<String> excludedPaths = new ArrayList<>();
  private final String unmanagedText;
  private final Unmanaged unmanaged;

  /**
   * Lists a folder and assigns its files to applications, without parsing any configuration file.
   *
   * @throws CommandFailure if the options or the folder are invalid, for example because of an
   *     unresolved merge conflict
   */
  ConfigurationFolder(Path directory, FolderOptions options) {
    this.directory = directory;
    this.options = options;
    options.check();
    excluded = matcher("--exclude", options.excluded());
    asWritten = matcher("--as-written", options.asWritten());
    searched = options.searchPaths().map(search -> new SearchedLayout(this, options, search));
    paths = filesUnder("", this::list);
    searched.ifPresentOrElse(layout -> skipped.addAll(layout.assign(paths)), this::addTop);
    if (!ambiguous.isEmpty()) {
      AmbiguousFiles.refuse(Stream.concat(ambiguous.stream(), guessed.stream()).toList());
    }
    checkout = new Checkout(directory, "");
    for (String path : checkout.conflictsWithoutMarkers()) {
      if (isConfiguration(path) && !excluded.test(path) && !asWritten.test(path)) {
        throw invalid(path, "an unresolved merge conflict; see git status");
      }
    }
    unavailable = checkout.notCheckedOut();
    excludeUnavailable(unavailable);
    for (String name : options.applications()) {
      if (skipped.contains(name) && !applications.containsKey(name)) {
        // The user has named an application, but its entry is a file instead of a folder. Fail, or
        // the application would seem to have no files, and --prune would delete it.
        throw invalid(name, "not a folder; perhaps " + CheckoutContent.LINK_AS_TEXT);
      }
    }
    unmanagedText =
        Files.exists(directory.resolve(Unmanaged.FILE), LinkOption.NOFOLLOW_LINKS)
            ? parse(Unmanaged.FILE, content -> FileText.read(content, false).text())
            : "";
    try {
      unmanaged = Unmanaged.parse(unmanagedText, options.root(), applications.keySet());
    } catch (IllegalArgumentException malformed) {
      throw invalid(Unmanaged.FILE, malformed.getMessage());
    }
  }

  /**
   * Excludes files that are tracked but unavailable in this checkout. They were not deleted, so
   * their layers must not be pruned.
   */
  private void excludeUnavailable(List<String> absent) {
    if (absent.contains("./") && applications.isEmpty()) {
      throw invalid("", "a submodule that is not checked out; run git submodule update --init");
    }
    excludedPaths.addAll(absent);
    skipped.stream()
        .filter(ENCRYPTED.asPredicate())
        .map(ConfigurationFolder::stem)
        .filter(plain -> !Files.exists(directory.resolve(plain)))
        .forEach(excludedPaths::add);
  }

  private Predicate<String> matcher(String option, List<String> globs) {
    List<PathMatcher> matchers = new ArrayList<>();
    for (String glob : globs) {
      try {
        matchers.add(directory.getFileSystem().getPathMatcher("glob:" + glob));
      } catch (PatternSyntaxException invalid) {
        throw CommandFailure.usage(option + " " + glob + ": " + invalid.getDescription(), "");
      }
    }
    return path -> matchers.stream().anyMatch(glob -> glob.matches(Path.of(path)));
  }

  /**
   * Lists a folder, without excluded entries and hidden folders such as .git and a mounted
   * ConfigMap's ..data.
   */
  private List<String> list(String folder) {
    return listAll(folder).stream().filter(name -> !exclude(child(folder, name))).toList();
  }

  private List<String> listAll(String folder) {
    try (Stream<Path> entries = Files.list(directory.resolve(folder))) {
      return entries
          .filter(
              entry -> !entry.getFileName().toString().startsWith(".") || !Files.isDirectory(entry))
          .map(entry -> entry.getFileName().toString())
          .sorted()
          .toList();
    } catch (IOException unreadable) {
      throw invalid(
          folder,
          Files.isRegularFile(directory.resolve(folder)) ? "not a folder" : Reasons.of(unreadable));
    }
  }

  private static String child(String folder, String name) {
    return folder.isEmpty() ? name : folder + "/" + name;
  }

  /** Returns the folder of a path, with a slash at its end; empty at the top. */
  static String parent(String path) {
    return path.substring(0, path.lastIndexOf('/') + 1);
  }

  static String name(String path) {
    return path.substring(parent(path).length());
  }

  private List<String> filesUnder(String folder, Function<String, List<String>> lister) {
    List<String> files = new ArrayList<>();
    for (String name : lister.apply(folder)) {
      String path = child(folder, name);
      if (!Files.isDirectory(directory.resolve(path))) {
        files.add(path);
      } else if (mayEnter(path)) {
        files.addAll(filesUnder(path, lister));
      }
    }
    return files;
  }

  /** Returns false for a link that forms a cycle, or that leads out from below the top. */
  private boolean mayEnter(String folder) {
    try {
      Path real = directory.resolve(folder).toRealPath();
      for (Path above = Path.of(folder).getParent(); above != null; above = above.getParent()) {
        if (directory.resolve(above).toRealPath().startsWith(real)) {
          return false;
        }
      }
      Path top = directory.toRealPath();
      return !top.startsWith(real)
          && (real.startsWith(top) || options.followsExternalLinks() || !folder.contains("/"));
    } catch (IOException unreadable) {
      throw invalid(folder, Reasons.of(unreadable));
    }
  }

  /**
   * Adds a path to the excluded paths if {@code --exclude} matches it, and returns whether it does.
   */
  private boolean exclude(String path) {
    return excluded.test(path) && excludedPaths.add(path);
  }

  static boolean isConfiguration(String name) {
    return !name.startsWith(".") && Syntax.ofName(name).isPresent();
  }

  static String stem(String name) {
    return name.substring(0, name.lastIndexOf('.'));
  }

  /**
   * Returns the profile in a file name of the form {@code name-profile}, an empty string for {@code
   * name} itself, or empty if the file has another name.
   */
  static Optional<String> profile(String stem, String name) {
    if (stem.equals(name)) {
      return Optional.of("");
    }
    return stem.startsWith(name + "-") && stem.length() > name.length() + 1
        ? Optional.of(stem.substring(name.length() + 1))
        : Optional.empty();
  }

  /** Returns whether Config Server reads files of this kind. It reads no JSON. */
  static boolean isYamlOrProperties(String name) {
    return isConfiguration(name) && Syntax.ofName(name).orElseThrow() != Syntax.JSON;
  }

  private void addTop() {
    List<String> flat = new ArrayList<>();
    for (String name : list("")) {
      if (Files.isDirectory(directory.resolve(name))) {
        addFolder(name);
      } else if (isYamlOrProperties(name)) {
        flat.add(name);
      } else if (!name.equals(Unmanaged.FILE)) {
        skipped.add(name);
      }
    }
    addFlat(flat);
  }

  private void addFolder(String application) {
    for (String name : list(application)) {
      String path = application + "/" + name;
      boolean isFolder = Files.isDirectory(directory.resolve(path));
      inFolder(application, name)
          .filter(any -> !isFolder)
          .ifPresentOrElse(
              file -> add(application, file), () -> skipped.add(isFolder ? path + "/" : path));
    }
  }

  /** Classifies a file in an application's own folder by its name; empty if it is skipped. */
  static Optional<Source> inFolder(String application, String name) {
    String path = application + "/" + name;
    String stem = isConfiguration(name) ? stem(name) : "";
    return profile(stem, application)
        .filter(any -> !application.equals(SHARED))
        .map(profile -> new Source(path, profile, RANK_OF_OWN_FOLDER + RANK_OF_OWN_NAME, true))
        .or(
            () ->
                profile(stem, SHARED)
                    .map(profile -> new Source(path, profile, RANK_OF_OWN_FOLDER, false)));
  }

  private void addFlat(List<String> files) {
    FlatNames names =
        new FlatNames(
            files.stream().map(ConfigurationFolder::stem).collect(Collectors.toSet()),
            Set.copyOf(applications.keySet()),
            options.knownApplications());
    boolean spring = files.stream().anyMatch(file -> profile(stem(file), SHARED).isEmpty());
    for (String file : files) {
      applicationOf(file, names)
          .ifPresent(
              application -> {
                String profile = profile(stem(file), application).orElseThrow();
                int rank = application.equals(SHARED) ? 0 : RANK_OF_OWN_NAME;
                add(application, new Source(file, profile, rank, spring));
              });
    }
  }

  /** Returns the application that a file is named after; empty if that is ambiguous. */
  Optional<String> applicationOf(String path, FlatNames names) {
    String stem = stem(name(path));
    List<String> readings = names.applications(stem);
    if (readings.size() > 1) {
      ambiguous.add(new AmbiguousFiles.File(path, stem, readings));
      return Optional.empty();
    }
    String application = readings.get(0);
    if (names.isGuess(application, profile(stem, application).orElseThrow())) {
      guessed.add(new AmbiguousFiles.File(path, stem, List.of(application, stem)));
    }
    return Optional.of(application);
  }

  void addAmbiguous(AmbiguousFiles.File file) {
    ambiguous.add(file);
  }

  void add(String application, Source file) {
    if (!FolderOptions.isName(application)
        || !(file.profile().isEmpty() || FolderOptions.isName(file.profile()))) {
      throw invalid(
          file.path(),
          "an application or profile name cannot have commas, asterisks or surrounding spaces;"
              + " rename the file, or use --exclude");
    }
    if (OF_MERGETOOL.matcher(file.path()).find() && !asWritten.test(file.path())) {
      throw invalid(file.path(), "git mergetool has left this file; delete it, or use --exclude");
    }
    applications.computeIfAbsent(application, any -> new ArrayList<>()).add(file);
  }

  Path directory() {
    return directory;
  }

  /** All applications that have a file, whatever the options select. */
  Set<String> applications() {
    return applications.keySet();
  }

  /**
   * Returns an application's files that can affect a selected layer: those of the selected
   * profiles, and those without a profile, which may have profile sections.
   */
  List<Source> files(String application) {
    return allFiles(application).stream()
        .filter(file -> file.profile().isEmpty() || options.hasProfile(file.profile()))
        .toList();
  }

  /** Returns all files of an application, whatever profiles the options select. */
  List<Source> allFiles(String application) {
    return applications.getOrDefault(application, List.of());
  }

  /** Whether no application has a folder of its own. */
  boolean isFlat() {
    return applications.values().stream().flatMap(List::stream).allMatch(SpringPrecedence::isFlat);
  }

  /**
   * Returns the files such as {@code orders-api.yml}, which is read as a profile of {@code orders}
   * but could also be an application of its own.
   */
  List<AmbiguousFiles.File> guessed() {
    return guessed;
  }

  Checkout checkout() {
    return checkout;
  }

  /**
   * Returns whether a file has the precedence that it has in Config Server. Without search paths,
   * the files in folders, which {@code pull} writes, map to the layers unchanged.
   */
  boolean ranksAsInConfigServer(Source file) {
    return options.isLayoutOfConfigServer(file);
  }

  List<String> filesBeside(String path) {
    return paths.stream().filter(other -> parent(other).equals(parent(path))).toList();
  }

  boolean hasFileNamed(String name) {
    return Stream.concat(paths.stream(), excludedPaths.stream())
        .anyMatch(path -> name(path).equals(name));
  }

  boolean isUnavailable(String path) {
    return unavailable.stream().anyMatch(absent -> (path + "/").startsWith(absent + "/"));
  }

  private Stream<Source> sources() {
    return applications.values().stream().flatMap(List::stream);
  }

  boolean isBaseFile(String path) {
    return sources().anyMatch(file -> file.path().equals(path) && file.profile().isEmpty());
  }

  /**
   * Fails if the folder has a configuration file that belongs to no application and that no file
   * imports.
   */
  void requireAllRead() {
    Set<String> unread = new TreeSet<>();
    paths.stream().filter(this::mayBeServed).forEach(unread::add);
    sources().forEach(file -> unread.remove(file.path()));
    for (List<Source> files : applications.values()) {
      if (!unread.isEmpty() && files.stream().anyMatch(file -> contains(file.path(), "import"))) {
        readWithImports(files, options.givenDialect()).stream()
            .flatMap(file -> file.withImported().stream())
            .map(file -> file.source().path())
            .filter(unread::remove)
            .forEach(skipped::remove);
      }
    }
    if (!unread.isEmpty()) {
      throw CommandFailure.usage(
          "no application would get these files of "
              + directory
              + ": "
              + ShortList.of(unread, NAMED_MAX),
          "Give Config Server's search paths, as in --search-paths '{profile}' or"
              + " '{application}/{profile}'. Otherwise move each file to the top as NAME-PROFILE.yml"
              + " or .properties, which an XML file must be converted to, or skip it with --exclude.");
    }
  }

  private boolean mayBeServed(String path) {
    return isYamlOrProperties(name(path))
        || (path.endsWith(".xml") && contains(path, "<!DOCTYPE properties"));
  }

  private boolean contains(String path, String text) {
    return parse(path, content -> FileText.detect(content, true).text().contains(text));
  }

  List<String> skipped() {
    return skipped;
  }

  String unmanagedText() {
    return unmanagedText;
  }

  Unmanaged unmanaged() {
    return unmanaged;
  }

  /**
   * Returns the profiles for which {@code --exclude} skips one of an application's files. An empty
   * string stands for a file without a profile.
   *
   * @param copies whether excluded shared files such as {@code application-prod.yml} count too,
   *     because their values may be copied into the application's layers
   */
  Set<String> excludedProfiles(String application, boolean copies) {
    Set<String> profiles = new TreeSet<>();
    for (String path : excludedPaths) {
      if (searched.isPresent()) {
        boolean isFolder = Files.isDirectory(directory.resolve(path));
        if (isFolder && unavailable.contains(path)) {
          profiles.add("");
        }
        (isFolder ? filesUnder(path, this::listAll) : List.of(path))
            .stream()
                .filter(file -> isConfiguration(name(file)))
                .forEach(file -> searched.get().addProfiles(file, application, copies, profiles));
      } else if (path.equals(application)) {
        profiles.add("");
      } else if (path.startsWith(application + "/")) {
        inFolder(application, path.substring(application.length() + 1))
            .ifPresent(file -> profiles.add(file.profile()));
      } else if (isConfiguration(path) && !path.contains("/")) {
        profile(stem(path), application)
            .or(() -> profile(stem(path), SHARED).filter(name -> copies && !name.isEmpty()))
            .ifPresent(profiles::add);
      }
    }
    return profiles;
  }

  /**
   * Parses an application's files. If they do not show whether Spring Boot or SmallRye Config reads
   * them, the dialect that the store presumes is used.
   */
  List<ApplicationFile> read(String application, PublishedDialects dialects) {
    List<ApplicationFile> parsed =
        read(files(application), options.dialectOf(application, dialects));
    if (!parsed.stream().allMatch(ApplicationFile::isDialectKnown)) {
      Optional<Dialect> presumed = dialects.of(options.target(application)).presumed();
      return presumed.isPresent() ? read(files(application), presumed) : parsed;
    }
    return parsed;
  }

  /**
   * Parses the given files of one application, with the files that they import.
   *
   * @throws CommandFailure if a file is invalid; the message has its path and the line
   */
  List<ApplicationFile> read(List<Source> sources, Optional<Dialect> dialect) {
    return readWithImports(sources, dialect).stream()
        .filter(
            file -> sources.contains(file.source()) || options.hasProfile(file.source().profile()))
        .toList();
  }

  private List<ApplicationFile> readWithImports(List<Source> sources, Optional<Dialect> dialect) {
    List<ApplicationFile> files = sources.stream().map(one -> read(one, dialect)).toList();
    try {
      files = ApplicationFile.inOneDialect(files, dialect);
    } catch (IllegalArgumentException invalid) {
      throw CommandFailure.usage(invalid.getMessage(), "");
    }
    if (files.stream().noneMatch(ImportedFiles::areIn)) {
      return files;
    }
    Optional<Dialect> common = Optional.of(files.get(0).dialect());
    List<ApplicationFile> shared =
        allFiles(SHARED).stream()
            .filter(file -> file.profile().isEmpty() && !sources.contains(file))
            .map(file -> read(file, common))
            .toList();
    return new ImportedFiles(this, common).addTo(files, shared);
  }

  ApplicationFile read(Source source, Optional<Dialect> dialect) {
    return parse(
        source.path(),
        content -> {
          Supplier<ApplicationFile> parser = () -> new ApplicationFile(source, content, dialect);
          boolean properties = Syntax.ofName(source.path()).orElseThrow() == Syntax.PROPERTIES;
          return asWritten.test(source.path())
              ? parser.get()
              : CheckoutContent.parse(content, properties, parser);
        });
  }

  /**
   * Rejects a file that needs an unknown dialect, or has {@code {cipher}} values. Config Server
   * decrypts those, but the store does not, so an application would get the ciphertext.
   */
  void check(ApplicationFile file) {
    List<ApplicationFile> parts = new ArrayList<>(file.withImported());
    // A file includes the entries of those that it imports, so report these first.
    Collections.reverse(parts);
    for (ApplicationFile part : parts) {
      Optional<Position> cipher = part.firstCipher();
      if (cipher.isPresent() && !options.keepsCiphers()) {
        throw invalid(
            part.source().path(),
            cipher.get(),
            "the store does not decrypt {cipher} values",
            "Replace them with placeholders or their plain text. If the application decrypts them itself, add --keep-ciphers.");
      }
    }
    Optional<Position> undecided = file.needForDialect();
    if (undecided.isPresent()) {
      throw invalid(
          file.source().path(),
          undecided.get(),
          "Spring Boot and SmallRye Config read this file differently",
          "Add --dialect spring, which reads it as Config Server does, or --dialect smallrye.");
    }
  }

  private <T> T parse(String path, Function<byte[], T> parser) {
    Path file = directory.resolve(path);
    try {
      // Reject links out of the folder, or a pull request could make its plan print any file of the
      // build machine.
      if (!options.followsExternalLinks()
          && !file.toRealPath().startsWith(directory.toRealPath())) {
        throw invalid(
            path, "a symbolic link leads out of the folder; --external-links allows that");
      }
      if (Files.size(file) > FILE_MEBIBYTES_MAX << 20 || !Files.isRegularFile(file)) {
        throw invalid(path, "not a regular file of up to " + FILE_MEBIBYTES_MAX + " MiB");
      }
      return parser.apply(Files.readAllBytes(file));
    } catch (IOException unreadable) {
      throw invalid(path, Reasons.of(unreadable));
    } catch (InvalidFileException invalid) {
      throw CommandFailure.usage(
          file + ", " + Message.of(invalid).worded(ApplicationFile.WORDING), "");
    } catch (IllegalArgumentException unfit) {
      throw invalid(path, unfit.getMessage());
    }
  }

  /**
   * Merges the parsed files of one application into one set of properties for each layer.
   *
   * @param shared the shared files that can win over these, and the names to take from each
   * @throws CommandFailure if the result cannot be stored as keys
   */
  static ApplicationFiles merge(
      List<ApplicationFile> files, Map<ApplicationFile, Predicate<String>> shared) {
    try {
      return new ApplicationFiles(files, shared);
    } catch (IllegalArgumentException unfit) {
      throw CommandFailure.usage(unfit.getMessage(), "");
    }
  }

  CommandFailure invalid(String path, Position position, String problem, String remedy) {
    return CommandFailure.usage(
        directory.resolve(path) + ", line " + position.line() + ": " + problem, remedy);
  }

  CommandFailure invalid(String path, String problem) {
    return CommandFailure.usage(directory.resolve(path) + ": " + problem, "");
  }
}
