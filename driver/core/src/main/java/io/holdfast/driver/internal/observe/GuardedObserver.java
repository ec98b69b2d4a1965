package io.holdfast.driver.internal.observe;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * An observer that cannot fail: at the first error of the library behind it, it says so and is
 * silent from then on. No request may suffer from being watched.
 */
final class GuardedObserver implements Observer {
  private static final System.Logger LOG = System.getLogger(GuardedObserver.class.getName());

  private final String library;
  private final AtomicBoolean told = new AtomicBoolean();
  private volatile Observer observer;

  GuardedObserver(String library, Supplier<Observer> observer) {
    this.library = library;
    try {
      this.observer = observer.get();
    } catch (RuntimeException | LinkageError broken) {
      failed(broken);
    }
  }

  private void failed(Throwable broken) {
    observer = null;
    if (told.compareAndSet(false, true)) {
      LOG.log(
          System.Logger.Level.WARNING,
          library + " failed; Holdfast driver telemetry for it is disabled",
          broken);
    }
  }

  @Override
  public Ending requestBegins(RequestName name) {
    Observer present = observer;
    if (present == null) {
      return null;
    }
    try {
      Ending ending = present.requestBegins(name);
      return ending == null ? null : outcome -> tell(unused -> ending.ended(outcome));
    } catch (RuntimeException | LinkageError broken) {
      failed(broken);
      return null;
    }
  }

  private void tell(Consumer<Observer> news) {
    Observer present = observer;
    if (present != null) {
      try {
        news.accept(present);
      } catch (RuntimeException | LinkageError broken) {
        failed(broken);
      }
    }
  }

  @Override
  public void watchInterrupted(String endpoint, String reason) {
    tell(present -> present.watchInterrupted(endpoint, reason));
  }

  @Override
  public void watchResumed(String endpoint, long interruptedNanos) {
    tell(present -> present.watchResumed(endpoint, interruptedNanos));
  }

  @Override
  public void leaseLost(long id, String reason) {
    tell(present -> present.leaseLost(id, reason));
  }

  @Override
  public UnaryOperator<Runnable> callersContext() {
    Observer present = observer;
    if (present == null) {
      return null;
    }
    try {
      return present.callersContext();
    } catch (RuntimeException | LinkageError broken) {
      failed(broken);
      return null;
    }
  }
}
