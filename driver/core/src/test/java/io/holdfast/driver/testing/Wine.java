package io.holdfast.driver.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A Windows JVM under Wine, in a prefix of its own. Closing it kills the processes in it. */
public final class Wine implements AutoCloseable {
  private static final String JDK_VARIABLE = "WINDOWS_JAVA_HOME";
  private static final long TIMEOUT_MINUTES = 8;

  private final Path directory;
  private final Path jdk;

  private Wine(Path directory, Path jdk) {
    this.directory = directory;
    this.jdk = jdk;
  }

  /** Creates the prefix. Without a Windows JDK, skips the test. */
  public static Wine in(Path directory) throws IOException {
    String jdk = System.getenv(JDK_VARIABLE);
    assumeTrue(jdk != null, JDK_VARIABLE + " is not set; see docs/reference/not-supported.md");
    Wine wine = new Wine(directory, Path.of(jdk));
    wine.run(List.of("wine", "winecfg", "-v", "win10"));
    return wine;
  }

  /** The name of a file for Windows programs. */
  public static String path(Path file) {
    return "Z:" + file.toAbsolutePath().normalize().toString().replace('/', '\\');
  }

  /** Wine maps an ACL to a mode. Files belong to the Administrators, which it maps to the group. */
  public static void assertPrivate(Path file) throws IOException {
    String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    assertTrue(mode.endsWith("---"), file + " has the mode " + mode);
  }

  public Map<String, String> variables() {
    return Map.of(
        "WINEPREFIX",
        directory.resolve("wine").toString(),
        "WINEDEBUG",
        "-all",
        // No .NET, no browser, and no entries in the desktop's menus.
        "WINEDLLOVERRIDES",
        "mscoree,mshtml,winemenubuilder.exe=",
        "LC_ALL",
        "C.UTF-8",
        "JAVA_HOME",
        path(jdk));
  }

  /** The command that runs {@code java.exe}; it needs the {@link #variables}. */
  public List<String> java(String... arguments) {
    List<String> command = new ArrayList<>(List.of("wine", jdk.resolve("bin/java.exe").toString()));
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx512m"));
    command.addAll(List.of(arguments));
    return command;
  }

  /** Runs a command that must succeed, and returns its standard output. */
  public String run(List<String> command) throws IOException {
    Path out = Files.createTempFile(directory, "out", ".txt");
    Path err = Files.createTempFile(directory, "err", ".txt");
    Process process =
        builder(command).redirectOutput(out.toFile()).redirectError(err.toFile()).start();
    process.getOutputStream().close();
    process.onExit().completeOnTimeout(process, TIMEOUT_MINUTES, TimeUnit.MINUTES).join();
    int code = process.destroyForcibly().onExit().join().exitValue();
    assertEquals(0, code, command + " failed or timed out:\n" + read(out) + read(err));
    return read(out);
  }

  private ProcessBuilder builder(List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().putAll(variables());
    return builder;
  }

  private static String read(Path file) throws IOException {
    return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
  }

  @Override
  public void close() throws IOException {
    // Its exit code only says whether anything was still running.
    builder(List.of("wineserver", "-k")).start().onExit().join();
    run(List.of("wineserver", "-w"));
    // The prefix has links to the root and home directories, which JUnit would warn about.
    run(List.of("rm", "-rf", directory.resolve("wine").toString()));
  }
}
