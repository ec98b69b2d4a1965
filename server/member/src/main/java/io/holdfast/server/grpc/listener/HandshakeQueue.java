package io.holdfast.server.grpc.listener;

import io.netty.channel.Channel;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Limits how many TLS handshakes of a listener start at once, so that a burst of new connections
 * does not make the calls of established ones time out (ADR 87). Thread-safe.
 *
 * <p>A handshake holds a slot while its first TLS task runs. The slot is freed by a task on the
 * event loop, so the work that is already queued there runs before the next handshake. The newest
 * waiting handshake goes first, because its client is the least likely to give up. A handshake
 * whose client disconnects is dropped from the queue.
 */
final class HandshakeQueue {
  private final int runningMax;

  // The waiting handshakes, by order of arrival. This and the next fields are guarded by this
  // object.
  private final NavigableMap<Long, Runnable> waiting = new TreeMap<>();
  private long arrivals;
  private int running;

  HandshakeQueue(int runningMax) {
    this.runningMax = runningMax;
  }

  /** Returns the executor for one connection's handshake, which runs on the given threads. */
  Place placeOf(Channel connection, Executor threads) {
    return new Place(connection, threads);
  }

  private synchronized long add(Runnable start) {
    waiting.put(++arrivals, start);
    return arrivals;
  }

  private synchronized void remove(long arrival) {
    waiting.remove(arrival);
  }

  private void startNext(boolean afterAnother) {
    Map.Entry<Long, Runnable> next;
    synchronized (this) {
      running -= afterAnother ? 1 : 0;
      next = running < runningMax ? waiting.pollLastEntry() : null;
      if (next == null) {
        return;
      }
      running++;
    }
    next.getValue().run();
  }

  /** Runs the TLS tasks of one connection's handshake. Only the first task waits in the queue. */
  final class Place implements Executor {
    private final Channel connection;
    private final Executor threads;
    private volatile boolean arrived;
    private volatile long arrivedNanos;

    /** How long the handshake waited in the queue; negative while it is still waiting. */
    private volatile long waitedNanos;

    private Place(Channel connection, Executor threads) {
      this.connection = connection;
      this.threads = threads;
    }

    /** Returns how long the handshake has waited in the queue so far. */
    long waitedNanos() {
      long waited = waitedNanos;
      return waited < 0 ? System.nanoTime() - arrivedNanos : waited;
    }

    @Override
    public void execute(Runnable step) {
      if (arrived) {
        threads.execute(step);
        return;
      }
      arrived = true;
      arrivedNanos = System.nanoTime();
      waitedNanos = -1;
      long arrival = add(() -> start(step));
      connection.closeFuture().addListener(closed -> remove(arrival));
      startNext(false);
    }

    private void start(Runnable firstStep) {
      waitedNanos = System.nanoTime() - arrivedNanos;
      try {
        threads.execute(() -> compute(firstStep));
      } catch (RejectedExecutionException | OutOfMemoryError noThread) {
        connection.close();
        end();
      }
    }

    private void compute(Runnable firstStep) {
      try {
        firstStep.run();
      } finally {
        end();
      }
    }

    /**
     * Starts the next handshake, unless the event loop is shutting down and so has no connections
     * left.
     */
    private void end() {
      if (!connection.eventLoop().isShuttingDown()) {
        connection.eventLoop().execute(() -> startNext(true));
      }
    }
  }
}
