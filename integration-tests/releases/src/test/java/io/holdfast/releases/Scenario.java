package io.holdfast.releases;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.harness.Await;
import io.holdfast.harness.WebhookReceiver;
import io.holdfast.releases.Processes.Child;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs the steps of a scenario against a build. The module's README lists them. */
final class Scenario implements AutoCloseable {
  /** Only a failure ever waits this long. */
  static final Duration PATIENCE = Duration.ofSeconds(90);

  /** Marks the result of a step whose {@code @until} never matched. */
  static final String TIMED_OUT = "timed out";

  private static final long RETRY_MILLIS = 100;

  private final Build build;
  private final Path directory;
  private final Processes processes;
  private final Variables variables = new Variables();
  private final Http http = new Http();
  private final Map<String, Child> running = new HashMap<>();
  private WebhookReceiver receiver;

  /**
   * @param directory the working directory of all its processes
   * @param logs takes their output
   */
  Scenario(Build build, Path directory, Path logs) throws IOException {
    this.build = build;
    this.directory = Files.createDirectories(directory).toRealPath();
    processes =
        new Processes(
            build, this.directory, Files.createDirectories(logs), variables.get("NOBODY"));
    variables.keep("DIRECTORY", this.directory.toString());
  }

  /** The steps in a file; repeated ones are numbered in a comment, to tell them apart. */
  static List<String> steps(Path file) throws IOException {
    Map<String, Integer> seen = new HashMap<>();
    List<String> steps = new ArrayList<>();
    for (String line : Files.readAllLines(file)) {
      if (!line.isBlank() && !line.startsWith("#")) {
        int count = seen.merge(line, 1, Integer::sum);
        steps.add(count == 1 ? line : line + " #" + count);
      }
    }
    return steps;
  }

  /** Adds the result of each step, up to one that cannot be carried out. */
  void run(List<String> steps, Facts results) throws InterruptedException {
    for (String line : steps) {
      try {
        results.put(line, run(Step.parse(line, variables::expand)));
      } catch (IOException | RuntimeException | AssertionError e) {
        throw new IllegalStateException("the step cannot be carried out: " + line + "\n" + e, e);
      }
    }
  }

