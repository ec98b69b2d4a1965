package io.holdfast.config.core;

import io.holdfast.api.internal.PlatformFiles;
import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.core.keys.SourceKeys;
import io.holdfast.config.core.log.Loggers;
import io.holdfast.formats.keys.StoredProperty;
import io.holdfast.formats.saved.SavedFile;
import io.holdfast.formats.saved.SavedFile.UnusableException;
import io.holdfast.formats.saved.SavedValuesEnvelope;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The files of the local cache: the last good values in a {@link SavedFile}, for starting without
 * the store, and the values from before recent accidents (such as a restore or mass deletion) in
 * files beside it. Each file is replaced atomically, and only its owner may read it.
 */
final class SavedValues {
  private static final System.Logger LOG = Loggers.named("SavedValues");

  /**
   * The suffixes of the backup files that hold the values from before a restore or mass deletion,
   * newest first.
   */
  private static final List<String> PREVIOUS = List.of(".previous", ".previous-2", ".previous-3");

  /**
   * The period after a loss of values in which a further loss may be part of the same accident or
   * its repair.
   */
  private static final Duration AFTERMATH = Duration.ofHours(1);

  private final Path file;
  private final String owner;
  private final SavedValuesEnvelope seal;
  private final boolean shared;

  SavedValues(Path file, String owner, SavedValuesEnvelope seal) {
    this(file, owner, seal, false);
  }

  /**
   * Creates access to the cache in a file.
   *
   * @param owner identifies the application; another application's values are not used
   * @param shared whether other instances use the same files
   */
  SavedValues(Path file, String owner, SavedValuesEnvelope seal, boolean shared) {
    this.shared = shared;
    this.file = file;
    this.owner = owner;
    this.seal = seal;
  }

  /** Starts to keep this cache's files encrypted with the current credentials. */
  CacheEncryption followCredentials() {
    return new CacheEncryption(file, seal);
  }

  /** The content of a cache file: a snapshot, and when it was saved. */
  record Saved(ConfigSnapshot snapshot, Instant at) {}

  /**
   * Reads the values that were saved last; empty if there are none.
   *
   * @throws UnusableException if the file is corrupt, belongs to another application, or is
   *     encrypted with another key
   */
  Optional<Saved> read() throws IOException, UnusableException {
    return read(file);
  }

  private Optional<Saved> read(Path from) throws IOException, UnusableException {
    if (!Files.exists(from)) {
      return Optional.empty();
    }
    try (InputStream in = Files.newInputStream(from)) {
      SavedFile saved = SavedFile.read(in, seal);
      if (!saved.layers().equals(owner)) {
        throw new UnusableException("the file belongs to " + saved.layers());
      }
      Map<String, Optional<StoredProperty>> properties = new HashMap<>();
      saved.properties().forEach((name, property) -> properties.put(name, Optional.of(property)));
      ConfigSnapshot snapshot = ConfigSnapshot.EMPTY.with(saved.revision(), properties);
      return Optional.of(new Saved(snapshot.from(SourceKeys.of(saved)), saved.at()));
    }
  }

  /**
   * Saves the values from before an accident, such as a restore or mass deletion, in the {@code
   * .previous} file. Older backups are rotated.
   */
  void keepPrevious(ConfigSnapshot before, ConfigSnapshot after) throws IOException {
    if (!shared) {
      rotate(before, after);
      return;
    }
    // Lock the file, because all instances that share the cache make this backup at the same time.
    // A JVM may lock a file only once, so also synchronize on an interned string, which all class
    // loaders share.
    String lock = (file + ".lock").intern();
    synchronized (lock) {
      try (FileChannel channel =
          PlatformFiles.openPrivate(
              Path.of(lock), Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE))) {
        channel.lock();
        rotate(before, after);
      }
    }
  }

  private void rotate(ConfigSnapshot before, ConfigSnapshot after) throws IOException {
    if (isAftermath(before.source(), after.source())) {
      return;
    }
    // Make room for the new backup by renaming each one to the next older name, but stop at the
    // first name that is free. If the write below keeps failing, the first name stays free, so the
    // retries do not push out the older backups.
    int gap = 0;
    while (gap < PREVIOUS.size() - 1 && Files.exists(previous(gap))) {
      gap++;
    }
    for (int index = gap; index > 0; index--) {
      PlatformFiles.move(previous(index - 1), previous(index));
    }
    write(before, previous(0));
    LOG.log(
        System.Logger.Level.INFO,
        "the previous values are kept in {0}; `holdfast import --saved-values` writes them back",
        previous(0));
  }

  /**
   * Returns whether to skip a new backup because the newest backup already covers this loss of
   * keys. That backup must be less than an hour old. It must also contain all keys that are lost
   * now, or have at least twice as many keys as the new backup would.
   */
  private boolean isAftermath(SourceKeys before, SourceKeys after) throws IOException {
    try {
      return read(previous(0))
          .filter(kept -> kept.at().plus(AFTERMATH).isAfter(Instant.now()))
          .map(kept -> kept.snapshot().source())
          .filter(
              kept ->
                  kept.keys().size() >= 2 * before.keys().size()
                      || before.lostIn(after).allMatch(kept::holds))
          .isPresent();
    } catch (UnusableException unusable) {
      LOG.log(System.Logger.Level.INFO, "rotating {0}: {1}", previous(0), unusable.getMessage());
      return false;
    }
  }

  private Path previous(int index) {
    return files(file).get(1 + index);
  }

  /** Replaces the cached values atomically; after a failure, the previous file is intact. */
  void write(ConfigSnapshot snapshot) throws IOException {
    write(snapshot, file);
  }

  private void write(ConfigSnapshot snapshot, Path target) throws IOException {
    SourceKeys source = snapshot.source();
    SavedFile content =
        new SavedFile(
            owner,
            Instant.now(),
            snapshot.revision(),
            snapshot.properties(),
            source.clusterId(),
            source.toSaved(),
            source.retained());
    synchronized (seal) {
      replace(target, content.toBytes(seal));
    }
  }

  /** Returns the paths of a cache file and its backups, which may not exist. */
  static List<Path> files(Path file) {
    return Stream.concat(Stream.of(""), PREVIOUS.stream())
        .map(suffix -> file.resolveSibling(file.getFileName() + suffix))
        .toList();
  }

  /** Replaces a file as a whole, with one that only its owner may read. */
  static void replace(Path file, byte[] content) throws IOException {
    ByteBuffer buffer = ByteBuffer.wrap(content);
    Path directory = file.toAbsolutePath().getParent();
    Files.createDirectories(directory);
    Path next =
        PlatformFiles.createPrivateTempFile(directory, file.getFileName().toString(), ".next");
    try {
      try (FileChannel channel = FileChannel.open(next, StandardOpenOption.WRITE)) {
        while (buffer.hasRemaining()) {
          channel.write(buffer);
        }
        channel.force(true);
      }
      PlatformFiles.move(next, file);
    } finally {
      Files.deleteIfExists(next);
    }
  }

  @Override
  public String toString() {
    return file.toString();
  }
}
