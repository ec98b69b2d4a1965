package io.holdfast.formats.text;

import java.util.Objects;
import java.util.function.Supplier;

/**
 * Limits the memory and CPU time that parsing, resolving and checking configuration may use on one
 * thread. The server runs such work under a meter, which aborts it with an exception at the limit.
 * Without a meter, as in an application, the static methods count nothing.
 *
 * <p>CPU time is estimated in steps. A step stands for a few nanoseconds: about one byte that is
 * allocated, or one character that is compared.
 */
public final class WorkMeter {
  /**
   * Receives the memory and CPU use of the metered work at intervals, and may throw to abort it.
   */
  @FunctionalInterface
  public interface Listener {
    void progressed(long heldBytes, long steps);
  }

  /** Thrown when metered work exceeds its memory limit or its CPU limit. */
  public static final class Exceeded extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Exceeded() {
      super(null, null, false, false);
    }
  }

  private static final ThreadLocal<WorkMeter> CURRENT = new ThreadLocal<>();
  private static final int NOTIFY_STEPS = 32 << 10;

  /** Whether any meter was ever used. While false, counting skips the thread-local lookup. */
  private static volatile boolean used;

  private final long bytesMax;
  private final Listener listener;
  private long stepsMax = Long.MAX_VALUE;
  private long bytes;
  private long steps;
  private long notifiedSteps;

  /**
   * The exception with which this meter aborted the work. It is kept so that it can be rethrown if
   * a parser library wraps it in a syntax error.
   */
  private RuntimeException stop;

  private WorkMeter(long bytesMax, Listener listener) {
    this.bytesMax = bytesMax;
    this.listener = listener;
  }

  /**
   * Runs work on this thread under a new meter, and throws {@link Exceeded} if it holds more than
   * {@code bytesMax} bytes at once.
   */
  public static <T> T run(long bytesMax, Listener listener, Supplier<T> work) {
    used = true;
    WorkMeter outer = CURRENT.get();
    CURRENT.set(new WorkMeter(bytesMax, listener));
    try {
      return work.get();
    } finally {
      CURRENT.set(outer);
    }
  }

  /**
   * Runs a subtask whose memory is temporary. The bytes that it registers with {@link #hold} stop
   * counting toward the thread's memory limit when it returns.
   */
  public static <T> T part(Supplier<T> work) {
    return part(Long.MAX_VALUE, work);
  }

  /**
   * Runs a subtask of the metered work with its own CPU limit, and throws {@link Exceeded} beyond
   * it. The limit is in the units of {@link #spend}.
   */
  public static <T> T part(long stepsMax, Supplier<T> work) {
    WorkMeter meter = CURRENT.get();
    if (meter == null) {
      return work.get();
    }
    long bytesBefore = meter.bytes;
    long outerMax = meter.stepsMax;
    meter.stepsMax = meter.steps + Math.min(stepsMax, outerMax - meter.steps);
    try {
      return work.get();
    } catch (RuntimeException thrown) {
      throw Objects.requireNonNullElse(meter.stop, thrown);
    } finally {
      meter.stop = null;
      meter.bytes = bytesBefore;
      meter.stepsMax = outerMax;
    }
  }

  /**
   * Counts memory against the current thread's limit, until the enclosing {@link #part} or {@link
   * #run} call returns.
   */
  public static void hold(long bytes) {
    count(bytes, bytes);
  }

  /**
   * Counts CPU time against the current thread's limit. One step is a few nanoseconds, about the
   * cost of comparing one character.
   */
  public static void spend(long steps) {
    count(0, steps);
  }

  /**
   * Returns an {@link Exceeded} exception, for code that enforces a limit itself instead of through
   * the meter.
   */
  public static Exceeded exceeded() {
    return new Exceeded();
  }

  /**
   * Returns the memory that is counted for the current thread's work, in bytes; 0 without a meter.
   */
  public static long heldBytes() {
    WorkMeter meter = CURRENT.get();
    return meter == null ? 0 : meter.bytes;
  }

  private static void count(long bytes, long steps) {
    WorkMeter meter = used ? CURRENT.get() : null;
    if (meter == null) {
      return;
    }
    try {
      meter.add(bytes, steps);
    } catch (RuntimeException stop) {
      meter.stop = stop;
      throw stop;
    }
  }

  private void add(long moreBytes, long moreSteps) {
    if (bytes + moreBytes > bytesMax || steps + moreSteps > stepsMax) {
      throw new Exceeded();
    }
    bytes += moreBytes;
    steps += moreSteps;
    if (steps - notifiedSteps >= NOTIFY_STEPS) {
      notifiedSteps = steps;
      listener.progressed(bytes, steps);
    }
  }
}
