package io.holdfast.driver.internal.observe;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.FlightRecorder;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Timespan;

/** Events of the JDK's Flight Recorder. Loaded only where the Java runtime has it. */
final class RecordedEvents implements Observer {
  @Override
  public Ending requestBegins(RequestName name) {
    // Its first event costs a program some 50 ms, which nobody need wait for before a recording.
    if (!FlightRecorder.isInitialized()) {
      return null;
    }
    RequestEvent event = new RequestEvent();
    if (!event.isEnabled()) {
      return null;
    }
    event.begin();
    return outcome -> {
      event.end();
      if (event.shouldCommit()) {
        event.method = name.toString();
        event.endpoint = outcome.endpoint();
        event.outcome = outcome.text();
        event.commit();
      }
    };
  }

  @Override
  public void watchInterrupted(String endpoint, String reason) {
    if (!FlightRecorder.isInitialized()) {
      return;
    }
    WatchInterruptedEvent event = new WatchInterruptedEvent();
    event.endpoint = endpoint;
    event.reason = reason;
    event.commit();
  }

  @Override
  public void watchResumed(String endpoint, long interruptedNanos) {
    if (!FlightRecorder.isInitialized()) {
      return;
    }
    WatchResumedEvent event = new WatchResumedEvent();
    event.endpoint = endpoint;
    event.interrupted = interruptedNanos;
    event.commit();
  }

  @Override
  public void leaseLost(long id, String reason) {
    if (!FlightRecorder.isInitialized()) {
      return;
    }
    LeaseLostEvent event = new LeaseLostEvent();
    event.lease = Long.toHexString(id);
    event.reason = reason;
    event.commit();
  }

  // None has a stack: they are told on the driver's own threads.

  @Name("holdfast.driver.Request")
  @Label("Holdfast Request")
  @Category("Holdfast")
  @Description("A request, including retries")
  @StackTrace(false)
  static final class RequestEvent extends Event {
    @Label("Method")
    String method;

    @Label("Endpoint")
    @Description("The endpoint that responded or was tried last; empty if unknown")
    String endpoint;

    @Label("Outcome")
    String outcome;
  }

  @Name("holdfast.driver.WatchInterrupted")
  @Label("Holdfast Watch Interrupted")
  @Category("Holdfast")
  @StackTrace(false)
  static final class WatchInterruptedEvent extends Event {
    @Label("Endpoint")
    String endpoint;

    @Label("Reason")
    String reason;
  }

  @Name("holdfast.driver.WatchResumed")
  @Label("Holdfast Watch Resumed")
  @Category("Holdfast")
  @StackTrace(false)
  static final class WatchResumedEvent extends Event {
    @Label("Endpoint")
    String endpoint;

    @Label("Interrupted For")
    @Timespan(Timespan.NANOSECONDS)
    long interrupted;
  }

  @Name("holdfast.driver.LeaseLost")
  @Label("Holdfast Lease Lost")
  @Category("Holdfast")
  @StackTrace(false)
  static final class LeaseLostEvent extends Event {
    @Label("Lease")
    @Description("The lease ID in hexadecimal")
    String lease;

    @Label("Reason")
    String reason;
  }
}
