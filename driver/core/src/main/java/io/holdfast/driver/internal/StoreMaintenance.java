package io.holdfast.driver.internal;

import io.holdfast.api.etcdserverpb.AlarmMember;
import io.holdfast.api.etcdserverpb.AlarmRequest;
import io.holdfast.api.etcdserverpb.AlarmType;
import io.holdfast.api.etcdserverpb.CompactionRequest;
import io.holdfast.api.etcdserverpb.DefragmentRequest;
import io.holdfast.api.etcdserverpb.HashKVRequest;
import io.holdfast.api.etcdserverpb.HashKVResponse;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.MaintenanceGrpc;
import io.holdfast.api.etcdserverpb.SnapshotRequest;
import io.holdfast.api.etcdserverpb.SnapshotResponse;
import io.holdfast.api.etcdserverpb.StatusRequest;
import io.holdfast.api.etcdserverpb.StatusResponse;
import io.holdfast.api.holdfastpb.EraseRequest;
import io.holdfast.api.holdfastpb.EraseResponse;
import io.holdfast.api.holdfastpb.ErasureGrpc;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Alarm;
import io.holdfast.driver.admin.Erasure;
import io.holdfast.driver.admin.HistoryHash;
import io.holdfast.driver.admin.Maintenance;
import io.holdfast.driver.admin.MemberStatus;
import io.holdfast.driver.internal.observe.ObservedRequest;
import io.holdfast.driver.internal.observe.Observers;
import io.holdfast.driver.internal.observe.RequestName;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Implements {@link Maintenance}, mostly with calls to one specific member. */
final class StoreMaintenance implements Maintenance {
  /** An operation that runs on a connection to one member. */
  private interface Task<T, E extends Exception> {
    T at(MemberConnection member) throws E;
  }

  private final AdministrativeCalls calls;

  StoreMaintenance(AdministrativeCalls calls) {
    this.calls = calls;
  }

  @Override
  public MemberStatus status(String endpoint) {
    return at(endpoint, "maintenance.status", StoreMaintenance::status);
  }

  /**
   * Connects to a member, runs one task, and closes the connection.
   *
   * @param name the operation name for metrics and traces
   */
  private <T, E extends Exception> T at(String endpoint, String name, Task<T, E> task) throws E {
    try (MemberConnection member =
        new MemberConnection(calls.caller(), calls.waiting(), endpoint)) {
      ObservedRequest observed = Observers.begin(new RequestName(name), member.name());
      try {
        T answer = task.at(member);
        observed.ended(null);
        return answer;
      } catch (Exception | Error failed) {
        // An IOException is a local problem, not a failure of the member. Report it to metrics and
        // traces as a closed connection instead.
        observed.ended(failed instanceof IOException ? Caller.connectionClosed() : failed);
        throw failed;
      }
    }
  }

  private static MemberStatus status(MemberConnection member) {
    StatusResponse found =
        member.askAsNobody(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
    return new MemberStatus(
        found.getHeader().getClusterId(),
        found.getHeader().getMemberId(),
        found.getLeader(),
        found.getIsLearner(),
        found.getVersion(),
        found.getHeader().getRevision(),
        found.getRaftTerm(),
        found.getRaftIndex(),
        found.getRaftAppliedIndex(),
        found.getDbSize(),
        found.getDbSizeInUse(),
        found.getDbSizeQuota(),
        found.getErrorsList());
  }

  @Override
  public HistoryHash hash(String endpoint, long revision) {
    if (revision < 0) {
      throw HoldfastException.invalidArgument(
          "the revision must be at least 1, or 0 for the latest, but is " + revision);
    }
    HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
    HashKVResponse found =
        at(
            endpoint,
            "maintenance.hash",
            member -> member.ask(MaintenanceGrpc.getHashKVMethod(), request));
    // Older etcd servers do not report the revision that they hashed. Assume the requested one, or
    // the current revision if the latest was requested.
    long hashed = found.getHashRevision();
    return new HistoryHash(
        found.getHash(),
        hashed > 0 ? hashed : revision > 0 ? revision : found.getHeader().getRevision(),
        found.getCompactRevision());
  }

  @Override
  public void defragment(String endpoint) {
    at(
        endpoint,
        "maintenance.defragment",
        member -> {
          status(member);
          return member.askPatiently(
              MaintenanceGrpc.getDefragmentMethod(), DefragmentRequest.getDefaultInstance());
        });
  }

  @Override
  public Erasure erase(String endpoint) {
    EraseResponse done =
        at(
            endpoint,
            "maintenance.erase",
            member -> {
              status(member);
              return member.askPatiently(
                  ErasureGrpc.getEraseMethod(), EraseRequest.getDefaultInstance());
            });
    return new Erasure(
        done.getHeader().getMemberId(),
        done.getCompactedRevision(),
        done.getRemainingList().stream()
            .map(file -> new Erasure.Remaining(file.getPath(), file.getReason()))
            .toList());
  }

  @Override
  public long snapshot(String endpoint, OutputStream target) throws IOException {
    return at(endpoint, "maintenance.snapshot", member -> copy(member, target));
  }

  private static long copy(MemberConnection member, OutputStream target) throws IOException {
    status(member);
    MemberConnection.Messages<SnapshotResponse> parts =
        member.stream(MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance());
    SnapshotCopy copy = new SnapshotCopy(target);
    Optional<SnapshotResponse> part = parts.next();
    while (part.isPresent()) {
      copy.write(part.get().getBlob().toByteArray());
      part = parts.next();
    }
    return copy.finish(member.name());
  }

  @Override
  public long snapshot(String endpoint, Path file) throws IOException {
    return SnapshotFile.write(file, target -> snapshot(endpoint, target));
  }

  @Override
  public List<Alarm> alarms() {
    AlarmRequest request =
        AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.GET).build();
    return calls
        .read("maintenance.alarms", MaintenanceGrpc.getAlarmMethod(), request)
        .getAlarmsList()
        .stream()
        .map(StoreMaintenance::alarm)
        .toList();
  }

  private static Alarm alarm(AlarmMember raised) {
    Alarm.Kind kind =
        switch (raised.getAlarm()) {
          case NOSPACE -> Alarm.Kind.NO_SPACE;
          case CORRUPT -> Alarm.Kind.CORRUPT;
          case NONE, UNRECOGNIZED -> Alarm.Kind.OTHER;
        };
    return new Alarm(raised.getMemberID(), kind);
  }

  @Override
  public void disarm(Alarm alarm) {
    AlarmType type =
        switch (alarm.kind()) {
          case NO_SPACE -> AlarmType.NOSPACE;
          case CORRUPT -> AlarmType.CORRUPT;
          case OTHER ->
              throw HoldfastException.invalidArgument(
                  "unknown alarm type; disarm it with a newer driver");
        };
    calls.change(
        "maintenance.disarm",
        MaintenanceGrpc.getAlarmMethod(),
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
            .setMemberID(alarm.memberId())
            .setAlarm(type)
            .build());
  }

  @Override
  public void compact(long revision) {
    calls.change(
        "maintenance.compact",
        KVGrpc.getCompactMethod(),
        CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
  }
}
