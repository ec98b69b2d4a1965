package io.holdfast.server.cli.demo;

import io.holdfast.server.error.StartupException;
import io.holdfast.server.platform.ChildProcesses;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** One of the processes of the demonstration. Its last lines are kept, to be shown if it fails. */
final class DemoChild implements AutoCloseable {
  /** The launcher's JVM options that select the class cache, and those that suppress warnings. */
  private static final String CLASS_CACHE_OPTIONS =
      "--.*|-Xlog:.*=off|-XX:(AOTCache=|SharedArchiveFile=|-AOT|[+]Unlock|[+]IgnoreUnrecognized"
          + "|.UseCompactObjectHeaders).*";

  private static final int LINES_KEPT = 20;
  private static final long READY_SECONDS_MAX = 120;
  private static final long END_SECONDS_MAX = 5;

  private final String name;
  private final ProcessBuilder builder;
  private final Deque<String> lastLines = new ArrayDeque<>();
  private volatile Process process;
  private volatile CompletableFuture<String> marker;
  private volatile String awaited = "";
  private boolean closed;

  private DemoChild(String name, ProcessBuilder builder) throws IOException {
    this.name = name;
    this.builder = builder;
    launch();
  }

  private void launch() throws IOException {
    process = builder.start();
    marker = new CompletableFuture<>();
    Process launched = process;
    CompletableFuture<String> itsMarker = marker;
    Thread reader = new Thread(() -> readLines(launched, itsMarker), "output of " + name);
    reader.setDaemon(true);
    reader.start();
  }

  /** Starts the same again, unless the demonstration is over. */
  synchronized void startAgain() throws IOException {
    if (!closed) {
      synchronized (lastLines) {
        lastLines.clear();
      }
      launch();
    }
  }

  boolean isRunning() {
    return process.isAlive();
  }

  long pid() {
    return process.pid();
  }

  /** Runs a store of its own in a folder. */
  static DemoChild store(Path folder, int clientPort, int peerPort) throws IOException {
    List<String> command = java();
    command.addAll(ownOptions(CLASS_CACHE_OPTIONS));
    command.add("-Djava.util.logging.manager=org.jboss.logmanager.LogManager");
    command.addAll(ChildProcesses.ownProgram());
    command.add("server");
    command.add("--name=demo");
    command.add("--data-dir=" + folder.resolve("demo.holdfast"));
    command.add("--listen-client-urls=http://127.0.0.1:" + clientPort);
    command.add("--advertise-client-urls=http://127.0.0.1:" + clientPort);
    command.add("--listen-peer-urls=http://127.0.0.1:" + peerPort);
    return start("store", new ProcessBuilder(command));
  }

  /** Runs the application against the store; it waits for the store by itself. */
  static DemoChild application(Path jar, int storePort, int httpPort, String... options)
      throws IOException {
    List<String> command = java();
    command.add("-Dholdfast.config.url=etcd://127.0.0.1:" + storePort);
    command.add("-Dholdfast.config.on-absent=start-empty");
    command.add("-Dquarkus.http.port=" + httpPort);
    command.addAll(List.of(options));
    command.addAll(List.of("-jar", jar.toString()));
    // Quarkus would read config/application.properties and .env in the user's directory.
    ProcessBuilder builder = new ProcessBuilder(command).directory(jar.getParent().toFile());
    builder.environment().keySet().removeIf(name -> name.matches("(HOLDFAST|QUARKUS)_.*"));
    return start("application", builder);
  }

  /** Starts a client command of this program; its errors are part of its output. */
  static Process command(String arguments) throws IOException {
    List<String> command = java();
    command.addAll(ownOptions(CLASS_CACHE_OPTIONS + "|-D.*"));
    command.addAll(ChildProcesses.ownProgram());
    command.addAll(List.of(arguments.split(" ")));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    // They are meant for the user's own store.
    builder.environment().keySet().removeIf(name -> name.matches("(ETCDCTL|HOLDFAST)_.*"));
    // Five JVMs are warming up at once, perhaps on a small laptop.
    builder
        .environment()
        .putAll(Map.of("HOLDFAST_DIAL_TIMEOUT", "60s", "HOLDFAST_COMMAND_TIMEOUT", "60s"));
    return builder.start();
  }

  private static List<String> ownOptions(String pattern) {
    return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(option -> option.matches(pattern))
        .toList();
  }

  private static List<String> java() {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    return command;
  }

  private static DemoChild start(String name, ProcessBuilder builder) throws IOException {
    builder.redirectErrorStream(true);
    builder.environment().keySet().removeIf(variable -> variable.startsWith("ETCD_"));
    return new DemoChild(name, builder);
  }

  /**
   * Waits until the process writes a line with this text.
   *
   * @throws StartupException when it ends or takes too long, with what it wrote last
   */
  void awaitLine(String text) throws InterruptedException {
    synchronized (lastLines) {
      awaited = text;
      lastLines.stream()
          .filter(line -> line.contains(text))
          .findFirst()
          .ifPresent(marker::complete);
    }
    try {
      marker.get(READY_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException failed) {
      throw new StartupException(
          "the " + name + " did not start; its output:\n" + written(), failed);
    }
  }

  /** Waits until one of the processes ends. */
  static void awaitFirstEnd(List<DemoChild> children) {
    CompletableFuture.anyOf(
            children.stream()
                .map(child -> child.process.onExit())
                .toArray(CompletableFuture[]::new))
        .join();
  }

  /** What to say of a process that nobody was to end. */
  StartupException endedByItself() {
    return new StartupException("the " + name + " exited unexpectedly; its output:\n" + written());
  }

  private void readLines(Process launched, CompletableFuture<String> itsMarker) {
    try (BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(launched.getInputStream(), StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        synchronized (lastLines) {
          lastLines.addLast(line);
          if (lastLines.size() > LINES_KEPT) {
            lastLines.removeFirst();
          }
          if (!awaited.isEmpty() && line.contains(awaited)) {
            itsMarker.complete(line);
          }
        }
      }
      itsMarker.completeExceptionally(new IOException(name + " ended"));
    } catch (IOException broken) {
      itsMarker.completeExceptionally(broken);
    }
  }

  private String written() {
    synchronized (lastLines) {
      return String.join("\n", lastLines);
    }
  }

  /** Asks the process to end and, if it does not, ends it. */
  @Override
  public synchronized void close() {
    closed = true;
    process.destroy();
    try {
      if (!process.waitFor(END_SECONDS_MAX, TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
    } catch (InterruptedException interrupted) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }
}
