package io.holdfast.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.harness.Flavor;
import io.holdfast.harness.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code ./holdfast demo}, as the README tells a newcomer to run it. */
@Tag("process")
@Tag("application-guides")
class DemoCommandIT {
  private static final String LAUNCHER = Flavor.launcher().toString();
  private static final long SECONDS_MAX = 120;

  @TempDir private Path folder;

  private final int httpPort = Ports.free();
  private Path output;
  private Process demo;

  private void start() throws Exception {
    launch();
    awaitOutput("Press Ctrl-C to stop both.");
  }

  private void launch(String... options) throws IOException {
    output = folder.resolve("output");
    // In a session of its own, as under a terminal: what is sent to its group reaches all of it.
    ProcessBuilder command =
        new ProcessBuilder(
            "setsid", LAUNCHER, "demo", "--client-port=" + Ports.free(), "--http-port=" + httpPort);
    command.command().addAll(List.of(options));
    command.environment().put("HOLDFAST_OPTS", "-Djava.io.tmpdir=" + folder);
    // The settings of the user's own application must not reach the demo's.
    Files.createDirectories(folder.resolve("config"));
    Files.writeString(
        folder.resolve("config/application.properties"), "holdfast.config.application=shop\n");
    command.environment().put("HOLDFAST_CONFIG_PREFIX", "elsewhere/");
    command.directory(folder.toFile());
    demo = command.redirectErrorStream(true).redirectOutput(output.toFile()).start();
  }

  @AfterEach
  void clear() throws Exception {
    demo.descendants().forEach(ProcessHandle::destroyForcibly);
    demo.destroyForcibly().waitFor();
  }

  @Test
  void itsFirstCommandChangesTheGreetingAndCtrlCEndsAll() throws Exception {
    start();
    GreetingPage greeting = new GreetingPage(httpPort, this::output);
    assertEquals("Nobody has greeted yet.\n", greeting.get("text/plain"));
    String before = greeting.get("/ways", "application/json");
    assertTrue(before.contains("\"mapping\":\" 4\""), before);
    String put = printed("./holdfast put").replace("./holdfast", LAUNCHER);
    run(List.of("sh", "-c", put));
    greeting.await("Hello, harbour");
    greeting.await("/ways", "application/json", "\"field\":\"Hello, harbour\"");
    greeting.await("/changes", "text/plain", "greeting ");
    run(List.of("sh", "-c", put.replace("config/demo/greeting", "config/demo/harbour/name")));
    greeting.await("/ways", "application/json", "\"mapping\":\"Hello, harbour 4\"");
    List<ProcessHandle> children = demo.children().toList();
    assertEquals(2, children.size(), "a store and an application");
    assertEquals(
        mapsAClassCache(demo.toHandle()),
        children.stream().anyMatch(DemoCommandIT::mapsAClassCache),
        "the store's class cache");
    end(-demo.pid());
    assertEndsQuietly(children);
  }

