package io.holdfast.benchmarks.stores;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A store's server and its {@link ClientProcess}. The client outlives restarts of the server. */
final class Store {
  private static final long START_SECONDS = 300;

  /**
   * A URL path that is measured.
   *
   * @param content the texts that a correct response contains
   */
  record Route(String title, String path, List<String> content) {
    static Route ofProperties(String title, String path) {
      return new Route(
          title, path.formatted(Documents.LOADED), List.copyOf(Documents.properties().values()));
    }
  }

  /** The stores, with their ports and routes. */
  enum Kind {
    HOLDFAST(
        "Holdfast",
        26100,
        Route.ofProperties("Holdfast, Config Server route", "/api/v1/config-server/%s/default"),
        Route.ofProperties("Holdfast, /properties", "/api/v1/properties?application=%s"),
        Route.ofProperties("Holdfast, /keys", "/api/v1/keys?prefix=config/%s/&values=true"),
        new Route("Holdfast, /version", "/version", List.of("etcdserver"))),
    NACOS(
        "Nacos",
        26200,
        Route.ofProperties(
            "Nacos", "/nacos/v3/client/cs/config?groupName=DEFAULT_GROUP&dataId=%s")),
    CENTRAL_DOGMA(
        "Central Dogma",
        26300,
        Route.ofProperties(
            "Central Dogma", "/api/v1/projects/benchmark/repos/config/contents/%s.properties"));

    final String title;
    final int port;
    final List<Route> routes;

    Kind(String title, int port, Route... routes) {
      this.title = title;
      this.port = port;
      this.routes = List.of(routes);
    }
  }

  final Kind kind;
  private final String command;
  private final Path directory;
  private final Process client;
  private final BufferedReader results;
  private final Writer commands;
  private Process server;

  Store(Kind kind, String command, String classPath, String mainClass, Path work)
      throws IOException {
    this.kind = kind;
    this.command = command;
    directory = Files.createDirectory(work.resolve(kind.name()));
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    client =
        new ProcessBuilder(java, "-XX:+UseParallelGC", "-Xms512m", "-cp", classPath, mainClass)
            .directory(directory.toFile())
            .redirectError(directory.resolve("client.log").toFile())
            .start();
    results = client.inputReader(StandardCharsets.US_ASCII);
    commands = client.outputWriter(StandardCharsets.US_ASCII);
  }

  /** Starts a server with an empty directory, and stores the applications. */
  void start() throws IOException, InterruptedException {
    server =
        new ProcessBuilder(serverCommand(Files.createTempDirectory(directory, "data")))
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("server.log").toFile())
            .start();
    HttpLoad probe = http(kind.routes.get(0));
    await(probe::isServed);
    run("connect", kind.port, 0);
    await(probe::isCorrect);
  }

  private List<String> serverCommand(Path data) {
    if (kind != Kind.HOLDFAST) {
      List<String> words = new ArrayList<>(List.of(command.split(" +", -1)));
      words.addAll(List.of(data.toString(), Integer.toString(kind.port)));
      return words;
    }
    String peerUrl = url(kind.port + 1);
    return List.of(
        command,
        "server",
        "--data-dir=" + data,
        "--listen-client-urls=" + url(kind.port),
        "--advertise-client-urls=" + url(kind.port),
        "--listen-peer-urls=" + peerUrl,
        "--initial-advertise-peer-urls=" + peerUrl,
        "--initial-cluster=default=" + peerUrl);
  }

  private static String url(int port) {
    return "http://127.0.0.1:" + port;
  }

  private void await(BooleanSupplier ready) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS);
    while (!ready.getAsBoolean()) {
      if (!server.isAlive() || System.nanoTime() - deadline > 0) {
        throw failure("server.log");
      }
      TimeUnit.MILLISECONDS.sleep(200);
    }
  }

  void stop() throws IOException, InterruptedException {
    run("close", 0, 0);
    server.destroyForcibly().waitFor();
  }

  HttpLoad http(Route route) {
    return new HttpLoad(URI.create(url(kind.port) + route.path), route.content, directory);
  }

  /** Executes a command of {@link ClientProcess}. */
  Window run(String name, int number, int seconds) throws IOException {
    commands.write(name + " " + number + " " + 1000 * seconds + "\n");
    commands.flush();
    String line = results.readLine();
    if (line == null) {
      throw failure("client.log");
    }
    return Window.parse(line);
  }

  long serverCpuMicros() {
    return server.info().totalCpuDuration().orElseThrow().toNanos() / 1000;
  }

  private IOException failure(String log) throws IOException {
    List<String> lines = Files.readAllLines(directory.resolve(log), StandardCharsets.ISO_8859_1);
    List<String> last = lines.subList(Math.max(0, lines.size() - 60), lines.size());
    return new IOException(kind.title + " failed. Its " + log + ":\n" + String.join("\n", last));
  }
}
