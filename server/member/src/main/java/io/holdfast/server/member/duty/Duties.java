package io.holdfast.server.member.duty;

import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.member.opening.Resources;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.Replica;
import io.holdfast.server.member.usecase.UseCases;
import io.holdfast.server.service.DutyCounters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * The last stage of a member: what it does by itself. A new duty is a class of its own and a line
 * in the constructor.
 */
public final class Duties implements AutoCloseable {
  private final Replica replica;
  private final DataComparison comparison;
  private final Scrubber scrubber;
  private final SecureBootstrap bootstrap;
  private final RevisionAgreement revision;
  private final Optional<IdleMemoryRelease> memoryRelease;
  private final List<Turns> duties = new ArrayList<>();
  private Optional<ScheduledFuture<?>> ticks = Optional.empty();

  /**
   * @param resources where what is open is noted
   */
  public Duties(Replica replica, UseCases useCases, Resources resources) {
    this.replica = replica;
    MemberContext member = replica.context();
    comparison = new DataComparison(replica);
    scrubber = new Scrubber(replica, worker(member, "-scrub", resources));
    add(Duty.atEveryTick("request expiry", replica.commands()::expire));
    add(Duty.atEveryTick("memory", replica.heap()::tick));
    add(Duty.atEveryTick("write window", replica.window()::expire));
    add(new DamageRepair(replica));
    add(comparison);
    add(Duty.atEveryTick("space", replica.commands()::checkSpace));
    add(Duty.atEveryTick("watch progress", replica.watches()::tick));
    useCases.extensions().all(Duty.class).forEach(this::add);
    add(new AutoPromotion(member, useCases.memberships()));
    Duration patience = member.config().replaceDeadMembersAfter();
    if (!patience.isZero()) {
      add(new DeadMemberReplacement(member, useCases.memberships(), patience));
    }
    member
        .config()
        .statefulSet()
        .map(
            pods ->
                new ScaleDown(
                    member, useCases.memberships(), pods, worker(member, "-scale", resources)))
        .ifPresent(this::add);
    bootstrap = new SecureBootstrap(replica, useCases);
    if (!bootstrap.done().isDone()) {
      add(bootstrap);
    }
    revision = new RevisionAgreement(replica);
    if (!revision.done().isDone()) {
      add(revision);
    }
    add(new MissingLeader(replica));
    add(new LevelRecording(replica.commands()));
    add(new OrphanedAlarms(member.applier(), replica.commands()));
    add(StorageWarning.of(replica));
    if (member.config().integrity().scrubBytesPerSecond() > 0) {
      add(scrubber);
    }
    AutoCompactor.of(member, replica.commands()).ifPresent(this::add);
    memoryRelease = member.environment().heap().map(heap -> IdleMemoryRelease.of(member, heap));
    memoryRelease.ifPresent(this::add);
  }

  /** Of its own, so that what takes long keeps no reader waiting. */
  private static ExecutorService worker(MemberContext member, String name, Resources resources) {
    MemberConfig config = member.config();
    return resources.ended(member.environment().workers(config.name() + name, 1, 1));
  }

  private void add(Duty duty) {
    duties.add(new Turns(duty, replica.context()));
  }

  public void start() {
    long tick = Duty.TICK.toMillis();
    ticks =
        Optional.of(
            replica.timer().scheduleWithFixedDelay(this::tick, tick, tick, TimeUnit.MILLISECONDS));
  }

  private void tick() {
    try {
      long now = replica.context().nanoTime();
      duties.forEach(duty -> duty.runIfDue(now));
    } catch (RuntimeException | Error e) {
      replica.context().node().fail(e);
    }
  }

  /** Frees the memory that only the startup needed, with a full GC. */
  public void releaseStartupMemory() {
    memoryRelease.ifPresent(IdleMemoryRelease::afterStartup);
  }

  public DataComparison comparison() {
    return comparison;
  }

  public SecureBootstrap bootstrap() {
    return bootstrap;
  }

  public RevisionAgreement revision() {
    return revision;
  }

  public Scrubber scrubber() {
    return scrubber;
  }

  /** What each duty has taken so far. */
  public List<DutyCounters> counters() {
    return duties.stream().map(Turns::counters).toList();
  }

  /** No turn begins any more. */
  @Override
  public void close() {
    ticks.ifPresent(ticking -> ticking.cancel(false));
  }

  /** When a duty's turns come, and what they take. */
  private static final class Turns {
    private final Duty duty;
    private final MemberContext member;
    private final long periodNanos;
    private long nextNanos;
    private final LongAdder turns = new LongAdder();
    private final LongAdder nanos = new LongAdder();

    Turns(Duty duty, MemberContext member) {
      this.duty = duty;
      this.member = member;
      this.periodNanos = duty.period().toNanos();
      this.nextNanos = member.nanoTime() + duty.firstDelay().toNanos();
    }

    void runIfDue(long nowNanos) {
      if (nowNanos - nextNanos < 0) {
        return;
      }
      nextNanos = nowNanos + periodNanos;
      if (duty.leaderOnly() && !member.node().status().isLeader()) {
        return;
      }
      long start = member.nanoTime();
      duty.run(nowNanos);
      nanos.add(member.nanoTime() - start);
      turns.increment();
    }

    DutyCounters counters() {
      return new DutyCounters(duty.name(), turns.sum(), nanos.sum() / 1e9);
    }
  }
}
