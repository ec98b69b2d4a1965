package io.holdfast.server.cli.access;

import io.holdfast.api.internal.SecretFile;
import io.holdfast.server.cli.access.OptionValues.Source;
import io.holdfast.server.cli.access.OptionValues.Value;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A user's name and password.
 *
 * @param file where the driver can read the password again, such as a renewed token
 */
public record Login(String name, String password, Optional<Path> file) {
  private static final String USER = "user";
  private static final String PASSWORD = "password";
  private static final String PASSWORD_FILE = "password-file";

  public Login(String name, String password) {
    this(name, password, Optional.empty());
  }

  /** Whether the password has the form of a JSON Web Token. */
  boolean isToken() {
    return password.matches("eyJ[\\w-]++\\.[\\w-]++\\.[\\w-]++");
  }

  /** Without the password. */
  @Override
  public String toString() {
    return name;
  }

  /** Asks a person for a password; empty where there is none to ask. */
  interface Prompt {
    Optional<String> ask(String question);
  }

  /**
   * Who asks, from {@code user}, {@code password} and {@code password-file}; whoever names a user
   * without a password is asked for it.
   *
   * <p>{@code --user name:password} is split at the first colon, unless the password is given
   * beside it. A password within a user's value never counts for another user.
   *
   * @throws CommandFailure when the password is missing or cannot be read
   */
  static Optional<Login> from(OptionValues options, InputStream input, Prompt prompt) {
    Optional<Value> user = options.find(USER);
    if (user.isEmpty()) {
      if (given(options, Source.FLAG).isPresent()) {
        throw CommandFailure.usage("a password was given without a user", "Add --user NAME.");
      }
      return Optional.empty();
    }
    Source source = user.get().source();
    String text = user.get().text();
    int colon = given(options, source).isPresent() ? -1 : text.indexOf(':');
    String name = colon < 0 ? text : text.substring(0, colon);
    if (name.isEmpty()) {
      throw CommandFailure.usage(
          user.get().name() + " contains no user name", "Specify NAME or NAME:PASSWORD.");
    }
    for (Source one : Source.values()) {
      Optional<Value> password = given(options, one);
      if (password.isPresent()) {
        String first = read(password.get(), input);
        return Optional.of(new Login(name, first, rereadable(password.get())));
      }
      if (one == source && colon >= 0) {
        return Optional.of(new Login(name, text.substring(colon + 1)));
      }
    }
    String asked =
        prompt
            .ask("Password of " + name + ": ")
            .orElseThrow(
                () ->
                    CommandFailure.usage(
                        "user " + name + " needs a password, but there is no terminal to prompt on",
                        "Use --password-file FILE, --password-file - for standard input, or"
                            + " HOLDFAST_PASSWORD."));
    return Optional.of(new Login(name, asked));
  }

  /** The driver cannot read a pipe twice. */
  private static Optional<Path> rereadable(Value given) {
    return given.option().equals(PASSWORD) || given.text().equals("-")
        ? Optional.empty()
        : Optional.of(Path.of(given.text())).filter(Files::isRegularFile);
  }

  /** A password that stands beside the user, from one source. */
  private static Optional<Value> given(OptionValues options, Source source) {
    return options.find(source, PASSWORD).or(() -> options.find(source, PASSWORD_FILE));
  }

  static String read(Value given, InputStream input) {
    if (given.option().equals(PASSWORD)) {
      return given.text();
    }
    boolean isInput = given.text().equals("-");
    String password;
    try {
      password =
          isInput ? SecretFile.firstLine(input) : SecretFile.firstLine(Path.of(given.text()));
    } catch (IOException | IllegalArgumentException unreadable) {
      throw CommandFailure.usage(
          given.name() + "=" + given.text() + " cannot be read: " + Reasons.of(unreadable),
          "Specify a file with the password on its first line.");
    }
    if (password.isEmpty()) {
      throw CommandFailure.usage(
          (isInput ? "standard input" : given.text()) + " has no password on its first line",
          "Put only the password on the first line.");
    }
    return password;
  }
}
