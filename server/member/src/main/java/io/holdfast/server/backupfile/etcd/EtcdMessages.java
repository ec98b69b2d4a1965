package io.holdfast.server.backupfile.etcd;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.holdfast.server.snapshot.SnapshotDamagedException;

/** Parses the protobuf messages in etcd's files. */
final class EtcdMessages {
  /** etcd nests up to 128 transactions by default, each of which takes two levels. */
  private static final int DEPTH_MAX = 512;

  private EtcdMessages() {}

  /**
   * Parses a message. Unknown fields are allowed, because later releases of etcd may add some.
   *
   * @param part the name of the message in errors
   */
  static <T extends Message> T parse(Parser<T> parser, byte[] bytes, String part)
      throws SnapshotDamagedException {
    CodedInputStream input = CodedInputStream.newInstance(bytes);
    input.setRecursionLimit(DEPTH_MAX);
    T message;
    try {
      message = parser.parseFrom(input);
    } catch (InvalidProtocolBufferException malformed) {
      throw new SnapshotDamagedException(part, "malformed protobuf: " + malformed.getMessage());
    }
    // protobuf treats a field of the wrong type as unknown, and bbolt's pages have no checksums.
    for (int number : message.getUnknownFields().asMap().keySet()) {
      if (message.getDescriptorForType().findFieldByNumber(number) != null) {
        throw new SnapshotDamagedException(part, "field " + number + " has the wrong type");
      }
    }
    return message;
  }
}
