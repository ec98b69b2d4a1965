package io.holdfast.journey;

import io.holdfast.harness.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A packaged example that runs with the profile prod. It keeps its port across restarts. */
final class Instance extends Service {
  static final List<String> JVM_OPTIONS = List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

  /** Beside other tests, a first handshake and sign-in can outlast the default timeouts. */
  static final List<String> LONG_TIMEOUTS =
      List.of(
          "-Dholdfast.config.startup-timeout=2m",
          "-Dholdfast.config.driver.connectTimeout=1m",
          "-Dholdfast.config.driver.requestTimeout=1m");

  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private final Application application;
  private final int port = Ports.free(1).get(0);
  private List<String> options = LONG_TIMEOUTS;

  Instance(Application application, String name) {
    super(name);
    this.application = application;
  }

  /** Starts it once with these JVM options, which may be none, instead of the long timeouts. */
  void startWith(String... jvmOptions) {
    options = List.of(jvmOptions);
    try {
      start();
    } finally {
      options = LONG_TIMEOUTS;
    }
  }

  /** Starts it once with these JVM options and the long timeouts. */
  void startAlsoWith(String... jvmOptions) {
    startWith(Stream.concat(LONG_TIMEOUTS.stream(), Stream.of(jvmOptions)).toArray(String[]::new));
  }

  @Override
  ProcessBuilder command() {
    Example example = application.example();
    List<String> words = new ArrayList<>();
    words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    words.addAll(JVM_OPTIONS);
    words.add("-Duser.home=" + application.home());
    words.addAll(List.of(example.options.formatted(port).split(" ", -1)));
    // Most steps have no callers to wait for.
    words.add("-Dholdfast.discovery.shutdown-delay=0s");
    words.addAll(options);
    words.addAll(List.of("-jar", "target/" + example.jar));
    ProcessBuilder command = new ProcessBuilder(words).directory(application.project().toFile());
    command.environment().keySet().removeIf(name -> name.matches("(HOLDFAST|XDG)_.*"));
    command.environment().putAll(application.environment());
    return command;
  }

  @Override
  boolean isReady() {
    try {
      return send(application.example().readinessPath).statusCode() == 200;
    } catch (UncheckedIOException e) {
      if (e.getCause() instanceof ConnectException) {
        return false;
      }
      throw e;
    }
  }

  /** Returns the body of a request that must succeed, without the final line break. */
  String get(String path) {
    HttpResponse<String> response = send(path);
    if (response.statusCode() != 200) {
      throw new AssertionError(response + ": " + response.body() + "\n" + log());
    }
    return response.body().strip();
  }

  void awaitResponse(String path, String body) {
    await("return \"" + body + "\" at " + path, () -> get(path).equals(body));
  }

  HttpResponse<String> send(String path) {
    URI uri = URI.create("http://127.0.0.1:" + port + path);
    try {
      return HTTP.send(
          HttpRequest.newBuilder(uri).timeout(Journey.TIMEOUT).build(),
          HttpResponse.BodyHandlers.ofString());
    } catch (IOException e) {
      throw new UncheckedIOException(name() + " did not respond", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }
}
