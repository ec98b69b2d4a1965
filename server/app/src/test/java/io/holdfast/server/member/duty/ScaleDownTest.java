package io.holdfast.server.member.duty;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.server.apply.MemberRecord;
import io.holdfast.server.input.MemberUrl;
import io.holdfast.server.member.config.StatefulSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class ScaleDownTest {
  private static final StatefulSet PODS =
      StatefulSet.ofPod("db-3", MemberUrl.parse("http://db-3.peers:2380"), 3, true, name -> 0)
          .orElseThrow();

  private static final List<String> HOSTS =
      List.of("db-0.peers", "db-3.peers", "db-4.peers", "db-7.other", "web-8.peers", "10.0.0.9");

  @Test
  void surplusPodsAreRemovedAndTheLeaderLast() {
    assertEquals(List.of("db-4.peers", "db-3.peers"), removals(3));
    assertEquals(List.of("db-4.peers"), removals(4));
    assertEquals(List.of(), removals(5));
  }

  @Test
  void zeroReplicasRemoveNobody() {
    assertEquals(List.of(), removals(0));
  }

  private static List<String> removals(int replicas) {
    List<MemberRecord> members = new ArrayList<>();
    for (String host : HOSTS) {
      List<String> urls = List.of("http://" + host + ":2380");
      members.add(new MemberRecord(members.size() + 1L, host, urls, List.of(), false));
    }
    long leaderId = members.get(1).memberId();
    List<String> removed = new ArrayList<>();
    while (true) {
      Optional<MemberRecord> next = ScaleDown.surplus(PODS, replicas, members, leaderId);
      if (next.isEmpty()) {
        return removed;
      }
      members.remove(next.get());
      removed.add(next.get().name());
    }
  }
}
