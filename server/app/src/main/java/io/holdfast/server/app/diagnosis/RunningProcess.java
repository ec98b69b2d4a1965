package io.holdfast.server.app.diagnosis;

import io.holdfast.api.internal.Platform;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The process of a member on this machine. */
public record RunningProcess(long pid) {
  private static final Path PROCESSES = Path.of("/proc");
  private static final long PATIENCE_SECONDS = 60;

  /**
   * Writes this process's ID to the member's pid file, so that {@code holdfast debug} can find it.
   * On Linux that is unnecessary, because {@code /proc/locks} shows who holds the data directory.
   */
  public static void register(DataFiles data) {
    if (!Platform.isLinux()) {
      try {
        Files.writeString(data.pid(), identity(ProcessHandle.current()));
      } catch (IOException e) {
        System.getLogger(RunningProcess.class.getName())
            .log(
                System.Logger.Level.WARNING,
                "cannot write " + data.pid() + ", so holdfast debug will lack a thread dump: " + e);
      }
    }
  }

  /** Returns the process ID with the start time, because process IDs are reused. */
  private static String identity(ProcessHandle process) {
    return process.pid() + " " + process.info().startInstant().orElse(Instant.EPOCH);
  }

  /**
   * Finds the process that holds the data directory's lock. Must run as the member's user or as
   * root.
   */
  static RunningProcess of(DataFiles data) throws IOException {
    if (!Platform.isLinux()) {
      String registered = Files.readString(data.pid());
      return ProcessHandle.allProcesses()
          .filter(process -> registered.startsWith(process.pid() + " "))
          .filter(process -> registered.equals(identity(process)))
          .map(process -> new RunningProcess(process.pid()))
          .findFirst()
          .orElseThrow(() -> new IOException("no visible process matches " + data.pid()));
    }
    Path lock = data.lock().toRealPath();
    Matcher holders =
        Pattern.compile("WRITE +(\\d+) +\\w+:\\w+:" + Files.getAttribute(lock, "unix:ino") + " ")
            .matcher(Files.readString(PROCESSES.resolve("locks")));
    while (holders.find()) {
      RunningProcess holder = new RunningProcess(Long.parseLong(holders.group(1)));
      // /proc/locks was searched by inode number, which a file on another disk may share. Check
      // that this process really has the member's lock file open, because taking a thread dump
      // signals the process and must not hit an unrelated one.
      if (holder.hasOpen(lock)) {
        return holder;
      }
    }
    throw new IOException("no visible process holds " + lock);
  }

  private boolean hasOpen(Path wanted) throws IOException {
    try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(file("fd"))) {
      for (Path descriptor : descriptors) {
        if (descriptor.toFile().getCanonicalFile().toPath().equals(wanted)) {
          return true;
        }
      }
      return false;
    }
  }

  Path file(String name) {
    return PROCESSES.resolve(Long.toString(pid)).resolve(name);
  }

  /**
   * Takes a thread dump with the module jdk.jcmd, which some runtimes have without the jcmd
   * program.
   */
  String stacks() throws IOException {
    String byHand =
        (Platform.isWindows() ? "; Ctrl+Break in its console" : "; kill -QUIT " + pid)
            + " writes the stacks to the member's standard output";
    if (ModuleFinder.ofSystem().find("jdk.jcmd").isEmpty()) {
      throw new IOException("this Java runtime lacks the module jdk.jcmd" + byHand);
    }
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    ProcessBuilder builder =
        new ProcessBuilder(
            java.toString(),
            "-m",
            "jdk.jcmd/sun.tools.jcmd.JCmd",
            Long.toString(pid),
            "Thread.print");
    // Remove the variables with JVM options: the new JVM would print them, with any passwords in
    // them, into the thread dump.
    builder
        .environment()
        .keySet()
        .removeAll(Set.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
    Process asking = builder.redirectErrorStream(true).start();
    CompletableFuture.delayedExecutor(PATIENCE_SECONDS, TimeUnit.SECONDS)
        .execute(asking::destroyForcibly);
    String answer = new String(asking.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (asking.onExit().join().exitValue() != 0) {
      throw new IOException(
          "the member does not respond: "
              + answer.lines().limit(2).collect(Collectors.joining(" "))
              + byHand);
    }
    return answer;
  }
}
