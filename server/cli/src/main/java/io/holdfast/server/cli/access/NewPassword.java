package io.holdfast.server.cli.access;

import io.holdfast.server.cli.access.OptionValues.Source;
import io.holdfast.server.cli.access.OptionValues.Value;
import java.io.InputStream;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;

/** Obtains the new password to set for a user, as opposed to the caller's own password. */
public final class NewPassword {
  private static final String OPTION = "new-password-file";

  private static final int PASSWORD_BYTES = 16;

  private NewPassword() {}

  /** Returns a random password. */
  public static String generate() {
    byte[] secret = new byte[PASSWORD_BYTES];
    new SecureRandom().nextBytes(secret);
    return HexFormat.of().formatHex(secret);
  }

  /**
   * Reads the password from the first line of a file, or prompts for it twice.
   *
   * @param file the file's name; {@code -} for standard input
   * @throws CommandFailure if no password is given
   */
  public static char[] of(String user, Optional<String> file) {
    return of(user, file, System.in, Terminal::askSecret);
  }

  static char[] of(String user, Optional<String> file, InputStream input, Login.Prompt prompt) {
    if (file.isPresent()) {
      return Login.read(new Value(Source.FLAG, OPTION, file.get()), input).toCharArray();
    }
    String first = ask(prompt, "New password of " + user + ": ");
    if (first.isEmpty()) {
      throw CommandFailure.usage("the password cannot be empty", "Nothing was changed.");
    }
    if (!first.equals(ask(prompt, "Repeat the password: "))) {
      throw CommandFailure.usage("the passwords do not match", "Nothing was changed.");
    }
    return first.toCharArray();
  }

  private static String ask(Login.Prompt prompt, String question) {
    return prompt
        .ask(question)
        .orElseThrow(
            () ->
                CommandFailure.usage(
                    "there is no terminal to prompt for the new password",
                    "Use --new-password-file FILE, or --new-password-file - for standard input."));
  }
}
