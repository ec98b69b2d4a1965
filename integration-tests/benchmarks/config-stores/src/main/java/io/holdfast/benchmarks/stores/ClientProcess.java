package io.holdfast.benchmarks.stores;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/** Runs one store's client in its own JVM, controlled by commands on its standard input. */
final class ClientProcess {
  private static final String WATCHED = "watched";
  private static final String CHANGED = "shop.setting00";

  /** Lets long-polling listeners send their next request before the next change. */
  private static final long PAUSE_MILLIS = 20;

  interface Connector {
    StoreClient connect(int port) throws Exception;
  }

  private interface Request {
    void send(int caller) throws Exception;
  }

  private record Expected(String value, Set<Integer> reached, CountDownLatch missing) {}

  private final Connector connector;
  private final Map<String, String> properties = Documents.properties();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<AutoCloseable> listeners = new ArrayList<>();
  private final AtomicLong values = new AtomicLong();
  private volatile Expected expected = new Expected("", Set.of(), new CountDownLatch(0));
  private StoreClient client;

  private ClientProcess(Connector connector) {
    this.connector = connector;
  }

  /** Prints a {@link Window} for each line {@code COMMAND NUMBER MILLIS}; exits at any failure. */
  static void run(Connector connector) {
    PrintStream results = System.out;
    System.setOut(System.err);
    ClientProcess process = new ClientProcess(connector);
    try (BufferedReader commands =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII))) {
      for (String line = commands.readLine(); line != null; line = commands.readLine()) {
        String[] words = line.split(" ", -1);
        results.println(
            process.execute(words[0], Integer.parseInt(words[1]), Long.parseLong(words[2])).line());
      }
    } catch (Exception | LinkageError failure) {
      failure.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
    Runtime.getRuntime().halt(0);
  }

  private Window execute(String command, int number, long millis) throws Exception {
    return switch (command) {
      case "load" -> repeat(caller -> load(), number, millis);
      case "write" -> repeat(this::write, number, millis);
      case "change" -> changes(millis);
      default -> {
        prepare(command, number);
        yield new Window(0, 0, List.of());
      }
    };
  }

  private void prepare(String command, int number) throws Exception {
    switch (command) {
      case "connect" -> {
        client = connector.connect(number);
        client.create(Documents.LOADED, properties);
        client.create(WATCHED, properties);
      }
      case "listen" -> listen(number);
      case "close" -> client.close();
      default -> throw new IllegalArgumentException("unknown command: " + command);
    }
  }

  private void load() throws Exception {
    Map<String, String> loaded = client.load(Documents.LOADED);
    if (!loaded.equals(properties)) {
      throw new IllegalStateException("wrong properties: " + loaded);
    }
  }

  private void write(int caller) throws Exception {
    client.put("writer" + caller, CHANGED, Map.of(CHANGED, nextValue()));
  }

  private String nextValue() {
    return "a new value " + values.incrementAndGet();
  }

  private Window repeat(Request request, int callers, long millis) throws Exception {
    long start = System.nanoTime();
    List<Callable<Long>> tasks = new ArrayList<>();
    for (int number = 0; number < callers; number++) {
      int caller = number;
      tasks.add(
          () -> {
            long responses = 0;
            for (; microsSince(start) < 1000 * millis; responses++) {
              request.send(caller);
            }
            return responses;
          });
    }
    long operations = 0;
    for (Future<Long> responses : threads.invokeAll(tasks)) {
      operations += responses.get();
    }
    return new Window(operations, microsSince(start), List.of());
  }

  /** Replaces the listeners, and waits until the new ones have received a change. */
  private void listen(int count) throws Exception {
    for (AutoCloseable listener : listeners) {
      listener.close();
    }
    listeners.clear();
    for (int number = 0; number < count; number++) {
      int listener = number;
      listeners.add(client.listen(WATCHED, CHANGED, value -> received(listener, value)));
    }
    if (count > 0) {
      change();
    }
  }

  private void received(int listener, String value) {
    Expected current = expected;
    if (current.value.equals(value) && current.reached.add(listener)) {
      current.missing.countDown();
    }
  }

  private Window changes(long millis) throws Exception {
    long start = System.nanoTime();
    List<Long> latencies = new ArrayList<>();
    while (microsSince(start) < 1000 * millis) {
      latencies.add(change());
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
    return new Window(latencies.size(), microsSince(start), latencies);
  }

  /** Returns the microseconds from the start of a write until the last listener has its value. */
  private long change() throws Exception {
    Expected next =
        new Expected(
            nextValue(), ConcurrentHashMap.newKeySet(), new CountDownLatch(listeners.size()));
    expected = next;
    Map<String, String> changed = Documents.properties();
    changed.put(CHANGED, next.value);
    long start = System.nanoTime();
    Future<?> written =
        threads.submit(
            () -> {
              client.put(WATCHED, CHANGED, changed);
              return null;
            });
    boolean reachedAll = next.missing.await(1, TimeUnit.MINUTES);
    long micros = microsSince(start);
    written.get();
    if (!reachedAll) {
      throw new TimeoutException(next.missing.getCount() + " listeners missed a change");
    }
    return micros;
  }

  private static long microsSince(long nanoTime) {
    return (System.nanoTime() - nanoTime) / 1000;
  }
}
