package io.holdfast.driver.internal.failover;

import static io.holdfast.driver.internal.failover.Simulation.MILLI;
import static io.holdfast.driver.internal.failover.Simulation.SECOND;

import io.holdfast.driver.internal.failover.FailoverPolicy.Balancing;
import io.holdfast.driver.internal.failover.FailoverPolicy.Choice;
import io.holdfast.driver.internal.failover.FailoverPolicy.Timeout;
import io.holdfast.driver.internal.failover.FailoverPolicy.Verdict;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A client with a lease and a watch, or an idle one, which leaves every decision to the policy. */
final class SimulatedClient implements FailoverPolicy.Preference<SimulatedMember> {
  private static final Timeouts OF_DRIVER =
      new Timeouts(5 * SECOND, 2 * SECOND, 2 * SECOND, 50 * MILLI, new Backoff(50 * MILLI, SECOND));
  private static final Timeouts OF_INSTANCE =
      new Timeouts(
          2 * SECOND, 2 * SECOND, 2 * SECOND, 3 * SECOND, new Backoff(SECOND, 10 * SECOND));
  private static final long REBALANCE_NANOS = 300 * SECOND;
  private static final long IDLE_NANOS = 30 * SECOND;

  /** A connection, and the attempts on it. */
  private static final class Link {
    final List<Attempt> attempts = new ArrayList<>();
    boolean ready;
    long usedNanos;
  }

  private record Attempt(Runnable served, Runnable failed) {}

  Optional<SimulatedMember> watched = Optional.empty();

  private final Simulation simulation;
  private final FailoverPolicy<SimulatedMember> policy;
  private final RenewalSchedule schedule;
  private final Map<SimulatedMember, Link> links = new HashMap<>();
  private Optional<Long> expiry = Optional.empty();
  private boolean expired;

  private SimulatedClient(
      Simulation simulation,
      List<SimulatedMember> members,
      Balancing balancing,
      RenewalSchedule schedule) {
    this.simulation = simulation;
    this.schedule = schedule;
    policy =
        new FailoverPolicy<>(
            schedule.timeouts(), balancing, this, simulation.random, simulation.now());
    Map<SimulatedMember, Integer> weights = new LinkedHashMap<>();
    for (SimulatedMember member : members) {
      weights.put(member, 1);
      member.onDeath.add(() -> broken(member));
    }
    policy.members(weights, simulation.now());
    rebalanceLater();
  }

  private SimulatedClient withLeaseAndWatch() {
    policy.addExpiringLeases(schedule.hasGracePeriod() ? 0 : 1);
    untilServed(
        member -> {
          watch();
          renewed(simulation.now());
        });
    return this;
  }

  /** Returns a client that sends only what {@link #request} asks for, as for a scheduled job. */
  static SimulatedClient idle(Simulation simulation, List<SimulatedMember> members) {
    return new SimulatedClient(
        simulation, members, Balancing.STICKY, new RenewalSchedule(OF_DRIVER, 0, false, false));
  }

  /** Sends a read, and repeats it after each timeout until {@code tries} are used up. */
  void request(int tries, Runnable served) {
    long timeout = policy.timeouts().requestNanos();
    if (tries > 0) {
      call(
          CallKind.REPEATABLE,
          timeout,
          simulation.now() + timeout,
          member -> served.run(),
          () -> request(tries - 1, served));
    }
  }

  static SimulatedClient instance(Simulation simulation, List<SimulatedMember> members) {
    return new SimulatedClient(
            simulation,
            members,
            Balancing.STICKY,
            new RenewalSchedule(OF_INSTANCE, 15 * SECOND, true, true))
        .withLeaseAndWatch();
  }

  static SimulatedClient lockHolder(
      Simulation simulation, List<SimulatedMember> members, Balancing balancing, long ttlNanos) {
    return new SimulatedClient(
            simulation, members, balancing, new RenewalSchedule(OF_DRIVER, ttlNanos, false, false))
        .withLeaseAndWatch();
  }

  @Override
  public int tier(SimulatedMember member) {
    return 0;
  }

  @Override
  public int priority(SimulatedMember member) {
    return 0;
  }

  /** Counts no grace period. */
  boolean hasLostLease() {
    return expired || expiry.filter(end -> simulation.now() - end > 0).isPresent();
  }

  private void watch() {
    watched = Optional.empty();
    untilServed(member -> watched = Optional.of(member));
  }

  private void leave(List<SimulatedMember> members) {
    if (watched.filter(members::contains).isPresent()) {
      watch();
    }
  }

  private void report(SimulatedMember member, MemberEvent event) {
    leave(policy.on(member, event, simulation.now()));
  }

  private void renewed(long sentNanos) {
    expired = hasLostLease();
    expiry = Optional.of(sentNanos + schedule.ttlNanos());
    simulation.after(schedule.pauseNanos(simulation.now() - sentNanos), this::renew);
  }

