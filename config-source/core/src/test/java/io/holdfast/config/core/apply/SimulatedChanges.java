package io.holdfast.config.core.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.core.apply.FakeAdapter.Step;
import io.holdfast.config.core.apply.FakeTarget.Kind;
import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.core.settings.ListedProperties;
import io.holdfast.config.core.status.Outcome;
import io.holdfast.formats.rollout.Evidence;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * One application with random targets, whose store changes at random, also in the middle of the
 * loop's steps. The second thread's work is done inside a commit, so that a seed repeats exactly.
 */
final class SimulatedChanges {
  /** The properties, grouped as they are held back together. */
  private static final List<List<String>> UNITS =
      List.of(
          List.of("a"),
          List.of("b"),
          List.of("c"),
          List.of("d", "%dev.d"),
          List.of("list[0]", "list[1]"),
          List.of("port"));

  private static final List<String> NAMES = UNITS.stream().flatMap(List::stream).toList();
  private static final Outcome OTHER_PROBLEM =
      new Outcome(Map.of("listener", "has failed"), Set.of(), false, false);

  private final long seed;
  private final Random random;
  private final List<FakeTarget> targets = new ArrayList<>();
  private final Findings findings = new Findings();
  private final FakeAdapter adapter;
  private final ChangeLoop loop;

  private Snapshots store = FakeTarget.snapshots(ConfigSnapshot.EMPTY);
  private final List<Snapshots> revisions = new ArrayList<>(List.of(store));
  private final List<Snapshots> publications = new ArrayList<>(List.of(store));
  private ChangeLoop.Result last = new ChangeLoop.Result(store, store, Outcome.APPLIED);

  /** The properties that were written since the last run of the loop without an interruption. */
  private final Set<String> written = new HashSet<>();

  private boolean publicationRequested;
  private int interruptionsLeft;
  private boolean interrupted;
  private int steps;

  SimulatedChanges(long seed) {
    this.seed = seed;
    random = new Random(new SplittableRandom(seed).nextLong());
    boolean secondThread = random.nextBoolean();
    for (int count = 1 + random.nextInt(5); count > 0; count--) {
      targets.add(randomTarget("target" + count, secondThread));
    }
    adapter = new FakeAdapter(targets, store, secondThread);
    adapter.during = this::during;
    adapter.beforePublication = this::checkPublication;
    loop = new ChangeLoop(adapter, findings, store, () -> store, () -> publicationRequested = true);
  }

  /** Only Spring, which has no second thread, has passwords and late beans. */
  private FakeTarget randomTarget(String name, boolean secondThread) {
    List<Kind> kinds =
        secondThread
            ? List.of(Kind.CONVERTER, Kind.SETTER, Kind.REFRESHED_BEAN)
            : List.of(Kind.values());
    Set<String> inputs = new TreeSet<>();
    for (int count = 1 + random.nextInt(3); count > 0; count--) {
      inputs.add(pick(NAMES));
    }
    long salt = random.nextLong();
    return new FakeTarget(
        name,
        pick(kinds),
        inputs,
        values -> new SplittableRandom(salt + values.toString().hashCode()).nextInt(4) > 0);
  }

