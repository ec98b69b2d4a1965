package io.holdfast.driver.testing;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * A real member of a store in a process of its own, that tests can kill and start again.
 *
 * <p>The system property {@code holdfast.test.server} names the command, with its first arguments,
 * for example {@code /path/to/holdfast server}. Without it the {@code etcd} on the path is used;
 * without that either, tests that need a server are skipped, and say so.
 */
public final class StoreProcess implements AutoCloseable {
  /** Allows for a start without a class cache on a busy machine. */
  private static final long READY_SECONDS = 180;

  /** What a member writes, whether etcd or Holdfast, once its client port is its own. */
  private static final String SERVING = "ready to serve client requests";

  /** The system may give a port that is not used yet to a second member, too. */
  private static final int FIRST_PORT = 20_000;

  private static final int END_PORT = 26_000;
  private static final Set<DatagramSocket> RESERVED = ConcurrentHashMap.newKeySet();

  /** Whatever still runs when the tests are cut short goes with them. */
  private static final Set<Process> RUNNING = ConcurrentHashMap.newKeySet();

  static {
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> RUNNING.forEach(Process::destroyForcibly)));
  }

  private final Path directory;
  private final List<String> command;
  private final int clientPort;
  private final String peer;
  private Process process;
  private int logBefore;

  private StoreProcess(Path directory, int clientPort, String peer, List<String> command) {
    this.directory = directory;
    this.clientPort = clientPort;
    this.peer = peer;
    this.command = command;
  }

  /** Starts a store of one member with an empty data directory, or skips the test. */
  public static StoreProcess start() {
    return startCluster(1).get(0);
  }

  /**
   * Starts a store of one member that listens with TLS on its client port, or skips the test.
   *
   * @param flags further flags, those of the certificates among them
   */
  public static StoreProcess startTls(String... flags) {
    List<String> server = requireServer();
    int port = freePort();
    StoreProcess store =
        prepare(server, 0, "https", port, List.of("m0=http://127.0.0.1:" + freePort()));
    store.command.addAll(List.of(flags));
    store.launch();
    store.awaitServing();
    return store;
  }

  /** Starts a store of several members, or skips the test. */
  public static List<StoreProcess> startCluster(int members) {
    List<String> server = requireServer();
    List<StoreProcess> cluster = new ArrayList<>();
    List<Integer> ports = new ArrayList<>();
    List<String> peers = new ArrayList<>();
    for (int member = 0; member < members; member++) {
      ports.add(freePort());
      peers.add("m" + member + "=http://127.0.0.1:" + freePort());
    }
    for (int member = 0; member < members; member++) {
      cluster.add(prepare(server, member, "http", ports.get(member), peers));
    }
    cluster.forEach(StoreProcess::launch);
    cluster.forEach(StoreProcess::awaitReady);
    return cluster;
  }

  /**
   * Starts a further member of a store, and waits until it serves.
   *
   * @param peerUrl where the store expects it: it has to be added there before
   */
  public static StoreProcess join(List<StoreProcess> store, String peerUrl) {
    List<String> peers = new ArrayList<>(store.stream().map(member -> member.peer).toList());
    peers.add("m" + store.size() + "=" + peerUrl);
    StoreProcess joining = prepare(requireServer(), store.size(), "http", freePort(), peers);
    joining.command.add("--initial-cluster-state=existing");
    joining.launch();
    joining.awaitServing();
    return joining;
  }

  /** The command of the server to test against; skips the test if there is none. */
  public static List<String> requireServer() {
    Optional<List<String>> server = server();
    if (server.isEmpty()) {
      System.err.println(
          "SKIPPED: no server to test against; install etcd or set -Dholdfast.test.server");
    }
    Assumptions.assumeTrue(server.isPresent(), "no server to test against");
    return server.get();
  }

  /** Skips the test if the server to test against does not have the flag. */
  public static void requireFlag(String flag) {
    List<String> command = new ArrayList<>(requireServer());
    command.add("--help");
    try {
      Process help = new ProcessBuilder(command).redirectErrorStream(true).start();
      String text = new String(help.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      Assumptions.assumeTrue(text.contains(flag), "the server does not know " + flag);
    } catch (IOException unstartable) {
      throw new UncheckedIOException(unstartable);
    }
  }

  private static Optional<List<String>> server() {
    String configured = System.getProperty("holdfast.test.server", "").strip();
    if (!configured.isEmpty()) {
      return Optional.of(List.of(configured.split("\\s+")));
    }
    for (String folder : System.getenv("PATH").split(File.pathSeparator, -1)) {
      Path candidate = Path.of(folder, "etcd");
      if (Files.isExecutable(candidate)) {
        return Optional.of(List.of(candidate.toString()));
      }
    }
    return Optional.empty();
  }

  private static StoreProcess prepare(
      List<String> server, int member, String scheme, int clientPort, List<String> peers) {
    try {
      Path directory = Files.createTempDirectory("holdfast-store");
      String client = scheme + "://127.0.0.1:" + clientPort;
      String peer = peers.get(member).substring(peers.get(member).indexOf('=') + 1);
      List<String> command = new ArrayList<>(server);
      command.addAll(
          List.of(
              "--name=m" + member,
              "--data-dir=" + directory.resolve("data"),
              "--listen-client-urls=" + client,
              "--advertise-client-urls=" + client,
              "--listen-peer-urls=" + peer,
              "--initial-advertise-peer-urls=" + peer,
              "--initial-cluster=" + String.join(",", peers),
              "--initial-cluster-state=new",
              "--bcrypt-cost=4",
              "--election-timeout=500",
              "--heartbeat-interval=50"));
      return new StoreProcess(directory, clientPort, peers.get(member), command);
    } catch (IOException unwritable) {
      throw new UncheckedIOException(unwritable);
    }
  }

  /** Where it listens, as {@code host:port}. */
  public String endpoint() {
    return "127.0.0.1:" + clientPort;
  }

  /** The URL of a connection to it. */
  public String url() {
    return "etcd://" + endpoint();
  }

  boolean isAlive() {
    return process.isAlive();
  }

  /** Ends the process without a word to it. */
  public void kill() {
    process.destroyForcibly();
    try {
      if (!process.waitFor(30, TimeUnit.SECONDS)) {
        throw new IllegalStateException("the server outlives its own killing");
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(interrupted);
    }
  }

  /** Starts it again with the data it had, and waits until it serves. */
  public void restart() {
    awaitPort();
    launch();
    awaitReady();
  }

  /** Starts it again with nothing, where it stood: another store at the same address. */
  public void replace() {
    deleteAll(directory.resolve("data"));
    restart();
  }

  /** Copies the data of the killed member, for {@link #restore}. */
  public void backUp() {
    copyAll(directory.resolve("data"), directory.resolve("backup"));
  }

  /** Starts it again with the data of {@link #backUp}. */
  public void restore() {
    deleteAll(directory.resolve("data"));
    copyAll(directory.resolve("backup"), directory.resolve("data"));
    restart();
  }

  private static void copyAll(Path from, Path to) {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private void launch() {
    logBefore = log().length();
    try {
      process =
          new ProcessBuilder(command)
              .directory(directory.toFile())
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(directory.resolve("log").toFile()))
              .start();
    } catch (IOException unstartable) {
      throw new UncheckedIOException(unstartable);
    }
    endWithTheTests(process);
  }

  static void endWithTheTests(Process process) {
    RUNNING.add(process);
    process.onExit().thenAccept(RUNNING::remove);
  }

  private void awaitReady() {
    awaitServing();
    await(this::isHealthy, "the server does not become healthy");
  }

  /** Nothing is sent to the port before: until then it may be somebody else's. */
  private void awaitServing() {
    await(() -> log().indexOf(SERVING, logBefore) >= 0, "the server does not become ready");
  }

  private void await(BooleanSupplier condition, String failure) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(READY_SECONDS);
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > deadline || !process.isAlive()) {
        throw new IllegalStateException(failure + ":\n" + log());
      }
      pause();
    }
  }

  /** While the member was down, the system may have lent its port to a client for a moment. */
  private void awaitPort() {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(READY_SECONDS);
    while (!isFree(clientPort)) {
      if (System.nanoTime() > deadline) {
        throw new IllegalStateException("somebody else listens on port " + clientPort);
      }
      pause();
    }
  }

  /**
   * Binds the UDP port of the same number until this JVM exits, so that no test in this JVM or
   * another is given the TCP port while it is unused.
   */
  private static boolean reserve(int port) {
    try {
      return RESERVED.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
    } catch (IOException taken) {
      return false;
    }
  }

  private static boolean isFree(int port) {
    try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return probe.isBound();
    } catch (IOException taken) {
      return false;
    }
  }

  private boolean isHealthy() {
    try {
      URI health = URI.create("http://127.0.0.1:" + clientPort + "/health");
      HttpURLConnection connection = (HttpURLConnection) health.toURL().openConnection();
      connection.setConnectTimeout(1000);
      connection.setReadTimeout(5000);
      try {
        return connection.getResponseCode() == 200
            && new String(connection.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .contains("true");
      } finally {
        connection.disconnect();
      }
    } catch (IOException notYet) {
      return false;
    }
  }

  private static void pause() {
    try {
      TimeUnit.MILLISECONDS.sleep(20);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(interrupted);
    }
  }

  private String log() {
    Path file = directory.resolve("log");
    try {
      return Files.exists(file) ? Files.readString(file) : "";
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /**
   * A port that nothing listens on at present, from below those that systems lend to clients: so
   * nobody else is given it before it is used, or while its member is down.
   */
  public static int freePort() {
    while (true) {
      int port = ThreadLocalRandom.current().nextInt(FIRST_PORT, END_PORT);
      if (reserve(port) && isFree(port)) {
        return port;
      }
    }
  }

  @Override
  public void close() {
    kill();
    deleteAll(directory);
  }

  private static void deleteAll(Path folder) {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException undeletable) {
      throw new UncheckedIOException(undeletable);
    }
  }
}
