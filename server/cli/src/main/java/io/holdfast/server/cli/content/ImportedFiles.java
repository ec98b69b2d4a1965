package io.holdfast.server.cli.content;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.formats.importing.FileImport;
import io.holdfast.formats.importing.ImportOptions;
import io.holdfast.formats.importing.ImportPlan;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.parse.ProfileExpression;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.Reasons;
import io.holdfast.server.cli.rpc.KeyContent;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A file to import, with the profile files beside it. A stored value overrides all of an
 * application's files, so {@code application.yaml} alone would hide {@code application-prod.yaml}.
 */
final class ImportedFiles {
  private static final Set<String> STANDARD_STEMS = Set.of("application", "microprofile-config");

  private final String file;
  private final Folder folder;
  private final Function<String, ImportOptions> options;
  private final boolean replaceProfiles;
  private final ImportPlan plan;

  /**
   * Reads the named file.
   *
   * @param options gives new options for the file of a name
   */
  ImportedFiles(
      String file,
      Folder folder,
      Function<String, ImportOptions> options,
      boolean replace,
      boolean replaceProfiles) {
    this.file = file;
    this.folder = folder;
    this.options = options;
    this.replaceProfiles = replaceProfiles;
    plan =
        ImportedFile.read(file, folder, options.apply(file).withReplace(replace, replaceProfiles));
  }

  /** Returns the import of the named file alone. */
  ImportPlan plan() {
    return plan;
  }

  /** Compares all the files with the store. */
  Changes changes(Access access, Connection store, Consumer<String> notes) {
    return changes(one -> ImportCommand.stored(one, access, store), notes);
  }

  /** Compares them with the store, and leaves the temporary changes that they do not contradict. */
  Changes lastingChanges(Access access, Connection store, Consumer<String> notes) {
    List<String> prefixes = List.of(folder.path(), folder.path().replaceFirst("/$", ","));
    LastingValues lasting = LastingValues.forWriting(store, prefixes, notes);
    return lasting.spare(
        changes(access, store, notes),
        () ->
            changes(one -> ImportCommand.stored(one, access, store).with(lasting), repeated -> {}),
        notes);
  }

  private Changes changes(Function<ImportPlan, StoredFolders> stored, Consumer<String> notes) {
    Changes own = stored.apply(plan).changes(plan);
    report(file, plan, List.of(), notes);
    // What holds for all the files is said once.
    List<String> general = plan.notes().stream().filter(note -> !note.startsWith("line ")).toList();
    List<String> profileFiles = plan.dependsOnOtherFiles() ? profileFiles(notes) : List.of();
    SortedMap<Bytes, Change> byKey = new TreeMap<>();
    own.all().forEach(change -> byKey.put(change.key(), change));
    Set<String> written = new HashSet<>(plan.folders());
    for (String name : profileFiles) {
      ImportPlan next = read(name, false);
      if (next.file().keys().isEmpty()) {
        report(name, next, general, notes);
        continue;
      }
      // Only the first file of a layer replaces it, because a later one would delete its keys.
      if (written.add(next.folders().get(0)) && replaceProfiles) {
        next = read(name, true);
      }
      add(next, stored.apply(next), byKey, notes);
      report(name, next, general, notes);
    }
    return new Changes(List.copyOf(byKey.values()), own.spared(), own.order());
  }

  private static void report(
      String name, ImportPlan plan, List<String> known, Consumer<String> notes) {
    ImportedFile.requireOneReading(name, plan);
    plan.notes().stream()
        .filter(note -> !known.contains(note))
        .forEach(note -> notes.accept(ImportedFile.label(name) + ": " + note));
  }

  /** Reads another file of the application, by the same framework's rules. */
  private ImportPlan read(String name, boolean replace) {
    return ImportedFile.parse(
        name,
        folder,
        options
            .apply(name)
            .withFormat(null)
            .withDialect(plan.knownDialect().orElse(null))
            .withReplace(replace, false));
  }