  private void renew() {
    long sent = simulation.now();
    Choice<SimulatedMember> choice = policy.choose(sent);
    if (!schedule.batched() || choice.waitNanos() > 0) {
      renewAlone();
      return;
    }
    long allowed = schedule.batchedAttemptNanos();
    attempt(
        choice.member(),
        allowed,
        new Timeout(sent, allowed, true),
        () -> {
          report(choice.member(), MemberEvent.RENEWED);
          renewed(sent);
        },
        this::renewAlone);
  }

  private void renewAlone() {
    long sent = simulation.now();
    long timeout =
        schedule.timeoutNanos(
            schedule.hasGracePeriod() ? Long.MAX_VALUE : expiry.orElseThrow() - sent);
    call(CallKind.URGENT, timeout, sent + timeout, member -> renewed(sent), this::renewAlone);
  }

  private void rebalanceLater() {
    simulation.after(
        policy.rebalancePauseNanos(REBALANCE_NANOS),
        () -> {
          rebalanceLater();
          long allowed = policy.timeouts().firstResponseNanos();
          policy
              .rebalanceTarget(REBALANCE_NANOS, simulation.now())
              .ifPresent(
                  target ->
                      attempt(
                          target,
                          allowed,
                          new Timeout(simulation.now(), allowed, false),
                          () -> leave(policy.rebalance(target, simulation.now())),
                          () -> {}));
        });
  }

  private void untilServed(Consumer<SimulatedMember> served) {
    long timeout = policy.timeouts().requestNanos();
    call(
        CallKind.REPEATABLE,
        timeout,
        simulation.now() + timeout,
        served,
        () -> untilServed(served));
  }

  private void call(
      CallKind kind,
      long timeout,
      long deadline,
      Consumer<SimulatedMember> served,
      Runnable retry) {
    long left = deadline - simulation.now();
    if (left <= 0) {
      simulation.after(policy.pauseNanos(1), retry);
      return;
    }
    Runnable again = () -> call(kind, timeout, deadline, served, retry);
    Choice<SimulatedMember> choice = policy.choose(simulation.now());
    if (choice.waitNanos() > 0) {
      simulation.after(Math.min(left, choice.waitNanos()), again);
      return;
    }
    SimulatedMember member = choice.member();
    long allowed =
        link(member).ready
            ? policy.attemptNanos(kind, timeout, 0)
            : policy.connectNanos(kind, timeout);
    boolean last = allowed >= left;
    attempt(
        member,
        Math.min(allowed, left),
        new Timeout(simulation.now(), last ? timeout : allowed, last),
        () -> served.accept(member),
        again);
  }

  private void attempt(
      SimulatedMember member, long nanos, Timeout timeout, Runnable served, Runnable failed) {
    Link link = link(member);
    Attempt attempt = new Attempt(served, failed);
    link.attempts.add(attempt);
    if (link.ready) {
      send(member, link, attempt);
    }
    simulation.after(
        nanos,
        () -> {
          if (link.attempts.remove(attempt)) {
            if (policy.timedOut(member, timeout, simulation.now()) == Verdict.SILENT
                && links.remove(member, link)) {
              report(member, MemberEvent.DISCONNECTED);
            }
            failed.run();
          }
        });
  }

  private void send(SimulatedMember member, Link link, Attempt attempt) {
    member.request(
        () -> {
          if (link.attempts.remove(attempt)) {
            report(member, MemberEvent.SERVED);
            closeOnceIdle(member, link);
            attempt.served().run();
          }
        });
  }

  private void closeOnceIdle(SimulatedMember member, Link link) {
    long used = simulation.now();
    link.usedNanos = used;
    simulation.after(
        IDLE_NANOS,
        () -> {
          boolean idle = link.usedNanos == used && link.attempts.isEmpty() && expiry.isEmpty();
          if (idle && links.remove(member, link)) {
            report(member, MemberEvent.DISCONNECTED);
          }
        });
  }

  private Link link(SimulatedMember member) {
    if (!links.containsKey(member)) {
      Link link = new Link();
      links.put(member, link);
      report(member, MemberEvent.CONNECTING);
      BooleanSupplier current = () -> link.equals(links.get(member));
      member.connect(
          current,
          () -> {
            if (current.getAsBoolean()) {
              link.ready = true;
              report(member, MemberEvent.CONNECTED);
              link.attempts.forEach(attempt -> send(member, link, attempt));
            }
          },
          () -> broken(member));
    }
    return links.get(member);
  }

  private void broken(SimulatedMember member) {
    Link link = links.remove(member);
    if (link != null) {
      report(member, MemberEvent.DISCONNECTED);
      report(member, MemberEvent.FAILED);
      List<Attempt> failed = List.copyOf(link.attempts);
      link.attempts.clear();
      failed.forEach(attempt -> attempt.failed().run());
    }
    leave(List.of(member));
  }
}
