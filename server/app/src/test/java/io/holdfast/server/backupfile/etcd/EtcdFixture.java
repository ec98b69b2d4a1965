package io.holdfast.server.backupfile.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.holdfast.api.authpb.Permission;
import io.holdfast.api.authpb.Role;
import io.holdfast.api.authpb.User;
import io.holdfast.api.mvccpb.KeyValue;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/** A small store as etcd lays it out: versions, deletions, leases, users, an alarm. */
public final class EtcdFixture {
  public static final long LEASE = 0x1234_5678_9ABCL;

  /** A lease that has gone, though a living key still names it. */
  public static final long LOST_LEASE = 99;

  public static final int COMPACTED = 20;
  public static final int LAST = 120;
  public static final int APPLIED = 300;
  public static final String PASSWORD_HASH =
      "$2a$04$abcdefghijklmnopqrstuuVxQc1gYp8gWcM1ZbPnn6P5b4Y0xqVQ2";

  private final BoltWriter file;

  public EtcdFixture(int pageBytes) {
    file = new BoltWriter(pageBytes);
    file.put("meta", bytes("consistent_index"), number(APPLIED))
        .put("meta", bytes("term"), number(4));
    file.put("meta", bytes("finishedCompactRev"), revision(COMPACTED, 0));
    file.put("cluster", bytes("clusterVersion"), bytes("3.6.0"));
    file.put("members", bytes("8e9e05c52164694d"), bytes("{}"));
    file.put("lease", number(LEASE), fields(1, LEASE, 2, 600, 3, 77));
    for (int revision = COMPACTED; revision < LAST; revision++) {
      // The key of revision 2 was there before the compaction, in its fourth version.
      long version = 4L + (revision - COMPACTED) / 10;
      put("key" + revision % 10, revision, 0, 2, version, revision == LAST - 1 ? LEASE : 0);
    }
    put("a", LAST, 0, LAST, 1, LOST_LEASE);
    put("b", LAST, 1, LAST, 1, 0);
    byte[] deletion = new byte[18];
    System.arraycopy(revision(LAST, 2), 0, deletion, 0, 17);
    deletion[17] = 't';
    file.put("key", deletion, KeyValue.newBuilder().setKey(text("key3")).build().toByteArray());
    addUsers();
  }

  private void addUsers() {
    file.put("auth", bytes("authEnabled"), new byte[] {1});
    file.put("auth", bytes("authRevision"), number(9));
    User root =
        User.newBuilder()
            .setName(text("root"))
            .setPassword(text(PASSWORD_HASH))
            .addRoles("root")
            .build();
    file.put("authUsers", bytes("root"), root.toByteArray());
    Permission permission =
        Permission.newBuilder()
            .setPermType(Permission.Type.READWRITE)
            .setKey(text("key"))
            .setRangeEnd(text("kez"))
            .build();
    file.put(
        "authRoles",
        bytes("own"),
        Role.newBuilder().setName(text("own")).addKeyPermission(permission).build().toByteArray());
    file.put(
        "authRoles", bytes("root"), Role.newBuilder().setName(text("root")).build().toByteArray());
    file.put("alarm", fields(1, 0xABC, 2, 1), new byte[0]);
  }

  public BoltWriter file() {
    return file;
  }

  public EtcdFixture put(
      String key, long revision, int sub, long created, long version, long lease) {
    KeyValue value =
        KeyValue.newBuilder()
            .setKey(text(key))
            .setValue(text("value of " + revision))
            .setCreateRevision(created)
            .setModRevision(revision)
            .setVersion(version)
            .setLease(lease)
            .build();
    file.put("key", revision(revision, sub), value.toByteArray());
    return this;
  }

  public static byte[] revision(long main, long sub) {
    return ByteBuffer.allocate(17).putLong(main).put((byte) '_').putLong(sub).array();
  }

  public static byte[] number(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
  }

  public static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static ByteString text(String text) {
    return ByteString.copyFromUtf8(text);
  }

  /** A message of numbers: field, value, field, value. */
  public static byte[] fields(long... fieldsAndValues) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    try {
      for (int i = 0; i < fieldsAndValues.length; i += 2) {
        out.writeInt64((int) fieldsAndValues[i], fieldsAndValues[i + 1]);
      }
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  /**
   * Writes an entry of the log as it lies in a segment.
   *
   * @param checksum of what is there
   * @param type 0 for a request
   * @param field which request; 0 for none, as leaders write one first
   * @return the checksum of everything
   */
  public static int logEntry(
      ByteArrayOutputStream segment, int checksum, long index, long type, int field) {
    byte[] request =
        field == 0 ? new byte[0] : joined(fields(1, 7), field(field, new byte[] {8, 1}));
    return log(segment, checksum, index, type, request);
  }

  /** Writes a request into the log. */
  public static int logRequest(
      ByteArrayOutputStream segment, int checksum, long index, int field, Message message) {
    byte[] request = joined(fields(1, 7), field(field, message.toByteArray()));
    return log(segment, checksum, index, 0, request);
  }

  private static int log(
      ByteArrayOutputStream segment, int checksum, long index, long type, byte[] request) {
    byte[] entry = joined(fields(1, type, 2, 5, 3, index), field(4, request));
    int following = Castagnoli.update(checksum, entry);
    byte[] head = fields(1, 2, 2, Integer.toUnsignedLong(following));
    logRecord(segment, joined(head, field(3, entry)));
    return following;
  }

  /** Writes what a segment begins with that goes on from another. */
  public static void logChecksum(ByteArrayOutputStream segment, int checksum) {
    logRecord(segment, fields(1, 4, 2, Integer.toUnsignedLong(checksum)));
  }

  private static void logRecord(ByteArrayOutputStream segment, byte[] record) {
    int padding = (8 - record.length % 8) % 8;
    long length = record.length | (padding == 0 ? 0 : (0x80L | padding) << 56);
    segment.writeBytes(
        ByteBuffer.allocate(Long.BYTES + record.length + padding)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putLong(length)
            .put(record)
            .array());
  }

  private static byte[] field(int number, byte[] value) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    try {
      out.writeByteArray(number, value);
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static byte[] joined(byte[] first, byte[] second) {
    return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
  }
}
