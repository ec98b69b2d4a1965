package io.holdfast.rollouts;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A {@link Shop} in a JVM of its own, with a folder for its log and its saved values. */
final class ShopProcess implements AutoCloseable {
  private final Path folder;
  private final Process process;

  ShopProcess(Path folder, String endpoints) throws IOException {
    this(folder, endpoints, Map.of());
  }

  /** With variables that replace or add to the usual ones. */
  ShopProcess(Path folder, String endpoints, Map<String, String> variables) throws IOException {
    this(folder, endpoints, variables, Shop.class);
  }

  ShopProcess(Path folder, String endpoints, Map<String, String> variables, Class<?> main)
      throws IOException {
    this(folder, usualVariables(folder, endpoints, variables), main);
  }

  /** Returns a shop that has none of the usual variables, so that its files decide. */
  static ShopProcess withOwnSettings(Path folder, Map<String, String> variables)
      throws IOException {
    return new ShopProcess(folder, variables, Shop.class);
  }

  private ShopProcess(Path folder, Map<String, String> variables, Class<?> main)
      throws IOException {
    this.folder = Files.createDirectories(folder);
    ProcessBuilder command =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx64m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path") + File.pathSeparator + folder,
            main.getName());
    command.environment().putAll(variables);
    process =
        command
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("log").toFile())
            .start();
  }

  /** Without a schema, so that tests can store values that the shop cannot use. */
  private static Map<String, String> usualVariables(
      Path folder, String endpoints, Map<String, String> further) {
    String name = folder.getFileName().toString();
    Map<String, String> all =
        new HashMap<>(
            Map.of(
                "HOLDFAST_CONFIG_URL",
                "etcd://" + endpoints + "?watchReturn=100ms&backoffMin=100ms&backoffMax=1s",
                "HOLDFAST_CONFIG_APPLICATION",
                "shop",
                "HOLDFAST_CONFIG_PUBLISH_SCHEMA",
                "false",
                "HOLDFAST_CONFIG_IN_DEV_MODE",
                "enabled",
                "HOLDFAST_CONFIG_INSTANCE",
                name,
                "HOLDFAST_CONFIG_LABELS",
                "tier=web,name=" + name,
                "HOLDFAST_CONFIG_STARTUP_TIMEOUT",
                "5m",
                "HOLDFAST_CONFIG_SAVED_VALUES",
                folder.resolve("saved").toString()));
    all.putAll(further);
    return all;
  }

  String name() {
    return folder.getFileName().toString();
  }

  Path savedValues() {
    return folder.resolve("saved");
  }

  /** Every mode that it has had, in order. */
  List<String> modes() {
    String log = log();
    return log.substring(0, log.lastIndexOf('\n') + 1)
        .lines()
        .filter(line -> line.startsWith(Shop.MODE_LINE))
        .map(line -> line.substring(Shop.MODE_LINE.length()))
        .toList();
  }

  boolean has(String mode) {
    List<String> modes = modes();
    return !modes.isEmpty() && modes.get(modes.size() - 1).equals(mode);
  }

  boolean hasStartedWith(int workers) {
    return !modes().isEmpty() && log().lines().anyMatch((Shop.WORKERS_LINE + workers)::equals);
  }

  /** Sends SIGTERM, and waits for the exit. Through the handle, which keeps its input open. */
  void terminate() {
    process.toHandle().destroy();
    process.onExit().join();
  }

  /** Closes its input, which ends it, and returns the exit code. */
  int finish() throws IOException {
    process.getOutputStream().close();
    return process.onExit().join().exitValue();
  }

  /** Lets it finish taking over a held mode. */
  void release(String mode) throws IOException {
    Files.writeString(folder.resolve(mode), "");
  }

  String log() {
    return text(folder.resolve("log"));
  }

  /** Each byte as a character; empty for a file that does not exist. */
  static String text(Path file) {
    try {
      return Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /** Kills it. */
  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
