package io.holdfast.server.grpc;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs the tasks that send one change to thousands of watch streams of an event loop, a few tasks
 * at a time. Between these batches the event loop handles requests and the changes of other
 * applications, which would otherwise wait until every stream was served. Thread-safe.
 */
final class FanOut implements Executor {
  private static final int STREAMS_AT_ONCE = 32;

  private final Executor loop;
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean scheduled = new AtomicBoolean();

  FanOut(Executor loop) {
    this.loop = loop;
  }

  @Override
  public void execute(Runnable send) {
    waiting.add(send);
    schedule();
  }

  private void schedule() {
    if (!waiting.isEmpty() && scheduled.compareAndSet(false, true)) {
      loop.execute(this::sendSome);
    }
  }

  private void sendSome() {
    try {
      for (int sent = 0; sent < STREAMS_AT_ONCE && !waiting.isEmpty(); sent++) {
        waiting.remove().run();
      }
    } finally {
      scheduled.set(false);
      schedule();
    }
  }
}
