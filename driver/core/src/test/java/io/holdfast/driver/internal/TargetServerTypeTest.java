package io.holdfast.driver.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which members are asked, by the part that they have. */
@Tag("unit")
@Tag("slow")
class TargetServerTypeTest {
  private static final int REQUESTS = 12;

  private final List<FakeMember> members = new ArrayList<>();

  @BeforeEach
  void start() throws IOException {
    for (int member = 0; member < 3; member++) {
      members.add(FakeMember.start());
    }
    lead(members.get(1));
  }

  @AfterEach
  void stop() throws InterruptedException {
    for (FakeMember member : members) {
      member.close();
    }
  }

  private void lead(FakeMember leader) {
    members.forEach(member -> member.leader = leader == null ? 0 : leader.id());
  }

  private Connection connect(String options) {
    List<String> endpoints = members.stream().map(FakeMember::endpoint).toList();
    return Drivers.connect("etcd://" + String.join(",", endpoints) + "?" + options);
  }

  /** Reads until all of some requests in a row are shared like this. */
  private void awaitShares(Connection connection, List<Integer> wanted) throws Exception {
    await(() -> shares(connection).equals(wanted), () -> "shares are " + shares(connection));
  }

  private List<Integer> shares(Connection connection) {
    List<Integer> before = members.stream().map(member -> member.ranges.get()).toList();
    for (int request = 0; request < REQUESTS; request++) {
      connection.get("a");
    }
    List<Integer> shares = new ArrayList<>();
    for (int member = 0; member < members.size(); member++) {
      shares.add(members.get(member).ranges.get() - before.get(member));
    }
    return shares;
  }

  private static void await(BooleanSupplier condition, java.util.function.Supplier<String> failure)
      throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() < deadline, failure);
      TimeUnit.MILLISECONDS.sleep(20);
    }
  }

  @Test
  void asksTheLeaderAndFollowsItWhenItFails() throws Exception {
    try (Connection connection = connect("targetServerType=leader")) {
      awaitShares(connection, List.of(0, REQUESTS, 0));
      members.get(1).stop();
      lead(null);
      // Nobody leads: the others are asked all the same.
      awaitShares(connection, List.of(REQUESTS / 2, 0, REQUESTS / 2));
      lead(members.get(2));
      awaitShares(connection, List.of(0, 0, REQUESTS));
    }
  }

  @Test
  void sparesTheLeaderUnlessItIsAlone() throws Exception {
    try (Connection connection = connect("targetServerType=preferFollower")) {
      awaitShares(connection, List.of(REQUESTS / 2, 0, REQUESTS / 2));
      members.get(0).stop();
      members.get(2).stop();
      awaitShares(connection, List.of(0, REQUESTS, 0));
    }
  }

  @Test
  void neverAsksTheLeaderIfToldSo() throws Exception {
    try (Connection connection = connect("requestTimeout=500ms&targetServerType=follower")) {
      awaitShares(connection, List.of(REQUESTS / 2, 0, REQUESTS / 2));
      members.get(0).stop();
      members.get(2).stop();
      HoldfastException failed = assertThrows(HoldfastException.class, () -> connection.get("a"));
      assertEquals("08001", failed.state());
      assertTrue(failed.getMessage().contains("targetServerType=follower"), failed.getMessage());
      members.get(2).restart();
      await(() -> isServed(connection), () -> "nobody serves");
    }
  }

  private static boolean isServed(Connection connection) {
    try {
      return connection.get("a").isEmpty();
    } catch (HoldfastException notYet) {
      return false;
    }
  }

  @Test
  void asksTheFirstThatWorksIfMembersTakeNoTurns() throws Exception {
    try (Connection connection = connect("loadBalanceHosts=false")) {
      assertEquals(List.of(REQUESTS, 0, 0), shares(connection));
      members.get(0).stop();
      assertEquals(List.of(0, REQUESTS, 0), shares(connection));
      members.get(0).restart();
      awaitShares(connection, List.of(REQUESTS, 0, 0));
      assertEquals(0, members.get(0).statuses.get(), "nobody has to learn anything for it");
    }
  }

  @Test
  void looksNowAndThenNotForEachRequest() throws Exception {
    try (Connection connection = connect("targetServerType=leader")) {
      awaitShares(connection, List.of(0, REQUESTS, 0));
      for (int request = 0; request < 500; request++) {
        connection.get("a");
      }
      assertTrue(members.get(0).statuses.get() <= 3, "asked " + members.get(0).statuses);
    }
  }
}
