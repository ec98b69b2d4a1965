package io.holdfast.benchmarks;

import com.sun.management.OperatingSystemMXBean;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/** Runs one client in its own JVM, controlled by commands on its standard input. */
final class ClientProcess {
  static final int KEYS = 10_000;
  static final String VALUE = "v".repeat(256);

  /** The keys whose history watches read. */
  static final String HISTORY = "history/";

  static final int HISTORY_EVENTS = 10_000;

  private static final OperatingSystemMXBean SYSTEM =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

  private ClientProcess() {}

  /**
   * Prints the milliseconds from connecting to the first answer; then, for each line {@code KIND
   * CALLERS MILLIS REVISION}, the operations and the nanoseconds they took, of time and of the
   * processor; for {@code heap WATCHES}, the bytes that each takes.
   *
   * @param arguments {@code holdfast} or {@code jetcd}, and the endpoint
   */
  public static void main(String[] arguments) throws Exception {
    long begin = System.nanoTime();
    try (ComparedClient client = connect(arguments[0], arguments[1])) {
      client.get(key()).toCompletableFuture().get(30, TimeUnit.SECONDS);
      System.out.println((System.nanoTime() - begin) / 1e6);
      BufferedReader orders =
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
      for (String line = orders.readLine(); line != null; line = orders.readLine()) {
        obey(client, line.split(" "));
      }
    }
    System.exit(0);
  }

  private static ComparedClient connect(String name, String endpoint) {
    return name.equals("jetcd") ? new JetcdClient(endpoint) : new HoldfastClient(endpoint);
  }

  private static void obey(ComparedClient client, String[] order) throws Exception {
    int count = Integer.parseInt(order[1]);
    if (order[0].equals("heap")) {
      System.out.println(heapOfWatches(client, count));
      return;
    }
    long millis = Long.parseLong(order[2]);
    long begin = System.nanoTime();
    long processor = SYSTEM.getProcessCpuTime();
    long operations =
        switch (order[0]) {
          case "put-waiting" -> waiting(client::putAndWait, count, millis);
          case "get-waiting" -> waiting(client::getAndWait, count, millis);
          case "range-waiting" -> waiting(client::rangeAndWait, count, millis);
          case "put" -> requests(client::put, count, millis);
          case "get" -> requests(client::get, count, millis);
          case "range" -> requests(client::range, count, millis);
          default -> events(client, count, millis, Long.parseLong(order[3]));
        };
    long used = SYSTEM.getProcessCpuTime() - processor;
    System.out.println(operations + " " + (System.nanoTime() - begin) + " " + used);
  }

  private static String key() {
    return key(ThreadLocalRandom.current().nextInt(KEYS));
  }

  static String key(int number) {
    return "key/" + (100_000 + number);
  }

  private interface Request {
    void answer(String key) throws Exception;
  }

  /** Counts the responses that blocking callers get, each on its own thread. */
  private static long waiting(Request request, int callers, long millis) throws Exception {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    Callable<Long> caller =
        () -> {
          long answers = 0;
          for (; System.nanoTime() - end < 0; answers++) {
            request.answer(key());
          }
          return answers;
        };
    ExecutorService threads = Executors.newFixedThreadPool(callers);
    try {
      long answers = 0;
      for (Future<Long> of : threads.invokeAll(Collections.nCopies(callers, caller))) {
        answers += of.get();
      }
      return answers;
    } finally {
      threads.shutdownNow();
    }
  }

  /**
   * Counts the responses that asynchronous callers get, each sending its next request after a
   * response.
   */
  private static long requests(
      Function<String, CompletionStage<?>> request, int callers, long millis) throws Exception {
    Callers all = new Callers(request, callers, millis);
    for (int caller = 0; caller < callers; caller++) {
      all.next();
    }
    if (!all.running.await(millis + 60_000, TimeUnit.MILLISECONDS)) {
      throw new IOException(all.running.getCount() + " callers had no answer");
    }
    if (all.failure.get() != null) {
      throw new IOException(all.failure.get());
    }
    return all.answers.sum();
  }

  private static final class Callers {
    private final Function<String, CompletionStage<?>> request;
    private final long end;
    private final CountDownLatch running;
    private final LongAdder answers = new LongAdder();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();

    Callers(Function<String, CompletionStage<?>> request, int callers, long millis) {
      this.request = request;
      this.running = new CountDownLatch(callers);
      this.end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    void next() {
      if (System.nanoTime() - end > 0 || failure.get() != null) {
        running.countDown();
        return;
      }
      request
          .apply(key())
          .whenComplete(
              (answer, failed) -> {
                if (failed == null) {
                  answers.increment();
                } else {
                  failure.set(failed);
                }
                next();
              });
    }
  }

  /**
   * Counts watch events. Each watch reads the same part of the history, and new ones start when all
   * have read it. Many watches read a shorter part, so that they reach its end.
   */
  private static long events(ComparedClient client, int watches, long millis, long revision)
      throws Exception {
    int wanted = Math.min(HISTORY_EVENTS, 500_000 / watches);
    long first = revision + HISTORY_EVENTS - wanted;
    LongAdder events = new LongAdder();
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    while (System.nanoTime() - end < 0) {
      CountDownLatch reading = new CountDownLatch(watches);
      List<AutoCloseable> open = new ArrayList<>();
      for (int watch = 0; watch < watches; watch++) {
        AtomicInteger missing = new AtomicInteger(wanted);
        open.add(
            client.watch(
                HISTORY,
                first,
                count -> {
                  events.add(count);
                  if (missing.addAndGet(-count) == 0) {
                    reading.countDown();
                  }
                }));
      }
      reading.await(end - System.nanoTime(), TimeUnit.NANOSECONDS);
      for (AutoCloseable watch : open) {
        watch.close();
      }
    }
    return events.sum();
  }

  private static long heapOfWatches(ComparedClient client, int watches) throws Exception {
    long before = usedHeap();
    List<AutoCloseable> open = new ArrayList<>();
    for (int watch = 0; watch < watches; watch++) {
      open.add(client.watch("idle/" + watch, 0, count -> {}));
    }
    // Wait until all watches are established, which takes one request to the store for each.
    TimeUnit.SECONDS.sleep(5);
    long bytes = (usedHeap() - before) / watches;
    for (AutoCloseable watch : open) {
      watch.close();
    }
    return bytes;
  }

  private static long usedHeap() throws InterruptedException {
    for (int round = 0; round < 3; round++) {
      System.gc();
      TimeUnit.MILLISECONDS.sleep(200);
    }
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