  private <T> T pick(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  void run(int changes) {
    try {
      for (int change = 0; change < changes; change++) {
        for (int writes = random.nextInt(3); writes > 0; writes--) {
          write();
        }
        assertFalse(publicationRequested, "wakes the second thread without a commit");
        activatePasswords();
        adapter.otherProblems = random.nextInt(10) == 0 ? OTHER_PROBLEM : Outcome.APPLIED;
        interruptionsLeft = random.nextInt(3) * random.nextInt(3);
        do {
          apply();
        } while (interrupted);
        written.clear();
      }
    } catch (AssertionError failure) {
      List<String> trace = adapter.trace;
      String end = String.join("\n", trace.subList(Math.max(0, trace.size() - 40), trace.size()));
      throw new AssertionError(
          "seed " + seed + ": " + failure.getMessage() + "\n" + targets + "\n" + end, failure);
    }
  }

  private void write() {
    Map<String, String> texts = new TreeMap<>();
    if (random.nextInt(8) == 0) {
      Map<String, String> earlier = FakeTarget.read(pick(publications), NAMES);
      NAMES.forEach(name -> texts.put(name, earlier.getOrDefault(name, "")));
    } else {
      for (int count = 1 + random.nextInt(3); count > 0; count--) {
        texts.put(pick(NAMES), pick(List.of("", "1", "2", "3")));
      }
    }
    Snapshots next = FakeTarget.changed(store, texts);
    written.addAll(store.changedIn(next));
    store = next;
    revisions.add(store);
    adapter.trace.add("STORE " + FakeTarget.read(store, NAMES));
    loop.arrived();
  }

  private void activatePasswords() {
    for (FakeTarget target : targets) {
      if (target.kind == Kind.PASSWORD && random.nextInt(4) == 0) {
        target.isValid = target.isValid.or(target.read(store)::equals);
      }
    }
  }

  /** Time passes in the application's code: a write may arrive, and the second thread may run. */
  private void during(Step step) {
    assertTrue(++steps < 500, "the loop does not end");
    if (interruptionsLeft > 0 && random.nextInt(3) == 0) {
      interruptionsLeft--;
      interrupted = true;
      write();
    }
    if (step == Step.CONCLUDE) {
      findings.readOnce("port", this, "server", this::needsRestart);
    } else if (step != Step.PREPARE) {
      assertFalse(Thread.holdsLock(loop), "a slow commit blocks the second thread");
      if (!adapter.preparesDuringCommit()) {
        assertFalse(publicationRequested, "wakes a second thread that the adapter cannot have");
      } else if (random.nextBoolean()) {
        runSecondThread();
        assertEquals(store.revision(), adapter.visible.revision(), "a slow commit delays lookups");
      }
    }
  }

  private boolean needsRestart() {
    return FakeTarget.readAll(adapter.visible).containsKey("port");
  }

  private void runSecondThread() {
    while (publicationRequested) {
      publicationRequested = false;
      adapter.trace.add("second thread");
      loop.publishDuringCommit();
    }
  }

  private void apply() {
    adapter.trace.add("apply");
    adapter.asked.clear();
    interrupted = false;
    steps = 0;
    long revision = store.revision();
    List<ChangeLoop.Result> results = new ArrayList<>();
    loop.apply(results::add);
    assertEquals(1, results.size(), "the number of reports");
    ChangeLoop.Result result = results.get(0);
    adapter.trace.add("report " + result.outcome().rejected().keySet());
    assertSame(last.accepted(), adapter.concludedFrom, "a change is not concluded");
    assertTrue(result.offered().revision() >= revision, "reports an outdated revision");

    int published = publications.size();
    runSecondThread();
    assertEquals(published, publications.size(), "the second thread publishes without a commit");

    checkTargets(result);
    checkFindings(result);
    if (!interrupted) {
      checkSettled(result);
    }
    last = result;
  }

  /** Lookups see one revision, in which each unit that is held back has a value seen before. */
  private void checkPublication(Snapshots candidate, Round round) {
    assertTrue(candidate.revision() >= adapter.visible.revision(), "the revision goes back");
    Snapshots offered = revisions.get((int) candidate.revision());
    for (List<String> unit : UNITS) {
      Map<String, String> values = FakeTarget.read(candidate, unit);
      if (unit.stream().anyMatch(round::holdsBack)) {
        assertTrue(
            publications.stream().anyMatch(one -> FakeTarget.read(one, unit).equals(values)),
            () -> "publishes a part of " + unit);
      } else {
        assertEquals(FakeTarget.read(offered, unit), values, "publishes a part of a revision");
      }
    }
    for (FakeTarget target : targets) {
      assertTrue(
          target.kind != Kind.CONVERTER || target.accepts(candidate),
          () -> "publishes values that " + target.name + " cannot convert");
    }
    publications.add(candidate);
  }

  /** A target has the accepted values, or is reported. A late bean's refusal undoes nothing. */
  private void checkTargets(ChangeLoop.Result result) {
    for (FakeTarget target : targets) {
      boolean due = target.kind != Kind.LATE_BEAN || adapter.asked.contains(target);
      if (due && !result.outcome().rejected().containsKey(target.name)) {
        assertEquals(
            target.read(result.accepted()), target.values, target.name + " is silently outdated");
      }
    }
  }

  private void checkFindings(ChangeLoop.Result result) {
    Outcome outcome = result.outcome();
    List<String> rejecting = findings.rejecting(any -> true);
    Map<String, String> reasons = new TreeMap<>(adapter.otherProblems.rejected());
    Map<String, String> published = new TreeMap<>(reasons);
    rejecting.forEach(name -> reasons.put(name, "logged " + name));
    rejecting.forEach(name -> published.put(name, "published " + name));
    Set<String> restart = needsRestart() ? Set.of("port") : Set.of();
    assertEquals(
        new Outcome(reasons, published, restart, reasons.isEmpty(), reasons.isEmpty()), outcome);

    Set<String> heldBack = result.offered().changedIn(result.accepted());
    for (String name : NAMES) {
      Facts facts = new Facts(name, true);
      findings.addTo(facts, name);
      Optional<Evidence.State> state =
          Optional.of(facts.decide(ListedProperties.NONE).state())
              .filter(one -> one != Evidence.State.UNREAD);
      if (heldBack.contains(name)) {
        assertEquals(Optional.of(Evidence.State.REJECTED), state, name + " is silently held back");
      } else if (rejecting.isEmpty()) {
        assertEquals(
            restart.contains(name) ? Optional.of(Evidence.State.STARTUP) : Optional.empty(), state);
      }
    }
  }

  /**
   * The model. Properties that are linked by no target do not affect each other, so each group of
   * linked ones is checked by itself.
   */
  private void checkSettled(ChangeLoop.Result result) {
    Map<String, String> visible = FakeTarget.read(adapter.visible, NAMES);
    assertEquals(visible, FakeTarget.read(result.accepted(), NAMES), "a commit is missing");
    for (List<String> unit : UNITS) {
      Set<String> group = linkedTo(unit);
      List<FakeTarget> readers = targets.stream().filter(t -> !t.among(group).isEmpty()).toList();
      List<FakeTarget> rejecting =
          readers.stream().filter(t -> result.outcome().rejected().containsKey(t.name)).toList();
      if (readers.stream().allMatch(one -> one.accepts(store))) {
        assertEquals(
            FakeTarget.read(store, group),
            FakeTarget.read(adapter.visible, group),
            "holds back values that every target accepts");
        assertEquals(List.of(), rejecting, "reports targets that accept the values");
      }
      if (Collections.disjoint(written, group)
          && readers.stream().noneMatch(FakeTarget::mayAcceptNow)) {
        for (FakeTarget target : readers) {
          assertFalse(adapter.asked.contains(target), target.name + " is asked without a change");
          assertEquals(
              last.outcome().rejected().get(target.name),
              result.outcome().rejected().get(target.name),
              "a rejection does not stand");
        }
      }
      if (readers.size() == 1 && readers.get(0).kind != Kind.LATE_BEAN) {
        FakeTarget only = readers.get(0);
        assertEquals(only.values, only.read(adapter.visible), "lookups keep refused values");
      }
    }
  }

  private Set<String> linkedTo(List<String> unit) {
    Set<String> group = new TreeSet<>(unit);
    for (int size = 0; size < group.size(); ) {
      size = group.size();
      for (FakeTarget target : targets) {
        if (!target.among(group).isEmpty()) {
          UNITS.stream()
              .filter(other -> !Collections.disjoint(other, target.inputs))
              .forEach(group::addAll);
        }
      }
    }
    return group;
  }
}
