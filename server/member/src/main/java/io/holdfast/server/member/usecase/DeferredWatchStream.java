package io.holdfast.server.member.usecase;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.watch.WatchMessage;
import io.holdfast.server.watch.WatchRequest;
import io.holdfast.server.watch.WatchSink;
import io.holdfast.server.watch.WatchStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A watch stream on a member that has not caught up with the cluster yet. Its requests are queued
 * in order.
 */
final class DeferredWatchStream implements WatchStream {
  private static final long WAITING_BYTES_MAX = 2 << 20;
  private static final int REQUEST_BYTES = 128;

  private final WatchStream stream;
  private final WatchSink sink;
  private final Consumer<DeferredWatchStream> closed;
  private final List<Runnable> waiting = new ArrayList<>();
  private long waitingBytes;
  private boolean released;

  DeferredWatchStream(WatchStream stream, WatchSink sink, Consumer<DeferredWatchStream> closed) {
    this.stream = stream;
    this.sink = sink;
    this.closed = closed;
  }

  /** Runs the queued watch requests, once the member has caught up. Later requests run at once. */
  synchronized void release() {
    released = true;
    waiting.forEach(Runnable::run);
    waiting.clear();
  }

  private synchronized void run(long keyBytes, Runnable request) {
    if (released) {
      request.run();
    } else if (waitingBytes <= WAITING_BYTES_MAX) {
      waiting.add(request);
      waitingBytes += REQUEST_BYTES + keyBytes;
      if (waitingBytes > WAITING_BYTES_MAX) {
        waiting.clear();
        stream.close();
        sink.deliver(new WatchMessage.Ended(EtcdError.NO_LEADER));
      }
    }
  }

  @Override
  public void create(WatchRequest request) {
    run(request.range().keyBytes(), () -> stream.create(request));
  }

  @Override
  public void cancel(long watchId) {
    run(0, () -> stream.cancel(watchId));
  }

  @Override
  public void requestProgress() {
    run(0, stream::requestProgress);
  }

  @Override
  public void ready() {
    stream.ready();
  }

  @Override
  public void busy() {
    stream.busy();
  }

  @Override
  public void idle() {
    stream.idle();
  }

  @Override
  public int size() {
    return stream.size();
  }

  @Override
  public void close() {
    closed.accept(this);
    stream.close();
  }
}
