package io.holdfast.server.backupfile.etcd;

import com.google.protobuf.ByteString;
import io.holdfast.api.authpb.UserAddOptions;
import io.holdfast.api.etcdserverpb.AlarmMember;
import io.holdfast.server.alarm.Alarm;
import io.holdfast.server.alarm.AlarmBook;
import io.holdfast.server.apply.Applier;
import io.holdfast.server.apply.MemberDirectory;
import io.holdfast.server.apply.StateSnapshot;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.AuthStore;
import io.holdfast.server.auth.Permission;
import io.holdfast.server.auth.Role;
import io.holdfast.server.auth.User;
import io.holdfast.server.backend.Backend;
import io.holdfast.server.backend.RevisionMap;
import io.holdfast.server.backend.StoredRecord;
import io.holdfast.server.backupfile.etcd.wire.LeaseRecord;
import io.holdfast.server.lease.StoredLease;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.mvcc.StoredHistory;
import io.holdfast.server.node.port.SnapshotContent;
import io.holdfast.server.raft.log.SnapshotMetadata;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Writes a state as an etcd database: the counterpart of {@link EtcdStore}. The history and the
 * leases are streamed; users, roles and alarms are held in memory, as in a member.
 *
 * <p>It leaves out the members, which etcd drops on restore anyway, and when each password was last
 * changed. It also leaves out the cluster version: an older etcd would refuse the database,
 * although etcd 3.4 understands all of its content.
 */
public final class EtcdStoreWriter {
  private static final int REVISION_BYTES = 17;
  private static final int SUB_AT = 9;
  private static final byte DELETION = 't';
  private static final byte[] NOTHING = {};

  /**
   * The storage version written into the etcd database, whatever version the member reports. etcd
   * 3.6 refuses a newer one, later releases migrate it, and earlier ones do not read the field.
   */
  private static final String STORAGE_VERSION = "3.6.0";

  /** The buckets that etcd creates in a new database. */
  private static final List<String> EXPECTED =
      List.of(
          "alarm",
          "auth",
          "authRoles",
          "authUsers",
          "cluster",
          "key",
          "lease",
          "members",
          "members_removed",
          "meta");

  private final BoltOutput file;
  private final List<Alarm> alarms = new ArrayList<>();
  private final List<StoredRecord> auth = new ArrayList<>();
  private long compacted;
  private String streamed = "";

  private EtcdStoreWriter(BoltOutput file) {
    this.file = file;
  }

  /**
   * What must be known about an etcd database file before it is written: its length, and the
   * content of the bbolt meta pages at its start.
   */
  public static final class Layout {
    private final BoltMeta meta;

    private Layout(BoltMeta meta) {
      this.meta = meta;
    }

    /** Returns the length of the file. */
    public long bytes() {
      return meta.pages() * meta.pageBytes();
    }
  }

  /** Computes the layout that {@link #write} needs, by reading the whole content. */
  public static Layout measure(SnapshotContent content) throws IOException {
    return new Layout(write(content, BoltOutput.unknown(), OutputStream.nullOutputStream()));
  }

  /**
   * Writes the file.
   *
   * @param layout the result of {@link #measure} for the same content
   */
  public static void write(SnapshotContent content, Layout layout, OutputStream out)
      throws IOException {
    write(content, layout.meta, out);
  }

  private static BoltMeta write(SnapshotContent content, BoltMeta meta, OutputStream out)
      throws IOException {
    BoltOutput file = new BoltOutput(out, meta);
    EtcdStoreWriter writer = new EtcdStoreWriter(file);
    content.forEach(StateSnapshot.reader(writer::accept));
    writer.writeRest(content.metadata());
    return file.finish();
  }

  private void accept(StoredRecord record) throws IOException {
    switch (record.bucket()) {
      case RevisionMap.NAME -> {
        begin("key");
        StoredHistory.read(record, this::put, this::delete);
      }
      case Applier.LEASE_BUCKET -> {
        begin("lease");
        lease(StoredLease.of(record));
      }
      case Applier.ALARM_BUCKET -> alarms.add(AlarmBook.read(record));
      case AuthStore.BUCKET -> auth.add(record);
      case MvccStore.BUCKET ->
          MvccStore.compactRevisionIn(record.key(), record.value())
              .ifPresent(revision -> compacted = revision);
      case MemberDirectory.BUCKET, Backend.UNDO_BUCKET -> {
        // Do not export these records. The member list belongs to this cluster alone, and etcd has
        // no equivalent of the undo log, which holds the applications' change history.
      }
      default ->
          throw new IOException(
              "etcd's format cannot represent the contents of " + record.bucket());
    }
  }

  /** Begins a bucket, unless it is already the current one. */
  private void begin(String bucket) throws IOException {
    if (!streamed.equals(bucket)) {
      file.begin(bucket);
      streamed = bucket;
    }
  }

