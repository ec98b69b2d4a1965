package io.holdfast.driver.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.harness.Ports;
import io.holdfast.harness.RealStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/** Changes of a real cluster. */
@Tag("process")
@Tag("etcd")
@Tag("driver-features")
@Timeout(300)
class RealMembersTest {
  /** A busy machine is no reason to fail. */
  private static final String PATIENTLY = "?requestTimeout=60s&connectTimeout=30s";

  @Test
  void growsByALearnerHandsItTheLeadershipAndShrinks() throws InterruptedException {
    List<RealStore> cluster = new ArrayList<>(RealStore.startCluster(2));
    try {
      Member joined = grow(cluster);
      try (Connection connection = connect(cluster)) {
        Administration administration = Administration.of(connection);
        Members members = administration.members();
        members.moveLeader(joined.id());
        members.moveLeader(joined.id());
        assertTrue(administration.maintenance().status(cluster.get(2).endpoint()).isLeader());
        refused(() -> members.moveLeader(12345));

        Member leaving = named(members, "m0");
        String elsewhere = "http://127.0.0.1:" + Ports.free();
        // etcd 3.4 has no linearizable member list, so the same member gets both requests.
        try (Connection leader = connect(cluster.subList(2, 3))) {
          Members same = Administration.of(leader).members();
          same.update(leaving.id(), List.of(elsewhere));
          assertEquals(List.of(elsewhere), named(same, "m0").peerUrls());
        }
        refused(() -> members.update(12345, List.of(elsewhere)));
        members.update(leaving.id(), leaving.peerUrls());
        replace(leaving, elsewhere, cluster.subList(1, 3));
      }
    } finally {
      cluster.forEach(RealStore::close);
    }
  }

  /** Asks those that stay: the one that is removed may take its answer with it. */
  private static void replace(Member removed, String peerUrl, List<RealStore> staying)
      throws InterruptedException {
    try (Connection connection = connect(staying)) {
      Members members = Administration.of(connection).members();
      onceHealthy(
          () -> {
            members.remove(removed.id());
            return removed;
          });
      refused(() -> members.remove(removed.id()));
      assertEquals(List.of("m1", "m2"), names(members));
      Member voter = onceHealthy(() -> members.add(List.of(peerUrl)));
      assertFalse(voter.learner());
      assertEquals(List.of(peerUrl), named(members, "").peerUrls());
    }
  }

  private static Member grow(List<RealStore> cluster) throws InterruptedException {
    try (Connection connection = connect(cluster)) {
      Members members = Administration.of(connection).members();
      assertEquals(List.of("m0", "m1"), names(members));
      String peerUrl = "http://127.0.0.1:" + Ports.free();
      Member added = onceHealthy(() -> members.addLearner(List.of(peerUrl)));
      assertTrue(added.learner());
      assertEquals("", added.name());
      assertEquals(List.of(peerUrl), added.peerUrls());
      refused(() -> members.addLearner(List.of(peerUrl)));
      refused(() -> members.promote(added.id()));
      cluster.add(RealStore.join(cluster, peerUrl));
      onceHealthy(
          () -> {
            members.promote(added.id());
            return added;
          });
      assertFalse(named(members, "m2").learner());
      refused(() -> members.promote(added.id()));
      return named(members, "m2");
    }
  }

  private static Connection connect(List<RealStore> cluster) {
    return Drivers.connect(
        "etcd://"
            + cluster.stream().map(RealStore::endpoint).collect(Collectors.joining(","))
            + PATIENTLY);
  }

  private static List<String> names(Members members) {
    return members.list().stream().map(Member::name).sorted().toList();
  }

  private static Member named(Members members, String name) {
    return members.list().stream().filter(one -> one.name().equals(name)).findFirst().orElseThrow();
  }

  /** Changes are refused until the members have known each other for five seconds. */
  private static Member onceHealthy(Supplier<Member> change) throws InterruptedException {
    while (true) {
      try {
        return change.get();
      } catch (HoldfastException refused) {
        assertEquals(ErrorState.WRONG_STATE, refused.errorState(), refused::getMessage);
        assertFalse(refused.outcomeUnknown());
        TimeUnit.MILLISECONDS.sleep(200);
      }
    }
  }

  private static void refused(Executable change) {
    HoldfastException refused = assertThrows(HoldfastException.class, change);
    assertEquals(ErrorState.WRONG_STATE, refused.errorState(), refused::getMessage);
    assertFalse(refused.outcomeUnknown());
  }
}
