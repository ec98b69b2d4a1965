package io.holdfast.server.member.usecase;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.server.app.ServerOptionsReader;
import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.UsageException;
import io.holdfast.server.apply.MemberRecord;
import io.holdfast.server.apply.Membership;
import io.holdfast.server.raft.PeerProgress;
import io.holdfast.server.raft.membership.ConfState;
import io.holdfast.server.raft.progress.PeerState;
import io.holdfast.server.reserved.ReadOnlyIds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class ReplacementRulesTest {
  private static final long LEADER = 1;
  private static final long SPARE = 100;
  private static final long LAST_INDEX = 10_000;

  /** Every size up to seven, every set of voters that answer, every voter as the one to go. */
  @Test
  void onlyASilentVoterIsReplacedAndOnlyByAMajorityThatStays() {
    for (int size = 1; size <= 7; size++) {
      for (int answering = 1; answering < 1 << size; answering += 2) {
        for (long id = 1; id <= size; id++) {
          assertEquals(
              !answers(answering, id) && 2 * Integer.bitCount(answering) > size,
              mayReplace(size, answering, id, spare(SPARE, LAST_INDEX, true)),
              id + " of " + size + " with " + Integer.toBinaryString(answering));
        }
      }
    }
  }

  @Test
  void aLearnerThatLagsOrIsSilentOrReadOnlyIsNoSpare() {
    assertFalse(mayReplace(3, 0b011, 3, spare(SPARE, 5, true)));
    assertFalse(mayReplace(3, 0b011, 3, spare(SPARE, LAST_INDEX, false)));
    assertFalse(mayReplace(3, 0b011, 3, spare(ReadOnlyIds.of(-1), LAST_INDEX, true)));
  }

  @Test
  void theFlagIsOffByDefaultAndRefusesHaste() {
    String flag = "replace-dead-members-after";
    assertEquals(Duration.ZERO, patience(Map.of()));
    assertEquals(Duration.ofMinutes(30), patience(Map.of(flag, "30m")));
    assertThrows(UsageException.class, () -> patience(Map.of(flag, "9s")));
    assertThrows(
        UsageException.class, () -> patience(Map.of(flag, "30m", "auto-promote-learners", "true")));
  }

  private static Duration patience(Map<String, String> flags) {
    return ServerOptionsReader.read(FlagValues.of(flags, Map.of()))
        .reconfiguration()
        .replaceDeadMembersAfter();
  }

  private static boolean answers(int answering, long id) {
    return ((answering >> (id - 1)) & 1) == 1;
  }

  private static PeerProgress spare(long id, long index, boolean active) {
    return new PeerProgress(id, false, PeerState.REPLICATE, index, index + 1, active);
  }

  private static boolean mayReplace(int size, int answering, long deadId, PeerProgress spare) {
    List<PeerProgress> progress = new ArrayList<>(List.of(spare));
    SortedSet<Long> voters = new TreeSet<>();
    for (long id = 1; id <= size; id++) {
      voters.add(id);
      progress.add(
          new PeerProgress(
              id, true, PeerState.REPLICATE, LAST_INDEX, LAST_INDEX + 1, answers(answering, id)));
    }
    SortedMap<Long, MemberRecord> members = new TreeMap<>();
    for (PeerProgress one : progress) {
      long id = one.memberId();
      members.put(id, new MemberRecord(id, "m" + id, List.of("url" + id), List.of(), !one.voter()));
    }
    ConfState votes =
        new ConfState(
            voters,
            new TreeSet<>(),
            new TreeSet<>(Set.of(spare.memberId())),
            new TreeSet<>(),
            false);
    return new ReconfigurationRules(new Membership(members, Set.of(), votes), LEADER)
        .mayReplace(deadId, spare.memberId(), progress);
  }
}
