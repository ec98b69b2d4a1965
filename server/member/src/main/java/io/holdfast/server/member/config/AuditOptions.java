package io.holdfast.server.member.config;

import io.holdfast.server.disk.DryRunDisk;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.logfile.LogRotation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The file of the audit log, and how it is rotated. */
public record AuditOptions(Path path, LogRotation rotation) {
  /**
   * Throws a {@link StartupException} if the audit log file cannot be written or read. It changes
   * nothing on disk.
   */
  public void check(DryRunDisk disk) {
    try {
      disk.requireAppendable(path);
      if (Files.isRegularFile(path)) {
        Files.newInputStream(path).close();
      }
    } catch (IOException unusable) {
      throw refusal(path, unusable);
    }
  }

  public static StartupException refusal(Path path, IOException unusable) {
    return new StartupException(
        "--audit-log="
            + path
            + ": cannot be opened for writing ("
            + unusable
            + "); check the path and its permissions",
        unusable);
  }
}
