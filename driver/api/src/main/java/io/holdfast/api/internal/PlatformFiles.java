package io.holdfast.api.internal;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The file operations that differ between POSIX systems and Windows, for the driver, the
 * ConfigSource and the server. Their guarantees are described in docs/reference/not-supported.md.
 */
public final class PlatformFiles {
  private static final Set<PosixFilePermission> PRIVATE_FILE =
      PosixFilePermissions.fromString("rw-------");
  private static final Set<PosixFilePermission> PRIVATE_DIRECTORY =
      PosixFilePermissions.fromString("rwx------");
  private static final int MOVE_ATTEMPTS = 100;
  private static final long MOVE_PAUSE_MILLIS = 20;

  private PlatformFiles() {}

  /** Opens a file that the options may create. Only its owner can access a new file. */
  public static FileChannel openPrivate(Path file, Set<? extends OpenOption> options)
      throws IOException {
    FileChannel channel = FileChannel.open(file, options, attributes(file, PRIVATE_FILE));
    try {
      restrictAcl(file);
      return channel;
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  /** Creates an empty file that only its owner can access. */
  public static void createPrivateFile(Path file) throws IOException {
    restrictAcl(Files.createFile(file, attributes(file, PRIVATE_FILE)));
  }

  /** Creates an empty file with an unused name that only its owner can access. */
  public static Path createPrivateTempFile(Path directory, String prefix, String suffix)
      throws IOException {
    Path file =
        Files.createTempFile(directory, prefix, suffix, attributes(directory, PRIVATE_FILE));
    try {
      restrictAcl(file);
      return file;
    } catch (IOException e) {
      Files.delete(file);
      throw e;
    }
  }

  /** Creates a directory that only its owner can access. Its parent must exist. */
  public static void createPrivateDirectory(Path directory) throws IOException {
    restrictAcl(Files.createDirectory(directory, attributes(directory, PRIVATE_DIRECTORY)));
  }

  /** Creates a private directory and its parents, unless it exists. */
  public static void createPrivateDirectories(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      restrictAcl(Files.createDirectories(directory, attributes(directory, PRIVATE_DIRECTORY)));
    }
  }

  /** Creates an empty file that nobody can read who cannot read the model. */
  public static void createFileLike(Path model, Path file) throws IOException {
    if (isPosix(model)) {
      Files.createFile(file, attributes(file, Files.getPosixFilePermissions(model)));
    } else {
      setAcl(Files.createFile(file), view -> aclView(model).getAcl());
    }
  }

  /** Revokes the access of everybody but the owner to an existing file. */
  public static void restrictToOwner(Path file) throws IOException {
    if (isPosix(file) && !Files.getPosixFilePermissions(file).equals(PRIVATE_FILE)) {
      Files.setPosixFilePermissions(file, PRIVATE_FILE);
    }
    restrictAcl(file);
  }

  /** Whether the target of a {@link #move} may be a file that stays open. */
  public static boolean canReplaceOpenFiles() {
    return !Platform.isWindows();
  }

  /** Renames atomically, replacing the target. Follow it with {@link #syncDirectory}. */
  public static void move(Path from, Path to) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        break;
      } catch (FileSystemException refused) {
        // Windows refuses while a reader or a virus scanner has one of the files open.
        if (!Platform.isWindows() || attempt == MOVE_ATTEMPTS || Files.notExists(from)) {
          throw refused;
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(MOVE_PAUSE_MILLIS));
      }
    }
    if (Platform.isWindows() && Files.isRegularFile(to)) {
      // Flushing the file's metadata takes the place of syncing its directory.
      force(to, StandardOpenOption.WRITE);
    }
  }

  /** Whether a directory can be opened, and so synced. Java cannot do that on Windows. */
  public static boolean canSyncDirectories() {
    return !Platform.isWindows();
  }

  /** Makes the names in a directory durable, if the platform {@link #canSyncDirectories}. */
  public static void syncDirectory(Path directory) throws IOException {
    if (canSyncDirectories()) {
      force(directory, StandardOpenOption.READ);
    }
  }

  /** Takes an advisory lock until the channel is closed; false if another process holds it. */
  public static boolean tryLock(FileChannel channel) throws IOException {
    // Windows denies every other handle access to the locked bytes, also within this process.
    FileLock lock =
        Platform.isWindows() ? channel.tryLock(Long.MAX_VALUE - 1, 1, false) : channel.tryLock();
    return lock != null;
  }

  private static void force(Path path, OpenOption mode) throws IOException {
    try (FileChannel channel = FileChannel.open(path, mode)) {
      channel.force(true);
    }
  }

  private static boolean isPosix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  private static FileAttribute<?>[] attributes(Path path, Set<PosixFilePermission> permissions) {
    return isPosix(path)
        ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(permissions)}
        : new FileAttribute<?>[0];
  }

  private static void restrictAcl(Path path) throws IOException {
    if (isPosix(path)) {
      return;
    }
    AclEntry.Builder entry =
        AclEntry.newBuilder()
            .setType(AclEntryType.ALLOW)
            .setPermissions(AclEntryPermission.values());
    if (Files.isDirectory(path)) {
      entry.setFlags(AclEntryFlag.FILE_INHERIT, AclEntryFlag.DIRECTORY_INHERIT);
    }
    setAcl(path, view -> List.of(entry.setPrincipal(view.getOwner()).build()));
  }

  private interface AclSource {
    List<AclEntry> entriesFor(AclFileAttributeView view) throws IOException;
  }

  private static void setAcl(Path path, AclSource source) throws IOException {
    AclFileAttributeView view = aclView(path);
    try {
      if (view != null) {
        view.setAcl(source.entriesFor(view));
      }
    } catch (IOException refused) {
      // FAT volumes have no ACLs. Asking the volume first would slow down every call.
      if (Files.getFileStore(path).supportsFileAttributeView(AclFileAttributeView.class)) {
        throw refused;
      }
    }
  }

  private static AclFileAttributeView aclView(Path path) {
    return Files.getFileAttributeView(path, AclFileAttributeView.class);
  }
}
