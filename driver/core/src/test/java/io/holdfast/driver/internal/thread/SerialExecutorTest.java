package io.holdfast.driver.internal.thread;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Order, turns, and how often a thread is woken. */
@Tag("unit")
class SerialExecutorTest {
  private final Queue<Runnable> pool = new ArrayDeque<>();
  private final List<String> done = new ArrayList<>();

  /** Runs what the pool was given, and says how much that was. */
  private int runPool() {
    int runs = 0;
    for (Runnable next = pool.poll(); next != null; next = pool.poll()) {
      next.run();
      runs++;
    }
    return runs;
  }

  @Test
  void oneTaskWakesOneThread() {
    SerialExecutor executor = new SerialExecutor(pool::add);
    executor.execute(() -> done.add("first"));
    assertEquals(1, runPool());
    executor.execute(() -> done.add("second"));
    assertEquals(1, runPool());
    assertEquals(List.of("first", "second"), done);
  }

  @Test
  void othersGetTheirTurn() {
    SerialExecutor one = new SerialExecutor(pool::add);
    SerialExecutor other = new SerialExecutor(pool::add);
    one.execute(() -> done.add("one 1"));
    one.execute(() -> done.add("one 2"));
    other.execute(() -> done.add("other"));
    runPool();
    assertEquals(List.of("one 1", "other", "one 2"), done);
  }

  @Test
  void manyThreadsKeepTheOrder() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(4);
    SerialExecutor executor = new SerialExecutor(threads);
    List<Integer> seen = new ArrayList<>();
    IntStream.range(0, 10_000).forEach(number -> executor.execute(() -> seen.add(number)));
    executor.execute(threads::shutdown);
    threads.awaitTermination(30, TimeUnit.SECONDS);
    assertEquals(IntStream.range(0, 10_000).boxed().toList(), seen);
  }
}
