package io.holdfast.server.app.diagnosis;

import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.disk.SetAside;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The locations of a member's files.
 *
 * @param member the directory {@code member} inside the data directory
 * @param log the directory of the write-ahead log (WAL)
 */
public record DataFiles(Path member, Path log) {
  public static DataFiles of(ServerOptions options) {
    return of(options.dataDir(), options.walDir());
  }

  static DataFiles of(Path dataDir, Optional<Path> walDir) {
    Path member = dataDir.resolve("member");
    return new DataFiles(member, walDir.orElse(member.resolve("wal")));
  }

  Path lock() {
    return member.resolve("lock");
  }

  Path pid() {
    return member.resolve("pid");
  }

  /** Lists the member's files. A running member may delete any of them at any time. */
  List<File> list() throws IOException {
    List<File> files = new ArrayList<>();
    for (Path directory : List.of(member, member.resolve("snap"), log)) {
      if (!Files.notExists(directory)) {
        try (Stream<Path> entries = Files.list(directory)) {
          entries.sorted().map(Path::toFile).filter(File::isFile).forEach(files::add);
        }
      }
    }
    return files;
  }

  /** Returns the number of files that were quarantined as corrupt. */
  public long damaged() throws IOException {
    return list().stream().map(File::getName).filter(SetAside::isSetAside).count();
  }
}
