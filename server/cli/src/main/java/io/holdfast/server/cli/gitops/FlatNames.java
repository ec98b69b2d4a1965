package io.holdfast.server.cli.gitops;

import io.holdfast.formats.layers.Layer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Splits the file names of Spring Cloud Config's flat layout into application and profile. Both may
 * contain hyphens, so the other files of the folder decide.
 */
final class FlatNames {
  /**
   * Common profile names. Without other evidence, {@code orders-prod.yml} is read as the profile
   * {@code prod} of {@code orders}, and not as an application named {@code orders-prod}.
   */
  private static final Set<String> USUAL_PROFILES =
      Set.of(
          "cloud",
          "default",
          "dev",
          "development",
          "docker",
          "local",
          "prod",
          "production",
          "qa",
          "stage",
          "staging",
          "test",
          "uat");

  private final Set<String> stems;
  private final Set<String> given;
  private final Set<String> folders;
  private final Set<String> profiles = new HashSet<>(USUAL_PROFILES);

  /**
   * Collects the file and folder names of a configuration folder. They decide whether a name such
   * as {@code orders-api.yml} stands for an application or for a profile of "orders".
   *
   * @param stems the names of the top-level files, without their extensions
   * @param folders the applications that have a folder of their own
   * @param given the applications that the user has named
   */
  FlatNames(Set<String> stems, Set<String> folders, Collection<String> given) {
    this.stems = stems;
    this.folders = folders;
    this.given = Set.copyOf(given);
    for (String stem : stems) {
      if (!given.contains(stem)) {
        owners(stem).forEach(owner -> profiles.add(stem.substring(owner.length() + 1)));
      }
    }
  }

  /**
   * Returns the applications that a file name may belong to, shortest first; only one if it is
   * unambiguous.
   */
  List<String> applications(String stem) {
    List<String> named = new ArrayList<>(beginnings(stem));
    named.add(stem);
    named.removeIf(name -> !given.contains(name) && !folders.contains(name));
    List<String> owners = owners(stem);
    if (!named.isEmpty()) {
      // Prefer the longest matching application that the user named or that has a folder. A folder
      // alone does not decide if another file has a longer matching name. For example, with orders/
      // and orders-api.yml, orders-api-prod.yml could belong to orders or to orders-api.
      String longest = named.get(named.size() - 1);
      if (given.contains(longest)
          || owners.stream().allMatch(one -> one.length() <= longest.length())) {
        return List.of(longest);
      }
    }
    if (!owners.isEmpty()) {
      return owners;
    }
    List<String> readings = new ArrayList<>(beginnings(stem));
    readings.removeIf(name -> !profiles.contains(stem.substring(name.length() + 1)));
    readings.add(stem);
    return readings;
  }

  static boolean isUsualProfile(String name) {
    return USUAL_PROFILES.contains(name);
  }

  /** Returns whether a file name is certainly not that of an application alone. */
  boolean hasProfile(String stem) {
    return !given.contains(stem)
        && (stem.startsWith(Layer.SHARED + "-")
            || beginnings(stem).stream()
                .anyMatch(name -> isUsualProfile(stem.substring(name.length() + 1))));
  }

  /**
   * Returns whether the only evidence for this profile is the file's name, as when {@code
   * orders-api.yml} is read as the profile {@code api} because {@code orders.yml} exists.
   */
  boolean isGuess(String application, String profile) {
    return !profile.isEmpty()
        && !application.equals(Layer.SHARED)
        && !given.contains(application)
        && !USUAL_PROFILES.contains(profile)
        && !stems.contains(Layer.SHARED + "-" + profile);
  }

  /**
   * Returns the prefixes of a file name that are the whole name of another file or a folder, such
   * as {@code orders} for {@code orders-prod} if {@code orders.yml} exists.
   */
  private List<String> owners(String stem) {
    if (stem.startsWith(Layer.SHARED + "-")) {
      return List.of(Layer.SHARED);
    }
    return beginnings(stem).stream()
        .filter(name -> stems.contains(name) || folders.contains(name))
        .toList();
  }

  private static List<String> beginnings(String stem) {
    List<String> beginnings = new ArrayList<>();
    for (int end = 1; end < stem.length() - 1; end++) {
      if (stem.charAt(end) == '-') {
        beginnings.add(stem.substring(0, end));
      }
    }
    return beginnings;
  }
}
