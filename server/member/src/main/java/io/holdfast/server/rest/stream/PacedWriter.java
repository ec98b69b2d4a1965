package io.holdfast.server.rest.stream;

import com.google.protobuf.ByteString;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.WriteStream;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Queue;
import java.util.stream.IntStream;

/**
 * Writes one text after the other to a client, no faster than it reads, and lets other connections
 * of the event loop take their turns in between. It takes the stream's drain handler.
 */
public final class PacedWriter {
  private static final int CHUNK_BYTES = 64 << 10;
  private static final int CHUNKS_PER_TURN = 4;

  /** Sends one chunk of a text. */
  @FunctionalInterface
  public interface Chunks {
    /** A short text is one chunk that is both the first and the last. */
    void write(Buffer chunk, boolean first, boolean last);
  }

  private record Text(Iterator<Buffer> chunks, Chunks target, Runnable written) {}

  private final WriteStream<Buffer> stream;
  private final Context context;
  private final RequestMemory memory;
  private final Queue<Text> texts = new ArrayDeque<>();
  private Runnable whenRoom = () -> {};
  private boolean first = true;
  private boolean busy;

  /**
   * Starts with nothing to write.
   *
   * @param memory closed when the client has gone
   */
  public PacedWriter(WriteStream<Buffer> stream, Context context, RequestMemory memory) {
    this.stream = stream;
    this.context = context;
    this.memory = memory;
    stream.drainHandler(drained -> resume());
  }

  /** Names what runs whenever all is written and the client can take more. */
  public void whenRoom(Runnable next) {
    whenRoom = next;
  }

  /** Whether all is written and the client can take more. */
  public boolean hasRoom() {
    return texts.isEmpty() && !memory.isClosed() && !stream.writeQueueFull();
  }

  /**
   * Writes a text behind those before.
   *
   * @param chunks at least one
   * @param written run after its last chunk, unless the client has gone
   */
  public void write(Iterator<Buffer> chunks, Chunks target, Runnable written) {
    texts.add(new Text(chunks, target, written));
    resume();
  }

  /** Joins pieces of text into chunks of UTF-8; an empty text is one empty chunk. */
  public static Iterator<Buffer> chunks(Iterator<String> pieces) {
    return new Iterator<>() {
      private boolean begun;

      @Override
      public boolean hasNext() {
        return !begun || pieces.hasNext();
      }

      @Override
      public Buffer next() {
        begun = true;
        StringBuilder chunk = new StringBuilder();
        while (chunk.length() < CHUNK_BYTES && pieces.hasNext()) {
          chunk.append(pieces.next());
        }
        return Buffer.buffer(chunk.toString());
      }
    };
  }

  /** Cuts bytes into chunks; no bytes are one empty chunk. */
  public static Iterator<Buffer> chunks(ByteString bytes) {
    return IntStream.range(0, Math.max(1, (bytes.size() + CHUNK_BYTES - 1) / CHUNK_BYTES))
        .mapToObj(
            number ->
                bytes.substring(
                    number * CHUNK_BYTES, Math.min(bytes.size(), (number + 1) * CHUNK_BYTES)))
        .map(chunk -> Buffer.buffer(chunk.toByteArray()))
        .iterator();
  }

  private void resume() {
    if (busy) {
      return;
    }
    busy = true;
    for (int chunks = 0;
        !texts.isEmpty() && !memory.isClosed() && !stream.writeQueueFull();
        chunks++) {
      if (chunks == CHUNKS_PER_TURN) {
        context.runOnContext(
            turn -> {
              busy = false;
              resume();
            });
        return;
      }
      writeChunk();
    }
    busy = false;
    if (hasRoom()) {
      whenRoom.run();
    }
  }

  private void writeChunk() {
    Text text = texts.element();
    Buffer chunk = text.chunks.next();
    boolean last = !text.chunks.hasNext();
    boolean wasFirst = first;
    first = last;
    if (last) {
      texts.remove();
    }
    text.target.write(chunk, wasFirst, last);
    if (last) {
      text.written.run();
    }
  }
}
