package io.holdfast.server.rollout.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.formats.rollout.RestartConsent;
import io.holdfast.formats.rollout.RestartRequest;
import io.holdfast.server.rollout.machine.Restarts.Purpose;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Two rollouts in a row with automatic restarts, under leader changes, crashes, partitions,
 * scaling, pauses, aborts and restores. It runs the leader's machine and the instances' consent,
 * and checks each exit against what the processes really do.
 */
final class SimulatedRestarts {
  private static final long TICK_MILLIS = 1_000;
  private static final long LEASE_MILLIS = 15_000;
  private static final long TIMEOUT_MILLIS = 90_000;
  private static final long END_MILLIS = 7_200_000;
  private static final long NEVER = Long.MAX_VALUE / 2;

  /** What the new value does to an instance that starts with it. */
  private enum Harm {
    NONE,
    CRASHES,
    HANGS,
    FAILS_LATER
  }

  /** The replicated state. A copy is a backup. */
  private static final class Store {
    final Map<String, Instance> reports = new TreeMap<>();
    final Map<String, String> assigned = new TreeMap<>();
    final Map<String, RestartRequest> requests = new TreeMap<>();
    final Set<String> startedWith = new TreeSet<>();
    Run run = Run.of("0", List.of(), 0, Run.Options.NONE);
    Purpose purpose = Purpose.NONE;

    Store copy() {
      Store copy = new Store();
      copy.reports.putAll(reports);
      copy.assigned.putAll(assigned);
      copy.requests.putAll(requests);
      copy.startedWith.addAll(startedWith);
      copy.run = run;
      copy.purpose = purpose;
      return copy;
    }
  }

  /** One process. With the released library, it knows no requests. */
  private final class Pod {
    final String id = Integer.toHexString(++processes);
    final RestartConsent consent = new RestartConsent();
    final String profile;
    final boolean released;
    final long bornAt = now;
    final long startedAt = now + 2_000 + random.nextInt(20_000);
    Harm harmed = Harm.NONE;
    long drainingSince = NEVER;
    long diesAt = NEVER;
    long offlineUntil;
    long unreadyUntil;
    boolean returns = supervised;
    Optional<RestartRequest> seen = Optional.empty();

    Pod(String profile, boolean released) {
      this.profile = profile;
      this.released = released;
    }

    boolean isStarting() {
      return now < startedAt || harmed == Harm.HANGS || harmed == Harm.CRASHES;
    }

    boolean hasFailed() {
      return harmed == Harm.FAILS_LATER && now > startedAt + 60_000;
    }

    boolean isReady() {
      return !isStarting()
          && !hasFailed()
          && now >= unreadyUntil
          && drainingSince == NEVER
          && now < diesAt;
    }

    void drain() {
      drainingSince = now;
      diesAt = Math.min(diesAt, now + 1_000 + random.nextInt(20_000));
    }

    void reconnect() {
      consent.withdraw();
      seen = Optional.empty();
    }

    void tick() {
      if (isReady()) {
        lastReady.put(this, now);
      }
      if (now < offlineUntil || random.nextInt(4) == 0) {
        return;
      }
      Optional<RestartRequest> request = Optional.ofNullable(store.requests.get(id));
      if (!released && drainingSince == NEVER && !request.equals(seen)) {
        seen = request;
        request.ifPresent(this::respond);
      }
      store.reports.put(id, report());
      renewed.put(id, now);
    }

    void respond(RestartRequest request) {
      if (!request.isExit()) {
        consent.checked(request, isReady(), random.nextLong(), now);
      } else if (consent.accepts(request, isReady(), now)) {
        checkExit(this);
        drain();
        assertFalse(consent.accepts(request, false, now), "one request caused two exits");
      } else {
        events.add("declined");
      }
    }

    Instance report() {
      Map<String, Instance.Trial> trials =
          store.assigned.containsKey(id) && !isStarting()
              ? Map.of(
                  store.run.id(),
                  new Instance.Trial(
                      store.run.check(),
                      !hasFailed(),
                      "",
                      hasFailed() ? "down" : "",
                      false,
                      Optional.empty()))
              : Map.of();
      return new Instance(
          id,
          "shop",
          id,
          0,
          List.of(),
          List.of(profile),
          isStarting(),
          drainingSince != NEVER,
          trials,
          released ? Optional.empty() : Optional.of(consent.answer()));
    }
  }

  private record Later(long at, Runnable action) {}

  private final Random random;
  private final boolean calm;
  private final boolean supervised;
  private final Set<String> events = new TreeSet<>();
  private final List<Pod> pods = new ArrayList<>();
  private final List<Later> pending = new ArrayList<>();
  private final Map<String, Long> renewed = new HashMap<>();
  private final Map<Pod, Long> lastReady = new HashMap<>();

  /** Since when the leader has seen each fact. */
  private final Map<Object, Long> leaderSees = new HashMap<>();

