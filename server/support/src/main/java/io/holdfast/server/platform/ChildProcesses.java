package io.holdfast.server.platform;

import io.holdfast.api.internal.Platform;
import java.util.List;

/** Starts and stops other programs in the way of the operating system. */
public final class ChildProcesses {
  private static final String MAIN_CLASS = "io.holdfast.server.app.Main";

  private ChildProcesses() {}

  /** Prepares a command line for the system's shell, with a file name as its last argument. */
  public static ProcessBuilder shell(String line, String file) {
    return Platform.isWindows()
        ? Platform.shell(line + " \"" + file + "\"")
        : new ProcessBuilder("sh", "-c", line + " \"$1\"", "sh", file);
  }

  public static String defaultEditor() {
    return Platform.isWindows() ? "notepad" : "vi";
  }

  /** The arguments of {@code java} that start this program again. */
  public static List<String> ownProgram() {
    String classPath = System.getProperty("java.class.path");
    return classPath.endsWith("quarkus-run.jar")
        ? List.of("-jar", classPath)
        : List.of("-cp", classPath, MAIN_CLASS);
  }

  /** Sends SIGTERM. Windows has no signal that a program could pass on, so its tree is killed. */
  public static void terminate(Process process) {
    List<ProcessHandle> descendants =
        Platform.isWindows() && process.isAlive() ? process.descendants().toList() : List.of();
    process.destroy();
    descendants.forEach(ProcessHandle::destroy);
  }

  /** What a user types to kill a process. */
  public static String killCommand(long pid) {
    return (Platform.isWindows() ? "taskkill /f /pid " : "kill -9 ") + pid;
  }
}
