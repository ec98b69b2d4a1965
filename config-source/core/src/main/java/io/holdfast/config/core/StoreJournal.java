package io.holdfast.config.core;

import io.holdfast.config.core.settings.SourceSettings;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.shared.internal.StartCalls;
import io.holdfast.formats.saved.StartRecord.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Records an application's start attempt in the store, where all its instances can see it, whatever
 * their name or machine.
 */
record StoreJournal(StartCalls calls, StartCalls.Attempt attempt, SourceSettings settings)
    implements StartJournal {
  /**
   * How long another instance's start attempt may go without a heartbeat before it counts as
   * failed.
   */
  private static final Duration SILENCE = Duration.ofSeconds(3);

  private static final long POLL_MILLIS = 100;

  @Override
  public StartJournal.Choice begin() throws InterruptedException {
    StartCalls.Advice advice = calls.begin(attempt, 0, false);
    // The verdict WAIT means that other instances have unfinished starts, and the store does not
    // know yet whether they have failed. They have until SILENCE has passed to send a heartbeat.
    // Count only the time slept here, not the time spent in calls: while the store is slow or has
    // no leader, they cannot send heartbeats either.
    long waitedMillis = 0;
    while (Verdict.valueOf(advice.verdict()) == Verdict.WAIT) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      waitedMillis += POLL_MILLIS;
      advice = calls.begin(attempt, advice.round(), waitedMillis >= SILENCE.toMillis());
    }
    return new StartJournal.Choice(
        Verdict.valueOf(advice.verdict()), advice.revision(), advice.keys());
  }

  @Override
  public void starting() {
    calls.starting(attempt);
  }

  @Override
  public void started() {
    calls.started(attempt);
  }

  @Override
  public void fellBack(List<String> properties) {
    calls.fellBack(attempt, properties);
  }

  @Override
  public void ended() {
    later(own -> own.ended(attempt));
  }

  @Override
  public void confirm(long revision, boolean allValues) {
    later(own -> own.confirm(attempt, revision, allValues));
  }

  /**
   * Makes a call to the store. Uses a new connection if the framework has already released the
   * {@code Config} of the startup, which closes its connection.
   */
  private void later(Consumer<StartCalls> step) {
    try {
      step.accept(calls);
    } catch (HoldfastException failure) {
      if (failure.errorState() != ErrorState.CONNECTION_CLOSED) {
        throw failure;
      }
      try (Connection another = SourceConnection.open(settings)) {
        step.accept(another.unwrap(StartCalls.class));
      }
    }
  }
}
