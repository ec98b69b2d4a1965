package io.holdfast.server.backupfile.archive;

import io.holdfast.server.disk.Disk;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The location of a WAL archive, as given by the flags of a member or a command. */
public sealed interface ArchivePlace {
  /**
   * Opens the archive, without sending or writing anything yet.
   *
   * @throws IOException if the credentials cannot be read
   */
  default ArchiveStore open(Disk disk) throws IOException {
    ArchiveStore store = store(disk);
    store.checkFiles();
    return store;
  }

  /**
   * Like {@link #open}, but does not check the credential files. If they are unusable, each request
   * to the archive fails instead.
   */
  ArchiveStore store(Disk disk);

  /** Returns the location in the form of the {@code --archive} flag. */
  String describe();

  /** An archive in a local directory. */
  record Folder(Path path) implements ArchivePlace {
    @Override
    public ArchiveStore store(Disk disk) {
      return new FolderStore(disk, path.toAbsolutePath().normalize());
    }

    @Override
    public String describe() {
      return path.toString();
    }
  }

  /**
   * An archive in a bucket of an S3-compatible server.
   *
   * @param prefix empty, or with a slash at its end
   * @param caFile the trusted CAs; empty for those of the JVM
   */
  record Bucket(
      URI endpoint, String region, String name, String prefix, S3Login login, Optional<Path> caFile)
      implements ArchivePlace {
    @Override
    public ArchiveStore store(Disk disk) {
      return new S3Store(this, InstantSource.system());
    }

    @Override
    public String describe() {
      return "s3://" + name + "/" + prefix;
    }
  }

  /**
   * Parses the values of the {@code --archive} flags. A flag that was not given is an empty string.
   *
   * @throws IllegalArgumentException naming the flag to correct. URLs are not quoted, as they may
   *     contain a password
   */
  static ArchivePlace of(
      String archive, String endpoint, String region, String caFile, S3Login.Flags credentials) {
    if (!archive.toLowerCase(Locale.ROOT).startsWith("s3:") && !archive.contains("://")) {
      if (!endpoint.isEmpty() || !caFile.isEmpty() || !credentials.equals(S3Login.Flags.NONE)) {
        throw new IllegalArgumentException(
            "the --archive-s3 flags need --archive=s3://BUCKET/PREFIX");
      }
      return new Folder(Path.of(archive));
    }
    Matcher url = Pattern.compile("(?i)s3://(\\w[\\w.-]*)((?:/\\w[\\w.-]*)*)/*").matcher(archive);
    if (!url.matches()) {
      throw new IllegalArgumentException(
          "--archive: expected a directory, or s3://BUCKET/PREFIX with names of A-Z, a-z,"
              + " 0-9, . _ -");
    }
    S3Login login = credentials.read();
    if (!region.matches("[\\w-]+")) {
      throw new IllegalArgumentException("--archive-s3-region: expected a name such as eu-west-1");
    }
    return new Bucket(
        S3Connection.endpoint("--archive-s3-endpoint", endpoint),
        region,
        url.group(1),
        (url.group(2) + "/").substring(1),
        login,
        caFile.isEmpty() ? Optional.empty() : Optional.of(Path.of(caFile)));
  }
}
