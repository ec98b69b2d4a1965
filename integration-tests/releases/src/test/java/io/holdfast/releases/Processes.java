package io.holdfast.releases;

import io.holdfast.harness.Await;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The processes of one scenario. They work in its directory and end with it. */
final class Processes implements AutoCloseable {
  /** Generous timeouts, so that a busy machine does not change a result. */
  private static final Map<String, String> ENVIRONMENT =
      Map.of(
          "HOLDFAST_BUILD", "never",
          "HOLDFAST_ARCHIVE", "never",
          "JAVA_OPTS", " -Xmx512m -XX:TieredStopAtLevel=1",
          "ETCDCTL_DIAL_TIMEOUT", "60s",
          "ETCDCTL_COMMAND_TIMEOUT", "60s",
          "TZ", "UTC",
          "LC_ALL", "C.UTF-8");

  /** The commands that the launcher does not run from the client jar. */
  private static final Set<String> WITH_SERVER_JARS =
      Set.of("server", "demo", "rehearse", "doctor", "debug");

  private final Build build;
  private final Path directory;
  private final Path logs;
  private final String nowhere;
  private URI proxy;
  private final List<Child> children = new ArrayList<>();
  private final Map<List<Path>, Host> hosts = new HashMap<>();

  /** A {@link CommandHost}, and the connection to it. */
  private record Host(Child child, Socket socket) {}

  /** A process, and the files that take its output. */
  record Child(Process process, Path out, Path err) {
    Response awaitExit() throws InterruptedException {
      // Beside other suites, a process that derives a key from a passphrase gets little CPU time.
      if (!process.waitFor(3 * Scenario.PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
        throw new IllegalStateException("the process does not exit:\n" + read(err));
      }
      return Response.exited(process.exitValue(), read(out), read(err));
    }

    /** The first lines of a command that does not exit by itself, which is then stopped. */
    Response awaitLines(int count) throws InterruptedException {
      Await.until(
          () -> !process.isAlive() || read(out).chars().filter(c -> c == '\n').count() >= count,
          Scenario.PATIENCE,
          () -> "expected " + count + " lines, but got:\n" + read(out) + read(err));
      String lines = read(out).lines().limit(count).collect(Collectors.joining("\n"));
      return new Response(Facts.object(), lines, stop().diagnostics());
    }

    Response stop() throws InterruptedException {
      process.destroy();
      return awaitExit();
    }
  }

  /**
   * @param nowhere takes the place of the default endpoint, where a developer's store may listen
   */
  Processes(Build build, Path directory, Path logs, String nowhere) {
    this.nowhere = nowhere;
    this.proxy = URI.create("http://" + nowhere);
    this.build = build;
    this.directory = directory;
    this.logs = logs;
  }

  static String read(Path file) {
    try {
      return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sets the HTTP proxy of the members that start from now on. The first refuses connections. */
  void useProxy(URI address) {
    proxy = address;
  }

  /** Starts {@code holdfast} as users do. */
  Child launch(List<String> arguments, Step step) throws IOException {
    List<String> command = new ArrayList<>(List.of(build.launcher().toString()));
    command.addAll(arguments);
    return start(command, step.values("env"), step.value("in").orElse(""));
  }

  /** Starts a main class of these tests, with some jars of the build. */
  Child java(List<Path> jars, Class<?> main, List<String> arguments, List<String> variables)
      throws IOException {
    return java(Build.classPathWith(jars), main, arguments, variables);
  }

  private Child java(
      String classPath, Class<?> main, List<String> arguments, List<String> variables)
      throws IOException {
    List<String> command = new ArrayList<>(List.of(Build.java(), "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-XX:+UseSerialGC", "-cp", classPath, main.getName()));
    command.addAll(arguments);
    return start(command, variables, "");
  }

  private Child start(List<String> command, List<String> variables, String input)
      throws IOException {
    Path out = logs.resolve(children.size() + ".out");
    Path err = logs.resolve(children.size() + ".err");
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.redirectInput(Files.writeString(logs.resolve(children.size() + ".in"), input).toFile());
    builder.redirectOutput(out.toFile()).redirectError(err.toFile());
    Map<String, String> environment = builder.environment();
    environment.keySet().removeIf(name -> name.matches("(ETCD|ETCDCTL|HOLDFAST)_.*|VISUAL|EDITOR"));
    environment.putAll(ENVIRONMENT);
    if (command.contains("server")) {
      // The build's options for members. They would hide the invalid option that a scenario passes
      // to a command.
      environment.merge(
          "JAVA_OPTS", " " + System.getenv().getOrDefault("JAVA_OPTS", ""), String::concat);
      // A recorded webhook cannot name a port, which could belong to another program by now.
      environment.merge(
          "JAVA_OPTS",
          " -Dhttp.proxyHost=" + proxy.getHost() + " -Dhttp.proxyPort=" + proxy.getPort(),
          String::concat);
    }
    environment.put("ETCDCTL_ENDPOINTS", nowhere);
    for (String variable : variables) {
      String[] nameAndValue = variable.split("=", 2);
      environment.put(nameAndValue[0], nameAndValue[1]);
    }
    Child child = new Child(builder.start(), out, err);
    children.add(child);
    return child;
  }

  /** Runs a command in the {@link CommandHost}. */
  Response runHosted(List<String> arguments, String input) throws IOException {
    List<Path> jars =
        Collections.disjoint(arguments, WITH_SERVER_JARS) ? build.clientJars() : build.serverJars();
    if (!hosts.containsKey(jars)) {
      hosts.put(jars, startHost(jars));
    }
    Child host = hosts.get(jars).child();
    Socket toHost = hosts.get(jars).socket();
    int outBefore = read(host.out()).length();
    int errBefore = read(host.err()).length();
    ByteArrayOutputStream request = new ByteArrayOutputStream();
    DataOutputStream data = new DataOutputStream(request);
    data.write(arguments.size());
    for (String argument : arguments) {
      data.writeUTF(argument);
    }
    data.writeUTF(input);
    request.writeTo(toHost.getOutputStream());
    int code = toHost.getInputStream().read();
    String errors = read(host.err()).substring(errBefore);
    if (code < 0) {
      throw new IllegalStateException("the command ended its JVM:\n" + errors);
    }
    return Response.exited(code, read(host.out()).substring(outBefore), errors);
  }

  private Host startHost(List<Path> jars) throws IOException {
    int timeoutMillis = (int) Scenario.PATIENCE.toMillis();
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      List<String> port = List.of(Integer.toString(listener.getLocalPort()));
      Child host = java(Build.classPathWithoutLibraries(jars), CommandHost.class, port, List.of());
      listener.setSoTimeout(timeoutMillis);
      Socket toHost = listener.accept();
      toHost.setSoTimeout(timeoutMillis);
      return new Host(host, toHost);
    }
  }

  @Override
  public void close() throws IOException {
    for (Child child : children) {
      child.process().destroyForcibly().onExit().join();
    }
    for (Host host : hosts.values()) {
      host.socket().close();
    }
  }
}
