package io.holdfast.server.backupfile.etcd;

import io.holdfast.api.etcdserverpb.AlarmMember;
import io.holdfast.server.alarm.Alarm;
import io.holdfast.server.alarm.AlarmBook;
import io.holdfast.server.alarm.AlarmType;
import io.holdfast.server.apply.Applier;
import io.holdfast.server.apply.StateSnapshot.StoredRecordConsumer;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthStore;
import io.holdfast.server.auth.Permission;
import io.holdfast.server.auth.Role;
import io.holdfast.server.auth.User;
import io.holdfast.server.backend.StoredRecord;
import io.holdfast.server.snapshot.SnapshotDamagedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/** Reads the users, roles and alarms of an etcd database. */
final class EtcdUsers {
  private static final long FIRST_REVISION = 1;

  private final BoltFile file;
  private final List<User> users = new ArrayList<>();
  private final List<Role> roles = new ArrayList<>();
  private boolean enabled;
  private long revision = FIRST_REVISION;

  EtcdUsers(BoltFile file) {
    this.file = file;
  }

  void forEach(StoredRecordConsumer consumer) throws IOException {
    file.forEach("auth", this::setting);
    file.forEach("authUsers", (name, value) -> users.add(user(text(name), value)));
    file.forEach("authRoles", (name, value) -> roles.add(role(text(name), value)));
    if (enabled || revision > FIRST_REVISION || !users.isEmpty() || !roles.isEmpty()) {
      for (StoredRecord record : AuthStore.stored(enabled, revision, users, roles)) {
        consumer.accept(record);
      }
    }
    file.forEach(
        "alarm",
        (alarm, nothing) -> consumer.accept(AlarmBook.stored(Applier.ALARM_BUCKET, alarm(alarm))));
  }

  private void setting(byte[] name, byte[] value) throws IOException {
    switch (text(name)) {
      case "authEnabled" -> enabled = value.length == 1 && value[0] == 1;
      case "authRevision" -> {
        if (value.length != Long.BYTES || value[0] < 0) {
          throw new SnapshotDamagedException("authRevision", "it is not a number");
        }
        revision = Math.max(FIRST_REVISION, ByteBuffer.wrap(value).getLong());
      }
      default -> {}
    }
  }

  /**
   * Parses a user. etcd does not record when a password was last changed, so the current auth
   * revision is used. The imported store then rejects signed tokens from before the last auth
   * change, as etcd does.
   */
  private User user(String name, byte[] value) throws IOException {
    var user = EtcdMessages.parse(io.holdfast.api.authpb.User.parser(), value, "user " + name);
    return new User(
        name,
        user.getPassword().toStringUtf8(),
        user.getOptions().getNoPassword(),
        List.copyOf(new TreeSet<>(user.getRolesList())),
        revision);
  }

  private static Role role(String name, byte[] value) throws IOException {
    String part = "role " + name;
    var role = EtcdMessages.parse(io.holdfast.api.authpb.Role.parser(), value, part);
    List<Permission> permissions = new ArrayList<>();
    for (var permission : role.getKeyPermissionList()) {
      permissions.add(permission(part, permission));
    }
    return new Role(name, permissions);
  }

  static Permission permission(String part, io.holdfast.api.authpb.Permission permission)
      throws IOException {
    int kind = permission.getPermTypeValue();
    for (AccessKind known : AccessKind.values()) {
      if (known.code() == kind) {
        return new Permission(
            EtcdRequests.range(permission.getKey(), permission.getRangeEnd()), known);
      }
    }
    throw new SnapshotDamagedException(part, "it has a permission of the unknown kind " + kind);
  }

  private static Alarm alarm(byte[] value) throws IOException {
    AlarmMember alarm = EtcdMessages.parse(AlarmMember.parser(), value, "an alarm");
    return alarm(alarm.getAlarmValue(), alarm.getMemberID());
  }

  /**
   * Converts an alarm. In etcd a CORRUPT alarm stops all members, whichever it names. So it is
   * imported as an alarm for no specific member, which has the same effect here.
   */
  static Alarm alarm(int type, long member) throws IOException {
    if (type == AlarmType.CORRUPT.code()) {
      return new Alarm(AlarmType.CORRUPT, AlarmBook.NOBODY);
    }
    if (type == AlarmType.NO_SPACE.code()) {
      return new Alarm(AlarmType.NO_SPACE, member);
    }
    throw new SnapshotDamagedException("an alarm", "it is of the unknown type " + type);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
