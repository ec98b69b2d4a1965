package io.holdfast.driver.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.api.etcdserverpb.Member;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.internal.channel.OkHttpChannels;
import io.holdfast.driver.internal.settings.ConnectionUrl;
import io.holdfast.driver.internal.settings.MemberAddresses;
import io.holdfast.driver.internal.settings.Settings;
import io.holdfast.driver.testing.FreePort;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Addresses that come and go with the members of the store. */
@Tag("unit")
@Tag("slow")
class FollowMembersTest {
  private final List<FakeMember> members = new ArrayList<>();

  @BeforeEach
  void start() throws IOException {
    for (int member = 0; member < 3; member++) {
      members.add(FakeMember.start());
    }
  }

  @AfterEach
  void stop() throws InterruptedException {
    for (FakeMember member : members) {
      member.close();
    }
  }

  private void tell(Member... listed) {
    members.forEach(member -> member.members = List.of(listed));
  }

  private Member listed(int member) {
    return members.get(member).listed("http");
  }

  private Connection connect(String options) {
    return Drivers.connect("etcd://" + members.get(0).endpoint() + "?" + options);
  }

  private boolean isAsked(int member, Connection connection) {
    int before = members.get(member).ranges.get();
    for (int request = 0; request < 6; request++) {
      connection.get("a");
    }
    return members.get(member).ranges.get() > before;
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() < deadline, "it does not happen");
      TimeUnit.MILLISECONDS.sleep(20);
    }
  }

  @Test
  void usesThoseThatJoinAndDropsThoseThatLeave() throws Exception {
    tell(listed(0), listed(1));
    try (Connection connection = connect("followMembers=true")) {
      await(() -> isAsked(1, connection));
      assertEquals(List.of(members.get(0).endpoint()), connection.endpoints());
      // One that begins to fail is the occasion to look again.
      tell(listed(0), listed(2));
      members.get(1).stop();
      await(() -> isAsked(2, connection));
      members.get(1).restart();
      for (int request = 0; request < 20; request++) {
        assertFalse(isAsked(1, connection), "it has left");
      }
    }
  }

  @Test
  void comesBackToTheUrlWhenNoMemberWorks() throws Exception {
    tell(listed(1), listed(2));
    try (Connection connection = connect("followMembers=true")) {
      await(() -> isAsked(1, connection) && !isAsked(0, connection));
      members.get(1).stop();
      members.get(2).stop();
      assertTrue(isAsked(0, connection));
    }
  }

  /** As behind a proxy: whoever tried the members' own addresses would wait for each in vain. */
  @Test
  void triesAddressesBeforeRequestsDo() throws Exception {
    int nobody = FreePort.next();
    tell(Member.newBuilder().addClientURLs("http://127.0.0.1:" + nobody).build());
    Settings settings =
        ConnectionUrl.parse(
            "etcd://" + members.get(0).endpoint() + "?followMembers=true", new Properties());
    OkHttpChannels channels = new OkHttpChannels(settings);
    List<Integer> opened = new ArrayList<>();
    try (StoreConnection connection =
        new StoreConnection(
            settings,
            (endpoint, threads) -> {
              synchronized (opened) {
                opened.add(endpoint.port());
              }
              return channels.open(endpoint, threads);
            })) {
      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(2);
      while (System.nanoTime() < deadline) {
        connection.get("a");
      }
    }
    // The survey knocks now and then; requests would do it five times.
    long tries = opened.stream().filter(port -> port == nobody).count();
    assertTrue(tries > 0 && tries <= 2, "tried " + tries + " times");
  }

  @Test
  void aStickyClientTestsOnlyTheAddressesThatItsUrlLacks() throws Exception {
    tell(listed(0), listed(1), listed(2));
    try (Connection connection =
        Drivers.connect(
            "etcd://"
                + members.get(0).endpoint()
                + ","
                + members.get(1).endpoint()
                + "?followMembers=true&stickyHost=true")) {
      await(
          () -> {
            connection.get("a");
            return members.get(2).statuses.get() > 0;
          });
    }
    assertEquals(0, members.get(0).statuses.get() + members.get(1).statuses.get());
  }

  @Test
  void asksNobodyWithoutBeingTold() {
    tell(listed(1), listed(2));
    try (Connection connection = connect("")) {
      assertFalse(isAsked(1, connection) || isAsked(2, connection));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "etcd://10.0.0.1, http://10.0.0.2:2379, [10.0.0.2:2379]",
    "etcd://10.0.0.1, http://m2/, [m2:2379]",
    "etcd://10.0.0.1, http://[fd00::2]:2379, [[fd00::2]:2379]",
    "etcd://10.0.0.1, https://10.0.0.2:2379, []",
    "etcd://10.0.0.1?tls=verify-full, https://10.0.0.2:2379, [10.0.0.2:2379]",
    "etcd://10.0.0.1?tls=verify-full, http://10.0.0.2:2379, []",
    "etcd://10.0.0.1, http://localhost:2379, []",
    "etcd://10.0.0.1, http://127.0.0.1:2379, []",
    "etcd://10.0.0.1, http://[::1]:2379, []",
    "etcd://localhost, http://127.0.0.1:2379, [127.0.0.1:2379]",
    "etcd://localhost, http://0.0.0.0:2379, []",
    "etcd://localhost, http://[::]:2379, []",
    "etcd://localhost, unix://m1.socket, []",
  })
  void usesAddressesOfItsOwnKind(String url, String advertised, String usable) {
    Settings settings = ConnectionUrl.parse(url, new Properties());
    Member member = Member.newBuilder().addClientURLs(advertised).build();
    assertEquals(usable, MemberAddresses.usable(List.of(member), settings).toString());
    Member learner = member.toBuilder().setIsLearner(true).build();
    assertEquals("[]", MemberAddresses.usable(List.of(learner), settings).toString());
  }
}
