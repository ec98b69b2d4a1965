package io.holdfast.config.core.apply;

import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.core.apply.FakeTarget.Kind;
import io.holdfast.config.core.status.Outcome;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Asks the targets that a change concerns, as the real adapters do, and checks that the loop keeps
 * the contract of {@link Adapter}.
 */
final class FakeAdapter implements Adapter {
  /** Where the application's code runs, and so time passes. */
  enum Step {
    PREPARE,
    SET,
    RECREATE,
    CONCLUDE
  }

  final List<String> trace = new ArrayList<>();
  final Set<FakeTarget> asked = new HashSet<>();
  Consumer<Step> during = step -> {};
  BiConsumer<Snapshots, Round> beforePublication = (candidate, round) -> {};
  Outcome otherProblems = Outcome.APPLIED;

  /** The properties that startup code has read. */
  final Set<String> readOnce = new HashSet<>();

  /** Those for which only a commit shows that. */
  final Set<String> readOnceUnnoticed = new HashSet<>();

  /** What lookups see. */
  Snapshots visible;

  /** Where the last concluded change began. */
  Snapshots concludedFrom;

  private final List<FakeTarget> targets;
  private final boolean preparesDuringCommit;
  private Set<String> uncommitted = new TreeSet<>();
  private Snapshots taken;
  private Round lastRound;
  private boolean inContext;
  private boolean exclusive;

  FakeAdapter(List<FakeTarget> targets, Snapshots first, boolean preparesDuringCommit) {
    this.targets = targets;
    this.preparesDuringCommit = preparesDuringCommit;
    visible = first;
    taken = first;
    concludedFrom = first;
  }

  @Override
  public Runnable prepare(Snapshots published, Snapshots candidate, Round round) {
    assertTrue(inContext, "validates outside the application's context");
    assertSame(visible, published, "validates against values that lookups do not see");
    lastRound = round;
    Set<String> changed = published.changedIn(candidate);
    for (FakeTarget target : concerned(changed, Set.of(Kind.CONVERTER))) {
      ask(target, candidate, changed, round);
    }
    changed.stream()
        .filter(readOnce::contains)
        .forEach(name -> round.requireRestart(name, Set.of("startup code")));
    during.accept(Step.PREPARE);
    return () -> {
      trace.add("publish " + FakeTarget.readAll(candidate));
      assertSame(lastRound, round, "publishes an earlier candidate");
      beforePublication.accept(candidate, round);
      visible = candidate;
      uncommitted.addAll(changed);
    };
  }

  @Override
  public Commit takeCommit(Snapshots committed, Snapshots published) {
    assertSame(taken, committed, "the commit does not continue the previous one");
    assertSame(visible, published, "commits values that are not published");
    taken = published;
    Set<String> changed = uncommitted;
    uncommitted = new TreeSet<>();
    return new Commit() {
      @Override
      public void set(Round round) {
        assertTrue(inContext && exclusive, "sets targets while others may");
        concerned(changed, Set.of(Kind.CONVERTER)).forEach(one -> one.values = one.read(published));
        during.accept(Step.SET);
        update(Set.of(Kind.SETTER, Kind.PASSWORD), published, changed, round);
      }

      @Override
      public void recreate(Round round) {
        assertTrue(inContext && !exclusive, "creates beans while nobody else may set targets");
        update(Set.of(Kind.REFRESHED_BEAN), published, changed, round);
        for (String name : changed) {
          if (readOnceUnnoticed.remove(name)) {
            readOnce.add(name);
            round.requireRestart(name, Set.of("startup code"));
          }
        }
        during.accept(Step.RECREATE);
      }
    };
  }

  @Override
  public Outcome conclude(Snapshots before, Snapshots after, Round round) {
    assertSame(taken, after, "concludes with values that were not committed");
    concludedFrom = before;
    update(Set.of(Kind.LATE_BEAN), after, before.changedIn(after), round);
    during.accept(Step.CONCLUDE);
    return otherProblems;
  }

  private List<FakeTarget> concerned(Set<String> changed, Set<Kind> kinds) {
    return targets.stream()
        .filter(one -> kinds.contains(one.kind) && !one.among(changed).isEmpty())
        .toList();
  }

  private void update(Set<Kind> kinds, Snapshots values, Set<String> changed, Round round) {
    for (FakeTarget target : concerned(changed, kinds)) {
      if (target.values.equals(target.read(values)) || ask(target, values, changed, round)) {
        target.values = target.read(values);
      }
    }
  }

  private boolean ask(FakeTarget target, Snapshots values, Set<String> changed, Round round) {
    asked.add(target);
    boolean accepts = target.accepts(values);
    trace.add(target.name + (accepts ? " accepts " : " refuses ") + target.read(values));
    if (!accepts) {
      round.reject(target.rejection(changed));
    }
    return accepts;
  }

  @Override
  public void inContext(Runnable steps) {
    boolean outer = inContext;
    inContext = true;
    try {
      steps.run();
    } finally {
      inContext = outer;
    }
  }

  @Override
  public void exclusively(Runnable steps) {
    exclusive = true;
    try {
      steps.run();
    } finally {
      exclusive = false;
    }
  }

  @Override
  public boolean preparesDuringCommit() {
    return preparesDuringCommit;
  }
}
