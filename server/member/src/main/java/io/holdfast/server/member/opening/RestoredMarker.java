package io.holdfast.server.member.opening;

import io.holdfast.server.disk.Disk;
import io.holdfast.server.member.config.MemberConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/**
 * The empty file which shows that a data directory was restored, and has not accepted clients
 * since. The bootstrap flags then apply to it as to a new cluster; see ADR 94.
 */
public record RestoredMarker(Disk disk, MemberConfig config) {
  private static final String NAME = "restored";

  static void create(Disk disk, Path memberDirectory) throws IOException {
    disk.open(memberDirectory.resolve(NAME), Disk.Mode.CREATE).close();
  }

  static void delete(Disk disk, Path memberDirectory) throws IOException {
    if (disk.exists(memberDirectory.resolve(NAME))) {
      disk.delete(memberDirectory.resolve(NAME));
      disk.syncDirectory(memberDirectory);
    }
  }

  public boolean exists() {
    try {
      return disk.exists(directory().resolve(NAME));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + directory() + ": " + e, e);
    }
  }

  public void delete() {
    try {
      delete(disk, directory());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete " + directory().resolve(NAME) + ": " + e, e);
    }
  }

  private Path directory() {
    return config.dataDirectory().resolve("member");
  }
}
