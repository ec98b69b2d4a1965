package io.holdfast.driver.internal.failover;

import static io.holdfast.driver.internal.failover.Simulation.MILLI;
import static io.holdfast.driver.internal.failover.Simulation.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.internal.failover.FailoverPolicy.Balancing;
import io.holdfast.driver.internal.failover.SimulatedMember.Condition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The policy of many clients, with frozen, slow, full and dead members. */
@Tag("simulation")
class FailoverSimulationTest {
  private static final int FLEET = 1000;
  private static final List<Condition> FAULTS =
      List.of(Condition.FROZEN, Condition.SLOW, Condition.FULL, Condition.DEAD);

  private final List<SimulatedClient> clients = new ArrayList<>();
  private Simulation simulation;
  private List<SimulatedMember> members;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, 10);
  }

  private void start(long seed, int instances) {
    simulation = new Simulation(seed);
    members = Stream.generate(() -> new SimulatedMember(simulation)).limit(3).toList();
    for (int count = 0; count < instances; count++) {
      simulation.after(
          simulation.random.nextLong(SECOND),
          () -> clients.add(SimulatedClient.instance(simulation, members)));
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noLeaseIsLostWhileTwoMembersServe(long seed) {
    start(seed, 50);
    for (Balancing balancing : Balancing.values()) {
      for (long ttl : List.of(2L, 5L, 15L, 60L)) {
        clients.add(SimulatedClient.lockHolder(simulation, members, balancing, ttl * SECOND));
      }
    }
    for (int fault = 0; fault < 30; fault++) {
      simulation.run(simulation.random.nextLong(15, 40));
      SimulatedMember member = members.get(simulation.random.nextInt(3));
      member.become(FAULTS.get(simulation.random.nextInt(FAULTS.size())));
      simulation.run(simulation.random.nextLong(1, 90));
      assertEquals(List.of(), withLostLease(), "fault " + fault + ": " + member.condition);
      member.become(Condition.HEALTHY);
    }
  }

  @Test
  void everyLeaseIsLostIfNoMemberServes() {
    start(1, 10);
    simulation.run(10);
    members.forEach(member -> member.become(Condition.FROZEN));
    simulation.run(20);
    assertEquals(10, withLostLease().size());
  }

  @ParameterizedTest
  @EnumSource(
      value = Condition.class,
      names = {"HEALTHY", "FROZEN", "FULL", "DEAD"})
  void aColdFleetSettlesWithAboutOneHandshakeEach(Condition ofOne) {
    start(1, FLEET);
    members.forEach(member -> member.handshakeNanos = 60 * MILLI);
    members.get(0).become(ofOne);
    simulation.run(110);
    assertEquals(FLEET, members.stream().mapToLong(this::watchers).sum());
    int settled = handshakes();
    assertTrue(settled < FLEET * 1.25, settled + " handshakes");
    simulation.run(35);
    assertEquals(settled, handshakes());
  }

  @Test
  void watchesLeaveAFrozenMember() {
    start(1, FLEET);
    simulation.run(30);
    assertTrue(watchers(members.get(0)) > FLEET / 4);
    members.get(0).become(Condition.FROZEN);
    simulation.run(15);
    assertEquals(FLEET, watchers(members.get(1)) + watchers(members.get(2)));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void theFleetSpreadsOutSlowlyAfterARollingRestart(long seed) {
    start(seed, FLEET);
    for (SimulatedMember member : members) {
      simulation.run(20);
      member.become(Condition.DEAD);
      simulation.run(10);
      member.become(Condition.HEALTHY);
    }
    assertEquals(0, watchers(members.get(2)));
    for (int second = 0; second < 600; second++) {
      int before = handshakes();
      simulation.run(1);
      assertTrue(handshakes() - before < FLEET / 50, "too many moves in second " + second);
    }
    members.forEach(member -> assertEquals(FLEET / 3.0, (double) watchers(member), FLEET / 20.0));
    assertEquals(List.of(), withLostLease());
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void anIdleClientIsServedWithinOneRequestWhileTwoMembersServe(long seed) {
    startIdle(seed);
    for (int fault = 0; fault < 30; fault++) {
      assertEquals(clients.size(), served(1));
      simulation.run(simulation.random.nextLong(1, 400));
      SimulatedMember member = members.get(simulation.random.nextInt(3));
      member.become(FAULTS.get(fault % FAULTS.size()));
      simulation.run(40);
      int tries = member.condition == Condition.SLOW ? 2 : 1;
      assertEquals(clients.size(), served(tries), "fault " + fault + ": " + member.condition);
      member.become(Condition.HEALTHY);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void anIdleClientLeavesASecondMemberThatUsesUpItsRequest(long seed) {
    startIdle(seed);
    simulation.run(40);
    members.get(0).become(Condition.FROZEN);
    members.get(1).handshakeNanos = 60 * SECOND;
    assertEquals(clients.size(), served(2));
  }

  @Test
  void anIdleClientWaitsIfEveryHandshakeIsSlow() {
    start(1, 0);
    clients.add(SimulatedClient.idle(simulation, members));
    simulation.run(40);
    members.forEach(member -> member.handshakeNanos = 8 * SECOND);
    assertEquals(1, served(5));
  }

  private void startIdle(long seed) {
    start(seed, 0);
    Stream.generate(() -> SimulatedClient.idle(simulation, members))
        .limit(12)
        .forEach(clients::add);
  }

  /** Lets each client send a request, and returns how many got a response. */
  private int served(int tries) {
    AtomicInteger served = new AtomicInteger();
    clients.forEach(client -> client.request(tries, served::incrementAndGet));
    simulation.run(6L * tries);
    return served.get();
  }

  private List<Integer> withLostLease() {
    return clients.stream().filter(SimulatedClient::hasLostLease).map(clients::indexOf).toList();
  }

  private long watchers(SimulatedMember member) {
    return clients.stream().filter(client -> client.watched.equals(Optional.of(member))).count();
  }

  private int handshakes() {
    return members.stream().mapToInt(member -> member.handshakes).sum();
  }
}
