package io.holdfast.server.apply.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.server.apply.ClusterLevel;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Compare;
import io.holdfast.server.apply.MemberRecord;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.apply.codec.log.LogAlarm;
import io.holdfast.server.apply.codec.log.LogAlarmAction;
import io.holdfast.server.apply.codec.log.LogAttributes;
import io.holdfast.server.apply.codec.log.LogClusterLevel;
import io.holdfast.server.apply.codec.log.LogCompaction;
import io.holdfast.server.apply.codec.log.LogCompare;
import io.holdfast.server.apply.codec.log.LogCompareTarget;
import io.holdfast.server.apply.codec.log.LogDeleteRange;
import io.holdfast.server.apply.codec.log.LogDowngrade;
import io.holdfast.server.apply.codec.log.LogEncryptionChange;
import io.holdfast.server.apply.codec.log.LogEntry;
import io.holdfast.server.apply.codec.log.LogFounding;
import io.holdfast.server.apply.codec.log.LogHistoryChange;
import io.holdfast.server.apply.codec.log.LogLeaseCheckpoint;
import io.holdfast.server.apply.codec.log.LogLeaseCheckpoints;
import io.holdfast.server.apply.codec.log.LogLeaseGrant;
import io.holdfast.server.apply.codec.log.LogLeaseRevoke;
import io.holdfast.server.apply.codec.log.LogMember;
import io.holdfast.server.apply.codec.log.LogMemberAttributes;
import io.holdfast.server.apply.codec.log.LogMembershipChange;
import io.holdfast.server.apply.codec.log.LogOperation;
import io.holdfast.server.apply.codec.log.LogOrderedRewrite;
import io.holdfast.server.apply.codec.log.LogPut;
import io.holdfast.server.apply.codec.log.LogRange;
import io.holdfast.server.apply.codec.log.LogRelation;
import io.holdfast.server.apply.codec.log.LogSortOrder;
import io.holdfast.server.apply.codec.log.LogSortTarget;
import io.holdfast.server.apply.codec.log.LogTxn;
import io.holdfast.server.lease.LeaseCheckpoint;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.mvcc.ValueSeal;

/**
 * Turns commands into messages. Arrays are wrapped, not copied: the messages are short-lived.
 *
 * @param seal encrypts values where that is wanted
 * @param requestId of the entry, which no other one has
 */
record CommandWriter(ValueSeal seal, long requestId) {
  private static final ByteString FROM_KEY = ByteString.copyFrom(new byte[] {0});

  static int fieldNumber(Command command) {
    if (command instanceof Command.Put) {
      return LogEntry.PUT_FIELD_NUMBER;
    } else if (command instanceof Command.DeleteRange) {
      return LogEntry.DELETE_RANGE_FIELD_NUMBER;
    } else if (command instanceof Command.Txn) {
      return LogEntry.TXN_FIELD_NUMBER;
    } else if (command instanceof Command.Compact) {
      return LogEntry.COMPACTION_FIELD_NUMBER;
    } else if (command instanceof Command.LeaseGrant) {
      return LogEntry.LEASE_GRANT_FIELD_NUMBER;
    } else if (command instanceof Command.LeaseRevoke) {
      return LogEntry.LEASE_REVOKE_FIELD_NUMBER;
    } else if (command instanceof Command.LeaseCheckpoints) {
      return LogEntry.LEASE_CHECKPOINTS_FIELD_NUMBER;
    } else if (command instanceof Command.SetAlarm) {
      return LogEntry.ALARM_FIELD_NUMBER;
    } else if (command instanceof Command.SetDowngrade) {
      return LogEntry.DOWNGRADE_FIELD_NUMBER;
    } else if (command instanceof Command.MemberAttributes
        || command instanceof Command.SetClusterLevel) {
      return LogEntry.MEMBER_ATTRIBUTES_FIELD_NUMBER;
    } else if (command instanceof Command.Founding) {
      return LogEntry.FOUNDING_FIELD_NUMBER;
    } else if (command instanceof Command.MembershipChange) {
      return LogEntry.MEMBERSHIP_CHANGE_FIELD_NUMBER;
    } else if (command instanceof Command.EncryptionChange) {
      return LogEntry.ENCRYPTION_CHANGE_FIELD_NUMBER;
    } else if (command instanceof Command.OrderedRewrite) {
      return LogEntry.ORDERED_REWRITE_FIELD_NUMBER;
    } else if (command instanceof Command.HistoryChange) {
      return LogEntry.HISTORY_CHANGE_FIELD_NUMBER;
    }
    return AuthWriter.fieldNumber(command);
  }

