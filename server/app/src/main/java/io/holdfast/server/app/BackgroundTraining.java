package io.holdfast.server.app;

import java.io.BufferedReader;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;

/**
 * Runs the launcher script in the background to create the JVM's AOT or CDS cache while the member
 * serves requests (ADR 58). The training run stops when its standard input closes, which the
 * operating system does even if the member is killed.
 */
final class BackgroundTraining {
  private static final Logger LOG = System.getLogger(BackgroundTraining.class.getName());

  private BackgroundTraining() {}

  /**
   * Starts creating the AOT or CDS cache in a daemon thread, but only if the launcher script found
   * it missing.
   */
  static void start() {
    String launcher = System.getProperty("holdfast.training-launcher");
    if (launcher != null) {
      Thread thread = new Thread(() -> run(launcher), "holdfast-training");
      thread.setDaemon(true);
      thread.start();
    }
  }

  private static void run(String launcher) {
    ProcessBuilder builder =
        new ProcessBuilder("sh", launcher, "prepare", "--for-member")
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    try {
      Process process = builder.start();
      try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
          LOG.log(Level.INFO, line);
        }
      } finally {
        process.getOutputStream().close();
      }
    } catch (IOException e) {
      LOG.log(
          Level.INFO,
          "cannot create the class cache in the background: "
              + e.getMessage()
              + "; for faster startup, run \"holdfast prepare\"");
    }
  }
}
