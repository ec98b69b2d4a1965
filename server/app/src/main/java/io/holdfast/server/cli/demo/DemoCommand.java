package io.holdfast.server.cli.demo;

import io.holdfast.api.internal.Platform;
import io.holdfast.server.platform.ChildProcesses;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code holdfast demo}: runs a store and a small application that reads its greeting from it, each
 * as a process of its own, and says how to change the greeting. Both end with this process, and
 * what they wrote is removed.
 */
@Command(
    name = "demo",
    description = "Run a server and a sample application with live configuration.",
    footer = {
      "",
      "Examples:",
      "  holdfast demo",
      "  holdfast demo --rollout",
      "  holdfast demo --client-port 12379 --http-port 18080"
    })
public final class DemoCommand implements Callable<Integer> {
  private static final String LAUNCHER = "." + File.separator + "holdfast";
  private static final int STORE_PORT = 2379;
  private static final int APPLICATION_PORT = 8080;
  private static final String KEY = "config/demo/greeting";
  private static final String NUMBER_KEY = "config/demo/harbour/depth";
  private static final String GREETING = "Hello, harbour";
  private static final long AWAY_SECONDS = 10;

  @Spec private CommandSpec spec;

  @Option(
      names = "--client-port",
      paramLabel = "port",
      defaultValue = "0",
      description = "Client port of the server (default: 2379, or a free port).")
  private int clientPort;

  @Option(
      names = "--http-port",
      paramLabel = "port",
      defaultValue = "0",
      description = "HTTP port of the application (default: 8080, or a free port).")
  private int httpPort;

  @Option(
      names = "--rollout",
      description = "Roll out a bad and a good value to three instances in stages, then exit.")
  private boolean rollout;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help.")
  @SuppressWarnings("unused") // picocli shows the help where it is set
  private boolean help;

  @Override
  public Integer call() throws IOException, InterruptedException {
    int store = clientPort > 0 ? clientPort : portNear(STORE_PORT);
    int application = httpPort > 0 ? httpPort : portNear(APPLICATION_PORT);
    PrintWriter out = spec.commandLine().getOut();
    Path folder = Files.createTempDirectory("holdfast-demo");
    try (DemoFolder cleaned = new DemoFolder(folder)) {
      Path jar = DemoApplication.jar(folder.resolve("application"));
      if (rollout) {
        new RolloutDemo(out, store).run(cleaned, jar, application);
        return 0;
      }
      say(out, "Starting a store and an application; this takes a few seconds ...");
      try (DemoChild storeProcess = DemoChild.store(cleaned.path(), store, freePort());
          DemoChild applicationProcess = DemoChild.application(jar, store, application);
          EndTogether together =
              EndTogether.onSignal(cleaned, List.of(applicationProcess, storeProcess))) {
        storeProcess.awaitLine("ready to serve client requests");
        applicationProcess.awaitLine("Listening on: http://");
        instructions(out, store, application, storeProcess.pid());
        run(out, storeProcess, applicationProcess, together);
        return 0;
      }
    }
  }

  /** Until this process is told to end. The store may die meanwhile: that is part of the show. */
  private static void run(
      PrintWriter out, DemoChild store, DemoChild application, EndTogether together)
      throws IOException, InterruptedException {
    while (true) {
      DemoChild.awaitFirstEnd(List.of(store, application));
      if (together.isUnderWay()) {
        return;
      }
      if (!application.isRunning()) {
        throw application.endedByItself();
      }
      say(out, "");
      say(out, "The store has stopped. The application keeps serving its last values.");
      say(out, "Restarting the store in " + AWAY_SECONDS + " s.");
      TimeUnit.SECONDS.sleep(AWAY_SECONDS);
      store.startAgain();
      store.awaitLine("ready to serve client requests");
      say(
          out,
          "The store is back (" + ChildProcesses.killCommand(store.pid()) + " stops it again).");
    }
  }

  private static void instructions(PrintWriter out, int store, int application, long storePid) {
    String endpoint = "127.0.0.1:" + store;
    // The user's variables may name another store, which these commands must not change.
    boolean isDefault =
        store == STORE_PORT
            && System.getenv("HOLDFAST_ENDPOINTS") == null
            && System.getenv("ETCDCTL_ENDPOINTS") == null;
    String endpoints = isDefault ? "" : " --endpoints " + endpoint;
    String json =
        "{\"key\":\"" + base64(KEY) + "\",\"value\":\"" + base64(GREETING + " from curl") + "\"}";
    say(out, "");
    say(out, "The application greets at http://127.0.0.1:" + application + "/  (open it, or:");
    say(out, "  curl http://127.0.0.1:" + application + "/greeting)");
    say(out, "");
    say(out, "Change its greeting while it runs, with any of:");
    say(out, "");
    say(out, "  " + LAUNCHER + " put" + endpoints + " " + KEY + " \"" + GREETING + "\"");
    if (!Platform.isWindows()) {
      say(out, "  curl http://" + endpoint + "/v3/kv/put -d '" + json + "'");
      say(
          out,
          "  ETCDCTL_API=3 etcdctl" + endpoints + " put " + KEY + " \"" + GREETING + " again\"");
    }
    say(out, "");
    say(out, "The application has published its schema, so the store refuses a word for a number:");
    say(out, "");
    say(out, "  " + LAUNCHER + " put" + endpoints + " " + NUMBER_KEY + " deep");
    if (!Platform.isWindows()) {
      say(out, "  ETCDCTL_API=3 etcdctl" + endpoints + " put " + NUMBER_KEY + " deep");
    }
    say(out, "");
    say(
        out,
        "Kill the store to see the application keep running: "
            + ChildProcesses.killCommand(storePid));
    say(out, "");
    say(out, "To see a bad value rolled back automatically, run: " + LAUNCHER + " demo --rollout");
    say(out, "");
    say(out, "Press Ctrl-C to stop both.");
  }

  static void say(PrintWriter out, String line) {
    out.println(line);
    out.flush();
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  /** The usual port when nobody uses it, otherwise a free one. */
  private static int portNear(int usual) throws IOException {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), usual));
      return usual;
    } catch (IOException taken) {
      return freePort();
    }
  }

  static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      return socket.getLocalPort();
    }
  }
}
