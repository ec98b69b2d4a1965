package io.holdfast.server.backupfile.etcd;

import io.holdfast.server.alarm.Alarm;
import io.holdfast.server.alarm.AlarmBook;
import io.holdfast.server.alarm.AlarmType;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Compare;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.lease.LeaseCheckpoint;
import io.holdfast.server.lease.LessorOptions;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.RangeQuery;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Converts the requests in etcd's WAL that change keys, leases and alarms to Holdfast commands. */
final class EtcdRequests {
  private static final String PART = "a request";

  /** The minimum lease TTL at etcd's default election timeout. Shorter TTLs are raised to it. */
  private static final long TTL_SECONDS_MIN =
      LessorOptions.forElectionTimeout(1_000).minimumTtlSeconds();

  private EtcdRequests() {}

  static Command.Put put(byte[] message) throws IOException {
    byte[] key = {};
    byte[] value = {};
    long lease = 0;
    boolean previous = false;
    boolean ignoreValue = false;
    boolean ignoreLease = false;
    for (ProtobufFields put = fields(message); put.next(); ) {
      switch (put.number()) {
        case 1 -> key = put.bytes();
        case 2 -> value = put.bytes();
        case 3 -> lease = put.value();
        case 4 -> previous = put.value() != 0;
        case 5 -> ignoreValue = put.value() != 0;
        case 6 -> ignoreLease = put.value() != 0;
        default -> {}
      }
    }
    return new Command.Put(Key.of(key), value, lease, previous, ignoreValue, ignoreLease);
  }

  static Command.DeleteRange deleteRange(byte[] message) throws IOException {
    byte[] key = {};
    byte[] end = {};
    boolean previous = false;
    for (ProtobufFields deletion = fields(message); deletion.next(); ) {
      switch (deletion.number()) {
        case 1 -> key = deletion.bytes();
        case 2 -> end = deletion.bytes();
        case 3 -> previous = deletion.value() != 0;
        default -> {}
      }
    }
    return new Command.DeleteRange(KeyRange.of(key, end), previous);
  }

  static Command.Txn txn(byte[] message) throws IOException {
    List<Compare> compares = new ArrayList<>();
    List<Operation> success = new ArrayList<>();
    List<Operation> failure = new ArrayList<>();
    for (ProtobufFields txn = fields(message); txn.next(); ) {
      switch (txn.number()) {
        case 1 -> compares.add(compare(txn.bytes()));
        case 2 -> success.add(operation(txn.bytes()));
        case 3 -> failure.add(operation(txn.bytes()));
        default -> {}
      }
    }
    return new Command.Txn(compares, success, failure);
  }

  private static Operation operation(byte[] message) throws IOException {
    for (ProtobufFields operation = fields(message); operation.next(); ) {
      switch (operation.number()) {
        case 1 -> {
          return range(operation.bytes());
        }
        case 2 -> {
          return put(operation.bytes());
        }
        case 3 -> {
          return deleteRange(operation.bytes());
        }
        case 4 -> {
          return txn(operation.bytes());
        }
        default -> {}
      }
    }
    throw new IOException("a transaction in etcd's WAL has an unsupported operation");
  }

  /**
   * Parses a range read inside a transaction. Only the fields that decide whether it succeeds are
   * kept, because a replay does not use its result.
   */
  private static Operation.Range range(byte[] message) throws IOException {
    byte[] key = {};
    byte[] end = {};
    long revision = 0;
    for (ProtobufFields range = fields(message); range.next(); ) {
      switch (range.number()) {
        case 1 -> key = range.bytes();
        case 2 -> end = range.bytes();
        case 4 -> revision = range.value();
        default -> {}
      }
    }
    RangeQuery.Builder query = RangeQuery.builder(KeyRange.of(key, end));
    return new Operation.Range(query.revision(revision).countOnly(true).build(), false);
  }

  private static Compare compare(byte[] message) throws IOException {
    long relation = 0;
    long target = 0;
    byte[] key = {};
    byte[] end = {};
    long number = 0;
    byte[] value = {};
    for (ProtobufFields compare = fields(message); compare.next(); ) {
      switch (compare.number()) {
        case 1 -> relation = compare.value();
        case 2 -> target = compare.value();
        case 3 -> key = compare.bytes();
        case 4, 5, 6, 8 -> number = compare.value();
        case 7 -> value = compare.bytes();
        case 64 -> end = compare.bytes();
        default -> {}
      }
    }
    // The protobuf enum numbers equal the ordinals of the constants.
    Compare.Relation[] relations = Compare.Relation.values();
    Compare.Target[] targets = Compare.Target.values();
    if (relation < 0 || relation >= relations.length || target < 0 || target >= targets.length) {
      throw new IOException("a comparison in etcd's WAL has an unsupported type");
    }
    return new Compare(
        KeyRange.of(key, end), targets[(int) target], relations[(int) relation], number, value);
  }

  static Command.Compact compaction(byte[] message) throws IOException {
    return new Command.Compact(number(message, 1), false);
  }

  static Command.LeaseGrant leaseGrant(byte[] message) throws IOException {
    return new Command.LeaseGrant(
        number(message, 2), Math.max(TTL_SECONDS_MIN, number(message, 1)));
  }

  static Command.LeaseRevoke leaseRevoke(byte[] message) throws IOException {
    return new Command.LeaseRevoke(number(message, 1));
  }

  static Command.LeaseCheckpoints leaseCheckpoints(byte[] message) throws IOException {
    List<LeaseCheckpoint> checkpoints = new ArrayList<>();
    for (ProtobufFields all = fields(message); all.next(); ) {
      if (all.number() == 1) {
        byte[] one = all.bytes();
        checkpoints.add(new LeaseCheckpoint(number(one, 1), number(one, 2)));
      }
    }
    return new Command.LeaseCheckpoints(checkpoints);
  }

  /** Parses an alarm request. Returns null if it only lists the alarms. */
  static Command.SetAlarm alarm(byte[] message) throws IOException {
    long action = number(message, 1);
    long type = number(message, 3);
    if (action == 0) {
      return null;
    }
    for (AlarmType known : AlarmType.values()) {
      if (known.code() == type) {
        long member = known == AlarmType.CORRUPT ? AlarmBook.NOBODY : number(message, 2);
        return new Command.SetAlarm(new Alarm(known, member), action == 1);
      }
    }
    throw new IOException("etcd's WAL has an alarm of unknown type " + type);
  }

  private static long number(byte[] message, int field) throws IOException {
    long number = 0;
    for (ProtobufFields fields = fields(message); fields.next(); ) {
      if (fields.number() == field) {
        number = fields.value();
      }
    }
    return number;
  }

  private static ProtobufFields fields(byte[] message) {
    return new ProtobufFields(PART, message);
  }
}
