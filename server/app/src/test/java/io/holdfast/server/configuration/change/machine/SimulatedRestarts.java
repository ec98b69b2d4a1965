package io.holdfast.server.configuration.change.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.formats.rollout.RestartConsent;
import io.holdfast.formats.rollout.RestartRequest;
import io.holdfast.server.configuration.change.machine.Restarts.Purpose;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Two rollouts with automatic restarts, and the reverts, deadlines and restarts without a change
 * that come between and during them. They meet leader changes, crashes, partitions, scaling,
 * pauses, aborts and restores. It runs the leader's machine and the instances' consent, and checks
 * each exit against what the processes really do.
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

  /** The record of a rollout, a revert or a restart, with its keys. */
  private static final class Job {
    final String kind;
    final Harm harm;
    final long sinceMillis;
    final Map<String, RestartRequest> requests = new TreeMap<>();
    final Set<String> outdated = new TreeSet<>();
    Run run;
    Purpose purpose;
    long version;
    boolean restored;

    Job(String kind, Harm harm, long sinceMillis, Run run, Purpose purpose) {
      this.kind = kind;
      this.harm = harm;
      this.sinceMillis = sinceMillis;
      this.run = run;
      this.purpose = purpose;
    }

    Job copy() {
      Job copy = new Job(kind, harm, sinceMillis, run, purpose);
      copy.requests.putAll(requests);
      copy.outdated.addAll(outdated);
      return copy;
    }

    boolean isActive() {
      return purpose == Purpose.STAGES;
    }

    RestartQueue.Entry entry() {
      return new RestartQueue.Entry(kind, run, sinceMillis, isActive() && run.paused());
    }
  }

  /** The replicated state. A copy is a backup. */
  private static final class Store {
    final Map<String, Instance> reports = new TreeMap<>();
    final Map<String, String> assigned = new TreeMap<>();

    /** Those whose restarts have not ended. */
    final List<Job> jobs = new ArrayList<>();

    /** That of the stored value. */
    Harm harm = Harm.NONE;

    Store copy() {
      Store copy = new Store();
      copy.reports.putAll(reports);
      copy.assigned.putAll(assigned);
      jobs.forEach(one -> copy.jobs.add(one.copy()));
      copy.harm = harm;
      return copy;
    }

    Optional<Job> active() {
      return jobs.stream().filter(Job::isActive).findFirst();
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
    final Set<RestartRequest> seen = new HashSet<>();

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
      seen.clear();
    }

    void tick() {
      if (isReady()) {
        lastReady.put(this, now);
      }
      if (now < offlineUntil || random.nextInt(4) == 0) {
        return;
      }
      for (Job job : store.jobs) {
        RestartRequest request = job.requests.get(id);
        if (request != null && !released && drainingSince == NEVER && seen.add(request)) {
          respond(job, request);
        }
      }
      store.reports.put(id, report());
      renewed.put(id, now);
    }

    void respond(Job job, RestartRequest request) {
      if (!request.isExit()) {
        consent.checked(request, isReady(), random.nextLong(), now);
      } else if (consent.accepts(request, isReady(), now)) {
        checkExit(job, this);
        drain();
        assertFalse(consent.accepts(request, false, now), "one request caused two exits");
      } else {
        events.add("declined");
      }
    }

    Instance report() {
      Map<String, Instance.Trial> trials = new HashMap<>();
      if (store.assigned.containsKey(id) && !isStarting()) {
        Run run = store.active().orElseThrow().run;
        String failure = hasFailed() ? "down" : "";
        trials.put(
            run.id(),
            new Instance.Trial(run.check(), !hasFailed(), "", failure, false, Optional.empty()));
      }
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
  private Optional<Pod> lastExit = Optional.empty();

  /** Those that had a report when the leader last asked for an exit. */
  private Set<String> knownAtExit = Set.of();

  private Set<String> knownAtRequest = Set.of();
  private int requestsLeft = 3;
  private int undosDue;
  private int processes;
  private long now;
  private long versions;
  private long dequeues;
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
    rollOut();
    boolean atOnce = random.nextBoolean();
    runUntil(() -> atOnce ? store.active().isEmpty() : store.jobs.isEmpty());
    rollOut();
    runUntil(() -> store.jobs.isEmpty() && undosDue == 0);
    return events.toString();
  }

  private void runUntil(BooleanSupplier done) {
    long begunAt = now;
    while (!done.getAsBoolean()) {
      assertTrue(now - begunAt < END_MILLIS, "it never ends");
      if (requestsLeft > 0 && random.nextInt(500) == 0) {
        requestsLeft--;
        restartWithoutChange();
      }
      if (!calm) {
        disturbInstances();
        disturbStore();
      }
      List.copyOf(store.jobs).forEach(this::lead);
      tick();
    }
  }

  private Harm anyHarm() {
    return random.nextBoolean() ? Harm.NONE : List.of(Harm.values()).get(1 + random.nextInt(3));
  }

  /** The members' clocks differ by up to two minutes. */
  private Job add(String kind, Harm harm, List<Stage> stages, Purpose purpose) {
    Run.Exits exits = random.nextInt(5) == 0 ? Run.Exits.ANY : Run.Exits.EXCEPT_LAST_READY;
    Run.Options options = new Run.Options(true, false, TIMEOUT_MILLIS, exits);
    Run run = Run.of(Long.toHexString(++versions), stages, 30_000, options);
    boolean queued = stages.isEmpty() || !store.jobs.isEmpty();
    Job job =
        new Job(
            kind,
            harm,
            now + random.nextInt(120_000),
            queued ? run.with(run.turn().queued()) : run,
            purpose);
    if (!store.jobs.isEmpty()) {
      events.add(kind + " waited");
    }
    store.jobs.add(job);
    return job;
  }

  private void rollOut() {
    String plan = List.of("1,100%@70s", "1,50%,100%@70s", "100%@70s").get(random.nextInt(3));
    Job job = add("a rollout", anyHarm(), Stage.parse(plan, 5_000), Purpose.STAGES);
    job.run = job.run.begun(Instance.countStaying(reports()));
    dequeues++;
    backup = store.copy();
  }

  /** A user reverts at once, whereas a deadline comes at any time, also during the next rollout. */
  private void undoLater() {
    boolean deadline = random.nextBoolean();
    undosDue++;
    pending.add(
        new Later(
            now + (deadline ? random.nextInt(400_000) : 0),
            () -> {
              undosDue--;
              store.harm = Harm.NONE;
              restartSome(deadline ? "a deadline" : "a revert", any -> true);
            }));
  }

  /** Follows a put, which no canary has tried. */
  private void restartWithoutChange() {
    store.harm = calm ? Harm.NONE : anyHarm();
    restartSome("a restart", any -> random.nextInt(4) > 0);
  }

  private void restartSome(String kind, Predicate<Instance> wanted) {
    Job job = add(kind, Harm.NONE, List.of(), Purpose.STORED_VALUES);
    reports().stream()
        .filter(one -> !one.stopping() && wanted.test(one))
        .forEach(one -> job.outdated.add(one.id()));
  }

  private List<Instance> reports() {
    return List.copyOf(store.reports.values());
  }

  private void start(String profile, boolean released) {
    Pod pod = new Pod(profile, released);
    pods.add(pod);
    pod.harmed = store.harm;
    Optional<Run> joined = store.active().flatMap(job -> job.run.joinedBy(pod.report()));
    if (joined.isPresent()) {
      Job job = store.active().orElseThrow();
      job.run = joined.get();
      job.version = ++versions;
      store.assigned.put(pod.id, pod.id);
      job.outdated.add(pod.id);
      pod.harmed = job.harm;
      store.reports.put(pod.id, pod.report());
      renewed.put(pod.id, now);
    }
    pod.diesAt = pod.harmed == Harm.CRASHES ? pod.startedAt : NEVER;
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
    int fault = random.nextInt(600);
    if (fault == 2) {
      restore();
    } else if (fault > 2 && fault < 6) {
      leaderlessUntil = now + random.nextInt(10_000);
      leaderSees.clear();
    } else if (fault >= 6 && fault < 36) {
      backup = store.copy();
    } else {
      List.copyOf(store.jobs).forEach(job -> intervene(job, fault));
    }
  }

  private void intervene(Job job, int fault) {
    if (!job.isActive()) {
      if (fault == 0 && job.run.restartsAfterWrite()) {
        job.purpose = Purpose.NONE;
        job.version = ++versions;
      }
    } else if (fault == 0) {
      end(job, Purpose.STORED_VALUES, "aborted");
    } else if (fault == 1 && job.harm == Harm.NONE) {
      end(job, Purpose.NONE, "promoted");
    } else if (fault < (job.run.paused() ? 60 : 37)) {
      job.run = job.run.withPaused(!job.run.paused());
      job.restored = false;
      job.version = ++versions;
    }
  }

  private void restore() {
    store = backup.copy();
    for (Job job : store.jobs) {
      job.run = job.run.withPaused(true).with(job.run.turn().withRestored(true));
      job.restored = true;
      job.version = ++versions;
    }
    store.reports.keySet().forEach(id -> renewed.put(id, now));
    pods.forEach(Pod::reconnect);
    leaderSees.clear();
    // The store has lost its latest turn. Whoever resumes the rollout accepts the instances it has.
    lastExit = Optional.empty();
  }

  private long seenFor(Object... fact) {
    return now - leaderSees.computeIfAbsent(List.of(fact), first -> now);
  }

  private void lead(Job job) {
    if (now < leaderlessUntil) {
      return;
    }
    String id = job.run.id();
    if (job.run.absent(reports()) == 0) {
      leaderSees.remove(List.of(id, "absent"));
    }
    List<RestartQueue.Entry> others =
        store.jobs.stream().filter(one -> !one.equals(job)).map(Job::entry).toList();
    Step step =
        new Restarts(
                job.run,
                reports(),
                store.assigned,
                new Restarts.Inputs(
                    "more",
                    job.purpose,
                    List.copyOf(job.requests.values()),
                    job.outdated,
                    Set.of(),
                    RestartQueue.ahead(job.entry(), others).map(RestartQueue.Entry::name)),
                new Progression.Elapsed(
                    seenFor(id, job.version), this::seenFor, seenFor(id, "absent")))
            .next(seenFor(id, job.purpose, job.run.turn().number()));
    if (step instanceof Step.Wait) {
      return;
    }
    long decidedOn = job.version;
    long dequeuesSeen = dequeues;
    Set<String> known = Set.copyOf(store.reports.keySet());
    long delay = !calm && random.nextInt(10) == 0 ? random.nextInt(8_000) : 0;
    pending.add(
        new Later(
            now + delay,
            () -> {
              boolean overtaken = step instanceof Step.Dequeue && dequeues != dequeuesSeen;
              if (store.jobs.contains(job) && job.version == decidedOn && !overtaken) {
                commit(job, step, known);
              }
            }));
  }

  private void commit(Job job, Step step, Set<String> known) {
    job.version = ++versions;
    if (step instanceof Step.Restart restart) {
      job.run = job.run.with(restart.turn());
      restart.deleted().forEach(one -> job.requests.remove(one.instance()));
      restart.written().forEach(one -> job.requests.put(one.instance(), one));
      if (restart.written().stream().anyMatch(RestartRequest::isExit)) {
        assertFalse(
            job.purpose == Purpose.NONE || (job.isActive() && job.run.paused()),
            "a paused, stopped or completed rollout asked for an exit");
        knownAtRequest = known;
      } else if (!restart.written().isEmpty()) {
        checkedAt = now;
      }
    } else if (step instanceof Step.Dequeue dequeue) {
      job.run = dequeue.run();
      dequeues++;
    } else if (step instanceof Step.Proceed proceed) {
      job.run = proceed.run();
      proceed.released().forEach(one -> store.assigned.remove(one.id()));
    } else if (step instanceof Step.RollBack back) {
      end(job, Purpose.STORED_VALUES, back.reason());
    } else if (step instanceof Step.EndRestarts end) {
      store.jobs.remove(job);
      events.add(end.failure().isEmpty() ? "" : job.kind + ": " + end.failure());
      // Whoever goes on after a reported failure accepts the instances that are left.
      lastExit = lastExit.filter(one -> end.failure().isEmpty());
      if (calm) {
        checkOutcome(job);
      }
    } else {
      end(job, Purpose.NONE, "completed");
    }
  }

  private void end(Job job, Purpose next, String reason) {
    job.purpose = next;
    job.version = ++versions;
    store.assigned.clear();
    events.add(reason);
    if (next == Purpose.NONE && random.nextInt(3) > 0) {
      undoLater();
    }
  }

  /**
   * Without faults, exactly the harmless changes reach all instances, and all others are undone.
   */
  private void checkOutcome(Job job) {
    boolean stays = job.harm == Harm.NONE && !job.run.restartsAfterWrite();
    assertEquals(stays ? Purpose.NONE : Purpose.STORED_VALUES, job.purpose, events::toString);
    // One that is still queued has ended because another one is restarting its last instance.
    assertTrue(
        pods.stream()
            .filter(one -> !job.run.isQueued() || one.isReady())
            .allMatch(one -> one.isReady() && job.outdated.contains(one.id) == stays),
        () -> "an instance is not ready, or has the wrong value: " + events);
  }

  private void checkExit(Job job, Pod pod) {
    assertFalse(job.restored, "a restore caused an exit");
    boolean undoes = job.outdated.contains(pod.id);
    if (job.run.restartsAfterWrite()) {
      assertTrue(undoes, "an instance with the stored values exited");
      events.add("exit for " + job.kind);
    } else if (undoes) {
      assertEquals(Purpose.STORED_VALUES, job.purpose, "a stage restarted its own canary");
      events.add(pod.isStarting() ? "exit while starting" : "exit for a rollback");
    }
    // No protocol can see a failure that follows the check.
    if (pod.isReady() && !wasReady(pod.profile, checkedAt, one -> !one.equals(pod))) {
      assertEquals(Run.Exits.ANY, job.run.options().exits(), "the last ready instance exited");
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
