package io.holdfast.server.app.flag;

import io.holdfast.api.internal.SecretFile;
import io.holdfast.server.member.config.AuthOptions;
import io.holdfast.server.member.config.BootstrapOptions;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The flags that secure a cluster from its first start. */
public final class BootstrapFlags {
  private static final Flag PASSWORD_FILE =
      new Flag(
          "initial-root-password-file",
          Flag.Group.SECURITY,
          new FlagType.Text("path"),
          "",
          Flag.Support.USED,
          "File with the first password of root. The cluster enables authentication before this"
              + " member accepts clients, and refuses to disable it. Set it on all members.");
  private static final Flag ENCRYPTION =
      new Flag(
          "initial-encryption",
          Flag.Group.SECURITY,
          new FlagType.Bool(),
          "false",
          Flag.Support.USED,
          "With --initial-root-password-file, encrypt all values from the start, or all new values after"
              + " the restore of an unencrypted backup. The bootstrap then waits for all members.");
  private static final Flag MARKER =
      new Flag(
          "bootstrap-marker-file",
          Flag.Group.CLUSTER,
          new FlagType.Text("path"),
          "",
          Flag.Support.USED,
          "File outside the data directory, created at the first start. While it exists, this"
              + " member never bootstraps an empty cluster.");

  private static final Flag RESTORE =
      new Flag(
          "initial-restore-file",
          Flag.Group.CLUSTER,
          new FlagType.Text("path"),
          "",
          Flag.Support.USED,
          "Backup to restore into the empty data directory, once: the member then creates a file"
              + " with the suffix .done beside it. Set by holdfast cluster restore.");
  private static final Flag RESTORE_BUMP =
      new Flag(
          "initial-restore-bump-revision",
          Flag.Group.CLUSTER,
          new FlagType.Whole(0, Long.MAX_VALUE, "number"),
          "0",
          Flag.Support.USED,
          "Amount by which --initial-restore-file raises the revision, equal on all members. 0 means"
              + " beyond any revision that clients have seen.");

  private BootstrapFlags() {}

  static void addTo(Map<String, Flag> table) {
    List.of(PASSWORD_FILE, ENCRYPTION, MARKER, RESTORE, RESTORE_BUMP)
        .forEach(flag -> table.put(flag.name(), flag));
  }

  /**
   * Reads the flags and the password.
   *
   * @param path returns a flag's value as an absolute path; empty if the flag is not set
   */
  public static BootstrapOptions read(
      FlagValues values, Path dataDirectory, Function<Flag, Optional<Path>> path) {
    Optional<String> password = path.apply(PASSWORD_FILE).map(file -> password(values, file));
    boolean hasKeys =
        !values.text(Flags.ENCRYPTION_KEY_FILE).isEmpty()
            || !values.text(Flags.ENCRYPTION_KEY_COMMAND).isBlank();
    if (values.bool(ENCRYPTION) && (password.isEmpty() || !hasKeys)) {
      throw values.unusable(
          ENCRYPTION,
          "requires --initial-root-password-file, and --encryption-key-file or"
              + " --encryption-key-command");
    }
    Optional<Path> marker = path.apply(MARKER);
    if (marker.filter(file -> file.startsWith(dataDirectory)).isPresent()) {
      throw values.unusable(MARKER, "would be lost with the data; use a path outside --data-dir");
    }
    return new BootstrapOptions(
        password,
        values.bool(ENCRYPTION),
        marker,
        path.apply(RESTORE)
            .map(file -> new BootstrapOptions.Backup(file, values.whole(RESTORE_BUMP))));
  }

  private static String password(FlagValues values, Path file) {
    String password;
    try {
      password = SecretFile.firstLine(file);
    } catch (IOException e) {
      throw values.unusable(
          PASSWORD_FILE,
          e instanceof FileSystemException content && content.getReason() != null
              ? content.getReason()
              : "cannot be read (" + e + "); check the path and its permissions");
    }
    long minimum = Math.max(1, values.whole(Flags.PASSWORD_MIN_LENGTH));
    if (password.codePoints().count() < minimum || !AuthOptions.fitsBcrypt(password)) {
      throw values.unusable(
          PASSWORD_FILE,
          "its first line must be a password of " + minimum + " characters to 72 bytes");
    }
    return password;
  }
}