  @Test
  void theStoreRefusesAWordForANumberFromEtcdctl() throws Exception {
    start();
    boolean installed = shell("command -v etcdctl").exitCode() == 0;
    assertTrue(installed || System.getenv("CI") == null, "etcdctl is not installed");
    assumeTrue(installed, "etcdctl is not installed");
    String put =
        output().lines().filter(line -> line.matches(".*etcdctl.* deep")).findFirst().orElseThrow();
    // The application publishes in the background.
    String list = put.replaceFirst(" put .*", " get --prefix --keys-only holdfast/schemas/");
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS_MAX);
    while (!shell(list).output().contains("@application/")) {
      assertTrue(System.nanoTime() < deadline, this::output);
      TimeUnit.MILLISECONDS.sleep(50);
    }
    Ended refused = shell(put);
    assertNotEquals(0, refused.exitCode(), refused::output);
    assertTrue(refused.output().contains("harbour.depth must be a whole number"), refused::output);
    String ownPut =
        output()
            .lines()
            .filter(line -> line.matches(".*holdfast put.* deep"))
            .findFirst()
            .orElseThrow();
    assertPrintsReadmeLine(
        "holdfast: cannot write", shell(ownPut.replace("./holdfast", LAUNCHER)).output());
    assertEquals(0, shell(put.replace(" deep", " 9")).exitCode());
    new GreetingPage(httpPort, this::output).await("/ways", "application/json", "\"holder\":9");
  }

  /**
   * A JVM ignores a cache that does not fit its options, and then takes several times as long to
   * start.
   */
  private static boolean mapsAClassCache(ProcessHandle process) {
    try {
      return Files.readAllLines(Path.of("/proc/" + process.pid() + "/maps")).stream()
          .anyMatch(line -> line.matches(".*/server-[^/]*[.](aot|jsa)"));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private record Ended(int exitCode, String output) {}

  private static Ended shell(String command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder("sh", "-c", command).redirectErrorStream(true).start();
    String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Ended(process.waitFor(), printed);
  }

  @Test
  void aChildMayHearOfCtrlCFirst() throws Exception {
    start();
    List<ProcessHandle> children = demo.children().toList();
    for (ProcessHandle child : children) {
      end(child.pid());
    }
    CompletableFuture.anyOf(
            children.stream().map(ProcessHandle::onExit).toArray(CompletableFuture[]::new))
        .get(SECONDS_MAX, TimeUnit.SECONDS);
    end(demo.pid());
    assertEndsQuietly(children);
  }

  @Test
  void theChildrenEndWithItThoughTheyHearNothing() throws Exception {
    start();
    List<ProcessHandle> children = demo.children().toList();
    end(demo.pid());
    assertEndsQuietly(children);
  }

  @Test
  void aChildThatEndsByItselfIsNamedAndTheOtherEnds() throws Exception {
    start();
    List<ProcessHandle> children = demo.children().toList();
    children.stream()
        .filter(child -> child.info().commandLine().orElse("").contains("quarkus-run.jar"))
        .forEach(ProcessHandle::destroyForcibly);
    assertTrue(demo.waitFor(SECONDS_MAX, TimeUnit.SECONDS), this::output);
    assertEquals(1, demo.exitValue(), this::output);
    assertTrue(output().contains("holdfast: the application exited unexpectedly"), this::output);
    assertFalse(children.stream().anyMatch(ProcessHandle::isAlive), "the store outlives the demo");
    assertEquals(List.of(), dataFolders());
  }

  @Test
  void aKilledStoreIsMissedByNobodyAndComesBack() throws Exception {
    start();
    GreetingPage greeting = new GreetingPage(httpPort, this::output);
    List<String> put =
        List.of("sh", "-c", printed("./holdfast put").replace("./holdfast", LAUNCHER));
    run(put);
    greeting.await("Hello, harbour");
    run(List.of("sh", "-c", output().replaceFirst("(?s).*(kill -9 \\d+).*", "$1")));
    awaitOutput("The store has stopped.");
    assertEquals("Hello, harbour\n", greeting.get("text/plain"));
    awaitOutput("The store is back");
    run(List.of("sh", "-c", put.get(2).replace("harbour", "again")));
    greeting.await("Hello, again");
    end(demo.pid());
    assertTrue(demo.waitFor(SECONDS_MAX, TimeUnit.SECONDS), this::output);
    assertEquals(List.of(), dataFolders());
  }

  @Test
  void aBadValueIsRolledBackAndAGoodOneReachesAll() throws Exception {
    long begin = System.nanoTime();
    launch("--rollout");
    assertTrue(demo.waitFor(3 * SECONDS_MAX, TimeUnit.SECONDS), this::output);
    System.out.printf("the demo of rollouts took %.0f s%n", (System.nanoTime() - begin) / 1e9);
    assertEquals(0, demo.exitValue(), this::output);
    assertTrue(output().contains("the readiness check navigable is down"), this::output);
    assertPrintsReadmeLine("drain: ", output().replaceAll("demo-\\d", "demo-1"));
    assertFalse(output().contains("restart"), this::output);
    assertFalse(output().matches("(?s).*\n(WARNING|ERROR): .*"), this::output);
    List<String> depths =
        output()
            .lines()
            .filter(line -> line.contains("depths of demo-"))
            .map(line -> line.substring(line.indexOf(": ") + 2))
            .sorted()
            .toList();
    assertEquals(
        List.of("4", "4", "4 -> 0 -> 4", "4 -> 0 -> 4 -> 9", "4 -> 9", "4 -> 9"),
        depths,
        this::output);
    assertEquals(List.of(), dataFolders());
  }

  private static void assertPrintsReadmeLine(String start, String printed) throws IOException {
    String shown =
        Files.readAllLines(Path.of(LAUNCHER).resolveSibling("README.md")).stream()
            .filter(line -> line.startsWith(start))
            .findFirst()
            .orElseThrow();
    assertTrue(printed.contains(shown.replace(" ...", "")), printed);
  }

  private void assertEndsQuietly(List<ProcessHandle> children) throws Exception {
    assertTrue(demo.waitFor(SECONDS_MAX, TimeUnit.SECONDS), this::output);
    assertEquals(0, demo.exitValue(), this::output);
    assertTrue(output().endsWith("Press Ctrl-C to stop both.\n"), this::output);
    assertFalse(children.stream().anyMatch(ProcessHandle::isAlive), "a child outlives the demo");
    assertEquals(List.of(), dataFolders());
  }

  /**
   * Sends SIGTERM, to a group when the pid is negative. Java treats SIGINT, a terminal's Ctrl-C,
   * the same way, but ignores it when the build runs in the background of a shell.
   */
  private static void end(long pid) throws Exception {
    run(List.of("kill", "-TERM", "--", Long.toString(pid)));
  }

  private void awaitOutput(String text) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS_MAX);
    while (!output().contains(text)) {
      assertTrue(demo.isAlive() && System.nanoTime() < deadline, this::output);
      TimeUnit.MILLISECONDS.sleep(50);
    }
  }

  private String printed(String start) {
    return output().lines().map(String::strip).filter(l -> l.startsWith(start)).findFirst().get();
  }

  private static void run(List<String> command) throws IOException, InterruptedException {
    assertEquals(0, new ProcessBuilder(command).inheritIO().start().waitFor(), command::toString);
  }

  private List<Path> dataFolders() throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.filter(one -> Files.isDirectory(one) && !one.endsWith("config")).toList();
    }
  }

  private String output() {
    try {
      return Files.readString(output);
    } catch (IOException unreadable) {
      return "(no output: " + unreadable.getMessage() + ")";
    }
  }
}