  MessageLite message(Command command) {
    if (command instanceof Command.Put put) {
      return put(put);
    } else if (command instanceof Command.DeleteRange delete) {
      return deleteRange(delete);
    } else if (command instanceof Command.Txn txn) {
      return txn(txn);
    } else if (command instanceof Command.Compact compact) {
      return LogCompaction.newBuilder()
          .setRevision(compact.revision())
          .setPhysical(compact.physical())
          .build();
    } else if (command instanceof Command.LeaseGrant grant) {
      return LogLeaseGrant.newBuilder().setId(grant.leaseId()).setTtl(grant.ttlSeconds()).build();
    } else if (command instanceof Command.LeaseRevoke revoke) {
      return LogLeaseRevoke.newBuilder().setId(revoke.leaseId()).build();
    } else if (command instanceof Command.LeaseCheckpoints checkpoints) {
      return checkpoints(checkpoints);
    } else if (command instanceof Command.SetAlarm alarm) {
      return alarm(alarm);
    } else if (command instanceof Command.SetDowngrade change) {
      return LogDowngrade.newBuilder()
          .setEnabled(change.targetVersion().isPresent())
          .setVersion(change.targetVersion().orElse(""))
          .build();
    } else if (command instanceof Command.MemberAttributes attributes) {
      return memberAttributes(attributes);
    } else if (command instanceof Command.SetClusterLevel change) {
      return clusterLevel(change.level());
    } else if (command instanceof Command.Founding founding) {
      return founding(founding);
    } else if (command instanceof Command.MembershipChange change) {
      return membershipChange(change);
    } else if (command instanceof Command.EncryptionChange change) {
      return encryptionChange(change);
    } else if (command instanceof Command.OrderedRewrite rewrite) {
      return LogOrderedRewrite.newBuilder().setPrefix(bytes(rewrite.prefix().bytes())).build();
    } else if (command instanceof Command.HistoryChange change) {
      return LogHistoryChange.newBuilder()
          .setAction(LogHistoryChange.Action.valueOf(change.action().name()))
          .setPrefix(bytes(change.prefix().bytes()))
          .build();
    }
    return AuthWriter.message(command);
  }

  private LogPut put(Command.Put put) {
    LogPut.Builder message =
        LogPut.newBuilder()
            .setKey(bytes(put.key().bytes()))
            .setLease(put.leaseId())
            .setPrevKv(put.previousWanted())
            .setIgnoreValue(put.ignoreValue())
            .setIgnoreLease(put.ignoreLease());
    if (!put.ignoreValue() && seal.covers(KeyRange.single(put.key()))) {
      message.setSealedValue(sealed(put.key().bytes(), put.value()));
    } else {
      message.setValue(bytes(put.value()));
    }
    return message.build();
  }

  private ByteString sealed(byte[] key, byte[] value) {
    return bytes(seal.seal(key, requestId, value));
  }

  private static LogDeleteRange deleteRange(Command.DeleteRange delete) {
    return LogDeleteRange.newBuilder()
        .setKey(bytes(delete.range().start()))
        .setRangeEnd(rangeEnd(delete.range()))
        .setPrevKv(delete.previousWanted())
        .build();
  }

  private LogTxn txn(Command.Txn txn) {
    LogTxn.Builder builder = LogTxn.newBuilder();
    txn.compares().forEach(compare -> builder.addCompare(compare(compare)));
    txn.success().forEach(operation -> builder.addSuccess(operation(operation)));
    txn.failure().forEach(operation -> builder.addFailure(operation(operation)));
    return builder.build();
  }

  private LogOperation operation(Operation operation) {
    LogOperation.Builder builder = LogOperation.newBuilder();
    if (operation instanceof Operation.Range range) {
      builder.setRange(range(range));
    } else if (operation instanceof Command.Put put) {
      builder.setPut(put(put));
    } else if (operation instanceof Command.DeleteRange delete) {
      builder.setDeleteRange(deleteRange(delete));
    } else if (operation instanceof Command.Txn txn) {
      builder.setTxn(txn(txn));
    } else {
      throw new IllegalArgumentException("not to be proposed: " + operation);
    }
    return builder.build();
  }

  @SuppressWarnings("EnumOrdinal") // Messages number these as the domain does.
  private LogCompare compare(Compare compare) {
    LogCompare.Builder builder =
        LogCompare.newBuilder()
            .setResult(LogRelation.forNumber(compare.relation().ordinal()))
            .setTarget(LogCompareTarget.forNumber(compare.target().ordinal()))
            .setKey(bytes(compare.range().start()))
            .setRangeEnd(rangeEnd(compare.range()));
    switch (compare.target()) {
      case VERSION -> builder.setVersion(compare.number());
      case CREATE -> builder.setCreateRevision(compare.number());
      case MOD -> builder.setModRevision(compare.number());
      case LEASE -> builder.setLease(compare.number());
      case VALUE -> {
        if (seal.covers(compare.range())) {
          builder.setSealedValue(sealed(compare.range().start(), compare.value()));
        } else {
          builder.setValue(bytes(compare.value()));
        }
      }
    }
    return builder.build();
  }

