package io.holdfast.server.transport.message;

import io.holdfast.server.raft.message.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** Messages that wait for a connection, bounded in bytes. Not thread-safe. */
public final class MessageQueue {
  /** How many bytes of messages share a frame. A larger message gets a frame of its own. */
  private static final int FRAME_BYTES = 256 << 10;

  private record Sized(Message message, int bytes) {}

  private final ArrayDeque<Sized> queue = new ArrayDeque<>();
  private final long bytesMax;
  private long bytes;

  public MessageQueue(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** Returns false if the queue is full. An empty queue takes a message of any size. */
  public boolean offer(Message message) {
    int size = MessageCodec.sizeOf(message);
    if (bytes > 0 && bytes + size > bytesMax) {
      return false;
    }
    queue.addLast(new Sized(message, size));
    bytes += size;
    return true;
  }

  public boolean isEmpty() {
    return queue.isEmpty();
  }

  public long bytes() {
    return bytes;
  }

  /** Removes the messages of the next frame. */
  public List<Message> takeFrame() {
    return take(FRAME_BYTES);
  }

  public List<Message> takeAll() {
    return take(Long.MAX_VALUE);
  }

  private List<Message> take(long limit) {
    List<Message> taken = new ArrayList<>();
    long before = bytes;
    while (!queue.isEmpty()
        && (taken.isEmpty() || before - bytes + queue.getFirst().bytes() <= limit)) {
      Sized next = queue.removeFirst();
      taken.add(next.message());
      bytes -= next.bytes();
    }
    return taken;
  }
}
