package io.holdfast.runtimes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.harness.Ports;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import jakarta.json.JsonReader;
import jakarta.json.JsonString;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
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
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A runtime with the application in it, in a process of its own. */
final class RunningApplication implements AutoCloseable {
  private static final Duration TIMEOUT =
      Duration.ofSeconds(Long.getLong("runtimes.timeout-seconds", 60));
  private static final Duration START_TIMEOUT = TIMEOUT.plusMinutes(2);
  private static final Path LOGS = Path.of("target/logs");
  private static final int LOG_SHOWN = 6000;

  /** The process is short-lived, and shares the machine with other tests. */
  private static final List<String> JVM_OPTIONS =
      List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

  private final HttpClient client =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(Duration.ofSeconds(5))
          .build();
  private final Process process;
  private final URI base;
  private final URI health;
  private final Path log;

  private RunningApplication(Process process, URI base, URI health, Path log) {
    this.process = process;
    this.base = base;
    this.health = health;
    this.log = log;
  }

  /** Starts the process, without waiting for it to serve. */
  static RunningApplication launch(Launcher launcher, Path own, List<String> given)
      throws IOException {
    Launcher.Ports ports = new Launcher.Ports(Ports.free(), Ports.free());
    List<String> options = Stream.concat(JVM_OPTIONS.stream(), given.stream()).toList();
    Files.createDirectories(own);
    Path log = Files.createDirectories(LOGS).resolve(launcher + "-" + ports.http() + ".log");
    ProcessBuilder builder =
        new ProcessBuilder(launcher.command(own, ports, options))
            .directory(own.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().putAll(launcher.environment(own, options));
    URI base = URI.create("http://127.0.0.1:" + ports.http());
    return new RunningApplication(builder.start(), base, launcher.health(ports), log);
  }

  /** Starts the process and waits until the application serves. */
  static RunningApplication start(Launcher launcher, Path own, List<String> options)
      throws IOException {
    RunningApplication application = launch(launcher, own, options);
    try {
      application.awaitWay("field");
      return application;
    } catch (AssertionError notStarted) {
      application.close();
      throw notStarted;
    }
  }

  /** Waits as long as a deployment may take for a line of the ways that begins with this text. */
  void awaitWay(String line) {
    await(
        START_TIMEOUT,
        () -> get("/ways"),
        ways -> ways.lines().anyMatch(one -> one.startsWith(line)),
        line);
  }

  /** What each way to inject has now. */
  Map<String, String> ways() {
    Map<String, String> ways = new TreeMap<>();
    get("/ways")
        .lines()
        .forEach(one -> ways.put(one.replaceFirst(" .*", ""), one.replaceFirst("[^ ]* ", "")));
    return ways;
  }

  /** One value of a topic of the application. */
  String read(String topic, String what) {
    String query = URLEncoder.encode(what, StandardCharsets.UTF_8).replace("+", "%20");
    return get("/ways/topics/" + topic + "?what=" + query);
  }

  /** Waits until a topic has this value. */
  void await(String topic, String what, String expected) {
    await(() -> read(topic, what), expected::equals, what + " = " + expected);
  }

  /** Waits until the condition holds, and returns the value for which it did. */
  <T> T await(Supplier<T> reading, Predicate<T> condition, String expected) {
    return await(TIMEOUT, reading, condition, expected);
  }

  private <T> T await(
      Duration timeout, Supplier<T> reading, Predicate<T> condition, String expected) {
    long end = System.nanoTime() + timeout.toNanos();
    while (true) {
      T last = reading.get();
      if (condition.test(last)) {
        return last;
      }
      if (System.nanoTime() > end || !process.isAlive()) {
        String log = log();
        throw new AssertionError(
            "never saw %s, last: %s%n%s"
                .formatted(expected, last, log.substring(Math.max(0, log.length() - LOG_SHOWN))));
      }
      try {
        TimeUnit.MILLISECONDS.sleep(50);
      } catch (InterruptedException interrupted) {
        throw interruption(interrupted);
      }
    }
  }

  /** A header that a filter has added to a response. */
  String header(String name) {
    try {
      return send(base.resolve("/ways")).headers().firstValue(name).orElse("absent");
    } catch (IOException unreachable) {
      throw new UncheckedIOException(log(), unreachable);
    }
  }

  /** The data of the check {@code holdfast-config}, which has to be up. */
  Map<String, String> health() {
    String body = get(health);
    assertTrue(body.contains("holdfast-config"), body);
    JsonObject check =
        json(body).getJsonArray("checks").getValuesAs(JsonObject.class).stream()
            .filter(one -> one.getString("name").equals("holdfast-config"))
            .findFirst()
            .orElseThrow();
    assertEquals("UP", check.getString("status"), body);
    Map<String, String> data = new TreeMap<>();
    check
        .getJsonObject("data")
        .forEach(
            (name, value) ->
                data.put(
                    name, value instanceof JsonString text ? text.getString() : value.toString()));
    return data;
  }

  void awaitHealthy() {
    await(() -> get(health), body -> body.contains("holdfast-config"), "all checks up");
  }

  /** Waits until the health endpoint lists a check of this name. */
  void awaitCheck(String name) {
    await(() -> get(health), body -> body.contains(name), "the check " + name);
  }

  static JsonObject json(String text) {
    try (JsonReader reader = Json.createReader(new StringReader(text))) {
      return reader.readObject();
    }
  }

  /** The ids of the library's threads, once it is connected. */
  Set<String> threads() {
    return await(() -> get("/ways/threads"), threads -> threads.contains("-timer-"), "a connection")
        .lines()
        .map(thread -> thread.replaceFirst(" .*", ""))
        .collect(Collectors.toSet());
  }

  /** Waits as long as a deployment may take until a path serves this text. */
  void awaitDeployed(String path, String expected) {
    await(START_TIMEOUT, () -> get(path), expected::equals, path + " = " + expected);
  }

  /** Waits as long as a deployment may take for a line in the log. */
  void awaitLog(Pattern line) {
    await(START_TIMEOUT, () -> line.matcher(log()).find(), Boolean::booleanValue, line.pattern());
  }

  String get(String path) {
    return get(base.resolve(path));
  }

  /** The body, or what went wrong: a caller may be waiting for the start. */
  private String get(URI uri) {
    try {
      HttpResponse<String> response = send(uri);
      return response.statusCode() / 100 == 2 ? response.body() : "status " + response.statusCode();
    } catch (IOException notYet) {
      return notYet.toString();
    }
  }

  private HttpResponse<String> send(URI uri) throws IOException {
    try {
      return client.send(
          HttpRequest.newBuilder(uri).timeout(Duration.ofSeconds(30)).build(),
          HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
    } catch (InterruptedException interrupted) {
      throw interruption(interrupted);
    }
  }

  /** Everything that the process has written. */
  String log() {
    try {
      return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /** The lines of the log that contain this text. */
  List<String> logLines(String text) {
    return log().lines().filter(line -> line.contains(text)).toList();
  }

  boolean isAlive() {
    return process.isAlive();
  }

  /** Waits until the application serves, or has exited. */
  boolean starts() {
    await(
        START_TIMEOUT,
        () -> get("/ways"),
        ways -> ways.contains("field ") || !process.isAlive(),
        "the start or the exit");
    return process.isAlive();
  }

  /** Shuts the application down in an orderly way. */
  void stop() {
    process.destroy();
    process.onExit().join();
  }

  /** Waits until the process exits by itself, and returns its status. */
  int awaitExit() {
    await(START_TIMEOUT, process::isAlive, alive -> !alive, "the end of the process");
    return process.exitValue();
  }

  private static IllegalStateException interruption(InterruptedException interrupted) {
    Thread.currentThread().interrupt();
    return new IllegalStateException(interrupted);
  }

  /** The scripts of some servers start the JVM as a child. */
  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
  }
}
