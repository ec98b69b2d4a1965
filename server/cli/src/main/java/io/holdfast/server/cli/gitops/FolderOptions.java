package io.holdfast.server.cli.gitops;

import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.formats.importing.ApplicationFile.Source;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.layers.ProfileLayers;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.plan.DialectOption;
import io.holdfast.server.cli.plan.LayerPrefix;
import io.holdfast.server.cli.plan.Plans;
import io.holdfast.server.cli.plan.PublishedDialects;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** How a folder is read, and which layers of the store it is compared with. */
final class FolderOptions {
  private static final Pattern NAME = Pattern.compile("[^/,*\\p{Cntrl}]+");

  @Mixin private LayerPrefix prefix = new LayerPrefix();

  @Option(
      names = "--application",
      paramLabel = "name",
      split = ",",
      description = "Only these applications; application is the shared layer. Repeatable.")
  private List<String> applications = new ArrayList<>();

  @Option(
      names = "--profile",
      paramLabel = "name",
      split = ",",
      description = "Only the layers of these profiles; '' is the base layer. Repeatable.")
  private List<String> profiles = new ArrayList<>();

  @Option(
      names = "--known-applications",
      paramLabel = "name",
      split = ",",
      description = "Application names that decide how to read a name such as a-b-c.yml.")
  private List<String> known = new ArrayList<>();

  @Option(
      names = "--search-paths",
      paramLabel = "path",
      split = ",",
      description =
          "Read DIR as a Config Server with these search-paths does, such as '{profile}'. Not for pull.")
  private List<String> searchPaths = new ArrayList<>();

  @Option(
      names = "--exclude",
      paramLabel = "glob",
      description = "Skip the files and folders whose path in DIR matches. Repeatable.")
  private List<String> excluded = new ArrayList<>();

  @Option(
      names = "--as-written",
      paramLabel = "glob",
      description =
          "Accept these files although they look encrypted, unrendered or in a merge conflict. Repeatable.")
  private List<String> asWritten = new ArrayList<>();

  @Option(names = "--external-links", description = "Follow symbolic links that lead out of DIR.")
  private boolean externalLinks;

  @Option(
      names = "--keep-ciphers",
      description =
          "Accept {cipher} values as written, for applications that decrypt them themselves.")
  private boolean keepCiphers;

  @Mixin private DialectOption dialect = new DialectOption();

  /** Whether an application or a profile can have this name. */
  static boolean isName(String name) {
    return NAME.matcher(name).matches() && name.equals(name.strip());
  }

  void check() {
    for (List<String> names :
        List.of(applications, known, profiles.stream().filter(one -> !one.isEmpty()).toList())) {
      for (String name : names) {
        if (!isName(name)) {
          throw CommandFailure.usage(
              "invalid application or profile name: \"" + name + "\"",
              "Use a name without slashes, asterisks or surrounding spaces; see --prefix.");
        }
      }
    }
  }

  String root() {
    return ProfileLayers.asFolder(prefix.text());
  }

  /** Returns the selected applications; an empty list selects all. */
  List<String> applications() {
    return applications;
  }

  /** Returns the selected profiles; an empty list selects all. */
  List<String> profiles() {
    return profiles;
  }

  boolean hasApplication(String name) {
    return applications.isEmpty() || applications.contains(name);
  }

  boolean hasProfile(String name) {
    return profiles.isEmpty() || profiles.contains(name);
  }

  /** Fails if none of these applications has one of the selected profiles, as after a typo. */
  void requireProfiles(Connection store, Collection<String> names) {
    List<String> owners =
        names.stream().filter(name -> names.size() == 1 || !name.equals(Layer.SHARED)).toList();
    profiles.stream()
        .filter(profile -> !profile.isEmpty())
        .forEach(profile -> requireProfile(store, owners, profile));
  }

  private void requireProfile(Connection store, List<String> owners, String profile) {
    List<HoldfastException> refusals = new ArrayList<>();
    for (String name : owners) {
      try {
        Plans.requireProfiles(store, new ApplicationKeys(root(), name), List.of(profile));
        return;
      } catch (HoldfastException refusal) {
        if (refusal.errorState() != ErrorState.INVALID_ARGUMENT) {
          throw refusal;
        }
        refusals.add(refusal);
      }
    }
    if (!refusals.isEmpty()) {
      throw refusals.get(0);
    }
  }

  List<String> knownApplications() {
    return known;
  }

  List<String> asWritten() {
    return asWritten;
  }

  List<String> excluded() {
    return excluded;
  }

  Optional<SearchPaths> searchPaths() {
    return Optional.of(searchPaths).filter(paths -> !paths.isEmpty()).map(SearchPaths::new);
  }

  /** Returns whether a file is in Config Server's layout, and not in the one that pull writes. */
  boolean isLayoutOfConfigServer(Source file) {
    return !searchPaths.isEmpty() || SpringPrecedence.isFlat(file);
  }

  boolean keepsCiphers() {
    return keepCiphers;
  }

  /** Returns the value of {@code --dialect}. Search paths imply Spring, as in Config Server. */
  Optional<Dialect> givenDialect() {
    return dialect
        .given()
        .or(() -> Optional.of(Dialect.SPRING).filter(any -> !searchPaths.isEmpty()));
  }

  /**
   * Returns whether an application follows the rules of Spring Boot or of SmallRye Config. That is
   * the value of {@code --dialect}, or else what the application has declared in its schema or an
   * instance's status report. Empty if neither says.
   */
  Optional<Dialect> dialectOf(String application, PublishedDialects published) {
    return givenDialect().or(() -> published.of(target(application)).published());
  }

  String target(String application) {
    return root() + application + "/";
  }

  boolean followsExternalLinks() {
    return externalLinks;
  }

  /** The command-line arguments that give these options; none for the defaults. */
  List<String> arguments() {
    List<String> words = new ArrayList<>();
    if (!root().equals(Layer.DEFAULT_ROOT)) {
      words.add("--prefix=" + prefix.text());
    }
    applications.forEach(name -> words.add("--application=" + name));
    profiles.forEach(name -> words.add("--profile=" + name));
    known.forEach(name -> words.add("--known-applications=" + name));
    searchPaths.forEach(path -> words.add("--search-paths=" + path));
    excluded.forEach(glob -> words.add("--exclude=" + glob));
    asWritten.forEach(glob -> words.add("--as-written=" + glob));
    if (externalLinks) {
      words.add("--external-links");
    }
    if (keepCiphers) {
      words.add("--keep-ciphers");
    }
    dialect.given().ifPresent(one -> words.add("--dialect=" + one));
    return words;
  }
}
