package io.holdfast.server.crypto;

import io.holdfast.api.internal.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Where a member's encryption keys come from. */
public interface KeySource {
  /** Returns the keys as text, one per line. */
  byte[] read() throws IOException;

  /** Describes the source as it was configured, for messages. */
  @Override
  String toString();

  /** A key file, which is read again when a needed key is missing. */
  record KeyFile(Path path) implements KeySource {
    @Override
    public byte[] read() throws IOException {
      return Files.readAllBytes(path);
    }

    @Override
    public String toString() {
      return "--encryption-key-file=" + path;
    }
  }

  /** A shell command that prints the keys, for example from a vault. */
  record KeyCommand(String line) implements KeySource {
    private static final long SECONDS_MAX = 30;

    @Override
    public byte[] read() throws IOException {
      Process process = Platform.shell(line).redirectError(ProcessBuilder.Redirect.INHERIT).start();
      process.getOutputStream().close();
      try {
        // Wait with a timeout before reading: the read would block forever if the command never
        // exits.
        if (!process.waitFor(SECONDS_MAX, TimeUnit.SECONDS)) {
          throw new IOException("it timed out after " + SECONDS_MAX + " s");
        }
        if (process.exitValue() != 0) {
          throw new IOException("it exited with code " + process.exitValue());
        }
        return process.getInputStream().readAllBytes();
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted", interrupted);
      } finally {
        process.destroyForcibly();
      }
    }

    @Override
    public String toString() {
      return "--encryption-key-command";
    }
  }
}
