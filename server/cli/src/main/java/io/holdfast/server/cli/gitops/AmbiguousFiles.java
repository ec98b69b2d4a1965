package io.holdfast.server.cli.gitops;

import io.holdfast.server.cli.access.CommandFailure;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Asks in one error to which applications all files with an ambiguous name belong. */
final class AmbiguousFiles {
  /**
   * A file such as {@code orders-api.yml}, or a folder that two search paths match.
   *
   * @param stem its name without the extension
   * @param applications those that it can belong to, shortest first
   */
  record File(String path, String stem, List<String> applications) {
    String profileIn(String application) {
      return ConfigurationFolder.profile(stem, application).orElseThrow();
    }
  }

  private AmbiguousFiles() {}

  /** Throws a {@link CommandFailure} that names the files, unless there are none. */
  static void refuse(Collection<File> files) {
    if (files.isEmpty()) {
      return;
    }
    Set<String> asProfiles = new TreeSet<>();
    Set<String> asApplications = new TreeSet<>();
    for (File file : files) {
      List<String> likely =
          file.applications.stream()
              .filter(name -> FlatNames.isUsualProfile(file.profileIn(name)))
              .toList();
      List<String> all = likely.isEmpty() ? file.applications : likely;
      asProfiles.add(all.get(0));
      asApplications.add(all.get(all.size() - 1));
    }
    String example = "--known-applications " + String.join(",", asApplications);
    if (!asProfiles.equals(asApplications)) {
      example +=
          " for the longer names or --known-applications %s for the shorter ones"
              .formatted(String.join(",", asProfiles));
    }
    throw CommandFailure.usage(
            "these names are ambiguous:",
            "Name the application of each, as in " + example + ", or skip a file with --exclude.")
        .listing(files.stream().map(AmbiguousFiles::describe).toList());
  }

  private static String describe(File file) {
    return file.applications.stream()
        .map(
            name ->
                file.profileIn(name).isEmpty()
                    ? "the application " + name
                    : "the profile " + file.profileIn(name) + " of " + name)
        .collect(
            Collectors.joining(
                ", or ", file.path + " can be ", file.path.endsWith("/") ? ", or a profile" : ""));
  }
}
