package io.holdfast.server.app.diagnosis;

import io.holdfast.api.internal.Platform;
import io.holdfast.api.internal.PlatformFiles;
import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.Flags;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.app.log.Logs;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.access.MemberHttpClient;
import io.holdfast.server.input.CommaList;
import io.holdfast.server.input.MemberUrl;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Packs a member's diagnostics, such as its server log, metrics and thread dump, into a ZIP file
 * (the support bundle). The bundle also lists what could not be collected.
 */
public final class DebugArchive {
  private static final int LOG_BYTES_MAX = 8 << 20;

  private final Redaction redaction;
  private final Map<String, String> parts = new LinkedHashMap<>();
  private final List<String> missing = new ArrayList<>();

  /** Produces the text of one file in the support bundle. */
  public interface Source {
    String read() throws IOException;
  }

  private DebugArchive(FlagValues values) {
    redaction = new Redaction(values);
    parts.put("settings.txt", redaction.settings());
  }

  public void add(String name, Source source) {
    try {
      parts.put(name, source.read());
    } catch (FileSystemException unreadable) {
      missing.add(name + ": cannot read " + unreadable.getFile());
    } catch (IOException | CommandFailure failure) {
      missing.add(name + ": " + failure.getMessage());
    }
  }

  /**
   * Collects a member's settings, file listing and server log and, if it is running, its metrics
   * and thread dump.
   *
   * @param log a server log file to use instead of the one that the settings name
   */
  public static DebugArchive of(FlagValues values, ServerOptions options, Optional<Path> log) {
    DebugArchive archive = new DebugArchive(values);
    archive.collect(options, log);
    return archive;
  }

  /**
   * Collects what is available for a member whose settings are invalid. The flag values may be
   * malformed.
   */
  public static DebugArchive ofUnusable(FlagValues values, Optional<Path> log) {
    DebugArchive archive = new DebugArchive(values);
    archive.missing.add("metrics and stacks: the settings are invalid, see doctor.txt");
    values
        .warnings()
        .forEach(why -> archive.missing.add("the settings in the configuration file: " + why));
    if (values.isGiven(Flags.DATA_DIR)) {
      Optional<Path> walDir =
          Optional.of(Flags.WAL_DIR).filter(values::isGiven).map(values::text).map(Path::of);
      DataFiles data = DataFiles.of(Path.of(values.text(Flags.DATA_DIR)), walDir);
      archive.add("files.txt", () -> listing(data));
    } else {
      archive.missing.add("files.txt: specify --data-dir");
    }
    List<String> outputs = CommaList.of(values.text(Flags.LOG_OUTPUTS));
    archive.add(
        "log.txt", () -> tail(log.or(() -> fileAmong(outputs)).orElseThrow(DebugArchive::noLog)));
    return archive;
  }

  private void collect(ServerOptions options, Optional<Path> log) {
    DataFiles data = DataFiles.of(options);
    add("files.txt", () -> listing(data));
    boolean isRunning = new DataDirectoryChecks(options).isInUse();
    if (isRunning) {
      add("stacks.txt", () -> RunningProcess.of(data).stacks());
      if (Platform.isLinux()) {
        add("limits.txt", () -> Files.readString(RunningProcess.of(data).file("limits")));
      }
      add("metrics.txt", () -> pages(options).text("/metrics"));
      add("readiness.txt", () -> pages(options).text("/readyz?verbose"));
    } else {
      missing.add("metrics and stacks: no member is running as this user on " + options.dataDir());
    }
    add("log.txt", () -> tail(log.isPresent() ? log.get() : ownLog(options, isRunning)));
  }

  /**
   * Returns a line for each file of the support bundle that could not be collected, with the
   * reason.
   */
  public List<String> missing() {
    return List.copyOf(missing);
  }

  /** Writes the bundle to a new file that only its owner may read. */
  public void write(Path file) throws IOException {
    if (!missing.isEmpty()) {
      parts.put("missing.txt", String.join("\n", missing) + "\n");
    }
    PlatformFiles.createPrivateFile(file);
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
      for (Map.Entry<String, String> part : parts.entrySet()) {
        zip.putNextEntry(new ZipEntry(part.getKey()));
        zip.write(redaction.clean(part.getValue()).getBytes(StandardCharsets.UTF_8));
      }
    } catch (IOException incomplete) {
      Files.delete(file);
      throw incomplete;
    }
  }

  private static String listing(DataFiles data) throws IOException {
    return data.list().stream()
        .map(
            file ->
                Instant.ofEpochMilli(file.lastModified()) + " " + file.length() + " " + file + "\n")
        .collect(Collectors.joining());
  }

  /**
   * Returns an HTTP client for the member, without TLS if possible. Wildcard addresses are not used
   * with TLS, as no certificate matches them.
   */
  private static MemberHttpClient pages(ServerOptions options) throws IOException {
    MemberUrl address =
        Stream.of(
                options.listenMetricsUrls(),
                options.listenClientHttpUrls(),
                options.listenClientUrls(),
                options.advertiseClientUrls())
            .flatMap(List::stream)
            .filter(url -> !url.isUnixSocket() && !(url.isSecure() && url.isWildcard()))
            .min(Comparator.comparing(MemberUrl::isSecure))
            .orElseThrow(() -> new IOException("the member has no usable TCP endpoint"));
    return new MemberHttpClient(
        ConnectionOptions.of(Map.of("--endpoints", address.toString())).access(),
        Action.ofRoot("read", "it"));
  }

  private static Path ownLog(ServerOptions options, boolean isRunning) throws IOException {
    List<String> outputs = options.logging().outputs();
    Optional<Path> named = fileAmong(outputs);
    if (named.isPresent()) {
      return named.get();
    }
    if (isRunning && Platform.isLinux()) {
      Path stream =
          RunningProcess.of(DataFiles.of(options))
              .file(outputs.contains("stdout") ? "fd/1" : "fd/2");
      if (Files.isRegularFile(stream)) {
        return stream;
      }
    }
    throw noLog();
  }

  private static Optional<Path> fileAmong(List<String> outputs) {
    return outputs.stream().filter(Logs::isFile).findFirst().map(Path::of);
  }

  private static IOException noLog() {
    return new IOException(
        "no log file is configured; save the log (journalctl -u holdfast > FILE) and"
            + " pass --log FILE");
  }

  private static String tail(Path log) throws IOException {
    if (!Files.isRegularFile(log)) {
      throw new IOException(log + " is not a file");
    }
    try (InputStream input = Files.newInputStream(log)) {
      long skipped = Math.max(0, Files.size(log) - LOG_BYTES_MAX);
      input.skipNBytes(skipped);
      String text = new String(input.readNBytes(LOG_BYTES_MAX), StandardCharsets.UTF_8);
      return skipped == 0 ? text : text.substring(text.indexOf('\n') + 1);
    }
  }
}
