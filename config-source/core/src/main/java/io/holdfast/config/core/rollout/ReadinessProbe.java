package io.holdfast.config.core.rollout;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Calls all readiness checks in parallel, each on a new thread. A check is never interrupted, since
 * that closes the channels it uses; one that hangs is not called again until it returns.
 * Thread-safe.
 */
final class ReadinessProbe {
  private record Call(
      ReadinessCheck check, Future<ReadinessCheck.Response> response, long deadlineNanos) {}

  private final Duration timeout;
  private final Set<Call> calls = ConcurrentHashMap.newKeySet();
  private volatile Optional<Supplier<List<ReadinessCheck>>> source = Optional.empty();
  private volatile BooleanSupplier started = () -> false;

  /**
   * The application's class loader, by which runtimes find its Config and container. Held weakly,
   * so that it can be unloaded.
   */
  private volatile WeakReference<ClassLoader> loader =
      new WeakReference<>(Thread.currentThread().getContextClassLoader());

  /**
   * Caches the list of readiness checks that each supplier has returned. It is a map because a
   * later {@link #attach} may replace the first supplier.
   */
  private final Map<Supplier<List<ReadinessCheck>>, List<ReadinessCheck>> checks =
      new ConcurrentHashMap<>();

  ReadinessProbe(Duration timeout) {
    this.timeout = timeout;
  }

  /**
   * Sets the checks, which run with the calling thread's context class loader.
   *
   * @param supplier called once, when they are first needed
   */
  void attach(Supplier<List<ReadinessCheck>> supplier) {
    loader = new WeakReference<>(Thread.currentThread().getContextClassLoader());
    source = Optional.of(supplier);
  }

  /** Whether there are checks to {@link #run}. */
  boolean isAttached() {
    return source.isPresent();
  }

  /** Sets the condition under which the application counts as started. */
  void startedOnce(BooleanSupplier condition) {
    started = condition;
  }

  boolean hasStarted() {
    return isAttached() && started.getAsBoolean();
  }

  /**
   * Sets the calling thread's context class loader to the application's, so that it can use its
   * beans.
   */
  void adoptLoader() {
    Thread.currentThread().setContextClassLoader(loader.get());
  }

  /** Creates an unstarted daemon thread with the application's context class loader. */
  Thread thread(Runnable work, String name) {
    Thread thread = new Thread(work, name);
    thread.setDaemon(true);
    thread.setContextClassLoader(loader.get());
    return thread;
  }

  private List<ReadinessCheck> checks() {
    return checks.computeIfAbsent(source.orElseThrow(), Supplier::get);
  }

  /** Runs all checks, and returns the problem of each; empty for a check that is up. */
  Map<ReadinessCheck, Optional<String>> run() throws InterruptedException {
    calls.removeIf(call -> call.response.isDone());
    List<Call> round =
        checks().stream().map(check -> hanging(check).orElseGet(() -> start(check))).toList();
    Map<ReadinessCheck, Optional<String>> problems = new LinkedHashMap<>();
    for (Call call : round) {
      String subject = "the " + call.check.kind() + " check ";
      problems.put(
          call.check, problemOf(call).map(problem -> subject + problem + call.check.note()));
    }
    return problems;
  }

  /**
   * If an earlier call of this check is past its deadline and still running, returns a stand-in
   * call that is never started and times out at once. Otherwise returns empty. The earlier call is
   * not reused, because its late response would be stale.
   */
  private Optional<Call> hanging(ReadinessCheck check) {
    long now = System.nanoTime();
    return calls.stream()
        .filter(call -> call.check.equals(check) && now - call.deadlineNanos >= 0)
        .findAny()
        .map(overdue -> new Call(check, new FutureTask<>(check.call()), now));
  }

  private Call start(ReadinessCheck check) {
    FutureTask<ReadinessCheck.Response> response = new FutureTask<>(check.call());
    Call call = new Call(check, response, System.nanoTime() + timeout.toNanos());
    calls.add(call);
    thread(response, "holdfast-config-readiness").start();
    return call;
  }

  private Optional<String> problemOf(Call call) throws InterruptedException {
    try {
      ReadinessCheck.Response response =
          call.response.get(call.deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
      return response.up() ? Optional.empty() : Optional.of(response.name() + " is down");
    } catch (ExecutionException thrown) {
      // Report only the exception's class: its message may quote a value.
      return Optional.of(call.check.title() + " threw " + thrown.getCause().getClass().getName());
    } catch (TimeoutException late) {
      return Optional.of(
          call.check.title() + " did not respond within " + timeout.toSeconds() + " s");
    }
  }
}
