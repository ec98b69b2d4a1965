package io.holdfast.server.transport.message;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.holdfast.server.raft.log.Entry;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Writes fields into an array that has exactly the room for them, see {@link FieldSizes}. */
final class FieldWriter implements MessageFields {
  private final CodedOutputStream out;

  FieldWriter(byte[] target) {
    out = CodedOutputStream.newInstance(target);
  }

  /** Begins a nested part; its fields follow. */
  void begin(int field, int size) {
    try {
      out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
      out.writeUInt32NoTag(size);
    } catch (IOException e) {
      throw noRoom(e);
    }
  }

  /**
   * @throws IllegalStateException when the array is not full
   */
  void end() {
    out.checkNoSpaceLeft();
  }

  @Override
  public void number(int field, long value) {
    if (value == 0) {
      return;
    }
    try {
      out.writeUInt64(field, value);
    } catch (IOException e) {
      throw noRoom(e);
    }
  }

  @Override
  public void fixed(int field, long value) {
    if (value == 0) {
      return;
    }
    try {
      out.writeFixed64(field, value);
    } catch (IOException e) {
      throw noRoom(e);
    }
  }

  @Override
  public void flag(int field, boolean value) {
    number(field, value ? 1 : 0);
  }

  @Override
  public void bytes(int field, byte[] value) {
    try {
      out.writeByteArray(field, value);
    } catch (IOException e) {
      throw noRoom(e);
    }
  }

  @Override
  public void entry(int field, Entry entry) {
    begin(field, FieldSizes.of(entry));
    MessageFields.ofEntry(entry, this);
  }

  /** The only way in which writing into an array can fail. */
  private static UncheckedIOException noRoom(IOException e) {
    return new UncheckedIOException("a message was measured wrongly", e);
  }
}
