package io.holdfast.server.transport.message;

import com.google.protobuf.CodedOutputStream;
import io.holdfast.server.raft.log.Entry;

/** Counts the bytes that fields will take. */
final class FieldSizes implements MessageFields {
  private int bytes;

  /** What a nested part takes with its tag and its length. */
  static int nested(int field, int size) {
    return CodedOutputStream.computeTagSize(field)
        + CodedOutputStream.computeUInt32SizeNoTag(size)
        + size;
  }

  static int of(Entry entry) {
    FieldSizes sizes = new FieldSizes();
    MessageFields.ofEntry(entry, sizes);
    return sizes.bytes;
  }

  int bytes() {
    return bytes;
  }

  @Override
  public void number(int field, long value) {
    bytes += value == 0 ? 0 : CodedOutputStream.computeUInt64Size(field, value);
  }

  @Override
  public void fixed(int field, long value) {
    bytes += value == 0 ? 0 : CodedOutputStream.computeFixed64Size(field, value);
  }

  @Override
  public void flag(int field, boolean value) {
    number(field, value ? 1 : 0);
  }

  @Override
  public void bytes(int field, byte[] value) {
    bytes += CodedOutputStream.computeByteArraySize(field, value);
  }

  @Override
  public void entry(int field, Entry entry) {
    bytes += nested(field, of(entry));
  }
}
