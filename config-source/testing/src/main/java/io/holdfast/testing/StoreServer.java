package io.holdfast.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * An initially empty, single-member store in a child process, on a free loopback port. It stops
 * with this JVM, and its data is deleted.
 */
public final class StoreServer implements AutoCloseable {
  private static final String READY = "ready to serve client requests";

  /** The startup timeout. It is long because a virus scanner may first read every unpacked jar. */
  private static final long READY_SECONDS = 240;

  /**
   * The number of start attempts. Another process may take a free port before the server binds it.
   */
  private static final int ATTEMPTS = 5;

  private final Path folder;
  private final Process process;
  private final TestStore store;
  private final Thread atExit = new Thread(this::end, "holdfast-testing-end");

  private StoreServer(Path folder, Process process, TestStore store) {
    this.folder = folder;
    this.process = process;
    this.store = store;
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  /**
   * Starts a store and waits until it is ready.
   *
   * @throws IllegalStateException if it fails to start; the message contains its output
   */
  public static StoreServer start() {
    try {
      Path folder = Files.createTempDirectory("holdfast-testing");
      ServerProgram program = ServerProgram.unpackInto(folder.resolve("program"));
      for (int attempt = 1; ; attempt++) {
        StoreServer server = launch(folder, program);
        String failure = server.awaitReady();
        if (failure.isEmpty()) {
          return server;
        }
        // Wait for the exit: Windows cannot delete the files of a running process.
        server.process.destroyForcibly().onExit().join();
        if (attempt == ATTEMPTS || !failure.contains("in use")) {
          server.close();
          throw new IllegalStateException("the test store failed to start:\n" + failure);
        }
        Runtime.getRuntime().removeShutdownHook(server.atExit);
        ServerProgram.delete(folder.resolve("data"));
      }
    } catch (IOException unusable) {
      throw new UncheckedIOException("cannot start the test store", unusable);
    }
  }

  private static StoreServer launch(Path folder, ServerProgram program) throws IOException {
    int port;
    int peerPort;
    // Hold both sockets at once, so that the two ports differ.
    try (ServerSocket forClients = onFreePort();
        ServerSocket forPeers = onFreePort()) {
      port = forClients.getLocalPort();
      peerPort = forPeers.getLocalPort();
    }
    String client = "http://127.0.0.1:" + port;
    String peer = "http://127.0.0.1:" + peerPort;
    ProcessBuilder builder =
        new ProcessBuilder(
                program.command(
                    List.of(
                        "--name=testing",
                        "--data-dir=" + folder.resolve("data"),
                        "--listen-client-urls=" + client,
                        "--advertise-client-urls=" + client,
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=testing=" + peer)))
            .redirectErrorStream(true)
            .redirectOutput(log(folder).toFile());
    // Do not inherit ETCD_* settings that are meant for another store on this machine.
    builder.environment().keySet().removeIf(variable -> variable.startsWith("ETCD_"));
    return new StoreServer(folder, builder.start(), new TestStore("127.0.0.1:" + port));
  }

  private static Path log(Path folder) {
    return folder.resolve("log");
  }

  private static ServerSocket onFreePort() throws IOException {
    return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  }

  /** Waits until the server is ready. Returns an empty string on success, or else its output. */
  private String awaitReady() throws IOException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(READY_SECONDS);
    String written = "";
    while (process.isAlive() && System.nanoTime() < deadline) {
      written = output();
      if (written.contains(READY)) {
        return "";
      }
      try {
        TimeUnit.MILLISECONDS.sleep(50);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        return "interrupted";
      }
    }
    return "server output: " + output();
  }

  /**
   * Returns the server's output. Invalid UTF-8 is replaced, because the JVM writes its own messages
   * in the platform's encoding.
   */
  private String output() throws IOException {
    return new String(Files.readAllBytes(log(folder)), StandardCharsets.UTF_8);
  }

  /** Returns a client that puts and deletes keys. */
  public TestStore store() {
    return store;
  }

  /** Returns the connection URL, which is also valid for {@code holdfast.config.url}. */
  public String url() {
    return store.url();
  }

  /** Stops the store. Idempotent. */
  @Override
  public void close() {
    Runtime.getRuntime().removeShutdownHook(atExit);
    end();
  }

  private void end() {
    try {
      process.destroyForcibly().waitFor();
      ServerProgram.delete(folder);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
