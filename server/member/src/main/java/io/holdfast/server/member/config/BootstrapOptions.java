package io.holdfast.server.member.config;

import java.nio.file.Path;
import java.util.Optional;

/**
 * How a new cluster is secured, and what prevents a second bootstrap; see ADR 94.
 *
 * @param rootPassword if present, clients are served only with authentication
 * @param encryption whether all values are encrypted before authentication is enabled
 * @param marker the file which shows that this member has had data
 * @param backup the backup that a new cluster is restored from
 */
public record BootstrapOptions(
    Optional<String> rootPassword,
    boolean encryption,
    Optional<Path> marker,
    Optional<Backup> backup) {
  private static final BootstrapOptions NONE =
      new BootstrapOptions(Optional.empty(), false, Optional.empty());

  /** The file of {@code --initial-restore-file}, and by how much its revision is raised. */
  public record Backup(Path file, long revisionBump) {}

  public BootstrapOptions(
      Optional<String> rootPassword, boolean encryption, Optional<Path> marker) {
    this(rootPassword, encryption, marker, Optional.empty());
  }

  public static BootstrapOptions of(MemberConfig config) {
    return config.option(BootstrapOptions.class).orElse(NONE);
  }

  public boolean requiresAuthentication() {
    return rootPassword.isPresent();
  }

  /** Omits the password. */
  @Override
  public String toString() {
    return "BootstrapOptions[encryption=" + encryption + ", marker=" + marker + "]";
  }
}
