package io.holdfast.server.member.opening;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.holdfast.server.disk.Disk;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.member.config.MemberEnvironment;
import io.holdfast.server.reserved.ReadOnlyIds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Manages the files on a pod's data volume while the pod becomes a member with a new ID.
 *
 * <p>The name of the empty file {@code candidate-ID} contains the ID that the pod has asked to join
 * with. The file is deleted before Raft first runs, so while it exists, that member has never
 * voted. The file is lost with the volume, so a pod with an empty volume always gets a new ID.
 */
final class PodVolume {
  private static final String PREFIX = "candidate-";
  private static final Pattern CANDIDATE = Pattern.compile(PREFIX + "([0-9a-f]{1,16})");

  private final MemberConfig config;
  private final MemberEnvironment environment;
  private final Disk disk;
  private final Path directory;

  PodVolume(MemberConfig config, MemberEnvironment environment) {
    this.config = config;
    this.environment = environment;
    this.disk = environment.disk();
    this.directory = config.dataDirectory();
  }

  Optional<Long> candidate() {
    try {
      if (!disk.exists(directory)) {
        return Optional.empty();
      }
      return disk.list(directory).stream()
          .map(CANDIDATE::matcher)
          .filter(Matcher::matches)
          .map(name -> Long.parseUnsignedLong(name.group(1), 16))
          .findFirst();
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  /**
   * Generates a random member ID with which this pod will ask to join, and saves it in the name of
   * an empty file on the data volume. Creating that file also proves that the volume is writable.
   */
  long newCandidate() {
    long id = ReadOnlyIds.randomOther(environment.random());
    try (Resources lock = locked()) {
      candidate().ifPresent(this::dropCandidate);
      disk.open(fileOf(id), Disk.Mode.CREATE).close();
      disk.syncDirectory(directory);
      return id;
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  void dropCandidate(long id) {
    try {
      if (disk.exists(fileOf(id))) {
        disk.delete(fileOf(id));
        disk.syncDirectory(directory);
      }
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  /**
   * Moves the member's data aside by renaming the directory {@code member} to {@code
   * member.SUFFIX}, which replaces any earlier directory of that name. If the WAL is configured to
   * be in a separate directory, its files are deleted before the rename. After a crash between the
   * two steps, {@code member} is thus still there, and still has the member's ID.
   *
   * @return where the files are now
   */
  Path retire(String suffix) {
    Path retired = directory.resolve("member." + suffix);
    try (Resources lock = locked()) {
      if (disk.exists(retired)) {
        MoreFiles.deleteRecursively(retired, RecursiveDeleteOption.ALLOW_INSECURE);
      }
      if (config.walDirectory().isPresent()) {
        deleteFilesIn(config.walDirectory().get());
      }
      disk.rename(directory.resolve("member"), retired);
      disk.syncDirectory(directory);
      return retired;
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  private void deleteFilesIn(Path wal) throws IOException {
    for (String name : disk.list(wal)) {
      if (name.endsWith(".wal")) {
        disk.delete(wal.resolve(name));
      }
    }
    disk.syncDirectory(wal);
  }

  private Resources locked() {
    Resources lock = new Resources();
    lock.opened(DataDirectory.open(disk, config));
    return lock;
  }

  private Path fileOf(long id) {
    return directory.resolve(PREFIX + Long.toHexString(id));
  }

  private StartupException unusable(IOException e) {
    return new StartupException(
        "cannot use the data directory "
            + directory
            + " ("
            + e
            + "): check the volume, and that the pod's user or fsGroup may write to it",
        e);
  }
}
