package io.holdfast.server.backupfile.etcd;

import com.google.protobuf.ByteString;
import io.holdfast.api.etcdserverpb.AlarmRequest;
import io.holdfast.api.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.holdfast.api.etcdserverpb.AuthUserAddRequest;
import io.holdfast.api.etcdserverpb.DeleteRangeRequest;
import io.holdfast.api.etcdserverpb.PutRequest;
import io.holdfast.api.etcdserverpb.RangeRequest;
import io.holdfast.api.etcdserverpb.RequestOp;
import io.holdfast.api.etcdserverpb.TxnRequest;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Compare;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.backupfile.etcd.wire.WalRequest;
import io.holdfast.server.lease.LeaseCheckpoint;
import io.holdfast.server.lease.LessorOptions;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.RangeQuery;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** Converts the requests in etcd's WAL to Holdfast commands. */
final class EtcdRequests {
  static final String PART = "a request";

  /** The minimum lease TTL at etcd's default election timeout. Shorter TTLs are raised to it. */
  private static final long TTL_SECONDS_MIN =
      LessorOptions.forElectionTimeout(1_000).minimumTtlSeconds();

  private EtcdRequests() {}

  /** Returns the caller whose permissions etcd checks when it applies the request. */
  static Caller caller(WalRequest request) {
    WalRequest.Header header = request.getHeader();
    return switch (request.getChangeCase()) {
      case COMPACTION, LEASE_GRANT, ALARM, LEASE_CHECKPOINTS -> Caller.CLUSTER;
      default ->
          header.getUser().isEmpty()
              ? Caller.ANONYMOUS
              : new Caller.SignedIn(header.getUser().toStringUtf8(), header.getAuthRevision());
    };
  }

  /** Returns the request's command, or null if it only lists the alarms. */
  static Command command(WalRequest request) throws IOException {
    if (!request.getUnknownFields().asMap().isEmpty()) {
      throw unsupported(request);
    }
    return switch (request.getChangeCase()) {
      case PUT -> put(request.getPut());
      case DELETE_RANGE -> deleteRange(request.getDeleteRange());
      case TXN -> txn(request.getTxn());
      case COMPACTION -> new Command.Compact(request.getCompaction().getRevision(), false);
      case LEASE_GRANT ->
          new Command.LeaseGrant(
              request.getLeaseGrant().getID(),
              Math.max(TTL_SECONDS_MIN, request.getLeaseGrant().getTTL()));
      case LEASE_REVOKE -> new Command.LeaseRevoke(request.getLeaseRevoke().getID());
      case LEASE_CHECKPOINTS ->
          new Command.LeaseCheckpoints(
              request.getLeaseCheckpoints().getCheckpointsList().stream()
                  .map(one -> new LeaseCheckpoint(one.getLeaseId(), one.getRemainingSeconds()))
                  .toList());
      case ALARM -> alarm(request.getAlarm());
      default -> authChange(request);
    };
  }

  private static Command.AuthChange authChange(WalRequest request) throws IOException {
    return switch (request.getChangeCase()) {
      case AUTH_ENABLE -> new Command.AuthEnable();
      case AUTH_DISABLE -> new Command.AuthDisable();
      case USER_ADD -> {
        AuthUserAddRequest add = request.getUserAdd();
        yield new Command.UserAdd(
            add.getName(), hash(add.getHashedPassword()), add.getOptions().getNoPassword());
      }
      case USER_DELETE -> new Command.UserDelete(request.getUserDelete().getName());
      case USER_CHANGE_PASSWORD ->
          new Command.UserChangePassword(
              request.getUserChangePassword().getName(),
              hash(request.getUserChangePassword().getHashedPassword()));
      case USER_GRANT_ROLE ->
          new Command.UserGrantRole(
              request.getUserGrantRole().getUser(), request.getUserGrantRole().getRole());
      case USER_REVOKE_ROLE ->
          new Command.UserRevokeRole(
              request.getUserRevokeRole().getName(), request.getUserRevokeRole().getRole());
      case ROLE_ADD -> new Command.RoleAdd(request.getRoleAdd().getName());
      case ROLE_DELETE -> new Command.RoleDelete(request.getRoleDelete().getRole());
      case ROLE_GRANT_PERMISSION ->
          new Command.RoleGrantPermission(
              request.getRoleGrantPermission().getName(),
              EtcdUsers.permission(PART, request.getRoleGrantPermission().getPerm()));
      case ROLE_REVOKE_PERMISSION -> {
        AuthRoleRevokePermissionRequest revoke = request.getRoleRevokePermission();
        yield new Command.RoleRevokePermission(
            revoke.getRole(), range(revoke.getKey(), revoke.getRangeEnd()));
      }
      default -> throw unsupported(request);
    };
  }

