package io.holdfast.config.core.apply;

import io.holdfast.config.core.status.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Applies configuration changes to an application. It validates the new values, keeps the previous
 * value of each property that is rejected or needs a restart, <em>publishes</em> the rest to
 * lookups, <em>commits</em> them to the targets (fields, setters and beans), and reports the
 * outcome.
 *
 * <p>One thread at a time calls {@link #apply}. It releases this object's lock during a commit, so
 * that another thread can publish later changes while a setter is slow.
 */
@SuppressWarnings("ReferenceEquality") // Snapshots are compared by identity, because comparing
// their contents would be slow.
public final class ChangeLoop {
  /**
   * The state after a change.
   *
   * @param offered the values that the stores have
   * @param accepted the values that the application's fields and beans have
   */
  public record Result(Snapshots offered, Snapshots accepted, Outcome outcome) {}

  private final Adapter adapter;
  private final Findings findings;
  private final Supplier<Snapshots> latest;
  private final Runnable requestPublication;
  private final List<Rejection> standing = new ArrayList<>();
  private Snapshots offered;
  private Snapshots published;
  private Snapshots committed;

  /** The snapshots from which rejected properties get their previous values. */
  private Snapshots fallback;

  /**
   * The values that fields and beans had before the current change, and get again if they reject
   * it.
   */
  private Snapshots baseline;

  /**
   * The values that fields and beans had when {@link #apply} began. Unlike {@link #baseline}, which
   * can mix values of several changes, they are known to be valid together.
   */
  private Snapshots origin;

  /**
   * The rejections by setters and beans that still have to be undone. The list is cleared once
   * lookups return the previous values again.
   */
  private List<Rejection> awaitingUndo = List.of();

  /** The properties that are held back until a restart, each with the code that needs it. */
  private Map<String, Set<String>> restarts = Map.of();

  /** The required restarts that only the last commit has revealed, and that are not undone yet. */
  private final Map<String, Set<String>> lateRestarts = new HashMap<>();

  /** The values that the stores had when the last change was concluded. */
  private Snapshots concluded;

  private boolean needsValidation;
  private boolean needsCommit;
  private volatile boolean committing;

  /**
   * Creates the object that applies configuration changes to one application.
   *
   * @param first the values that the application has started with
   * @param latest returns the current values of the stores
   * @param requestPublication makes another thread call {@link #publishDuringCommit}
   */
  public ChangeLoop(
      Adapter adapter,
      Findings findings,
      Snapshots first,
      Supplier<Snapshots> latest,
      Runnable requestPublication) {
    this.adapter = adapter;
    this.findings = findings;
    this.latest = latest;
    this.requestPublication = requestPublication;
    offered = first;
    published = first;
    committed = first;
    fallback = first;
    baseline = first;
    origin = first;
    concluded = first;
  }

  /** Notes that the stores have new values. Does not block. */
  public void arrived() {
    if (committing && adapter.preparesDuringCommit()) {
      requestPublication.run();
    }
  }

  /**
   * Lets lookups see the latest valid values while setters or beans are still being updated with
   * earlier ones.
   */
  public synchronized void publishDuringCommit() {
    if (committing) {
      adapter.inContext(this::publishWhatIsValid);
    }
  }

  /**
   * Applies the stores' latest values to the application, and passes the result to {@code report}.
   * A property whose new value is rejected or needs a restart keeps its previous value.
   */
  public void apply(Consumer<Result> report) {
    adapter.inContext(
        () -> {
          Snapshots before = begin();
          Attempt attempt;
          do {
            attempt = new Attempt();
            attempt.run();
          } while (attempt.mustBeUndone());
          report.accept(attempt.conclude(before));
        });
  }

  private synchronized Snapshots begin() {
    baseline = committed;
    origin = committed;
    // Code that seemed to read a property only once may have read it again since.
    needsValidation |= !restarts.isEmpty();
    if (!standing.isEmpty()) {
      retry(offered, one -> one.inputs().mayAcceptNow());
    }
    return committed;
  }

  private void publishWhatIsValid() {
    Snapshots next = latest.get();
    if (next != offered) {
      retry(next, one -> false);
      offered = next;
      needsValidation = true;
    }
    // Validate until no further value is rejected. This terminates, because each repetition resets
    // more properties to their previous values.
    while (needsValidation) {
      Set<String> held = unitsOf(standing);
      Proposal proposal =
          new Proposal(
              adapter, published, offered.keeping(held, fallback), held, lateRestarts, baseline);
      Snapshots candidate = proposal.candidate;
      Round round = proposal.round;
      repeatRefusals(candidate, round);
      if (round.isFinal()) {
        // A rejection can be caused by a combination of values: a bean may reject the previous
        // value of property A together with the new value of property B. Reverting A cannot help,
        // so B must keep its previous value too.
        holdChangedInputs(candidate, round);
        Set<String> undone = unitsOf(round.rejections);
        undone.removeAll(held);
        fallback = fallback.keeping(undone, baseline);
      }
      boolean settled = round.isFinal() && !returnToOrigin(candidate, round);
      standing.addAll(round.rejections);
      if (settled) {
        proposal.publication.run();
        restarts = proposal.restarts();
        lateRestarts.clear();
        awaitingUndo = List.of();
        published = candidate;
        fallback = candidate;
        needsValidation = false;
        needsCommit = true;
      }
    }
  }

  private void holdChangedInputs(Snapshots refused, Round round) {
    round.rejections.replaceAll(
        one -> one.alsoHolding(one.inputs().changedBetween(baseline, refused)));
  }

  /**
   * Adds to {@code round} the rejections that setters or beans have raised during the last update,
   * and that are not undone yet. Validation would miss them, because it checks only beans whose
   * values change. A rejection is left out if {@code candidate} has other values for the rejecting
   * bean.
   */
  private void repeatRefusals(Snapshots candidate, Round round) {
    for (Rejection one : awaitingUndo) {
      if (!standing.contains(one)
          && Collections.disjoint(one.names(), committed.changedIn(candidate))
          && one.inputs().changedBetween(committed, candidate).isEmpty()) {
        round.reject(one);
      }
    }
  }

  /**
   * Handles beans that reject even the previous values of their rejected properties. As a last
   * resort, resets all properties that those beans read to their values from when {@link #apply}
   * began.
   *
   * @return whether that changes a value, so that validation must run again
   */
  private boolean returnToOrigin(Snapshots refused, Round round) {
    if (round.rejections.isEmpty()) {
      return false;
    }
    List<Rejection> widened =
        round.rejections.stream()
            .map(one -> one.alsoHolding(one.inputs().changedBetween(origin, refused)))
            .toList();
    Set<String> units = unitsOf(widened);
    if (refused.changedIn(refused.keeping(units, origin)).isEmpty()) {
      return false;
    }
    round.rejections.clear();
    round.rejections.addAll(widened);
    baseline = baseline.keeping(units, origin);
    fallback = fallback.keeping(units, origin);
    return true;
  }

  /**
   * Gives rejected values another chance. If a bean that rejected values reads a property that
   * changes in {@code next}, its rejection is dropped, so that it is validated again. Dropping a
   * rejection lets its properties take their new values, which may affect other beans. So this
   * repeats until no further rejection is dropped.
   */
  private void retry(Snapshots next, Predicate<Rejection> inAnyCase) {
    List<Rejection> dropped = new ArrayList<>();
    while (!standing.isEmpty()) {
      Snapshots tried = offered.keeping(unitsOf(dropped), fallback);
      Set<String> changed =
          tried.changedIn(next).stream().map(Rejection::unit).collect(Collectors.toSet());
      List<Rejection> concerned =
          standing.stream()
              .filter(
                  one ->
                      inAnyCase.test(one)
                          || one.units().anyMatch(changed::contains)
                          || (!changed.isEmpty()
                              && !one.inputs().changedBetween(tried, next).isEmpty()))
              .toList();
      if (concerned.isEmpty()) {
        return;
      }
      standing.removeAll(concerned);
      dropped.addAll(concerned);
      needsValidation = true;
    }
  }

  private static Set<String> unitsOf(List<Rejection> rejections) {
    Set<String> units = new HashSet<>();
    rejections.forEach(one -> one.units().forEach(units::add));
    return units;
  }

  /**
   * One attempt to update fields and beans. It keeps the state from its beginning, because later
   * changes may be published to lookups while it runs.
   */
  private final class Attempt {
    private Optional<Adapter.Commit> commit = Optional.empty();
    private Snapshots stored;
    private List<Rejection> rejected;
    private Map<String, Set<String>> deferred;
    private Round round;
    private boolean followsRefusal;

    void run() {
      try {
        adapter.exclusively(
            () -> {
              start();
              commit.ifPresent(one -> one.set(round));
            });
        commit.ifPresent(one -> one.recreate(round));
      } finally {
        committing = false;
      }
    }

    private void start() {
      synchronized (ChangeLoop.this) {
        followsRefusal = !awaitingUndo.isEmpty();
        publishWhatIsValid();
        stored = offered;
        rejected = new ArrayList<>(standing);
        deferred = restarts;
        round = new Round(unitsOf(standing));
        if (needsCommit) {
          commit = Optional.of(adapter.takeCommit(committed, published));
          committed = published;
          needsCommit = false;
          committing = true;
          if (latest.get() != offered) {
            arrived();
          }
        }
      }
    }

    boolean mustBeUndone() {
      synchronized (ChangeLoop.this) {
        if (followsRefusal) {
          // This update is a retry after a bean or setter rejected the previous one. A new
          // rejection names only the properties that differ between the two updates. Extend it to
          // all properties that the bean reads and that differ from their values before the change.
          holdChangedInputs(committed, round);
          if (!round.isFinal() && round.rejections.stream().anyMatch(this::refusesBaseline)) {
            returnToOrigin(committed, round);
          }
        }
        boolean needsRestart = takeLateRestarts();
        if (round.isFinal() && !returnToOrigin(committed, round)) {
          return needsRestart;
        }
        awaitingUndo = List.copyOf(round.rejections);
        Set<String> refused = unitsOf(round.rejections);
        // Remember the rejections, so that their properties keep the previous values. Leave out a
        // rejection if another thread has meanwhile changed a property that its bean reads, because
        // that bean is validated again.
        round.rejections.stream()
            .filter(
                one ->
                    published == committed
                        || one.inputs().changedBetween(committed, published).isEmpty())
            .forEach(standing::add);
        fallback = fallback.keeping(refused, baseline);
        if (latest.get() != stored) {
          baseline = committed.keeping(refused, baseline).keeping(lateRestarts.keySet(), baseline);
        }
        // Reset the last seen store values to those that this update began with. The next
        // validation then treats any values that arrived during the update as new. They may already
        // correct the rejected ones.
        offered = stored;
        needsValidation = true;
        return true;
      }
    }

    /** Returns whether the commit has changed a property that turns out to need a restart. */
    private boolean takeLateRestarts() {
      if (round.restarts.isEmpty()) {
        return false;
      }
      round
          .restarts
          .keySet()
          .retainAll(baseline.changedIn(committed).stream().map(Rejection::unit).toList());
      lateRestarts.putAll(round.restarts);
      needsValidation |= !round.restarts.isEmpty();
      return !round.restarts.isEmpty();
    }

    private boolean refusesBaseline(Rejection rejection) {
      return committed.changedIn(baseline).stream().noneMatch(rejection::holds);
    }

    Result conclude(Snapshots before) {
      synchronized (ChangeLoop.this) {
        Outcome others = adapter.conclude(before, committed, round);
        rejected.addAll(round.rejections);
        if (standing.addAll(round.rejections)) {
          offered = stored;
        }
        Set<String> written = concluded.changedIn(stored);
        concluded = stored;
        return new Result(
            stored,
            committed,
            findings.conclude(rejected, deferred, others, stored.revision(), written));
      }
    }
  }
}
