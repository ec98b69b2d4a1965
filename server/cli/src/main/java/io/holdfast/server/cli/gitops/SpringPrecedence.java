package io.holdfast.server.cli.gitops;

import io.holdfast.formats.importing.ApplicationFile;
import io.holdfast.formats.importing.ApplicationFile.Source;
import io.holdfast.formats.importing.ApplicationFiles;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.DialectSigns;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.plan.PublishedDialects;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reproduces Spring Cloud Config's precedence, in which {@code application-prod.yml} overrides
 * {@code orders.yml}. In the store, all of an application's layers override the shared ones, so
 * such a shared value is copied into the application's own layer for that profile. The same goes
 * for a shared file in a later search path. Files in the folder {@code application}, as {@code
 * pull} writes them, map to the layers unchanged.
 */
final class SpringPrecedence {
  private final ConfigurationFolder folder;

  /** The shared files that can win over a file of an application. */
  private final List<ApplicationFile> strong;

  private final ApplicationFiles shared;

  SpringPrecedence(ConfigurationFolder folder, Optional<Dialect> ofShared) {
    this.folder = folder;
    List<Source> sources =
        folder.files(Layer.SHARED).stream().filter(folder::ranksAsInConfigServer).toList();
    strong =
        folder.read(sources, ofShared).stream()
            .filter(file -> !file.source().profile().isEmpty() || file.source().rank() > 0)
            .toList();
    shared = ConfigurationFolder.merge(strong, Map.of());
  }

  /** Merges an application's files with the shared values that win over them. */
  ApplicationFiles merge(String application, List<ApplicationFile> files) {
    checkFolderAgainstTop(files);
    if (application.equals(Layer.SHARED) || strong.isEmpty() || !isSpring(files)) {
      return ConfigurationFolder.merge(files, Map.of());
    }
    Predicate<String> hidden = hiddenBy(application, files);
    Map<ApplicationFile, Predicate<String>> inherited = new LinkedHashMap<>();
    for (ApplicationFile file : strong) {
      Predicate<String> names =
          file.source().namedProfile().isEmpty()
              ? setBy(
                  files.stream().filter(own -> isBelow(own.source(), file.source())),
                  files.get(0).dialect())
              : hidden;
      if (file.isDocument()) {
        check(application, file, names);
      }
      inherited.put(file, names);
    }
    return ConfigurationFolder.merge(files, inherited);
  }

  private static boolean isBelow(Source own, Source ofShared) {
    return own.namedProfile().isEmpty() && own.rank() < ofShared.rank();
  }

  /**
   * Refuses a property that both {@code orders.yml} and {@code orders/application.yml} set. The
   * former wins without search paths, but the latter in a Config Server that reads both.
   */
  private void checkFolderAgainstTop(List<ApplicationFile> files) {
    for (ApplicationFile top : files) {
      for (ApplicationFile inner : files) {
        if (top.dialect() == Dialect.SPRING
            && isFlat(top.source())
            && !folder.ranksAsInConfigServer(inner.source())
            && inner.source().rank() < top.source().rank()
            && inner.source().profile().equals(top.source().profile())
            && !Collections.disjoint(top.units(), inner.units())) {
          throw CommandFailure.usage(
              top.source().path() + " and " + inner.source().path() + " set the same property",
              "Set it in one of them, or add --search-paths '{application}' to let the latter win.");
        }
      }
    }
  }

  static boolean isSpring(List<ApplicationFile> files) {
    return files.stream()
        .anyMatch(file -> file.source().spring() || file.dialect() == Dialect.SPRING);
  }

  /**
   * Returns a predicate that tests whether the application's own files set a property of a given
   * name. In the store, such a property overrides the value from a shared file such as {@code
   * application-prod.yml}.
   */
  private Predicate<String> hiddenBy(String application, List<ApplicationFile> files) {
    Dialect dialect = files.get(0).dialect();
    // Also read the files of profiles that --profile does not select, because those profiles can be
    // active together with a selected one.
    List<Source> unselected = new ArrayList<>(folder.allFiles(application));
    unselected.removeAll(folder.files(application));
    List<ApplicationFile> all = new ArrayList<>(files);
    all.addAll(folder.read(unselected, Optional.of(dialect)));
    return setBy(
        all.stream()
            .filter(
                file ->
                    folder.ranksAsInConfigServer(file.source())
                        || file.source().profile().isEmpty()),
        dialect);
  }

  private static Predicate<String> setBy(Stream<ApplicationFile> files, Dialect dialect) {
    Set<String> hiding = new HashSet<>();
    files.forEach(file -> file.units().stream().map(dialect::visibleRoot).forEach(hiding::add));
    return name -> hiding.contains(dialect.visibleRoot(ProfileNames.plain(name)));
  }

