package io.holdfast.harness;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reports where the time of a test run goes: its slowest classes, and the processes that it starts.
 *
 * <p>{@code java RunReport.java PID FOLDER...} watches the descendants of that process until its
 * own standard input ends, and then reads the test reports below the folders. It runs from this
 * source file before anything is built, so it uses no other class. Linux only.
 */
public final class RunReport {
  /**
   * The sampling interval. A member or application lives longer than this; many commands do not.
   */
  private static final long SAMPLE_MILLIS = 1_000;

  private static final int SLOWEST = 25;
  private static final int HEADER_BYTES = 2_000;
  private static final Pattern SUITE =
      Pattern.compile("<testsuite [^>]*? name=\"([^\"]*)\"[^>]*? time=\"([0-9.,]+)\"");

  enum Kind {
    MEMBER("Holdfast members"),
    ETCD("etcd members"),
    APPLICATION("applications and other Java programs"),
    COMMAND("Holdfast commands (the shortest are missed)"),
    TEST_JVM("test JVMs"),
    MAVEN("Maven runs"),
    OTHER("other processes (the shortest are missed)");

    private final String title;

    Kind(String title) {
      this.title = title;
    }
  }

  /** Identifies a process by its ID and start time, because an ID can be reused during a run. */
  private record Identity(long pid, Optional<Instant> start) {}

  private record Usage(Kind kind, Duration cpu) {}

  record TestClass(String module, String name, double seconds) {}

  private final Map<Identity, Usage> processes = new HashMap<>();

  private RunReport() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    ProcessHandle run = ProcessHandle.of(Long.parseLong(arguments[0])).orElseThrow();
    Instant began = Instant.now();
    CompletableFuture<Boolean> ended = CompletableFuture.supplyAsync(RunReport::awaitEndOfInput);
    RunReport report = new RunReport();
    while (!ended.isDone()) {
      run.descendants()
          .filter(process -> !process.equals(ProcessHandle.current()))
          .forEach(report::sample);
      TimeUnit.MILLISECONDS.sleep(SAMPLE_MILLIS);
    }
    // A copy of the checkout also has the reports that were written before it was made.
    Map<String, TestClass> classes = new HashMap<>();
    for (String folder : List.of(arguments).subList(1, arguments.length)) {
      testClasses(Path.of(folder), began)
          .forEach(one -> classes.putIfAbsent(one.name() + one.seconds(), one));
    }
    printSlowest(List.copyOf(classes.values()));
    report.printProcesses();
  }

  private static boolean awaitEndOfInput() {
    try {
      return System.in.read() < 0;
    } catch (IOException closed) {
      return true;
    }
  }

  /**
   * Records a process's usage under its latest command, because the launcher replaces itself with
   * the JVM.
   */
  private void sample(ProcessHandle process) {
    ProcessHandle.Info info = process.info();
    List<String> command = commandLine(process);
    if (!command.isEmpty() && info.totalCpuDuration().isPresent()) {
      processes.put(
          new Identity(process.pid(), info.startInstant()),
          new Usage(kind(command), info.totalCpuDuration().get()));
    }
  }

  /**
   * Reads a process's command line, which {@link ProcessHandle.Info} truncates; empty once it has
   * exited.
   */
  private static List<String> commandLine(ProcessHandle process) {
    try {
      byte[] line = Files.readAllBytes(Path.of("/proc", Long.toString(process.pid()), "cmdline"));
      return Stream.of(new String(line, StandardCharsets.UTF_8).split("\0", -1))
          .filter(word -> !word.isEmpty())
          .toList();
    } catch (IOException exited) {
      return List.of();
    }
  }

  static Kind kind(List<String> command) {
    String program = command.get(0).replaceFirst(".*[/\\\\]", "");
    if (program.equals("etcd")) {
      return Kind.ETCD;
    }
    if (!program.equals("java") && !program.equals("java.exe")) {
      return Kind.OTHER;
    }
    int main = command.indexOf("io.holdfast.server.app.Main");
    if (main >= 0) {
      boolean server = main + 1 < command.size() && command.get(main + 1).equals("server");
      return server ? Kind.MEMBER : Kind.COMMAND;
    }
    if (command.contains("org.codehaus.plexus.classworlds.launcher.Launcher")) {
      return Kind.MAVEN;
    }
    boolean fork = command.stream().anyMatch(word -> word.contains("-jvmRun"));
    return fork ? Kind.TEST_JVM : Kind.APPLICATION;
  }

  /** Reads the reports of Surefire and Failsafe that were written after the given time. */
  static List<TestClass> testClasses(Path folder, Instant since) throws IOException {
    List<TestClass> classes = new ArrayList<>();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(RunReport::isReport).toList()) {
        Matcher suite = SUITE.matcher(header(file));
        if (Files.getLastModifiedTime(file).toInstant().isAfter(since) && suite.find()) {
          classes.add(
              new TestClass(
                  folder.relativize(file.getParent().getParent().getParent()).toString(),
                  suite.group(1).replaceFirst(".*[.]", ""),
                  Double.parseDouble(suite.group(2).replace(",", ""))));
        }
      }
    }
    return classes;
  }

  private static boolean isReport(Path file) {
    return file.toString()
        .replace('\\', '/')
        .matches(".*/target/(surefire|failsafe)-reports/TEST-[^/]*[.]xml");
  }

  private static String header(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return new String(in.readNBytes(HEADER_BYTES), StandardCharsets.UTF_8);
    }
  }

  private static void printSlowest(List<TestClass> classes) {
    System.out.println("ci: the slowest of " + classes.size() + " test classes, in seconds:");
    classes.stream()
        .sorted(Comparator.comparingDouble(TestClass::seconds).reversed())
        .limit(SLOWEST)
        .forEach(
            slow ->
                System.out.printf(
                    Locale.ROOT, "%6.0f  %s in %s%n", slow.seconds(), slow.name(), slow.module()));
  }

  private void printProcesses() {
    Map<Kind, List<Duration>> byKind = new EnumMap<>(Kind.class);
    for (Usage usage : processes.values()) {
      byKind.computeIfAbsent(usage.kind(), kind -> new ArrayList<>()).add(usage.cpu());
    }
    System.out.println("ci: the processes started, and their CPU minutes:");
    for (Kind kind : Kind.values()) {
      List<Duration> times = byKind.getOrDefault(kind, List.of());
      double minutes = times.stream().mapToLong(Duration::toMillis).sum() / 60_000.0;
      System.out.printf(Locale.ROOT, "%6d %6.1f  %s%n", times.size(), minutes, kind.title);
    }
  }
}
