package io.holdfast.driver.testing;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A process that tells line by line what it sees.
 *
 * <p>Nobody can interrupt a thread that reads a process's output. So threads of their own read it,
 * and a test waits for a line for a limited time. The output is never the tests' own either: what
 * holds that open keeps the build waiting, even after all tests have ended.
 */
public final class TalkingProcess implements AutoCloseable {
  private static final long PATIENCE_SECONDS = 60;
  private static final String ENDED = "(its output ended)";

  /** Killed when the JVM exits, also if the tests are cut short. */
  private static final Set<Process> RUNNING = ConcurrentHashMap.newKeySet();

  static {
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> RUNNING.forEach(Process::destroyForcibly)));
  }

  private final Process process;
  private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

  private TalkingProcess(Process process) {
    this.process = process;
    RUNNING.add(process);
    process.onExit().thenAccept(RUNNING::remove);
    read("output", process.inputReader(StandardCharsets.UTF_8), lines::add);
    read("errors", process.errorReader(StandardCharsets.UTF_8), System.err::println);
  }

  /** Starts a class that has a main method, with the tests' own class path. */
  public static TalkingProcess startClass(String mainClass, String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of(
            "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), mainClass));
    command.addAll(List.of(arguments));
    return start(command, Map.of());
  }

  /** Starts any program. */
  public static TalkingProcess start(List<String> command, Map<String, String> environment) {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().putAll(environment);
    try {
      return new TalkingProcess(builder.start());
    } catch (IOException unstartable) {
      throw new UncheckedIOException(unstartable);
    }
  }

  private void read(String what, BufferedReader from, Consumer<String> to) {
    Thread reader =
        new Thread(
            () -> {
              try (from) {
                for (String line = from.readLine(); line != null; line = from.readLine()) {
                  to.accept(line);
                }
                lines.add(ENDED);
              } catch (IOException closed) {
                lines.add(ENDED + ": " + closed);
              }
            },
            what + " of " + process.pid());
    reader.setDaemon(true);
    reader.start();
  }

  /** The next line it tells, or that it has ended. */
  public String line() throws InterruptedException {
    String line = lines.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
    if (line == null) {
      throw new AssertionError(process.pid() + " says nothing for " + PATIENCE_SECONDS + " s");
    }
    return line;
  }

  /** Gives it a line to read. */
  public void tell(String line) {
    PrintStream input = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
    input.println(line);
  }

  /** Makes it stand still, at any point of its work. */
  public void pause() throws InterruptedException {
    signal("STOP");
  }

  /** Lets it go on after {@link #pause}. */
  public void resume() throws InterruptedException {
    signal("CONT");
  }

  /** Asks it to end. */
  public void terminate() {
    process.destroy();
  }

  private void signal(String signal) throws InterruptedException {
    try {
      String pid = Long.toString(process.pid());
      int result = new ProcessBuilder("kill", "-" + signal, pid).start().waitFor();
      if (result != 0) {
        throw new IllegalStateException("kill -" + signal + " " + pid + " ended with " + result);
      }
    } catch (IOException unstartable) {
      throw new UncheckedIOException(unstartable);
    }
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
