package io.holdfast.server.app;

import io.holdfast.server.app.flag.Flag;
import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.app.flag.TlsFlags;
import io.holdfast.server.app.flag.UsageException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The files that flags about TLS name. One that cannot be read is reported with the flag, key or
 * variable that names it; what is in them is for their readers to judge.
 */
final class NamedFiles {
  private NamedFiles() {}

  /**
   * @throws UsageException naming the setting whose file is missing or may not be read
   */
  static void check(FlagValues values, ServerOptions options) {
    options.clientTls().ifPresent(used -> check(values, TlsFlags.CLIENTS));
    options.peerTls().ifPresent(used -> check(values, TlsFlags.PEERS));
  }

  private static void check(FlagValues values, TlsFlags.Side side) {
    for (Flag flag : side.files()) {
      String given = values.text(flag);
      if (!given.isEmpty()) {
        check(values, flag, Path.of(given).toAbsolutePath().normalize());
      }
    }
  }

  private static void check(FlagValues values, Flag flag, Path file) {
    if (Files.notExists(file)) {
      throw values.unusable(flag, "file " + file + " does not exist; correct the path");
    }
    if (Files.isDirectory(file)) {
      throw values.unusable(flag, "this is a directory; specify a file");
    }
    if (!Files.isReadable(file)) {
      throw values.unusable(flag, "permission denied; make it readable by the member's user");
    }
  }
}
