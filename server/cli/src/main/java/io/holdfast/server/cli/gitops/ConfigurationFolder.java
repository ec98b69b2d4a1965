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
import io.holdfast.server.cli.TerminalText;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.Reasons;
import io.holdfast.server.cli.plan.PublishedDialects;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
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
  private final Set<String> guessed = new TreeSet<>();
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
    List<String> flat = new ArrayList<>();
    for (String name : list("")) {
      if (Files.isDirectory(directory.resolve(name))) {
        addFolder(name);
      } else if (isConfiguration(name) && Syntax.ofName(name).orElseThrow() != Syntax.JSON) {
        flat.add(name);
      } else if (!name.equals(Unmanaged.FILE)) {
        skipped.add(name);
      }
    }
    addFlat(flat);
    Checkout checkout = new Checkout(directory, "");
    for (String path : checkout.conflictsWithoutMarkers()) {
      if (isConfiguration(path) && !excluded.test(path) && !asWritten.test(path)) {
        throw invalid(path, "an unresolved merge conflict; see git status");
      }
    }
    excludeUnavailable(checkout.notCheckedOut());
    for (String name : options.applications()) {
      if (skipped.contains(name) && !applications.containsKey(name)) {
        // The user has named an application, but its entry is a file instead of a folder. Fail, or
        // the application would seem to have no files, and --prune would delete it.
        throw invalid(name, "not a folder; perhaps " + CheckoutContent.LINK_AS_TEXT);
      }
    }
    unmanagedText =
        Files.exists(directory.resolve(Unmanaged.FILE), LinkOption.NOFOLLOW_LINKS)
            ? parse(Unmanaged.FILE, content -> FileText.detect(content, false).text())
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
    try (Stream<Path> entries = Files.list(directory.resolve(folder))) {
      return entries
          .filter(
              entry -> !entry.getFileName().toString().startsWith(".") || !Files.isDirectory(entry))
          .map(entry -> entry.getFileName().toString())
          .filter(name -> !exclude(folder.isEmpty() ? name : folder + "/" + name))
          .sorted()
          .toList();
    } catch (IOException unreadable) {
      throw invalid(
          folder,
          Files.isRegularFile(directory.resolve(folder)) ? "not a folder" : Reasons.of(unreadable));
    }
  }

  /**
   * Adds a path to the excluded paths if {@code --exclude} matches it. Returns true only if it
   * matches and was not added before.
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
  private static Optional<String> profile(String stem, String name) {
    if (stem.equals(name)) {
      return Optional.of("");
    }
    return stem.startsWith(name + "-") && stem.length() > name.length() + 1
        ? Optional.of(stem.substring(name.length() + 1))
        : Optional.empty();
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
      List<String> readings = names.applications(stem(file));
      if (readings.size() > 1) {
        throw ambiguous(file, readings);
      }
      String application = readings.get(0);
      String profile = profile(stem(file), application).orElseThrow();
      if (names.isGuess(application, profile)) {
        guessed.add(file);
      }
      add(
          application,
          new Source(file, profile, application.equals(SHARED) ? 0 : RANK_OF_OWN_NAME, spring));
    }
  }

  private CommandFailure ambiguous(String file, List<String> applications) {
    String readings =
        applications.stream()
            .map(
                name ->
                    profile(stem(file), name)
                        .filter(profile -> !profile.isEmpty())
                        .map(profile -> "the profile " + profile + " of " + name)
                        .orElse("the application " + name))
            .collect(Collectors.joining(", or "));
    return CommandFailure.usage(
        TerminalText.line(directory.resolve(file) + " is ambiguous: it can be " + readings),
        TerminalText.line(
            "Name its application, as in --known-applications "
                + applications.get(0)
                + ", or skip the file with --exclude."));
  }

  private void add(String application, Source file) {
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
   * Returns whether a file such as {@code orders-api.yml}, which is read as a profile of {@code
   * orders}, could also be an application of its own.
   */
  boolean mayBeApplication(Source file) {
    return guessed.contains(file.path());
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
      if (path.equals(application)) {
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
    return parsed.stream().allMatch(ApplicationFile::isDialectKnown)
        ? parsed
        : dialects
            .of(options.target(application))
            .presumed()
            .map(presumed -> read(files(application), Optional.of(presumed)))
            .orElse(parsed);
  }

  /**
   * Parses the given files of one application.
   *
   * @throws CommandFailure if a file is invalid; the message has its path and the line
   */
  List<ApplicationFile> read(List<Source> sources, Optional<Dialect> dialect) {
    List<ApplicationFile> files = sources.stream().map(one -> read(one, dialect)).toList();
    try {
      return ApplicationFile.inOneDialect(files, dialect);
    } catch (IllegalArgumentException invalid) {
      throw CommandFailure.usage(TerminalText.line(invalid.getMessage()), "");
    }
  }

  private ApplicationFile read(Source source, Optional<Dialect> dialect) {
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
          TerminalText.line(file + ", " + Message.of(invalid).worded(ApplicationFile.WORDING)), "");
    } catch (IllegalArgumentException unfit) {
      throw invalid(path, unfit.getMessage());
    }
  }

  /**
   * Merges the parsed files of one application into one set of properties for each layer.
   *
   * @param inherited the properties from files that all applications share, by profile and name
   * @throws CommandFailure if the result cannot be stored as keys
   */
  static ApplicationFiles merge(
      List<ApplicationFile> files, Map<String, Map<String, ApplicationFiles.Setting>> inherited) {
    try {
      return new ApplicationFiles(files, inherited);
    } catch (IllegalArgumentException unfit) {
      throw CommandFailure.usage(TerminalText.line(unfit.getMessage()), "");
    }
  }

  private CommandFailure invalid(String path, String problem) {
    return CommandFailure.usage(TerminalText.line(directory.resolve(path) + ": " + problem), "");
  }
}
