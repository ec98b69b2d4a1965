package io.holdfast.scenarios.longcalls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.holdfast.api.etcdserverpb.AlarmRequest;
import io.holdfast.api.etcdserverpb.AlarmType;
import io.holdfast.api.etcdserverpb.ClusterGrpc;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.MaintenanceGrpc;
import io.holdfast.api.etcdserverpb.Member;
import io.holdfast.api.etcdserverpb.MemberListRequest;
import io.holdfast.api.etcdserverpb.MemberRemoveRequest;
import io.holdfast.api.etcdserverpb.PutRequest;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.MemberProcess;
import io.holdfast.scenarios.longcalls.OpenCalls.Kind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A member goes in every way that there is while clients hold each kind of call open at it: what
 * they receive is what docs/reference/keys.md says. With {@code -Dholdfast.flavor=etcd} it only
 * prints what clients of etcd receive.
 */
@Tag("process")
@Tag("member-features")
class LongCallsIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String STOPPED =
      "is stopped (SIGTERM), leader or not, or removed (`member remove`)";
  private static final int VALUES = 16;
  private static final int VALUE_BYTES = 512 * 1024;

  @TempDir Path directory;

  private final Map<String, Map<Kind, String>> received = new LinkedHashMap<>();
  private final PatientClient client = new PatientClient(this::endpoints);
  private Cluster cluster;
  private int rounds;

  /** What is done to a member at which calls are open. */
  private interface Way {
    void go(MemberProcess member, OpenCalls calls) throws InterruptedException;
  }

  @Test
  void callsReceiveWhatThePageSays() throws InterruptedException {
    try (Cluster started = Cluster.start(Flavor.underTest(), 3, directory)) {
      cluster = started;
      try {
        fill();
        round(STOPPED, follower(), this::stop);
        round(
            "keeps running while another member stops, even the leader",
            follower(),
            (member, calls) -> round(STOPPED, leader(), this::stop));
        round("is killed, or its host fails", leader(), this::kill);
        round("is partitioned from the majority", leader(), this::cutOff);
        round("has the `NOSPACE` alarm", follower(), this::runOutOfSpace);
        round(STOPPED, follower(), this::remove);
        round(
            "loses quorum and is restarted with `--force-new-cluster`",
            leader(),
            this::forceNewCluster);
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError(received + "\n" + cluster.logTails(), e);
      }
    }
    String table = LongCallsPage.table(received);
    System.out.println(table);
    if (Flavor.underTest() == Flavor.HOLDFAST) {
      LongCallsPage.check(table);
    }
  }

  /** So much that a snapshot takes a while. */
  private void fill() throws InterruptedException {
    byte[] value = new byte[VALUE_BYTES];
    for (int i = 0; i < VALUES; i++) {
      new Random(i).nextBytes(value);
      PutRequest request =
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("filling-" + i))
              .setValue(ByteString.copyFrom(value))
              .build();
      client.ask(channel -> KVGrpc.newBlockingStub(channel).put(request));
    }
  }

  private void round(String words, MemberProcess member, Way way) throws InterruptedException {
    HeldThings held = new HeldThings(client, "round-" + ++rounds);
    try (OpenCalls calls = OpenCalls.at(member.endpoint(), held)) {
      way.go(member, calls);
      Map<Kind, String> fates = calls.fates(PATIENCE);
      Map<Kind, String> before = received.putIfAbsent(words, fates);
      if (before != null && Flavor.underTest() == Flavor.HOLDFAST) {
        assertEquals(before, fates, words);
      }
    }
  }

  /** Of the members that run. */
  private List<String> endpoints() {
    return cluster.members().stream()
        .filter(MemberProcess::isAlive)
        .map(MemberProcess::endpoint)
        .toList();
  }

  private MemberProcess leader() {
    return cluster.awaitLeader(PATIENCE);
  }

  private MemberProcess follower() {
    return others(leader()).get(0);
  }

  private List<MemberProcess> others(MemberProcess member) {
    return cluster.members().stream().filter(other -> other != member && other.isAlive()).toList();
  }

  private void stop(MemberProcess member, OpenCalls calls) {
    member.terminate(PATIENCE);
    member.start().awaitReady(PATIENCE);
  }

  private void kill(MemberProcess member, OpenCalls calls) {
    member.kill();
    member.start().awaitReady(PATIENCE);
  }

  private void cutOff(MemberProcess member, OpenCalls calls) throws InterruptedException {
    List<MemberProcess> others = others(member);
    others.forEach(MemberProcess::pause);
    try {
      awaitNoLeader(calls);
    } finally {
      others.forEach(MemberProcess::resume);
    }
  }

  /** Returns when those who need a leader have heard that there is none. */
  private static void awaitNoLeader(OpenCalls calls) throws InterruptedException {
    calls.await(Kind.WATCH_WITH_LEADER, PATIENCE);
    calls.await(Kind.KEEP_ALIVE, PATIENCE);
    calls.await(Kind.PUTS, PATIENCE);
  }

  /** Raises the alarm as a member does that is out of space. */
  private void runOutOfSpace(MemberProcess member, OpenCalls calls) throws InterruptedException {
    alarm(member, AlarmRequest.AlarmAction.ACTIVATE);
    calls.await(Kind.PUTS, PATIENCE);
    alarm(member, AlarmRequest.AlarmAction.DEACTIVATE);
  }

  private void alarm(MemberProcess member, AlarmRequest.AlarmAction action)
      throws InterruptedException {
    AlarmRequest request =
        AlarmRequest.newBuilder()
            .setAction(action)
            .setAlarm(AlarmType.NOSPACE)
            .setMemberID(idOf(member).orElseThrow())
            .build();
    client.ask(channel -> MaintenanceGrpc.newBlockingStub(channel).alarm(request));
  }

  private OptionalLong idOf(MemberProcess member) throws InterruptedException {
    MemberListRequest all = MemberListRequest.getDefaultInstance();
    return client
        .ask(channel -> ClusterGrpc.newBlockingStub(channel).memberList(all))
        .getMembersList()
        .stream()
        .filter(listed -> listed.getName().equals(member.name()))
        .mapToLong(Member::getID)
        .findFirst();
  }

  private void remove(MemberProcess member, OpenCalls calls) throws InterruptedException {
    long id = idOf(member).orElseThrow();
    MemberRemoveRequest request = MemberRemoveRequest.newBuilder().setID(id).build();
    client.ask(
        channel -> {
          try {
            return ClusterGrpc.newBlockingStub(channel).memberRemove(request).getMembersCount();
          } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == Status.Code.NOT_FOUND) {
              // An attempt whose answer was lost has done it.
              return 0;
            }
            throw e;
          }
        });
    member.awaitExit(PATIENCE);
  }

  private void forceNewCluster(MemberProcess member, OpenCalls calls) throws InterruptedException {
    others(member).forEach(MemberProcess::kill);
    awaitNoLeader(calls);
    member.withVariables(Map.of("ETCD_FORCE_NEW_CLUSTER", "true"));
    stop(member, calls);
  }
}
