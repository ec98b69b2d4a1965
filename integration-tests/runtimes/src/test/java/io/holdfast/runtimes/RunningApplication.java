package io.holdfast.runtimes;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** A server with the application in it, in a process of its own. */
final class RunningApplication implements AutoCloseable {
  private static final String THREADS = "/ways/threads";
  private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(3);

  private final HttpClient client =
      HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(5)).build();
  private final Process process;
  private final int port;
  private final Path log;

  private RunningApplication(Process process, int port, Path log) {
    this.process = process;
    this.port = port;
    this.log = log;
  }

  static RunningApplication start(ServerRuntime runtime, Path own, int port, List<String> options)
      throws IOException {
    Files.createDirectories(own);
    Path log = own.resolve("console.log");
    ProcessBuilder builder =
        new ProcessBuilder(runtime.command(runtime.home(), own, port, options))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().putAll(runtime.environment(own, options));
    return new RunningApplication(builder.start(), port, log);
  }

  /** What each way to inject has now, waited for until this line is among them. */
  Map<String, String> awaitWays(String line) throws InterruptedException {
    Map<String, String> ways = new TreeMap<>();
    await("/ways", answer -> answer.lines().anyMatch(line::equals), line)
        .lines()
        .forEach(one -> ways.put(one.replaceFirst(" .*", ""), one.replaceFirst("[^ ]* ", "")));
    return ways;
  }

  /** The library's threads, each with its id. */
  Set<String> threads() throws InterruptedException {
    return Set.copyOf(
        await(THREADS, RunningApplication::isConnected, "connected").lines().toList());
  }

  /** Waits until a new connection is there, and none of these threads. */
  void awaitEndOf(Set<String> threads) throws InterruptedException {
    await(
        THREADS,
        answer ->
            isConnected(answer)
                && answer
                    .lines()
                    .map(RunningApplication::id)
                    .noneMatch(
                        id -> threads.stream().map(RunningApplication::id).anyMatch(id::equals)),
        "rid of " + threads);
  }

  private static boolean isConnected(String threads) {
    return threads.contains("-timer-");
  }

  /** The name of a thread changes with its work. */
  private static String id(String thread) {
    return thread.replaceFirst(" .*", "");
  }

  private String await(String path, Predicate<String> condition, String expected)
      throws InterruptedException {
    long end = System.nanoTime() + PATIENCE_NANOS;
    String last = "";
    while (System.nanoTime() < end && process.isAlive()) {
      last = get(path);
      if (condition.test(last)) {
        return last;
      }
      TimeUnit.MILLISECONDS.sleep(100);
    }
    throw new AssertionError("never " + expected + ", last " + last + "\n" + log());
  }

  String get(String path) throws InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .timeout(Duration.ofSeconds(20))
            .build();
    try {
      HttpResponse<String> response =
          client.send(request, HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
      return response.statusCode() == 200 ? response.body() : "status " + response.statusCode();
    } catch (IOException notYet) {
      return notYet.toString();
    }
  }

  String log() {
    try {
      return Files.readString(log);
    } catch (IOException unreadable) {
      return unreadable.toString();
    }
  }

  /** Its scripts start the JVM as a child. */
  @Override
  public void close() throws InterruptedException {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().waitFor();
  }
}