  @SuppressWarnings("EnumOrdinal") // Messages number these as the domain does.
  private static LogRange range(Operation.Range range) {
    RangeQuery query = range.query();
    return LogRange.newBuilder()
        .setKey(bytes(query.range().start()))
        .setRangeEnd(rangeEnd(query.range()))
        .setLimit(query.limit())
        .setRevision(query.revision())
        .setSortOrder(LogSortOrder.forNumber(query.order().ordinal()))
        .setSortTarget(LogSortTarget.forNumber(query.target().ordinal()))
        .setSerializable(range.serializable())
        .setKeysOnly(query.keysOnly())
        .setCountOnly(query.countOnly())
        .setMinModRevision(query.minModRevision())
        .setMaxModRevision(query.maxModRevision())
        .setMinCreateRevision(query.minCreateRevision())
        .setMaxCreateRevision(query.maxCreateRevision())
        .build();
  }

  private static LogLeaseCheckpoints checkpoints(Command.LeaseCheckpoints checkpoints) {
    LogLeaseCheckpoints.Builder builder = LogLeaseCheckpoints.newBuilder();
    for (LeaseCheckpoint checkpoint : checkpoints.checkpoints()) {
      builder.addCheckpoints(
          LogLeaseCheckpoint.newBuilder()
              .setId(checkpoint.leaseId())
              .setRemainingTtl(checkpoint.remainingSeconds()));
    }
    return builder.build();
  }

  private static LogAlarm alarm(Command.SetAlarm command) {
    return LogAlarm.newBuilder()
        .setAction(
            command.active() ? LogAlarmAction.ALARM_ACTIVATE : LogAlarmAction.ALARM_DEACTIVATE)
        .setMemberId(command.alarm().memberId())
        .setAlarmValue(command.alarm().type().code())
        .build();
  }

  private static LogMemberAttributes memberAttributes(Command.MemberAttributes attributes) {
    return LogMemberAttributes.newBuilder()
        .setMemberId(attributes.memberId())
        .setAttributes(
            LogAttributes.newBuilder()
                .setName(attributes.name())
                .addAllClientUrls(attributes.clientUrls()))
        .build();
  }

  private static LogMemberAttributes clusterLevel(ClusterLevel level) {
    return LogMemberAttributes.newBuilder()
        .setClusterLevel(
            LogClusterLevel.newBuilder()
                .setFeatures(level.features().number())
                .setApiVersion(level.apiVersion()))
        .build();
  }

  private static LogFounding founding(Command.Founding founding) {
    LogFounding.Builder message = LogFounding.newBuilder();
    for (MemberRecord member : founding.members()) {
      message.addMembers(
          LogMember.newBuilder()
              .setMemberId(member.memberId())
              .setName(member.name())
              .addAllPeerUrls(member.peerUrls()));
    }
    return message.build();
  }

  private static LogMembershipChange membershipChange(Command.MembershipChange change) {
    LogMembershipChange.Builder message =
        LogMembershipChange.newBuilder().setMemberId(change.memberId());
    if (change instanceof Command.MemberAdd add) {
      message
          .setKind(
              add.learner()
                  ? LogMembershipChange.Kind.ADD_LEARNER
                  : LogMembershipChange.Kind.ADD_VOTER)
          .addAllPeerUrls(add.peerUrls());
    } else if (change instanceof Command.MemberRemove) {
      message.setKind(LogMembershipChange.Kind.REMOVE);
    } else if (change instanceof Command.MemberUpdate update) {
      message.setKind(LogMembershipChange.Kind.UPDATE).addAllPeerUrls(update.peerUrls());
    } else if (change instanceof Command.MemberPromote) {
      message.setKind(LogMembershipChange.Kind.PROMOTE);
    } else if (change instanceof Command.MemberJoined) {
      message.setKind(LogMembershipChange.Kind.JOINED);
    }
    return message.build();
  }

  private static LogEncryptionChange encryptionChange(Command.EncryptionChange change) {
    return LogEncryptionChange.newBuilder()
        .addAllMarked(change.marked().stream().map(key -> bytes(key.bytes())).toList())
        .addAllUnmarked(change.unmarked().stream().map(key -> bytes(key.bytes())).toList())
        .setKeyId(change.keyId())
        .build();
  }

  static ByteString rangeEnd(KeyRange range) {
    if (range.isSingle()) {
      return ByteString.EMPTY;
    }
    return range.isOpenEnded() ? FROM_KEY : bytes(range.end());
  }

  static ByteString bytes(byte[] bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes);
  }
}
