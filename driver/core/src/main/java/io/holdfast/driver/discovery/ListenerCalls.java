package io.holdfast.driver.discovery;

import io.holdfast.driver.HoldfastException;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;

/** Serializes the calls of a registration listener, whichever threads report the changes. */
final class ListenerCalls {
  private static final System.Logger LOG = System.getLogger(ListenerCalls.class.getName());

  private final RegistrationListener listener;

  /**
   * The notifications that the listener has yet to receive. An empty element means that the service
   * instance is now listed. An exception means that it is not listed, and says why.
   */
  private final Queue<Optional<HoldfastException>> changes = new ArrayDeque<>();

  private Optional<Boolean> lastListed = Optional.empty();
  private boolean calling;
  private boolean ended;

  ListenerCalls(RegistrationListener listener) {
    this.listener = listener;
  }

  void listed() {
    add(Optional.empty());
  }

  void notListed(HoldfastException cause) {
    add(Optional.of(cause));
  }

  private synchronized void add(Optional<HoldfastException> change) {
    Optional<Boolean> listed = Optional.of(change.isEmpty());
    if (!ended && !listed.equals(lastListed)) {
      lastListed = listed;
      changes.add(change);
    }
  }

  /** Discards pending notifications. No listener call starts after this method returns. */
  synchronized void end() {
    ended = true;
    changes.clear();
  }

  /**
   * Delivers pending notifications, unless another thread is doing so. Call without holding a lock.
   */
  void deliver() {
    synchronized (this) {
      if (calling) {
        return;
      }
      calling = true;
    }
    Optional<Optional<HoldfastException>> next = next();
    while (next.isPresent()) {
      call(next.get());
      next = next();
    }
  }

  private synchronized Optional<Optional<HoldfastException>> next() {
    Optional<Optional<HoldfastException>> next = Optional.ofNullable(changes.poll());
    calling = next.isPresent();
    return next;
  }

  private void call(Optional<HoldfastException> change) {
    try {
      change.ifPresentOrElse(listener::onNotListed, listener::onListed);
    } catch (RuntimeException thrown) {
      LOG.log(
          System.Logger.Level.WARNING,
          "a service registration listener threw an exception; the registration stays active",
          thrown);
    }
  }
}
