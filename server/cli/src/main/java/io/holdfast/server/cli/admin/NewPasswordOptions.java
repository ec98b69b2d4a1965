package io.holdfast.server.cli.admin;

import io.holdfast.server.cli.access.NewPassword;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that say where a user's new password comes from. */
final class NewPasswordOptions {
  @Option(names = UserCommand.FILE, paramLabel = "file", description = UserCommand.FILE_HELP)
  private String file;

  @Option(
      names = "--new-user-password",
      paramLabel = "text",
      description = "The new password. It is visible in the process list.")
  private String text;

  // Null if the option is not given. It cannot default to true, because picocli would then read a
  // bare --interactive as the opposite of the default, false.
  @Option(
      names = "--interactive",
      description = "--interactive=false is the same as --new-password-file -.")
  private Boolean interactive;

  char[] read(String user) {
    if (text != null && !text.isEmpty()) {
      return text.toCharArray();
    }
    boolean isPiped = file == null && Boolean.FALSE.equals(interactive);
    return NewPassword.of(user, Optional.ofNullable(isPiped ? "-" : file));
  }
}
