package io.holdfast.config.internal.evidence;

import io.holdfast.config.core.ChangeTeller;
import io.holdfast.config.core.classfile.ClassFile.Kind;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Records which startup code calls one method of a live config mapping, by the rules that {@link
 * Reads} has for lookups. The stack is examined only for the first calls of each phase, and for the
 * first after an injection; any other call reads a few fields. Thread-safe.
 */
public final class MemberCalls {
  private static final int WALKS = 32;
  private static final int READINGS_MAX = 8;

  /** On average, one injection in this time has its calls examined. */
  private static final long INJECTION_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final long BURST_NANOS = 1000 * INJECTION_NANOS;
  private static final AtomicLong NEXT_INJECTION = new AtomicLong(System.nanoTime() - BURST_NANOS);

  /** Identifies this thread's last injection of a mapping, while it may be creating a bean. */
  private static final ThreadLocal<Object> INJECTION = new ThreadLocal<>();

  /**
   * A call that is not expected to be repeated.
   *
   * @param besideStart whether another thread has made it during startup, possibly for a request
   * @param nested whether a default method has made it for the site
   */
  private record Reading(Site site, boolean besideStart, boolean nested) {}

  private final Reads reads;
  private final String member;
  private volatile List<Reading> readings = List.of();

  /** The {@link Reads#period} in which ordinary calls are no longer examined. */
  private volatile int quietIn = -1;

  private volatile Object examinedInjection;
  private volatile boolean called;

  // Guarded by this.
  private int period = -1;

  /** How many more calls may be examined in this period. */
  private volatile int walks;

  public MemberCalls(Reads reads, String member) {
    this.reads = reads;
    this.member = member;
  }

  /**
   * Notes that this thread is injecting a mapping. A bean can be created at any time, so the next
   * calls are examined even if requests have long been making the same ones.
   */
  public static void injected() {
    long now = System.nanoTime();
    long next = NEXT_INJECTION.get();
    if (now - next >= 0) {
      NEXT_INJECTION.set(now - Math.min(now - next, BURST_NANOS) + INJECTION_NANOS);
      INJECTION.set(new Object());
    }
  }

  /** Records a call by this thread. */
  @SuppressWarnings("ReferenceEquality") // An injection has only an identity.
  public void record() {
    Object injection = INJECTION.get();
    if (quietIn != reads.period()
        || (injection != null && injection != examinedInjection)
        || (ChangeTeller.isTelling() && walks > 0 && !readings.isEmpty())) {
      examine(injection);
    }
  }

  private void examine(Object injection) {
    if (RawValues.isUnnoticed()) {
      return;
    }
    called = true;
    int present = reads.period();
    Caller caller = Caller.ofMappingCall();
    if (caller.purpose() == Caller.Purpose.ONCE) {
      examinedInjection = injection;
    } else {
      INJECTION.set(null);
    }
    if (take(caller, present)) {
      reads.onRepeated.run();
    }
  }

  /** Returns whether the call shows that an earlier one is repeated. */
  private synchronized boolean take(Caller caller, int present) {
    walks = Math.max(0, (period == present ? walks : WALKS) - 1);
    period = present;
    Site site = reads.site(caller);
    int before = readings.size();
    boolean quiet = walks == 0;
    if (caller.purpose() == Caller.Purpose.RELOAD) {
      drop(earlier -> earlier.site.sharesClassWith(site));
    } else if (caller.purpose() == Caller.Purpose.ONCE) {
      add(new Reading(site, false, caller.nested()));
    } else if (caller.purpose() == Caller.Purpose.OTHER && !reads.hasStarted()) {
      add(new Reading(site, !reads.isStarter(), caller.nested()));
    } else if (caller.purpose() == Caller.Purpose.OTHER) {
      drop(new Reading(site, true, caller.nested())::equals);
      quiet |= readings.stream().noneMatch(Reading::besideStart);
    }
    if (quiet) {
      quietIn = present;
    }
    return readings.size() < before;
  }

  private void add(Reading reading) {
    if (readings.size() < READINGS_MAX && !readings.contains(reading)) {
      readings = Stream.concat(readings.stream(), Stream.of(reading)).toList();
    }
  }

  private void drop(Predicate<Reading> repeated) {
    readings = readings.stream().filter(repeated.negate()).toList();
  }

  public boolean wasCalled() {
    return called;
  }

  /** Returns the names of the code that has made a call that it is not expected to repeat. */
  public List<String> onceReaders() {
    return readings.stream().filter(this::mayBeKept).map(one -> one.site.title()).toList();
  }

  private boolean mayBeKept(Reading reading) {
    // Calls beyond the limit were not recorded.
    return readings.size() == READINGS_MAX
        || reading.nested
        || !reading.site.onlyLogs(
            step -> (step.isCall() || step.kind() == Kind.LAMBDA) && step.name().equals(member));
  }
}