  /** Returns the profile files that belong to the named file, or fails if that is ambiguous. */
  private List<String> profileFiles(Consumer<String> notes) {
    requireNoImport(file, plan);
    String stem = stemOf(file);
    List<String> beside =
        filesIn(Objects.requireNonNullElse(Path.of(file).getParent(), Path.of("")));
    if (STANDARD_STEMS.contains(stem) || profileOf(file).isPresent()) {
      for (String other : beside) {
        if (stemOf(other).equals(stem)) {
          requireDisjoint(file, plan, other);
          notes.accept(other + " is not imported; it sets only other properties");
        }
      }
    }
    if (Layer.hasProfile(folder.path()) || profileOf(file).isPresent()) {
      return List.of();
    }
    List<String> found = new ArrayList<>();
    Path external = Path.of(file).resolveSibling("config");
    for (String other : Files.isDirectory(external) ? filesIn(external) : List.<String>of()) {
      if (stemOf(other).equals(stem) || stemOf(other).startsWith(stem + "-")) {
        throw CommandFailure.usage(
                other
                    + " also configures the application, and "
                    + file
                    + " would override its values",
                "Import each file by itself, with --profile '' for this one, and those in config last.")
            .unchanged();
      }
    }
    for (String other : beside) {
      if (!stemOf(other).startsWith(stem + "-")) {
        continue;
      }
      if (profileOf(other).isEmpty()) {
        throw CommandFailure.usage(
                other + " may be a profile's file, whose values " + file + " would override",
                "If it is, import it with --profile NAME. Then repeat this command with --profile ''.")
            .unchanged();
      }
      found.stream()
          .filter(earlier -> stemOf(earlier).equals(stemOf(other)))
          .forEach(earlier -> requireDisjoint(earlier, read(earlier, false), other));
      requireNoImport(other, read(other, false));
      found.add(other);
    }
    return found;
  }

  /** An imported file wins over the one that names it, but not over that one's stored values. */
  private static void requireNoImport(String name, ImportPlan one) {
    for (FileImport imported : one.imports()) {
      String location = imported.location().replaceFirst("^(?:classpath|file):/?", "");
      if (new File(new File(name).getParentFile(), location).isFile()) {
        throw CommandFailure.usage(
                name + " imports " + location + ", whose values it would override",
                "Import each file by itself with --profile, and the imported one last. Use --profile '' for a base file.")
            .unchanged();
      }
    }
  }

  /** Which of two files with one stem wins depends on the framework, so neither may matter. */
  private void requireDisjoint(String name, ImportPlan one, String other) {
    Optional<String> shared = one.propertySharedWith(read(other, false));
    if (shared.isPresent()) {
      throw CommandFailure.usage(
              name + " and " + other + " both set " + shared.get(),
              "Set each property in only one of them.")
          .unchanged();
    }
  }

  private List<String> filesIn(Path directory) {
    Path own = Path.of(file);
    try (Stream<Path> all = Files.list(directory.toAbsolutePath())) {
      return all.map(one -> directory.resolve(one.getFileName()))
          .filter(one -> !one.equals(own) && Files.isRegularFile(one))
          .map(Path::toString)
          .filter(name -> Syntax.ofName(name).isPresent())
          .sorted()
          .toList();
    } catch (IOException unlisted) {
      throw CommandFailure.usage(
          "cannot look for the profile files of " + file + ": " + Reasons.of(unlisted),
          "To import this file alone, add --profile ''.");
    }
  }

  private static String stemOf(String path) {
    String name = Path.of(path).getFileName().toString();
    return name.substring(0, Math.max(0, name.lastIndexOf('.')));
  }

  private static Optional<String> profileOf(String path) {
    return StoredDocument.profileOf(Path.of(path).getFileName().toString())
        .filter(ProfileExpression::isName);
  }

  /**
   * Adds the puts and deletes of an import to {@code byKey}, the changes so far. The import is
   * compared with the stored keys as they would be after those earlier changes.
   */
  static void add(
      ImportPlan plan, StoredFolders stored, Map<Bytes, Change> byKey, Consumer<String> notes) {
    Changes changes = stored.after(byKey.values()).changes(plan);
    changes.order().requireOneRevision();
    changes.order().notes().forEach(notes);
    for (Change change : changes.all()) {
      Optional<KeyContent> before = byKey.getOrDefault(change.key(), change).before();
      Change both = new Change(change.key(), before, change.after());
      if ((before.isEmpty() && change.after().isEmpty())
          || (both.keepsContent() && !change.keepsContent())) {
        byKey.remove(change.key());
      } else {
        byKey.put(change.key(), both);
      }
    }
  }
}
