package io.holdfast.server.cli.access;

import io.holdfast.api.internal.Platform;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyValue;
import io.holdfast.server.cli.text.Table;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Locale;

/** The standard output in bytes, as keys and values are; nothing is decoded on the way. */
public final class Output implements AutoCloseable {
  private static final Path DEVICE = Path.of("/dev/stdout");

  /** What the system calls types of files: {@code S_IFMT}, {@code S_IFIFO}, {@code S_IFSOCK}. */
  private static final int TYPE_MASK = 0170000;

  private static final int PIPE = 0010000;
  private static final int SOCKET = 0140000;

  private final OutputStream stream =
      new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), 1 << 16);

  private final boolean hex;

  /**
   * @param hex whether keys and values are written as {@code \xNN}
   */
  public Output(boolean hex) {
    this.hex = hex;
  }

  /** Writes a short answer, as UTF-8 whatever the terminal's language. */
  public static void print(String text) {
    byte[] content = text.getBytes(StandardCharsets.UTF_8);
    System.out.write(content, 0, content.length);
    if (System.out.checkError()) {
      throw unwritable(new IOException("stdout is closed or full"));
    }
  }

  public void line(Bytes content) {
    if (hex) {
      line(cell(content));
    } else {
      line(content.toByteArray());
    }
  }

  /** A key or value as the text of a cell in a {@link Table}. */
  public String cell(Bytes content) {
    return hex
        ? HexFormat.of().withPrefix("\\x").formatHex(content.toByteArray())
        : content.asUtf8();
  }

  public void line(String text) {
    line(text.getBytes(StandardCharsets.UTF_8));
  }

  /** The key on a line, its value on the next. */
  public void lines(KeyValue keyValue) {
    line(keyValue.key());
    line(keyValue.value());
  }

  /** A part of a line. */
  public void text(String text) {
    try {
      stream.write(text.getBytes(StandardCharsets.UTF_8));
    } catch (IOException failed) {
      throw unwritable(failed);
    }
  }

  private void line(byte[] content) {
    try {
      stream.write(content);
      stream.write('\n');
    } catch (IOException failed) {
      throw unwritable(failed);
    }
  }

  public void flush() {
    try {
      stream.flush();
    } catch (IOException failed) {
      throw unwritable(failed);
    }
  }

  /** A reader that has seen enough, such as {@code head}, is no failure to speak of. */
  private static CommandFailure unwritable(IOException failed) {
    if (isPipe(failed)) {
      return new CommandFailure(ExitCodes.OUTPUT_CLOSED, "", "");
    }
    return CommandFailure.failed("cannot write the output: " + failed.getMessage(), "");
  }

  private static boolean isPipe(IOException failed) {
    if (Platform.isWindows()) {
      // Java cannot ask for the type of the handle.
      return String.valueOf(failed.getMessage()).toLowerCase(Locale.ROOT).contains("pipe");
    }
    try {
      int type = (int) Files.getAttribute(DEVICE, "unix:mode") & TYPE_MASK;
      return type == PIPE || type == SOCKET;
    } catch (IOException | UnsupportedOperationException unknown) {
      return false;
    }
  }

  /** Flushes; the stream itself belongs to the process. */
  @Override
  public void close() {
    flush();
  }
}
