package io.holdfast.benchmarks.stores;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;

/** Measures the stores in alternating windows, and prints a table for warm and for new servers. */
final class StoreComparison {
  private interface Load {
    Window run(int seconds) throws IOException;
  }

  private record Sample(Window window, long cpuMicros) {}

  /** One store or route in a row, with its results so far. */
  private record Contender(String title, Store store, Load load, List<Sample> samples) {
    Contender(String title, Store store, Load load) {
      this(title, store, load, new ArrayList<>());
    }

    void measure(int seconds) throws IOException {
      long before = store.serverCpuMicros();
      Window window = load.run(seconds);
      samples.add(new Sample(window, store.serverCpuMicros() - before));
    }

    double median(ToDoubleFunction<Sample> figure) {
      return samples.stream().mapToDouble(figure).sorted().toArray()[samples.size() / 2];
    }
  }

  private record Row(String title, int clients, int listeners, List<Contender> contenders) {
    void warmUp(int seconds) throws IOException {
      if (seconds > 0) {
        for (Contender contender : contenders) {
          contender.load.run(seconds);
        }
      }
    }
  }

  private final List<Store> stores;
  private final String age;
  private final int windows;
  private final int seconds;
  private final int warmUpSeconds;
  private final Pattern only;

  private StoreComparison(
      List<Store> stores, String age, int windows, int seconds, int warmUpSeconds, Pattern only) {
    this.stores = stores;
    this.age = age;
    this.windows = windows;
    this.seconds = seconds;
    this.warmUpSeconds = warmUpSeconds;
    this.only = only;
  }

  /**
   * Runs the comparison.
   *
   * @param arguments the work directory, the options of the script, and for each store its name,
   *     its command, and the class path and main class of its client
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () ->
                    ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
    Path work = Path.of(arguments[0]);
    int windows = Integer.parseInt(arguments[1]);
    int seconds = Integer.parseInt(arguments[2]);
    int warmUpSeconds = Integer.parseInt(arguments[3]);
    Pattern only = Pattern.compile(arguments[4]);
    List<Store> stores = new ArrayList<>();
    for (int at = 5; at < arguments.length; at += 4) {
      Store.Kind kind =
          Store.Kind.valueOf(arguments[at].toUpperCase(Locale.ROOT).replace('-', '_'));
      stores.add(new Store(kind, arguments[at + 1], arguments[at + 2], arguments[at + 3], work));
    }
    // In this order, the new servers are measured with warm clients.
    new StoreComparison(stores, "warm", windows, seconds, warmUpSeconds, only).run();
    new StoreComparison(stores, "new", windows, 1, 0, only).run();
  }

  private List<Row> rows() {
    List<Row> rows = new ArrayList<>();
    rows.add(new Row("1 listener", 1, 1, javaClients("change", 1)));
    for (int clients : List.of(32, 1)) {
      String who = clients == 1 ? ", 1 client" : ", " + clients + " clients";
      rows.add(new Row("load over HTTP" + who, clients, 0, routes(clients)));
      rows.add(
          new Row("load with the Java client" + who, clients, 0, javaClients("load", clients)));
      rows.add(new Row("write" + who, clients, 0, javaClients("write", clients)));
    }
    rows.add(new Row("100 listeners", 1, 100, javaClients("change", 1)));
    rows.removeIf(row -> !only.matcher(age + " servers, " + row.title).find());
    return rows;
  }

  private List<Contender> routes(int clients) {
    List<Contender> routes = new ArrayList<>();
    for (Store store : stores) {
      for (Store.Route route : store.kind.routes) {
        routes.add(
            new Contender(route.title(), store, time -> store.http(route).run(clients, time)));
      }
    }
    return routes;
  }

  private List<Contender> javaClients(String command, int callers) {
    return stores.stream()
        .map(
            store ->
                new Contender(store.kind.title, store, time -> store.run(command, callers, time)))
        .toList();
  }

  private void run() throws IOException, InterruptedException {
    List<Row> rows = rows();
    if (rows.isEmpty()) {
      return;
    }
    for (Store store : stores) {
      store.start();
    }
    // All loads come first, so that no server is still compiling during another one's window.
    for (Row row : rows) {
      if (row.listeners == 0) {
        row.warmUp(row.clients == 1 ? warmUpSeconds / 3 : warmUpSeconds);
      }
    }
    System.out.printf(
        "%n| %s servers | store | per second | server CPU us/op | p50 / p99 ms (changes) |%n"
            + "|---|---|---|---|---|%n",
        age);
    for (Row row : rows) {
      measure(row);
      row.contenders.forEach(contender -> print(row.title, contender));
    }
    for (Store store : stores) {
      store.stop();
    }
  }

  private void measure(Row row) throws IOException {
    listen(row.listeners);
    row.warmUp(row.listeners == 0 ? 0 : warmUpSeconds);
    for (int window = 0; window < windows; window++) {
      for (Contender contender : row.contenders) {
        contender.measure(row.listeners == 0 ? seconds : 2 * seconds);
      }
    }
    listen(0);
  }

  private void listen(int count) throws IOException {
    for (Store store : stores) {
      store.run("listen", count, 0);
    }
  }

  private static void print(String title, Contender contender) {
    List<Long> latencies =
        contender.samples.stream()
            .flatMap(one -> one.window.latencies().stream())
            .sorted()
            .toList();
    double rate = contender.median(one -> 1e6 * one.window.operations() / one.window.micros());
    System.out.printf(
        Locale.ROOT,
        "| %s | %s | %s | %.0f | %s |%n",
        title,
        contender.title,
        latencies.isEmpty() ? Math.round(rate) : "",
        contender.median(one -> (double) one.cpuMicros / one.window.operations()),
        latencies.isEmpty() ? "" : percentiles(latencies));
  }

  private static String percentiles(List<Long> sortedMicros) {
    int count = sortedMicros.size();
    return String.format(
        Locale.ROOT,
        "%.1f / %.1f (%d)",
        sortedMicros.get(count / 2) / 1e3,
        sortedMicros.get(count * 99 / 100) / 1e3,
        count);
  }
}
