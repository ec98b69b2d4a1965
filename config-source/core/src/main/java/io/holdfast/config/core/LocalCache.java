package io.holdfast.config.core;

import io.holdfast.api.internal.PlatformFiles;
import io.holdfast.config.core.keys.Layers;
import io.holdfast.config.core.log.Loggers;
import io.holdfast.config.core.settings.ConfigSetting;
import io.holdfast.config.core.settings.SourceSettings;
import io.holdfast.driver.Connection;
import io.holdfast.driver.shared.internal.KnownMembers;
import io.holdfast.formats.saved.SavedValuesEnvelope;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.Stream;

/**
 * Finds the files of an application's local cache. With the setting {@code local-cache}, instances
 * share a directory if they run as the same OS user and read the same keys of the same store. The
 * directory is private to that user. A new instance thus finds the latest values that any of them
 * has applied.
 */
final class LocalCache {
  private static final System.Logger LOG = Loggers.named("LocalCache");
  private static final int NAME_CHARS_MAX = 60;

  private LocalCache() {}

  /** Returns the file for the values, if there is a cache. */
  static Optional<Path> file(SourceSettings settings) {
    return settings.localCache()
        ? createDirectory(settings).map(own -> own.resolve("values"))
        : settings.savedValues();
  }

  /**
   * Opens the local cache, if there is one. Also passes the member addresses that the previous run
   * has saved beside the cache file to the connection, and saves them again when they change.
   */
  static Optional<ValueSaver> open(
      Optional<Path> file,
      SourceSettings settings,
      SavedValuesEnvelope seal,
      Connection connection) {
    file.ifPresent(
        values ->
            rememberMembers(
                values.resolveSibling(values.getFileName() + ".members"),
                identity(settings.url()),
                connection));
    return file.map(
        values ->
            new ValueSaver(
                new SavedValues(
                    values, settings.layers().toString(), seal, settings.localCache())));
  }

  private static Optional<Path> createDirectory(SourceSettings settings) {
    try {
      Path root =
          root(System.getenv(), System.getProperty("user.home", ""))
              .orElseThrow(() -> new IOException("the user has no home directory"));
      Path own = root.resolve("holdfast").resolve(name(settings));
      PlatformFiles.createPrivateDirectories(own);
      return Optional.of(own);
    } catch (IOException | InvalidPathException unwritable) {
      LOG.log(
          Level.WARNING,
          "there is no local cache, so this application cannot restart while the store is unreachable."
              + " Set XDG_CACHE_HOME to a writable directory, or set {0}=false. The cause is: {1}",
          ConfigSetting.LOCAL_CACHE.key(),
          unwritable.toString());
      return Optional.empty();
    }
  }

  /**
   * Returns the root directory of the cache. Relative paths are skipped: they could be in the
   * source tree, and {@code user.home} is "?" if the user has no account entry.
   */
  static Optional<Path> root(Map<String, String> variables, String home) {
    // systemd separates the directories of a unit with colons.
    String ofUnit = variables.getOrDefault("CACHE_DIRECTORY", "").split(":", -1)[0];
    return Stream.of(
            Path.of(variables.getOrDefault("XDG_CACHE_HOME", "")),
            Path.of(ofUnit),
            Path.of(variables.getOrDefault("LOCALAPPDATA", "")),
            Path.of(home, ".cache"),
            Path.of(variables.getOrDefault("HOME", ""), ".cache"))
        .filter(Path::isAbsolute)
        .findFirst();
  }

  /**
   * Returns the name of the cache directory. It includes a hash of the settings that affect the
   * cached values or the file format, so that instances with other settings do not share it.
   */
  static String name(SourceSettings settings) {
    Layers layers = settings.layers();
    String title =
        (layers.application().application() + "-" + String.join("-", layers.profiles()))
            .replaceAll("[^\\w.-]", "_");
    List<Object> parts =
        List.of(
            settings.url(),
            settings.driverProperties().getOrDefault("namespace", ""),
            settings.storeName().orElse(""),
            layers,
            layers.runtimeProfiles(),
            layers.dialect().name(),
            settings.documents(),
            settings.savedValuesKey().isPresent());
    return title.substring(0, Math.min(title.length(), NAME_CHARS_MAX))
        + "-"
        + identity(parts.toString());
  }

  private static String identity(String text) {
    return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
  }

  /**
   * Loads the addresses of the cluster's members from a file into the connection, and saves them
   * whenever they change. The file's first line is {@code url}, and each further line is an
   * address. A file that was saved for another URL is ignored.
   */
  private static void rememberMembers(Path file, String url, Connection connection) {
    List<String> lines = List.of();
    try {
      lines = Files.exists(file) ? Files.readAllLines(file) : lines;
    } catch (IOException unreadable) {
      LOG.log(Level.WARNING, "ignoring the members in {0}: {1}", file, unreadable.toString());
    }
    connection
        .unwrap(KnownMembers.class)
        .resume(
            lines.indexOf(url) == 0 ? lines.subList(1, lines.size()) : List.of(),
            members ->
                ForkJoinPool.commonPool()
                    .execute(() -> write(file, url + "\n" + String.join("\n", members) + "\n")));
  }

  private static void write(Path file, String text) {
    try {
      SavedValues.replace(file, text.getBytes(StandardCharsets.UTF_8));
    } catch (IOException unwritable) {
      LOG.log(Level.WARNING, "cannot save the members to {0}: {1}", file, unwritable.toString());
    }
  }
}