  private void put(KeyValue version, int sub) throws IOException {
    var message =
        withKey(version.key())
            .setCreateRevision(version.createRevision())
            .setModRevision(version.modRevision())
            .setVersion(version.version())
            .setValue(ByteString.copyFrom(version.value()))
            .setLease(version.leaseId());
    file.put(revision(version.modRevision(), sub), message.build().toByteArray());
  }

  private void delete(byte[] key, long main, int sub) throws IOException {
    byte[] revision = Arrays.copyOf(revision(main, sub), REVISION_BYTES + 1);
    revision[REVISION_BYTES] = DELETION;
    file.put(revision, withKey(key).build().toByteArray());
  }

  private static io.holdfast.api.mvccpb.KeyValue.Builder withKey(byte[] key) {
    return io.holdfast.api.mvccpb.KeyValue.newBuilder().setKey(ByteString.copyFrom(key));
  }

  private void lease(StoredLease lease) throws IOException {
    LeaseRecord.Builder message =
        LeaseRecord.newBuilder()
            .setId(lease.id())
            .setTtlSeconds(lease.ttlSeconds())
            .setRemainingSeconds(lease.remainingSeconds());
    file.put(number(lease.id()), message.build().toByteArray());
  }

  /**
   * Writes the buckets that were collected in memory (alarms, users, roles and metadata), and an
   * empty one for each other bucket that etcd expects and the file still lacks.
   */
  private void writeRest(SnapshotMetadata metadata) throws IOException {
    SortedMap<String, SortedMap<byte[], byte[]>> rest = new TreeMap<>();
    for (String expected : EXPECTED) {
      if (!file.has(expected)) {
        rest.put(expected, new TreeMap<>(Arrays::compareUnsigned));
      }
    }
    alarms.forEach(alarm -> rest.get("alarm").put(alarm(alarm), NOTHING));
    AuthState state = AuthStore.read(auth);
    rest.get("auth").put(bytes("authEnabled"), new byte[] {(byte) (state.isEnabled() ? 1 : 0)});
    rest.get("auth").put(bytes("authRevision"), number(state.revision()));
    for (String name : state.roles().keySet()) {
      rest.get("authRoles").put(bytes(name), role(state.flattened(name)));
    }
    state.users().forEach((name, user) -> rest.get("authUsers").put(bytes(name), user(user)));
    addPosition(rest.get("meta"), metadata);
    for (Map.Entry<String, SortedMap<byte[], byte[]>> bucket : rest.entrySet()) {
      file.begin(bucket.getKey());
      for (Map.Entry<byte[], byte[]> record : bucket.getValue().entrySet()) {
        file.put(record.getKey(), record.getValue());
      }
    }
  }

  private void addPosition(SortedMap<byte[], byte[]> meta, SnapshotMetadata metadata) {
    meta.put(bytes("consistent_index"), number(metadata.index()));
    meta.put(bytes("storageVersion"), bytes(STORAGE_VERSION));
    meta.put(bytes("term"), number(metadata.term()));
    meta.put(
        bytes("confState"),
        bytes("{\"voters\":" + ids(metadata.confState().voters()) + ",\"auto_leave\":false}"));
    if (compacted > 0) {
      meta.put(bytes("scheduledCompactRev"), revision(compacted, 0));
      meta.put(bytes("finishedCompactRev"), revision(compacted, 0));
    }
  }

  private static byte[] alarm(Alarm alarm) {
    return AlarmMember.newBuilder()
        .setMemberID(alarm.memberId())
        .setAlarmValue(alarm.type().code())
        .build()
        .toByteArray();
  }

  private static String ids(Collection<Long> memberIds) {
    return memberIds.stream()
        .map(Long::toUnsignedString)
        .collect(Collectors.joining(",", "[", "]"));
  }

  private static byte[] user(User user) {
    return io.holdfast.api.authpb.User.newBuilder()
        .setName(ByteString.copyFromUtf8(user.name()))
        .setPassword(ByteString.copyFromUtf8(user.passwordHash()))
        .addAllRoles(user.roles())
        // Always write the options, even if they are empty. Without them, some etcd versions fail
        // at the first request that checks a password.
        .setOptions(UserAddOptions.newBuilder().setNoPassword(user.noPassword()))
        .build()
        .toByteArray();
  }

  private static byte[] role(Role role) {
    var message =
        io.holdfast.api.authpb.Role.newBuilder().setName(ByteString.copyFromUtf8(role.name()));
    for (Permission permission : role.permissions()) {
      message
          .addKeyPermissionBuilder()
          .setPermTypeValue(permission.kind().code())
          .setKey(ByteString.copyFrom(permission.range().start()))
          .setRangeEnd(ByteString.copyFrom(permission.range().rangeEnd()));
    }
    return message.build().toByteArray();
  }

  private static byte[] revision(long main, int sub) {
    return ByteBuffer.allocate(REVISION_BYTES)
        .putLong(main)
        .put((byte) '_')
        .putLong(SUB_AT, sub)
        .array();
  }

  private static byte[] number(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
