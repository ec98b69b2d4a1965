package io.holdfast.server.cli.content;

import io.holdfast.formats.importing.ImportOptions;
import io.holdfast.formats.importing.ImportPlan;
import io.holdfast.formats.importing.LocalProperties;
import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Message;
import io.holdfast.formats.text.Remedy;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.access.Reasons;
import io.holdfast.server.cli.text.TerminalText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Reads the file of an import or an edit, and turns its errors into command failures. */
public final class ImportedFile {
  private static final String STANDARD_INPUT = "-";
  private static final int MEBIBYTES_MAX = 256;

  private ImportedFile() {}

  /** The name of the file in messages. */
  public static String label(String file) {
    return file.equals(STANDARD_INPUT) ? "standard input" : file;
  }

  /**
   * Reads a file, or standard input for "-".
   *
   * @throws CommandFailure if it is unreadable, invalid or empty
   */
  public static ImportPlan read(String file, Folder folder, ImportOptions options) {
    ImportPlan plan = parse(file, folder, options);
    if (plan.file().keys().isEmpty()) {
      // Reject a file without keys: it may be what a failed export has left behind.
      throw new CommandFailure(
          ExitCodes.FAILED,
          label(file) + " contains no keys; nothing was changed",
          plan.notes().stream()
              .filter(note -> note.startsWith(LocalProperties.LEFT_OUT))
              .findFirst()
              .map(note -> TerminalText.line("Its properties are " + note + "."))
              .orElse("To delete a whole folder, run: holdfast del --prefix FOLDER/"));
    }
    return plan;
  }

  /** Fails if the application's framework is unknown, and would decide what the file sets. */
  static void requireOneReading(String file, ImportPlan plan) {
    Optional<Message> ambiguity = plan.ambiguity();
    if (ambiguity.isPresent()) {
      throw CommandFailure.usage(label(file) + ", " + ambiguity.get().worded(Remedy.FLAGS), "")
          .unchanged();
    }
  }

  /** Reads a file like {@link #read}, but accepts one without keys. */
  static ImportPlan parse(String file, Folder folder, ImportOptions options) {
    try {
      return new ImportPlan(content(file), folder.path(), options);
    } catch (IOException unreadable) {
      throw new CommandFailure(ExitCodes.USAGE, label(file) + ": " + Reasons.of(unreadable), "");
    } catch (InvalidFileException invalid) {
      throw new CommandFailure(
          ExitCodes.USAGE, label(file) + ", " + Message.of(invalid).worded(options.wording()), "");
    } catch (IllegalArgumentException unfit) {
      throw new CommandFailure(
          ExitCodes.USAGE, label(file) + ": " + Message.of(unfit).worded(options.wording()), "");
    }
  }

  static byte[] content(String file) throws IOException {
    if (file.equals(STANDARD_INPUT)) {
      return bounded(System.in);
    }
    try (InputStream in = Files.newInputStream(Path.of(file))) {
      return bounded(in);
    }
  }

  private static byte[] bounded(InputStream in) throws IOException {
    byte[] content = in.readNBytes(MEBIBYTES_MAX << 20);
    if (in.read() >= 0) {
      throw new IllegalArgumentException("larger than " + MEBIBYTES_MAX + " MiB; split the file");
    }
    return content;
  }
}
