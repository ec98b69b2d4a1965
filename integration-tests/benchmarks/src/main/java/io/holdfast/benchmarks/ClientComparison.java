package io.holdfast.benchmarks;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;

/**
 * Compares Holdfast's driver with jetcd: the same requests to the same store, in alternating
 * windows.
 */
final class ClientComparison {
  private static final List<String> CLIENTS = List.of("holdfast", "jetcd");

  private final String endpoint;
  private final Map<String, String> classPaths;
  private final int windows;
  private final int millis;
  private final int warmUpMillis;

  private ClientComparison(String[] arguments) {
    endpoint = arguments[0];
    classPaths = Map.of("holdfast", arguments[1], "jetcd", arguments[2]);
    windows = Integer.parseInt(arguments[3]);
    millis = 1000 * Integer.parseInt(arguments[4]);
    warmUpMillis = 1000 * Integer.parseInt(arguments[5]);
  }

  /**
   * Prints Markdown.
   *
   * @param arguments the store's endpoint, the class paths of the two clients, how many windows,
   *     their seconds, the seconds of warming up for each kind of request, and which rows, as a
   *     regular expression
   */
  public static void main(String[] arguments) throws Exception {
    ClientComparison comparison = new ClientComparison(arguments);
    long history = comparison.fill();
    comparison.rates(arguments[6], history);
    comparison.others();
  }

  /** Writes the keys that are read later, and returns the first revision of the watched history. */
  private long fill() throws Exception {
    try (HoldfastClient client = new HoldfastClient(endpoint)) {
      fill(client, ClientProcess.HISTORY, ClientProcess.HISTORY_EVENTS);
      fill(client, "key/1", ClientProcess.KEYS);
      return client.revisionOf(ClientProcess.HISTORY + "00000");
    }
  }

  private static void fill(HoldfastClient client, String prefix, int keys) {
    List<CompletableFuture<?>> answers = new ArrayList<>();
    for (int key = 0; key < keys; key++) {
      answers.add(client.put("%s%05d".formatted(prefix, key)).toCompletableFuture());
      // Wait for the first put alone, so that its revision is the lowest.
      if (key == 0 || answers.size() == 500) {
        answers.forEach(CompletableFuture::join);
        answers.clear();
      }
    }
    answers.forEach(CompletableFuture::join);
  }

  /** The result of one measurement window, or of one JVM. */
  private record Window(double rate, double micros) {}

  private void rates(String wanted, long history) throws Exception {
    System.out.println(
        """
        | load | Holdfast/s | CPU us | jetcd/s | CPU us | rate ratio | CPU ratio |
        |---|---|---|---|---|---|---|""");
    Map<String, ClientJvm> running = new LinkedHashMap<>();
    try {
      for (String client : CLIENTS) {
        running.put(client, new ClientJvm(client));
      }
      // Measure watches first: later, their history would be followed by that of all the puts.
      rows(
          "watch",
          List.of("1 watch", "64 watches", "1000 watches"),
          "watch",
          wanted,
          running,
          history);
      for (String kind : List.of("get", "range", "put")) {
        rows(kind, List.of("1 thread", "64 threads"), kind + "-waiting", wanted, running, history);
        rows(kind, List.of("64 in flight", "1000 in flight"), kind, wanted, running, history);
      }
    } finally {
      running.values().forEach(ClientJvm::close);
    }
  }

  private void rows(
      String title,
      List<String> callers,
      String kind,
      String wanted,
      Map<String, ClientJvm> running,
      long history)
      throws IOException {
    boolean warm = false;
    for (String many : callers) {
      String row = title + ", " + many;
      if (Pattern.compile(wanted).matcher(row).find()) {
        if (!warm) {
          for (ClientJvm client : running.values()) {
            client.window(kind, 64, warmUpMillis, history);
          }
          warm = true;
        }
        row(row, running, kind, Integer.parseInt(many.split(" ", -1)[0]), history);
      }
    }
  }

