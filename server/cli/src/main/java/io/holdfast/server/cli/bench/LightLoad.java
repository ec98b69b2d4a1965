package io.holdfast.server.cli.bench;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * One put for every ten linearizable gets, on a fixed schedule. Latency counts from when a request
 * was due, so a pause of the store is charged to every request that it delays.
 */
final class LightLoad {
  private static final int REQUESTS_PER_PUT = 11;
  private static final int PENDING_MAX = 10_000;

  /** Sends requests without waiting for the responses. The number selects the connection. */
  interface Client extends AutoCloseable {
    CompletableFuture<?> put(int number, ByteString key, ByteString value);

    CompletableFuture<?> get(int number, ByteString key);

    @Override
    void close();
  }

  /** CPU time is divided evenly among all requests. */
  record Result(Window puts, Window gets) {}

  private final List<ByteString> keys;
  private final ByteString value;

  LightLoad(List<ByteString> keys, ByteString value) {
    this.keys = keys;
    this.value = value;
  }

  Result run(Target target, Client client, double perSecond, double seconds) {
    Tally puts = new Tally();
    Tally gets = new Tally();
    Semaphore permits = new Semaphore(PENDING_MAX);
    ProcessUsage before = target.usage();
    long startNanos = System.nanoTime();
    for (long sent = 0; sent < perSecond * seconds; sent++) {
      long dueNanos = startNanos + (long) (sent * 1e9 / perSecond);
      while (dueNanos - System.nanoTime() > 0) {
        LockSupport.parkNanos(dueNanos - System.nanoTime());
      }
      permits.acquireUninterruptibly();
      ByteString key = keys.get(ThreadLocalRandom.current().nextInt(keys.size()));
      boolean isPut = sent % REQUESTS_PER_PUT == 0;
      // Puts and gets each go round all connections.
      int number = (int) ((isPut ? sent / REQUESTS_PER_PUT : sent) % Integer.MAX_VALUE);
      Tally tally = isPut ? puts : gets;
      (isPut ? client.put(number, key, value) : client.get(number, key))
          .whenComplete(
              (response, failure) -> {
                if (failure == null) {
                  tally.answered(dueNanos, 1);
                } else {
                  tally.failed(Status.fromThrowable(failure));
                }
                permits.release();
              });
    }
    permits.acquireUninterruptibly(PENDING_MAX);
    long nanos = System.nanoTime() - startNanos;
    ProcessUsage after = target.usage();
    long all = puts.operations() + gets.operations();
    return new Result(
        window("put", puts, all, nanos, before, after),
        window("get", gets, all, nanos, before, after));
  }

  private static Window window(
      String kind, Tally tally, long all, long nanos, ProcessUsage before, ProcessUsage after) {
    if (tally.operations() == 0) {
      throw new BenchFailure("no " + kind + " succeeded (" + tally.failureReasons() + ")");
    }
    return new Window(
        tally.operations(),
        tally.failures(),
        nanos,
        tally.histogram(),
        (after.cpuMicros() - before.cpuMicros()) * tally.operations() / all,
        Runner.foreignShare(before, after, nanos),
        after.residentBytes());
  }
}
