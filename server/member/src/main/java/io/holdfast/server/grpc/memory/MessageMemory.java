package io.holdfast.server.grpc.memory;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.holdfast.server.memory.OpenCalls;
import java.util.List;

/** Estimates the heap that a message takes as Java objects, which can be many times its size. */
public final class MessageMemory {
  private static final long OBJECT_BYTES = 32;
  private static final long FIELD_BYTES = 6;
  private static final long TEXT_BYTES = 48;

  private MessageMemory() {}

  /** Returns the estimate in bytes. For a tiny message, that is its encoded size. */
  public static long of(Message message) {
    int encoded = message.getSerializedSize();
    return encoded <= OpenCalls.CALL_BYTES ? encoded : Math.max(encoded, ofValue(message));
  }

  private static long ofValue(Object value) {
    long bytes = FIELD_BYTES;
    if (value instanceof Message message) {
      bytes += OBJECT_BYTES + FIELD_BYTES * message.getDescriptorForType().getFields().size();
      for (Object field : message.getAllFields().values()) {
        bytes += ofValue(field);
      }
    } else if (value instanceof List<?> elements) {
      for (Object element : elements) {
        bytes += ofValue(element);
      }
    } else if (value instanceof String text) {
      bytes += TEXT_BYTES + text.length();
    } else if (value instanceof ByteString octets) {
      bytes += TEXT_BYTES + octets.size();
    }
    return bytes;
  }
}
