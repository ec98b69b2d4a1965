package io.holdfast.server.cli.content;

import io.holdfast.driver.Bytes;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.access.Reasons;
import io.holdfast.server.input.SavedText;
import io.holdfast.server.input.Utf8;
import io.holdfast.server.input.keys.KeyFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Keys and values as text, by the names that the forms have on the command line. */
enum KeyFile {
  yaml(KeyFormat.YAML),
  json(KeyFormat.JSON),
  properties(KeyFormat.PROPERTIES);

  private static final String STANDARD_INPUT = "-";

  private final KeyFormat format;

  KeyFile(KeyFormat format) {
    this.format = format;
  }

  SortedMap<String, Bytes> parse(String text) {
    SortedMap<String, Bytes> values = new TreeMap<>();
    format.parse(text).forEach((name, value) -> values.put(name, Bytes.of(value)));
    return values;
  }

  /** The form that a file's ending tells; YAML, of which JSON is a part, if it tells none. */
  static KeyFile ofName(String file) {
    String ending = file.substring(file.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
    return Arrays.stream(values())
        .filter(form -> form.name().equals(ending))
        .findFirst()
        .orElse(yaml);
  }

  /**
   * What a file holds, or standard input for "-".
   *
   * @throws CommandFailure saying what is wrong with it
   */
  static SortedMap<Bytes, Held> read(String file, Optional<KeyFile> form) {
    try {
      byte[] content =
          file.equals(STANDARD_INPUT)
              ? System.in.readAllBytes()
              : Files.readAllBytes(Path.of(file));
      SortedMap<Bytes, Held> keys = new TreeMap<>();
      form.orElseGet(() -> ofName(file))
          .parse(SavedText.of(content))
          .forEach((name, value) -> keys.put(Bytes.utf8(name), Held.of(value)));
      if (keys.isEmpty()) {
        // As a failed export leaves it.
        throw new CommandFailure(
            ExitCodes.FAILED,
            file + " holds no keys; nothing was changed",
            "To delete all of a folder: holdfast del --prefix FOLDER/");
      }
      return keys;
    } catch (IOException unreadable) {
      throw new CommandFailure(ExitCodes.USAGE, file + ": " + Reasons.of(unreadable), "");
    } catch (IllegalArgumentException wrong) {
      throw new CommandFailure(ExitCodes.USAGE, file + ": " + wrong.getMessage(), "");
    }
  }

  String write(SortedMap<String, Bytes> values) {
    SortedMap<String, byte[]> plain = new TreeMap<>();
    values.forEach((name, value) -> plain.put(name, value.toByteArray()));
    return format.write(plain);
  }

  /**
   * What keys hold, as text.
   *
   * @throws CommandFailure naming a key that this form cannot have
   */
  String write(Folder folder, SortedMap<Bytes, Held> keys) {
    SortedMap<String, Bytes> values = new TreeMap<>();
    keys.forEach(
        (name, held) ->
            values.put(
                Utf8.text(name.toByteArray())
                    .orElseThrow(
                        () ->
                            new CommandFailure(
                                ExitCodes.FAILED,
                                "the name of the key " + folder.key(name) + " is no text",
                                "")),
                held.value()));
    try {
      return write(values);
    } catch (IllegalArgumentException unfit) {
      throw new CommandFailure(ExitCodes.FAILED, unfit.getMessage(), "YAML can hold it.");
    }
  }
}
