package io.holdfast.driver.internal.observe;

import io.holdfast.driver.ErrorState;
import io.holdfast.driver.LeaseListener;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Everybody who may want to see what connections do. Costs next to nothing while nobody looks, and
 * never fails: an observer that does is left out from then on, and the log says so once.
 */
public final class Observers {
  private static final Observer[] ALL = present();

  private Observers() {}

  /**
   * The classes that need a library are not loaded without it; so these are no references to their
   * constructors, which would load them at once.
   */
  private static Observer[] present() {
    List<Observer> present = new ArrayList<>();
    add(present, "jdk.jfr.Event", "Flight Recorder", () -> new RecordedEvents());
    add(
        present,
        "io.micrometer.core.instrument.Metrics",
        "Micrometer",
        () -> new MicrometerMetrics());
    add(
        present,
        "io.opentelemetry.api.GlobalOpenTelemetry",
        "OpenTelemetry",
        () -> new OpenTelemetrySpans());
    return present.toArray(Observer[]::new);
  }

  private static void add(
      List<Observer> present, String neededClass, String library, Supplier<Observer> observer) {
    if (isPresent(neededClass)) {
      present.add(new GuardedObserver(library, observer));
    }
  }

  static boolean isPresent(String className) {
    try {
      Class.forName(className, false, Observers.class.getClassLoader());
      return true;
    } catch (ClassNotFoundException | LinkageError absent) {
      return false;
    }
  }

  /** Begins to observe a request; call it on the caller's thread, before the request is sent. */
  public static ObservedRequest begin(RequestName name, String onlyEndpoint) {
    ObservedRequest observed = ObservedRequest.UNSEEN;
    for (Observer observer : ALL) {
      Observer.Ending ending = observer.requestBegins(name);
      if (ending != null) {
        observed = new ObservedRequest(ending, observed, onlyEndpoint);
      }
    }
    return observed;
  }

  /** A watch lost its connection to this endpoint. */
  public static void watchInterrupted(String endpoint, ErrorState reason) {
    for (Observer observer : ALL) {
      observer.watchInterrupted(endpoint, Outcome.text(reason));
    }
  }

  /** A watch stands again, at this endpoint. */
  public static void watchResumed(String endpoint, long interruptedNanos) {
    for (Observer observer : ALL) {
      observer.watchResumed(endpoint, interruptedNanos);
    }
  }

  /** A lease was lost, not given up. */
  public static void leaseLost(long id, LeaseListener.Reason reason) {
    for (Observer observer : ALL) {
      observer.leaseLost(id, Outcome.text(reason));
    }
  }

  /**
   * Has what is done later, on other threads, belong to the trace that the present thread is in.
   *
   * @return what wraps a piece of later work
   */
  public static UnaryOperator<Runnable> callersContext() {
    for (Observer observer : ALL) {
      UnaryOperator<Runnable> context = observer.callersContext();
      if (context != null) {
        return context;
      }
    }
    return UnaryOperator.identity();
  }

  /** The same executor, whose tasks belong to the trace that the present thread is in. */
  public static Executor inCallersContext(Executor executor) {
    UnaryOperator<Runnable> context = callersContext();
    return task -> executor.execute(context.apply(task));
  }
}
