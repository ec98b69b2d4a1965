package io.holdfast.server.cli.demo;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.error.StartupException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * {@code holdfast demo --rollout}: runs the commands of two rollouts against three instances of the
 * application. The first value turns a readiness check down, and the second one is good.
 */
final class RolloutDemo {
  private static final int INSTANCES = 3;
  private static final int FIRST_DEPTH = 4;
  private static final long WAIT_SECONDS_MAX = 120;
  private static final long POLL_MILLIS = 100;

  private final PrintWriter out;
  private final int storePort;
  private final List<Integer> httpPorts = new ArrayList<>();

  /** The newest first: an application ends before the store that it reads from. */
  private final List<DemoChild> children = new CopyOnWriteArrayList<>();

  RolloutDemo(PrintWriter out, int storePort) {
    this.out = out;
    this.storePort = storePort;
  }

  /** Returns when both rollouts have ended; {@code httpPort} is that of the first instance. */
  void run(DemoFolder folder, Path jar, int httpPort) throws IOException, InterruptedException {
    try (EndTogether together = EndTogether.onSignal(folder, children)) {
      try {
        start(folder, jar, httpPort);
        show();
      } catch (IOException | RuntimeException failure) {
        // Ctrl-C ends the children too, and that is no error.
        if (!together.isUnderWay()) {
          throw failure;
        }
      } finally {
        children.forEach(DemoChild::close);
      }
    }
  }

  private void start(DemoFolder folder, Path jar, int httpPort)
      throws IOException, InterruptedException {
    say("Starting a store and " + INSTANCES + " instances of an application ...");
    DemoChild store = DemoChild.store(folder.path(), storePort, DemoCommand.freePort());
    children.add(store);
    store.awaitLine("ready to serve client requests");
    for (int number = 1; number <= INSTANCES; number++) {
      int port = number == 1 ? httpPort : DemoCommand.freePort();
      httpPorts.add(port);
      children.add(
          0,
          DemoChild.application(jar, storePort, port, "-Dholdfast.config.instance=demo-" + number));
    }
    for (DemoChild instance : children.subList(0, INSTANCES)) {
      instance.awaitLine("Listening on: http://");
    }
    try (Connection connection = Drivers.connect("etcd://127.0.0.1:" + storePort)) {
      await("the instances did not report to the store", () -> candidates(connection) == INSTANCES);
    }
  }

  private static long candidates(Connection connection) {
    return connection.range(KeyRange.prefix("holdfast/instances/demo/")).keyValues().stream()
        .filter(report -> report.value().asUtf8().contains("\"id\":"))
        .count();
  }

  private void show() throws IOException, InterruptedException {
    say("");
    say("The harbour is " + FIRST_DEPTH + " metres deep. A depth of 0 passes the schema,");
    say("but turns the application's readiness check down.");
    rollOut("drain", 0, ExitCodes.ROLLED_BACK);
    showDepths(FIRST_DEPTH);
    say("");
    say("One instance had the bad value, and it was rolled back. Now a good one.");
    rollOut("dredge", 9, 0);
    showDepths(9);
    say("");
    say("The good value has reached all instances, stage by stage.");
  }

  private void rollOut(String name, int depth, int exitCode)
      throws IOException, InterruptedException {
    holdfast("draft create " + name + " --application demo --set harbour.depth=" + depth, 0);
    holdfast("rollout start " + name + " --stages 1,50%,100% --bake 2s --wait", exitCode);
  }

  private void holdfast(String arguments, int expected) throws IOException, InterruptedException {
    say("");
    say("$ holdfast " + arguments);
    Process command = DemoChild.command(arguments + " --endpoints 127.0.0.1:" + storePort);
    try {
      command.inputReader(StandardCharsets.UTF_8).lines().forEach(this::say);
      int exitCode = command.waitFor();
      if (exitCode != expected) {
        throw new StartupException("unexpected exit code " + exitCode + " of the command above");
      }
    } finally {
      command.destroy();
    }
  }

  private void showDepths(int expected) throws IOException, InterruptedException {
    say("");
    for (int index = 0; index < INSTANCES; index++) {
      int port = httpPorts.get(index);
      String name = "demo-" + (index + 1);
      await(
          name + " has not reached the depth " + expected,
          () -> depths(port).endsWith("" + expected));
      say("  depths of " + name + ": " + depths(port));
    }
  }

  private static String depths(int port) throws IOException {
    URI page = URI.create("http://127.0.0.1:" + port + "/depths");
    try (InputStream body = page.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private interface Condition {
    boolean holds() throws IOException;
  }

  private static void await(String otherwise, Condition condition)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS_MAX);
    while (!condition.holds()) {
      if (System.nanoTime() - deadline > 0) {
        throw new StartupException(otherwise + " within " + WAIT_SECONDS_MAX + " s");
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  private void say(String line) {
    DemoCommand.say(out, line);
  }
}