  private void row(
      String title, Map<String, ClientJvm> running, String kind, int callers, long history)
      throws IOException {
    Map<String, List<Window>> seen =
        Map.of("holdfast", new ArrayList<>(), "jetcd", new ArrayList<>());
    for (int window = 0; window < windows; window++) {
      for (Map.Entry<String, ClientJvm> client : running.entrySet()) {
        seen.get(client.getKey()).add(client.getValue().window(kind, callers, millis, history));
      }
    }
    double rate = median(seen.get("holdfast"), Window::rate);
    double micros = median(seen.get("holdfast"), Window::micros);
    double otherRate = median(seen.get("jetcd"), Window::rate);
    double otherMicros = median(seen.get("jetcd"), Window::micros);
    System.out.printf(
        "| %s | %.0f | %.1f | %.0f | %.1f | **%.2f** | %.2f |%n",
        title, rate, micros, otherRate, otherMicros, rate / otherRate, otherMicros / micros);
  }

  private void others() throws IOException {
    Map<String, List<Double>> millisToAnswer = new LinkedHashMap<>();
    Map<String, List<Double>> bytesOfWatch = new LinkedHashMap<>();
    for (int round = 0; round < 2 * windows + 1; round++) {
      for (String client : CLIENTS) {
        try (ClientJvm jvm = new ClientJvm(client)) {
          millisToAnswer.computeIfAbsent(client, name -> new ArrayList<>()).add(jvm.millisToAnswer);
          if (round % 2 == 0) {
            bytesOfWatch.computeIfAbsent(client, name -> new ArrayList<>()).add(jvm.bytesOfWatch());
          }
        }
      }
    }
    System.out.printf("%n| | Holdfast | jetcd |%n|---|---|---|%n");
    print("ms from connecting to the first answer, in a new JVM", millisToAnswer);
    print("bytes of heap for each of 1,000 idle watches", bytesOfWatch);
  }

  private static void print(String title, Map<String, List<Double>> seen) {
    System.out.printf(
        "| %s | %.0f | %.0f |%n",
        title,
        median(seen.get("holdfast"), Double::doubleValue),
        median(seen.get("jetcd"), Double::doubleValue));
  }

  private static <T> double median(List<T> seen, ToDoubleFunction<T> value) {
    double[] sorted = seen.stream().mapToDouble(value).toArray();
    Arrays.sort(sorted);
    return sorted[sorted.length / 2];
  }

  /** A handle to a {@link ClientProcess} in a child JVM. */
  private final class ClientJvm implements AutoCloseable {
    private final Process process;
    private final BufferedReader answers;
    private final PrintWriter orders;
    private final double millisToAnswer;

    ClientJvm(String client) throws IOException {
      process =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-XX:+UseParallelGC",
                  "-Xmx1g",
                  "-cp",
                  classPaths.get(client),
                  ClientProcess.class.getName(),
                  client,
                  endpoint)
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      answers = process.inputReader(StandardCharsets.US_ASCII);
      orders =
          new PrintWriter(
              new OutputStreamWriter(process.getOutputStream(), StandardCharsets.US_ASCII), true);
      millisToAnswer = Double.parseDouble(answer());
    }

    private String answer() throws IOException {
      String line = answers.readLine();
      if (line == null) {
        throw new IOException("a client ended; what it wrote stands above");
      }
      return line;
    }

    Window window(String kind, int callers, int windowMillis, long history) throws IOException {
      orders.println(kind + " " + callers + " " + windowMillis + " " + history);
      String[] seen = answer().split(" ", -1);
      double operations = Double.parseDouble(seen[0]);
      return new Window(
          operations / Double.parseDouble(seen[1]) * 1e9,
          Double.parseDouble(seen[2]) / operations / 1e3);
    }

    double bytesOfWatch() throws IOException {
      orders.println("heap 1000");
      return Double.parseDouble(answer());
    }

    @Override
    public void close() {
      orders.close();
      process.destroy();
    }
  }
}
