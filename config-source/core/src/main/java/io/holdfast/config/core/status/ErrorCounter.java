package io.holdfast.config.core.status;

import io.holdfast.config.core.log.Loggers;
import io.holdfast.config.core.status.ErrorSources.Responses;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.rollout.ErrorCounts;
import io.holdfast.formats.rollout.ErrorRequest;
import io.holdfast.formats.rollout.ErrorWindow;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Keeps the latest counts of an application's errors in memory. They change its report only when
 * they may have risen in a rollout that has selected this instance, and when the leader asks for
 * them. Thread-safe.
 */
public final class ErrorCounter {
  private static final System.Logger LOG = Loggers.named("internal.ErrorCounter");

  /**
   * The errors in the current stage of a rollout.
   *
   * @param check the number in the assignment, which the leader changes at the end of each stage
   */
  private record Stage(int check, ErrorWindow window) {}

  // Guarded by this.
  private Optional<ErrorSources> sources = Optional.empty();
  private long logged;
  private Responses responses = Responses.NONE;
  private boolean unreadable;
  private boolean starting;
  private ErrorCounts history = ErrorCounts.NONE;
  private final Map<String, Stage> stages = new TreeMap<>();

  /** The answers as JSON objects, by the keys of their requests. */
  private final Map<String, Map<String, Object>> answers = new TreeMap<>();

  /** Begins to count, or continues with other sources. */
  public synchronized void start(ErrorSources next) {
    stop();
    sources = Optional.of(next);
    unreadable = false;
    read();
  }

  /** Removes the counter from the logging framework, which may outlive the application. */
  public synchronized void stop() {
    sources.ifPresent(known -> known.logs().detach());
    sources = Optional.empty();
  }

  /** Ends an interval. Called every {@link ErrorCounts#INTERVAL_SECONDS}. */
  synchronized void endInterval() {
    long loggedBefore = logged;
    Responses before = responses;
    if (read() && !starting) {
      int newLogged = increase(loggedBefore, logged);
      int newFailed = increase(before.failed(), responses.failed());
      int newRequests = increase(before.all(), responses.all());
      history = history.plus(newLogged, newFailed, newRequests);
      stages.replaceAll(
          (run, stage) ->
              new Stage(stage.check, stage.window.plus(newLogged, newFailed, newRequests)));
    }
  }

  /** Reads the totals, and returns whether there are any. */
  private boolean read() {
    if (sources.isEmpty() || unreadable) {
      return false;
    }
    try {
      sources.get().logs().attach();
      logged = sources.get().logs().total();
      responses = sources.get().responses().get();
      return true;
    } catch (RuntimeException | LinkageError unsupported) {
      // The application has a version of Micrometer or of its logging framework with another API.
      LOG.log(
          System.Logger.Level.WARNING,
          "cannot count this instance's errors, so rollouts do not watch them",
          unsupported);
      unreadable = true;
      return false;
    }
  }

  private static int increase(long before, long now) {
    // A total falls when a meter is removed.
    return (int) Math.max(0, Math.min(now - before, Integer.MAX_VALUE));
  }

  /**
   * Sets the rollouts that have selected this instance.
   *
   * @param isStarting whether it has started with a change and is not ready yet. Errors are common
   *     in that time, and do not count
   */
  public synchronized void follow(Collection<Assignment> assignments, boolean isStarting) {
    starting = isStarting;
    stages.keySet().retainAll(assignments.stream().map(Assignment::run).toList());
    for (Assignment one : assignments) {
      Stage known = stages.get(one.run());
      if (known == null || known.check != one.check()) {
        stages.put(one.run(), new Stage(one.check(), ErrorWindow.after(history)));
      }
    }
  }

  /** Keeps the current counts as the answer to a request, until its key is deleted. */
  public synchronized void answer(ErrorRequest request) {
    ErrorWindow window =
        Optional.ofNullable(stages.get(request.run()))
            .map(Stage::window)
            .orElseGet(() -> new ErrorWindow(ErrorCounts.NONE, history, 0));
    answers.put(
        request.key(),
        JsonText.object(
            "run", request.run(),
            "check", request.check(),
            "before", json(window.before()),
            "recent", json(window.recent())));
  }

  public synchronized void forgetAnswer(String key) {
    answers.remove(key);
  }

  public synchronized void forgetAnswers() {
    answers.clear();
  }

  /** Returns the report's field {@code errors}, which is an empty object most of the time. */
  synchronized Map<String, Object> json() {
    List<String> rising =
        stages.keySet().stream().filter(run -> stages.get(run).window.isRising()).toList();
    return JsonText.object(
        "rising", rising.isEmpty() ? null : rising,
        "counts", answers.isEmpty() ? null : List.copyOf(answers.values()));
  }

  private static Map<String, Object> json(ErrorCounts counts) {
    return JsonText.object(
        "logged", counts.logged(), "failed", counts.failed(), "requests", counts.requests());
  }
}