  private Store store = new Store();
  private Store backup = new Store();
  private Harm harm = Harm.NONE;
  private Optional<Pod> lastExit = Optional.empty();

  /** Those that had a report when the leader last asked for an exit. */
  private Set<String> knownAtExit = Set.of();

  private Set<String> knownAtRequest = Set.of();
  private boolean restored;
  private int processes;
  private long now;
  private long version;
  private long checkedAt;
  private long leaderlessUntil;

  SimulatedRestarts(long seed) {
    random = new Random(seed * 0x9E3779B97F4A7C15L);
    calm = random.nextInt(4) == 0;
    supervised = calm || random.nextInt(8) > 0;
    for (String profile : List.of("prod", "dev").subList(0, 1 + random.nextInt(2))) {
      for (int count = (calm ? 2 : 1) + random.nextInt(3); count > 0; count--) {
        start(profile, !calm && random.nextInt(10) == 0);
      }
    }
    while (now < 30_000) {
      tick();
    }
  }

  /** Returns the kinds of events that occurred. */
  String runToEnd() {
    rollOut("a");
    rollOut("b");
    return events.toString();
  }

  private void rollOut(String id) {
    harm = random.nextBoolean() ? Harm.NONE : List.of(Harm.values()).get(1 + random.nextInt(3));
    Run.Exits exits = random.nextInt(5) == 0 ? Run.Exits.ANY : Run.Exits.EXCEPT_LAST_READY;
    String plan = List.of("1,100%@70s", "1,50%,100%@70s", "100%@70s").get(random.nextInt(3));
    store.run =
        Run.of(
                id,
                Stage.parse(plan, 5_000),
                30_000,
                new Run.Options(true, false, TIMEOUT_MILLIS, exits))
            .begun(Instance.countStaying(reports()));
    store.purpose = Purpose.STAGES;
    store.startedWith.clear();
    backup = store.copy();
    restored = false;
    leaderSees.clear();
    long begunAt = now;
    while (store.run.turn().phase() != Turn.Phase.ENDED) {
      assertTrue(now - begunAt < END_MILLIS, "it never ends");
      if (!calm) {
        disturbInstances();
        disturbStore();
      }
      lead();
      tick();
    }
    if (calm) {
      assertEquals(
          harm == Harm.NONE ? Purpose.NONE : Purpose.ROLLBACK, store.purpose, events::toString);
      assertTrue(
          pods.stream()
              .allMatch(
                  one ->
                      one.isReady() && store.startedWith.contains(one.id) == (harm == Harm.NONE)),
          () -> "an instance is not ready, or has the wrong value: " + events);
    }
  }

  private List<Instance> reports() {
    return List.copyOf(store.reports.values());
  }

  private void start(String profile, boolean released) {
    Pod pod = new Pod(profile, released);
    pods.add(pod);
    Optional<Run> joined =
        store.purpose == Purpose.STAGES ? store.run.joinedBy(pod.report()) : Optional.empty();
    if (joined.isPresent()) {
      store.run = joined.get();
      version++;
      store.assigned.put(pod.id, pod.id);
      store.startedWith.add(pod.id);
      store.reports.put(pod.id, pod.report());
      renewed.put(pod.id, now);
      pod.harmed = harm;
      pod.diesAt = harm == Harm.CRASHES ? pod.startedAt : NEVER;
    }
  }

  private void tick() {
    now += TICK_MILLIS;
    for (Pod pod : List.copyOf(pods)) {
      if (now < pod.diesAt) {
        pod.tick();
        continue;
      }
      pods.remove(pod);
      if (pod.returns) {
        pending.add(
            new Later(now + random.nextInt(20_000), () -> start(pod.profile, pod.released)));
      }
    }
    store.reports.keySet().removeIf(id -> now - renewed.get(id) > LEASE_MILLIS);
    List<Later> due = pending.stream().filter(one -> one.at() <= now).toList();
    pending.removeAll(due);
    due.forEach(one -> one.action().run());
  }

  private void disturbInstances() {
    if (pods.isEmpty()) {
      return;
    }
    Pod pod = pods.get(random.nextInt(pods.size()));
    int fault = random.nextInt(600);
    if (fault == 0) {
      pod.diesAt = now;
    } else if (fault == 1 && pod.drainingSince == NEVER) {
      pod.returns = false;
      pod.drain();
    } else if (fault == 2) {
      start(pod.profile, pod.released);
    } else if (fault == 3) {
      pod.offlineUntil = now + random.nextInt(60_000);
    } else if (fault < 6) {
      pod.unreadyUntil = now + random.nextInt(200_000);
    } else if (fault < 20) {
      pod.reconnect();
    }
  }