  private static IOException unsupported(WalRequest request) {
    return new IOException(
        "etcd's WAL has a request of unsupported type "
            + request.getUnknownFields().asMap().keySet());
  }

  /**
   * Decodes the password hash of a user request. It is empty if the request has the plain password
   * instead, as those of etcd before 3.6 may.
   */
  private static String hash(String base64) throws IOException {
    try {
      return new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      throw new IOException("etcd's WAL has a malformed password hash", e);
    }
  }

  private static Command.Put put(PutRequest put) {
    return new Command.Put(
        Key.of(put.getKey().toByteArray()),
        put.getValue().toByteArray(),
        put.getLease(),
        put.getPrevKv(),
        put.getIgnoreValue(),
        put.getIgnoreLease());
  }

  private static Command.DeleteRange deleteRange(DeleteRangeRequest deletion) {
    return new Command.DeleteRange(
        range(deletion.getKey(), deletion.getRangeEnd()), deletion.getPrevKv());
  }

  private static Command.Txn txn(TxnRequest txn) throws IOException {
    List<Compare> compares = new ArrayList<>();
    for (io.holdfast.api.etcdserverpb.Compare compare : txn.getCompareList()) {
      compares.add(compare(compare));
    }
    return new Command.Txn(
        compares, operations(txn.getSuccessList()), operations(txn.getFailureList()));
  }

  private static List<Operation> operations(List<RequestOp> requests) throws IOException {
    List<Operation> operations = new ArrayList<>();
    for (RequestOp request : requests) {
      operations.add(
          switch (request.getRequestCase()) {
            case REQUEST_RANGE -> read(request.getRequestRange());
            case REQUEST_PUT -> put(request.getRequestPut());
            case REQUEST_DELETE_RANGE -> deleteRange(request.getRequestDeleteRange());
            case REQUEST_TXN -> txn(request.getRequestTxn());
            case REQUEST_NOT_SET ->
                throw new IOException("a transaction in etcd's WAL has an unsupported operation");
          });
    }
    return operations;
  }

  /**
   * Converts a range read inside a transaction. Only the fields that decide whether it succeeds are
   * kept, because a replay does not use its result.
   */
  private static Operation.Range read(RangeRequest read) {
    RangeQuery.Builder query = RangeQuery.builder(range(read.getKey(), read.getRangeEnd()));
    return new Operation.Range(query.revision(read.getRevision()).countOnly(true).build(), false);
  }

  private static Compare compare(io.holdfast.api.etcdserverpb.Compare compare) throws IOException {
    KeyRange range = range(compare.getKey(), compare.getRangeEnd());
    Compare.Relation relation =
        switch (compare.getResult()) {
          case EQUAL -> Compare.Relation.EQUAL;
          case GREATER -> Compare.Relation.GREATER;
          case LESS -> Compare.Relation.LESS;
          case NOT_EQUAL -> Compare.Relation.NOT_EQUAL;
          case UNRECOGNIZED -> throw unsupportedComparison();
        };
    return switch (compare.getTarget()) {
      case VERSION -> Compare.number(range, Compare.Target.VERSION, relation, compare.getVersion());
      case CREATE ->
          Compare.number(range, Compare.Target.CREATE, relation, compare.getCreateRevision());
      case MOD -> Compare.number(range, Compare.Target.MOD, relation, compare.getModRevision());
      case LEASE -> Compare.number(range, Compare.Target.LEASE, relation, compare.getLease());
      case VALUE -> Compare.value(range, relation, compare.getValue().toByteArray());
      case UNRECOGNIZED -> throw unsupportedComparison();
    };
  }

  private static IOException unsupportedComparison() {
    return new IOException("a comparison in etcd's WAL has an unsupported type");
  }

  private static Command.SetAlarm alarm(AlarmRequest request) throws IOException {
    return request.getAction() == AlarmRequest.AlarmAction.GET
        ? null
        : new Command.SetAlarm(
            EtcdUsers.alarm(request.getAlarmValue(), request.getMemberID()),
            request.getAction() == AlarmRequest.AlarmAction.ACTIVATE);
  }

  static KeyRange range(ByteString key, ByteString end) {
    return KeyRange.of(key.toByteArray(), end.toByteArray());
  }
}