  private JsonNode run(Step step) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    Response response = perform(step);
    // Past the deadline the last response counts, and the comparison says what it lacks.
    while (!isAwaited(step, response) && System.nanoTime() < deadline) {
      Thread.sleep(RETRY_MILLIS);
      response = perform(step);
    }
    for (String capture : step.values("keep")) {
      variables.keep(capture.split(":", 2)[0], find(capture, response));
    }
    for (String capture : step.values("hex")) {
      variables.keepId(
          capture.split(":", 2)[0], Long.parseUnsignedLong(find(capture, response), 16));
    }
    for (String capture : step.values("id")) {
      variables.keepId(capture.split(":", 2)[0], Long.parseUnsignedLong(find(capture, response)));
    }
    for (String file : step.values("out")) {
      Files.writeString(directory.resolve(file), response.text());
    }
    if (!isAwaited(step, response)) {
      response.outcome().put(TIMED_OUT, true);
    }
    return Results.of(step, response, variables);
  }

  private static boolean isAwaited(Step step, Response response) {
    String text = response.outcome() + response.text();
    return step.values("until").stream()
        .allMatch(pattern -> Pattern.compile(pattern).matcher(text).find());
  }

  private static String find(String capture, Response response) {
    Matcher found = Pattern.compile(capture.split(":", 2)[1]).matcher(response.text());
    if (!found.find()) {
      throw new IllegalStateException("nothing matches " + capture + " in " + response);
    }
    return found.group(1);
  }

  private Response perform(Step step) throws IOException, InterruptedException {
    List<String> arguments = step.arguments();
    return switch (step.verb()) {
      case "start" -> start(step);
      case "stop" -> withoutText(running.remove(arguments.get(0)).stop());
      case "exit" -> withoutText(running.remove(arguments.get(0)).awaitExit());
      case "kill" -> {
        running.remove(arguments.get(0)).process().destroyForcibly().waitFor();
        yield Response.none();
      }
      case "client" -> command(step, connected(step));
      case "local" -> command(step, arguments);
      case "application" -> application(step);
      case "spring" ->
          application(step, List.of(build.jar(Artifact.SPRING_BOOT_STARTER)), SpringApp.class);
      case "sql" -> sql(step);
      case "GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS" ->
          http.send(endpoint(step), step, variables.orEmpty("TOKEN"));
      case "metrics" -> described(Http.metrics(page(step, "/metrics")));
      case "routes" -> described(Http.routes(page(step, arguments.get(0))));
      case "set" -> {
        variables.set(arguments.get(0), arguments.get(1));
        yield Response.none();
      }
      case "write" -> {
        Files.writeString(directory.resolve(arguments.get(0)), arguments.get(1));
        yield Response.none();
      }
      case "read" ->
          new Response(Facts.object(), Processes.read(directory.resolve(arguments.get(0))), "");
      case "replace" ->
          replace(directory.resolve(arguments.get(0)), arguments.subList(1, arguments.size()));
      case "webhooks" -> webhooks();
      case "files" -> described(permissions(directory.resolve(arguments.get(0))));
      default -> throw new IllegalArgumentException("unknown step: " + step.verb());
    };
  }

  /** The first call opens the receiver. */
  private Response webhooks() throws IOException {
    if (receiver == null) {
      receiver = new WebhookReceiver();
      processes.useProxy(URI.create(receiver.url()));
    }
    List<String> bodies =
        receiver.messages().stream().map(WebhookReceiver.Message::body).distinct().toList();
    return new Response(Facts.object(), bodies.toString(), "");
  }

  private static Response replace(Path file, List<String> replacements) throws IOException {
    String text = Files.readString(file);
    for (String replacement : replacements) {
      String[] oldAndNew = replacement.split("=", 2);
      if (!text.contains(oldAndNew[0])) {
        throw new IllegalStateException(file + " does not contain " + oldAndNew[0]);
      }
      text = text.replace(oldAndNew[0], oldAndNew[1]);
    }
    Files.writeString(file, text);
    return Response.none();
  }

  private ObjectNode permissions(Path folder) throws IOException {
    ObjectNode permissions = Facts.object();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted().toList()) {
        permissions.put(
            directory.relativize(file).toString(),
            PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
      }
    }
    return permissions;
  }

  private static Response withoutText(Response response) {
    return new Response(response.outcome(), "", response.diagnostics());
  }

  private static Response described(ObjectNode description) {
    return new Response(description, "", "");
  }

  private String page(Step step, String path) throws IOException, InterruptedException {
    return http.send(endpoint(step), "GET " + path, variables.orEmpty("TOKEN")).text();
  }

  private String endpoint(Step step) {
    return variables.get(step.value("at").orElse("A") + "_CLIENT");
  }

  private List<String> connected(Step step) {
    List<String> arguments = new ArrayList<>(List.of("--endpoints=" + endpoint(step)));
    if (!variables.orEmpty("USER").isEmpty()) {
      arguments.add("--user=" + variables.get("USER"));
    }
    arguments.addAll(step.arguments());
    return arguments;
  }

  private Response command(Step step, List<String> arguments)
      throws IOException, InterruptedException {
    if (step.has("background")) {
      running.put(step.value("background").orElseThrow(), processes.launch(arguments, step));
      return Response.none();
    }
    if (step.has("lines")) {
      int lines = Integer.parseInt(step.value("lines").orElseThrow());
      return processes.launch(arguments, step).awaitLines(lines);
    }
    return step.has("process") || step.has("env")
        ? processes.launch(arguments, step).awaitExit()
        : processes.runHosted(arguments, step.value("in").orElse(""));
  }

  private Response application(Step step) throws IOException, InterruptedException {
    List<Path> jars = new ArrayList<>(List.of(build.jar(Artifact.CONFIG_SOURCE)));
    if (step.arguments().contains("--cdi")) {
      jars.addAll(List.of(build.jar(Artifact.DRIVER, "-all"), build.jar(Artifact.DRIVER_CDI)));
    }
    return application(step, jars, Application.class);
  }

  private Response application(Step step, List<Path> jars, Class<?> main)
      throws IOException, InterruptedException {
    List<String> arguments = new ArrayList<>(List.of("holdfast.config.startup-timeout=60s"));
    arguments.addAll(step.arguments());
    return processes.java(jars, main, arguments, step.values("env")).awaitExit();
  }

  private Response sql(Step step) throws IOException, InterruptedException {
    List<Path> jars = List.of(build.jar(Artifact.JDBC, "-all"));
    List<String> arguments = new ArrayList<>();
    arguments.add("jdbc:etcd://" + endpoint(step) + "?requestTimeout=60s");
    arguments.addAll(step.arguments());
    return processes.java(jars, SqlClient.class, arguments, List.of()).awaitExit();
  }

  private Response start(Step step) throws IOException, InterruptedException {
    String name = step.arguments().get(0);
    String endpoint = variables.get(name + "_CLIENT");
    String peer = "http://" + variables.get(name + "_PEER");
    List<String> arguments = new ArrayList<>(List.of("server", "--name=" + name));
    arguments.addAll(List.of("--data-dir=" + name, "--bcrypt-cost=4"));
    arguments.add("--listen-client-urls=http://" + endpoint);
    arguments.add("--advertise-client-urls=http://" + endpoint);
    arguments.addAll(
        List.of("--listen-peer-urls=" + peer, "--initial-advertise-peer-urls=" + peer));
    arguments.addAll(step.arguments().subList(1, step.arguments().size()));
    Child member = processes.launch(arguments, step);
    running.put(name, member);
    // Nothing is sent to the port before the member has it.
    Await.until(
        () -> !member.process().isAlive() || log(member).contains("ready to serve client requests"),
        PATIENCE,
        () -> "the member does not become ready:\n" + log(member));
    if (!member.process().isAlive()) {
      throw new IllegalStateException("the member exited:\n" + log(member));
    }
    if (!step.has("joining")) {
      run(Step.parse("GET /readyz @until=status.:200 @at=" + name, word -> word));
    }
    return Response.none();
  }

  private static String log(Child member) {
    return Processes.read(member.out()) + Processes.read(member.err());
  }

  @Override
  public void close() throws IOException {
    try (variables) {
      processes.close();
    } finally {
      if (receiver != null) {
        receiver.close();
      }
    }
  }
}