  private void disturbStore() {
    boolean active = store.purpose == Purpose.STAGES;
    int fault = random.nextInt(600);
    if (fault == 0 && active) {
      end(Purpose.ROLLBACK, "aborted");
    } else if (fault == 1 && active && harm == Harm.NONE) {
      end(Purpose.NONE, "promoted");
    } else if (fault == 2) {
      restore();
    } else if (fault < 6) {
      leaderlessUntil = now + random.nextInt(10_000);
      leaderSees.clear();
    } else if (fault < 36) {
      backup = store.copy();
    } else if (active && fault < (store.run.paused() ? 60 : 37)) {
      store.run = store.run.withPaused(!store.run.paused());
      restored = false;
      version++;
    }
  }

  private void restore() {
    store = backup.copy();
    store.run = store.run.withPaused(true).with(store.run.turn().withRestored(true));
    store.reports.keySet().forEach(id -> renewed.put(id, now));
    pods.forEach(Pod::reconnect);
    leaderSees.clear();
    restored = true;
    // The store has lost its latest turn. Whoever resumes the rollout accepts the instances it has.
    lastExit = Optional.empty();
    version++;
  }

  private long seenFor(Object fact) {
    return now - leaderSees.computeIfAbsent(fact, first -> now);
  }

  private void lead() {
    if (now < leaderlessUntil) {
      return;
    }
    if (store.run.absent(reports()) == 0) {
      leaderSees.remove("absent");
    }
    Step step =
        new Restarts(
                store.run,
                reports(),
                store.assigned,
                new Restarts.Inputs(
                    "more",
                    store.purpose,
                    List.copyOf(store.requests.values()),
                    store.startedWith,
                    Set.of()),
                new Progression.Elapsed(seenFor(version), this::seenFor, seenFor("absent")))
            .next(seenFor(store.purpose + " " + store.run.turn().number()));
    if (step instanceof Step.Wait) {
      return;
    }
    long decidedOn = version;
    Set<String> known = Set.copyOf(store.reports.keySet());
    long delay = !calm && random.nextInt(10) == 0 ? random.nextInt(8_000) : 0;
    pending.add(
        new Later(
            now + delay,
            () -> {
              if (version == decidedOn) {
                commit(step, known);
              }
            }));
  }

  private void commit(Step step, Set<String> known) {
    version++;
    if (step instanceof Step.Restart restart) {
      store.run = store.run.with(restart.turn());
      restart.deleted().forEach(one -> store.requests.remove(one.instance()));
      restart.written().forEach(one -> store.requests.put(one.instance(), one));
      if (restart.written().stream().anyMatch(RestartRequest::isExit)) {
        assertFalse(
            store.purpose == Purpose.NONE
                || (store.purpose == Purpose.STAGES && store.run.paused()),
            "a paused or completed rollout asked for an exit");
        knownAtRequest = known;
      } else if (!restart.written().isEmpty()) {
        checkedAt = now;
      }
    } else if (step instanceof Step.Proceed proceed) {
      store.run = proceed.run();
      proceed.released().forEach(one -> store.assigned.remove(one.id()));
    } else if (step instanceof Step.RollBack back) {
      end(Purpose.ROLLBACK, back.reason());
    } else if (step instanceof Step.EndRestarts end) {
      store.run = store.run.with(store.run.turn().ended());
      store.requests.clear();
      events.add(end.failure());
      // Whoever starts a rollout after a reported failure accepts the instances that are left.
      lastExit = lastExit.filter(one -> end.failure().isEmpty());
    } else {
      end(Purpose.NONE, "completed");
    }
  }

  private void end(Purpose next, String reason) {
    store.purpose = next;
    store.assigned.clear();
    events.add(reason);
    version++;
  }

  private void checkExit(Pod pod) {
    assertFalse(restored, "a restore caused an exit");
    boolean undoes = store.startedWith.contains(pod.id);
    assertTrue(!undoes || store.purpose == Purpose.ROLLBACK, "a stage restarted its own canary");
    if (undoes) {
      events.add(pod.isStarting() ? "exit while starting" : "exit for a rollback");
    }
    // No protocol can see a failure that follows the check.
    if (pod.isReady() && !wasReady(pod.profile, checkedAt, one -> !one.equals(pod))) {
      assertEquals(Run.Exits.ANY, store.run.options().exits(), "the last ready instance exited");
      events.add("exit of the last");
    }
    if (lastExit.isPresent()) {
      Pod last = lastExit.get();
      Predicate<Pod> isNew =
          one -> one.bornAt >= last.drainingSince || !knownAtExit.contains(one.id);
      boolean failedReplacement = undoes && !pod.isReady() && isNew.test(pod);
      assertTrue(
          failedReplacement || wasReady(last.profile, last.drainingSince, isNew),
          "an instance exited before the last one had a ready replacement");
      assertTrue(now >= last.diesAt || now < last.offlineUntil, "two instances drain at once");
    }
    lastExit = Optional.of(pod);
    knownAtExit = knownAtRequest;
  }

  private boolean wasReady(String profile, long since, Predicate<Pod> wanted) {
    return lastReady.entrySet().stream()
        .anyMatch(
            one ->
                one.getValue() >= since
                    && one.getKey().profile.equals(profile)
                    && wanted.test(one.getKey()));
  }
}
