package io.holdfast.server.cli.access;

import java.io.Console;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;

/** The person before the screen, also when input or output of the command go elsewhere. */
public final class Terminal {
  private static final Path DEVICE = Path.of("/dev/tty");

  private Terminal() {}

  /** Whether a person types here, and reads. */
  public static boolean isThere() {
    return Optional.ofNullable(System.console()).map(Terminal::isTerminal).orElse(false);
  }

  /** From Java 22 on there may be a console without a terminal; before, it cannot be asked. */
  private static boolean isTerminal(Console console) {
    try {
      return (Boolean) Console.class.getMethod("isTerminal").invoke(console);
    } catch (ReflectiveOperationException older) {
      return true;
    }
  }

  /** Asks a question that yes or no answers; false if there is no terminal. */
  public static boolean agrees(String question) {
    return isThere()
        && Optional.ofNullable(System.console().readLine("%s [y/N] ", question))
            .filter(answer -> answer.strip().matches("(?i)y|yes"))
            .isPresent();
  }

  /** Asks without showing what is typed; empty when nobody is there. */
  static Optional<String> askSecret(String question) {
    if (isThere()) {
      return Optional.ofNullable(System.console().readPassword("%s", question)).map(String::new);
    }
    // Java knows a console only while neither input nor output is redirected.
    try (InputStream in = new FileInputStream(DEVICE.toFile());
        OutputStream out = new FileOutputStream(DEVICE.toFile())) {
      return withoutEcho(in, out, question);
    } catch (IOException noTerminal) {
      return Optional.empty();
    }
  }

  private static Optional<String> withoutEcho(InputStream in, OutputStream out, String question)
      throws IOException {
    Thread restore = new Thread(() -> echo(true), "echo again");
    Runtime.getRuntime().addShutdownHook(restore);
    try {
      if (!echo(false)) {
        return Optional.empty();
      }
      out.write(question.getBytes(StandardCharsets.UTF_8));
      String line = readLine(in);
      out.write('\n');
      return Optional.of(line);
    } finally {
      echo(true);
      Runtime.getRuntime().removeShutdownHook(restore);
    }
  }

  private static String readLine(InputStream in) throws IOException {
    var line = new java.io.ByteArrayOutputStream();
    for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
      line.write(next);
    }
    return line.toString(StandardCharsets.UTF_8);
  }

  /** Whether the terminal could be told. */
  private static boolean echo(boolean shown) {
    try {
      Process stty =
          new ProcessBuilder("stty", shown ? "echo" : "-echo")
              .redirectInput(DEVICE.toFile())
              .redirectOutput(Redirect.DISCARD)
              .redirectError(Redirect.DISCARD)
              .start();
      return stty.waitFor() == 0;
    } catch (IOException absent) {
      return false;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
