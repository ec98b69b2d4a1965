package io.holdfast.server.app.cluster;

import io.holdfast.server.cli.certificate.Generation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The versions (generations) that the cluster folder has had, one for each change. They let
 * commands detect an outdated copy of the folder. A folder from an earlier release has none.
 */
final class FolderHistory {
  private static final Path ADMIN = Path.of("admin").resolve(Generation.FILE);

  private final FolderChange change;
  private final Set<Generation> known = new LinkedHashSet<>();
  private Generation next;

  FolderHistory(FolderChange change) throws IOException {
    this.change = change;
    merge(ADMIN);
  }

  /**
   * Adds the versions of the cluster folder that the members' hosts know, from each member's {@code
   * generation} file. {@code holdfast cluster rebuild} needs this, because a host rejects a folder
   * as outdated if the folder does not list the host's version.
   */
  void includeHosts(List<MemberFolder> members) throws IOException {
    for (MemberFolder member : members) {
      merge(fileOf(member));
    }
  }

  private static Path fileOf(MemberFolder member) {
    return Path.of(member.name()).resolve(Generation.FILE);
  }

  private void merge(Path file) throws IOException {
    if (change.exists(file)) {
      for (String line : change.read(file).lines().filter(one -> !one.isBlank()).toList()) {
        known.add(
            Generation.find(line)
                .orElseThrow(
                    () ->
                        ClusterFolder.failure(
                            file + " has a line that is not a generation",
                            "Replace it with the file \"generation\" from a member's host.")));
      }
    }
    next = Generation.after(known);
  }

  boolean contains(Generation generation) {
    return known.contains(generation);
  }

  /** Returns the version of the cluster folder that the current command creates. */
  Generation next() {
    return next;
  }

  void raise(List<MemberFolder> members) throws IOException {
    known.add(next);
    String text = Generation.list(known);
    change.write(ADMIN, text);
    for (MemberFolder member : members) {
      change.write(fileOf(member), text);
    }
  }
}
