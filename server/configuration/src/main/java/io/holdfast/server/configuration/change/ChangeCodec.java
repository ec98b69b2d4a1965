package io.holdfast.server.configuration.change;

import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.Key;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Encodes the changes of a draft for storage. They are split into parts of about 512 KiB, so that
 * each stored value fits in a response.
 *
 * <p>A part starts with a format number. Each change follows as its key, a byte of flags, and then
 * the old value, new value and revision that the flags mark as present. Each byte string is
 * preceded by its length in four bytes.
 */
public final class ChangeCodec {
  private static final int FORMAT = 1;
  private static final int PART_BYTES = 512 << 10;
  private static final int BEFORE = 1;
  private static final int AFTER = 2;
  private static final int REVISION = 4;

  private ChangeCodec() {}

  /**
   * Encodes changes as one or more values of about 512 KiB, each of which is stored under its own
   * key.
   */
  public static List<byte[]> encodeInParts(List<Change> changes) {
    List<byte[]> parts = new ArrayList<>();
    int start = 0;
    long bytes = 0;
    for (int i = 0; i < changes.size(); i++) {
      if (i > start && bytes + changes.get(i).sizeBytes() > PART_BYTES) {
        parts.add(encode(changes.subList(start, i)));
        start = i;
        bytes = 0;
      }
      bytes += changes.get(i).sizeBytes();
    }
    parts.add(encode(changes.subList(start, changes.size())));
    return parts;
  }

  public static byte[] encode(List<Change> changes) {
    ByteArrayDataOutput out = ByteStreams.newDataOutput();
    out.writeByte(FORMAT);
    for (Change change : changes) {
      write(out, change.key().bytes());
      out.writeByte(
          (change.before().isPresent() ? BEFORE : 0)
              | (change.after().isPresent() ? AFTER : 0)
              | (change.modRevision().isPresent() ? REVISION : 0));
      change.before().ifPresent(value -> write(out, value));
      change.after().ifPresent(value -> write(out, value));
      change.modRevision().ifPresent(out::writeLong);
    }
    return out.toByteArray();
  }

  private static void write(ByteArrayDataOutput out, Value value) {
    write(out, value.bytes().toByteArray());
    write(out, value.contentType().toByteArray());
  }

  private static void write(ByteArrayDataOutput out, byte[] bytes) {
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  /** Like {@link #decode}, but returns an empty list if the value is not in this format. */
  public static List<Change> changesIn(byte[] value) {
    try {
      return decode(value);
    } catch (StoreException notAPart) {
      return List.of();
    }
  }

  /**
   * Decodes the changes of a draft from one stored value that {@link #encode} produced. Fails with
   * the store error ROLLOUT_STATE if the value has another format or is truncated.
   */
  public static List<Change> decode(byte[] part) {
    if (part.length == 0 || part[0] != FORMAT) {
      throw unreadable();
    }
    ByteBuffer in = ByteBuffer.wrap(part, 1, part.length - 1);
    List<Change> changes = new ArrayList<>();
    try {
      while (in.hasRemaining()) {
        Key key = Key.of(bytes(in));
        int flags = in.get();
        changes.add(
            new Change(
                key,
                value(in, flags & BEFORE),
                value(in, flags & AFTER),
                (flags & REVISION) == 0 ? OptionalLong.empty() : OptionalLong.of(in.getLong())));
      }
    } catch (BufferUnderflowException truncated) {
      throw unreadable();
    }
    return changes;
  }

  static StoreException unreadable() {
    return new StoreException(
        EtcdError.ROLLOUT_STATE, "its stored changes are incomplete; create the draft again");
  }

  private static Optional<Value> value(ByteBuffer in, int flag) {
    return flag == 0 ? Optional.empty() : Optional.of(Value.of(bytes(in), bytes(in)));
  }

  private static byte[] bytes(ByteBuffer in) {
    int length = in.getInt();
    if (length < 0 || length > in.remaining()) {
      throw unreadable();
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }
}
