package io.holdfast.driver.shared.internal;

import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.Watch;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.WatchResync;
import java.util.Optional;

/**
 * A watch that is reopened if the store rejects it. The listener sees the rejection as a
 * disconnection, and misses the events until the watch is reopened. It therefore suits only
 * listeners that start by reading all keys of the range. They receive all keys again after each
 * reopening, as if the watch were new.
 */
public final class RetryingWatch implements Watch {
  private final Connection connection;
  private final WatchRequest request;
  private final WatchListener listener;
  private final Retries retries;
  private Watch current;
  private boolean paused;
  private boolean closed;

  private RetryingWatch(Connection connection, WatchRequest request, WatchListener listener) {
    this.connection = connection;
    this.request = request;
    this.listener = listener;
    this.retries = new Retries(request.range().key().toString());
  }

  public static Watch open(Connection connection, WatchRequest request, WatchListener listener) {
    RetryingWatch watch = new RetryingWatch(connection, request, listener);
    watch.open();
    return watch;
  }

  private synchronized void open() {
    paused = false;
    current = connection.watch(request, new Forwarder());
    if (closed) {
      current.close();
    }
  }

  private void resume() {
    try {
      synchronized (this) {
        if (paused) {
          open();
        }
      }
    } catch (HoldfastException connectionClosed) {
      end(Optional.empty());
    }
  }

  private synchronized boolean pause() {
    paused = !closed;
    return paused;
  }

  private void end(Optional<Throwable> cause) {
    synchronized (this) {
      closed = true;
    }
    listener.onClosed(cause);
  }

  @Override
  public synchronized long nextRevision() {
    return current.nextRevision();
  }

  @Override
  public synchronized boolean isClosed() {
    return closed;
  }

  @Override
  public void close() {
    Watch last;
    synchronized (this) {
      closed = true;
      last = current;
    }
    last.close();
    // The listener must still get its onClosed call, on a callback thread. If close() is called
    // during the pause before a retry, no underlying watch is open to make that call. In that case,
    // resume() opens a watch and closes it at once.
    resume();
  }

  private final class Forwarder implements WatchListener {
    @Override
    public void onEvents(WatchBatch batch) {
      listener.onEvents(batch);
    }

    @Override
    public void onResync(WatchResync resync) {
      listener.onResync(resync);
    }

    @Override
    public void onProgress(long revision) {
      listener.onProgress(revision);
    }

    @Override
    public void onConnected(String endpoint) {
      retries.succeeded();
      listener.onConnected(endpoint);
    }

    @Override
    public void onDisconnected(HoldfastException cause) {
      listener.onDisconnected(cause);
    }

    @Override
    public void onRetryFailed(HoldfastException cause) {
      listener.onRetryFailed(cause);
    }

    @Override
    public void onClosed(Optional<Throwable> cause) {
      if (cause.orElse(null) instanceof HoldfastException refusal && Retries.isRefusal(refusal)) {
        listener.onDisconnected(refusal);
        if (pause()) {
          Threads.later(retries.pauseMillis(refusal), RetryingWatch.this::resume);
          return;
        }
      }
      end(cause);
    }
  }
}
