package io.holdfast.server.app.diagnosis;

import io.holdfast.server.app.ServerOptions;
import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.log.Logs;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.access.MemberPages;
import io.holdfast.server.input.MemberUrl;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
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

/** Packs what is known of a member into a ZIP file. A part that cannot be had is named in it. */
public final class DebugArchive {
  private static final int LOG_BYTES_MAX = 8 << 20;

  private final ServerOptions options;
  private final DataFiles data;
  private final Redaction redaction;
  private final Map<String, String> parts = new LinkedHashMap<>();
  private final List<String> missing = new ArrayList<>();

  /** Makes the text of one part. */
  public interface Source {
    String read() throws IOException;
  }

  public DebugArchive(FlagValues values, ServerOptions options) {
    this.options = options;
    this.data = DataFiles.of(options);
    this.redaction = new Redaction(values);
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
   * Gathers settings, files and log, and the state of the process if it runs.
   *
   * @param log a file with the log, in place of those that the settings name
   */
  public void collect(Optional<Path> log) {
    add("settings.txt", redaction::settings);
    add("files.txt", this::listing);
    boolean isRunning = new DataExamination(options).isInUse();
    if (isRunning) {
      add("stacks.txt", () -> RunningProcess.of(data).stacks());
      add("limits.txt", () -> Files.readString(RunningProcess.of(data).file("limits")));
      add("metrics.txt", () -> pages().text("/metrics"));
      add("readiness.txt", () -> pages().text("/readyz?verbose"));
    } else {
      missing.add("metrics and stacks: no member of this user runs on " + options.dataDir());
    }
    add("log.txt", () -> tail(log.isPresent() ? log.get() : ownLog(isRunning)));
  }

  /** Each part that could not be had, with the reason. */
  public List<String> missing() {
    return List.copyOf(missing);
  }

  /** Makes a new file that only its owner may read. */
  public void write(Path file) throws IOException {
    if (!missing.isEmpty()) {
      parts.put("missing.txt", String.join("\n", missing) + "\n");
    }
    Files.createFile(
        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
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

  private String listing() throws IOException {
    return data.list().stream()
        .map(
            file ->
                Instant.ofEpochMilli(file.lastModified()) + " " + file.length() + " " + file + "\n")
        .collect(Collectors.joining());
  }

  /** Without TLS where the member offers that; no certificate is for a wildcard address. */
  private MemberPages pages() throws IOException {
    MemberUrl address =
        Stream.of(
                options.listenMetricsUrls(),
                options.listenClientHttpUrls(),
                options.listenClientUrls(),
                options.advertiseClientUrls())
            .flatMap(List::stream)
            .filter(url -> !url.isUnixSocket() && !(url.isSecure() && url.isWildcard()))
            .min(Comparator.comparing(MemberUrl::isSecure))
            .orElseThrow(() -> new IOException("the member has no TCP port for it"));
    return new MemberPages(
        ConnectionOptions.of(Map.of("--endpoints", address.toString())).access(),
        Action.ofRoot("read", "it"));
  }

  private Path ownLog(boolean isRunning) throws IOException {
    List<String> outputs = options.logging().outputs();
    Optional<String> named = outputs.stream().filter(Logs::isFile).findFirst();
    if (named.isPresent()) {
      return Path.of(named.get());
    }
    if (isRunning) {
      Path stream = RunningProcess.of(data).file(outputs.contains("stdout") ? "fd/1" : "fd/2");
      if (Files.isRegularFile(stream)) {
        return stream;
      }
    }
    throw new IOException(
        "the settings name no file; save the log (journalctl -u holdfast > FILE) and give --log FILE");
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
