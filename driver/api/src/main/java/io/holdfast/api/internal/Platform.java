package io.holdfast.api.internal;

import java.io.File;

/** The operating system that this JVM runs on. */
public final class Platform {
  private Platform() {}

  public static boolean isWindows() {
    return File.separatorChar == '\\';
  }

  /** False on Linux without {@code /proc}, where the JDK throws an error when asked to count. */
  public static boolean canCountDescriptors() {
    return isLinux() ? new File("/proc/self/fd").isDirectory() : !isWindows();
  }

  public static boolean isLinux() {
    return "Linux".equals(System.getProperty("os.name"));
  }

  /** Prepares a command line for the system's shell. */
  public static ProcessBuilder shell(String line) {
    if (!isWindows()) {
      return new ProcessBuilder("/bin/sh", "-c", line);
    }
    // Java passes a quoted argument on unchanged, and /s removes exactly those quotes.
    return new ProcessBuilder("cmd.exe", "/d", "/s", "/c", "\"" + line + "\"");
  }
}
