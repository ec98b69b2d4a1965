package io.holdfast.config.core.status;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.core.log.Loggers;
import io.holdfast.formats.rollout.Evidence;
import io.holdfast.formats.rollout.Evidence.State;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Tracks the state of each stored property, such as applied or overridden, for the status report
 * that this instance sends to the store. An applied property is examined again only when its value
 * or the application's {@link Outcome} changes. Used by the report's thread.
 */
final class StateSurvey {
  private static final System.Logger LOG = Loggers.named("internal.StateSurvey");

  /**
   * The minimum time between two examinations of the properties while no value changes. A
   * property's state also changes when the application first reads it; without this pause, such
   * reads could cause a new status report every second.
   */
  private static final Duration PAUSE = Duration.ofSeconds(5);

  private static final Duration PAUSE_FOR_EACH_OPEN = Duration.ofMillis(10);

  /**
   * The states of the properties that are not applied, such as overridden or unread ones, by name.
   */
  private final Map<String, Evidence> open = new HashMap<>();

  private ConfigSnapshot examined = ConfigSnapshot.EMPTY;
  private Outcome knownOutcome = Outcome.APPLIED;
  private List<Evidence> knownRecent = List.of();
  private Optional<ReportedStates> states = Optional.empty();
  private long dueNanos = System.nanoTime();
  private boolean warned;

  /**
   * Returns the state of every stored property on this instance, or empty if that is not known.
   *
   * @param recent the states of the recently changed properties, with which the result must agree
   */
  @SuppressWarnings("ReferenceEquality") // Snapshots are compared by identity, because comparing
  // their contents would be slow.
  Optional<ReportedStates> of(
      ConfigSnapshot snapshot, Outcome outcome, List<Evidence> recent, EvidenceSource source) {
    boolean sameOutcome = outcome.equals(knownOutcome);
    if (snapshot == examined
        && sameOutcome
        && recent.equals(knownRecent)
        && ((states.isPresent() && open.isEmpty()) || dueNanos - System.nanoTime() > 0)) {
      return states;
    }
    boolean all = states.isEmpty() || !sameOutcome;
    states = Optional.empty();
    try {
      Optional<Function<String, Evidence>> examiner = source.ofStored();
      if (examiner.isEmpty() || outcome.rejected().containsKey(Outcome.UNEXPECTED_FAILURE)) {
        return states;
      }
      examine(snapshot, outcome, all, examiner.get());
    } catch (RuntimeException | LinkageError failure) {
      // Examining a property runs the application's config sources and interceptors, which can
      // throw, for example after its container has stopped.
      LOG.log(
          warned ? System.Logger.Level.DEBUG : System.Logger.Level.INFO,
          "this instance reports its properties only as received, because examining them failed"
              + " with {0}",
          failure.getClass().getName());
      warned = true;
    }
    examined = snapshot;
    knownOutcome = outcome;
    knownRecent = recent;
    dueNanos =
        System.nanoTime() + Math.max(PAUSE.toNanos(), PAUSE_FOR_EACH_OPEN.toNanos() * open.size());
    return states;
  }

  private void examine(
      ConfigSnapshot snapshot, Outcome outcome, boolean all, Function<String, Evidence> examiner) {
    Set<String> stored = snapshot.stored().listedNames();
    Set<String> names = new HashSet<>(all ? stored : examined.differences(snapshot));
    names.addAll(examined.stored().differences(snapshot.stored()));
    names.addAll(open.keySet());
    names.retainAll(stored);
    open.clear();
    for (String name : names) {
      Evidence evidence = evidenceOf(name, snapshot, outcome, examiner);
      if (evidence.state() != State.APPLIED) {
        open.put(name, evidence);
      }
    }
    states =
        Optional.of(
            ReportedStates.of(
                stored.stream()
                    .map(name -> open.getOrDefault(name, new Evidence(name, State.APPLIED, "")))
                    .toList()));
  }

  /**
   * Returns the state of a stored property on this instance. The state is "overridden" if a staged
   * rollout replaces the stored value, and "rejected" if the value of its store key is invalid in
   * whole or in part.
   *
   * @param examiner returns the state of a property in all other cases
   */
  private static Evidence evidenceOf(
      String name, ConfigSnapshot snapshot, Outcome outcome, Function<String, Evidence> examiner) {
    if (snapshot.differsIn(name, snapshot.stored())) {
      return new Evidence(name, State.OVERRIDDEN, "a rollout");
    }
    if (outcome.rejected().containsKey(Outcome.partlyApplied(name))) {
      return new Evidence(name, State.REJECTED, Outcome.partlyApplied(name));
    }
    String key = snapshot.property(name).orElseThrow().key();
    return outcome.rejected().containsKey(key)
        ? new Evidence(name, State.REJECTED, key)
        : examiner.apply(name).outsideRollouts();
  }
}