  /**
   * Returns a note if a value depends on whether the application uses Spring, and its files do not
   * show that. This is the case if {@code orders.yml} and {@code application-prod.yml} set the same
   * property. The former wins here, but the latter would win in Spring Cloud Config.
   */
  Optional<String> dialectNote(Comparison own) {
    if (own.name().equals(Layer.SHARED)
        || shared.layers().isEmpty()
        || isSpring(own.files())
        || own.files().stream().allMatch(ApplicationFile::isDialectKnown)) {
      return Optional.empty();
    }
    Set<String> units = new HashSet<>();
    own.files().stream()
        .filter(file -> file.source().profile().isEmpty())
        .forEach(file -> units.addAll(file.units()));
    return shared.layers().values().stream()
        .flatMap(layer -> layer.entrySet().stream())
        .filter(one -> Dialect.SMALLRYE.isIn(units, one.getKey()))
        .findFirst()
        .map(
            one ->
                "%s of %s wins over %s, unlike in Spring Cloud Config; %s"
                    .formatted(
                        one.getKey(),
                        own.name(),
                        one.getValue().file().path(),
                        DialectSigns.REMEDY));
  }

  /**
   * Refuses a change, which applications would miss, of a shared file such as {@code
   * application-prod.yml}. A Spring application whose own files set the same property has a copy of
   * the shared value in its own layer. If {@code --application} does not select that application,
   * the copy is not updated.
   *
   * @param isCurrent whether an application's stored keys already match its files
   * @return a warning for each application whose files or keys cannot be read
   */
  List<String> checkCopies(
      Comparison ofShared,
      FolderOptions options,
      PublishedDialects published,
      Predicate<String> isCurrent,
      Consumer<String> refusals) {
    List<String> changed = ofShared.names(ofShared::isOfProfile).toList();
    if (changed.isEmpty()
        || folder.allFiles(Layer.SHARED).stream().noneMatch(folder::ranksAsInConfigServer)) {
      return List.of();
    }
    List<String> warnings = new ArrayList<>();
    for (String other : folder.applications()) {
      try {
        List<ApplicationFile> files =
            options.hasApplication(other) ? List.of() : folder.read(other, published);
        Optional<String> copied =
            isSpring(files)
                ? changed.stream().filter(hiddenBy(other, files)).findFirst()
                : Optional.empty();
        if (copied.isPresent() && !isCurrent.test(other)) {
          refusals.accept(
              "the change of %s does not reach %s, whose files set it too; add --application %2$s"
                  .formatted(copied.get(), other));
        }
      } catch (CommandFailure invalid) {
        warnings.add(
            "warning: cannot tell whether "
                + other
                + " has outdated copies of shared values: "
                + invalid.getMessage());
      }
    }
    return warnings;
  }

  static boolean isFlat(Source file) {
    return !file.path().contains("/");
  }

  private static void check(
      String application, ApplicationFile document, Predicate<String> hidden) {
    Optional<String> name =
        document.sections().stream()
            .flatMap(one -> one.entries().keySet().stream())
            .filter(hidden)
            .findFirst();
    if (name.isPresent()) {
      throw CommandFailure.usage(
          "the files of %s would win over %s, unlike in Spring Cloud Config, for %s"
              .formatted(application, document.source().path(), name.get()),
          "Remove the profile expressions with ! and & from that file, or set the property in only one place.");
    }
  }

  /**
   * Returns a note for each value that {@link #merge} has copied from a shared file, such as {@code
   * application-prod.yml}, into the application's own layer. The copy makes the value take
   * precedence, as it does in Spring Cloud Config.
   *
   * @throws CommandFailure if the original is encrypted at rest and the copy would not be
   */
  List<String> copies(Comparison own) {
    List<String> notes = new ArrayList<>();
    List<Source> originals =
        own.name().equals(Layer.SHARED)
            ? List.of()
            : strong.stream().map(ApplicationFile::source).toList();
    for (String profile : shared.layers().keySet()) {
      String from = own.stored().place().shared().layer(profile);
      String to = own.stored().prefix(profile);
      own.merged()
          .layers()
          .getOrDefault(profile, new TreeMap<>())
          .forEach(
              (name, setting) -> {
                if (!originals.contains(setting.file())) {
                  return;
                }
                String path =
                    own.stored()
                        .layer(profile)
                        .keyOf(name)
                        .map(Octets::toString)
                        .orElse(setting.path());
                own.update().checkEncryption(from, name, to, path);
                own.update().checkEncryption(from, setting.path(), to, path);
                notes.add(
                    "%s of %s is copied to %s, so that it wins as in Spring Cloud Config"
                        .formatted(name, setting.file().path(), to));
              });
    }
    return notes;
  }
}
