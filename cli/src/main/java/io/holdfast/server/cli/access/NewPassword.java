package io.holdfast.server.cli.access;

import io.holdfast.server.cli.access.OptionValues.Source;
import io.holdfast.server.cli.access.OptionValues.Value;
import java.io.InputStream;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;

/** The password that a user is to have from now on; not that of whoever gives it. */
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
   * The first line of a file, or what a person types twice.
   *
   * @param file its name; {@code -} for standard input
   * @throws CommandFailure when there is none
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
