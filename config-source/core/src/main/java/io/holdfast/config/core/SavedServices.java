package io.holdfast.config.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.config.core.log.Loggers;
import io.holdfast.formats.saved.SavedFile;
import io.holdfast.formats.saved.SavedValuesEnvelope;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.Stream;

/**
 * The service discovery lists in the local cache. Each has its own file, so that instances that
 * share the cache do not remove each other's lists. The files are protected like the cached values,
 * including any encryption. Thread-safe.
 */
public final class SavedServices {
  private static final System.Logger LOG = Loggers.named("LocalCache");

  private final Optional<Path> directory;
  private final SavedValuesEnvelope seal;
  private final Map<String, String> pending = new ConcurrentHashMap<>();
  private boolean failing;

  /**
   * Creates the cache of service discovery lists, in a directory beside the local cache file of the
   * configuration values.
   *
   * @param values that cache file; if empty, no list is saved
   * @param seal protects the content of the files, including any encryption
   */
  SavedServices(Optional<Path> values, SavedValuesEnvelope seal) {
    this.directory = values.map(SavedServices::beside);
    this.seal = seal;
  }

  private static Path beside(Path values) {
    return values.resolveSibling(values.getFileName() + ".services");
  }

  /** Returns the files of all lists beside a cache file, without those that are being written. */
  static List<Path> files(Path values) throws IOException {
    if (!Files.isDirectory(beside(values))) {
      return List.of();
    }
    try (Stream<Path> all = Files.list(beside(values))) {
      return all.filter(file -> !file.getFileName().toString().contains(".")).toList();
    }
  }

  /**
   * Returns the text of the service discovery list that was saved under {@code name}. Returns empty
   * if there is none, or if its file is unusable, which is logged.
   */
  public Optional<String> read(String name) {
    if (directory.isEmpty() || !Files.exists(file(name))) {
      return Optional.empty();
    }
    try {
      byte[] content = seal.open(Files.readAllBytes(file(name)));
      return Optional.of(new String(content, UTF_8));
    } catch (IOException | SavedFile.UnusableException unusable) {
      LOG.log(
          Level.WARNING,
          "ignoring the service list in {0}: {1}",
          file(name),
          unusable.getMessage());
      return Optional.empty();
    }
  }

  /**
   * Saves the text in the background. If several writes of a name are pending, only the last is
   * made.
   */
  public void write(String name, String text) {
    if (directory.isPresent() && pending.put(name, text) == null) {
      ForkJoinPool.commonPool().execute(() -> flush(name));
    }
  }

  private synchronized void flush(String name) {
    try {
      synchronized (seal) {
        SavedValues.replace(file(name), seal.close(pending.remove(name).getBytes(UTF_8)));
      }
      failing = false;
    } catch (IOException unwritable) {
      if (!failing) {
        LOG.log(
            Level.WARNING,
            "cannot save a service list to {0}: {1}",
            file(name),
            unwritable.toString());
      }
      failing = true;
    }
  }

  /**
   * Returns the file for a name. It is named by a hash, because a service's name may be too long
   * for a file, or differ from another only in case.
   */
  private Path file(String name) {
    return directory.orElseThrow().resolve(UUID.nameUUIDFromBytes(name.getBytes(UTF_8)).toString());
  }
}
