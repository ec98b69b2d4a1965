package io.holdfast.server.transport.direct;

import io.netty.util.ReferenceCountUtil;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/**
 * Reads and writes frames on a socket, with or without TLS. A frame is its length in four bytes and
 * its content. For one thread at a time, unless a method says otherwise.
 */
final class FrameSocket implements AutoCloseable {
  /** The content of the largest TLS record. */
  static final int RECORD_BYTES = 16 << 10;

  private static final int BUFFER_BYTES = RECORD_BYTES + (4 << 10);

  private final SocketChannel channel;
  private final Optional<SSLEngine> tls;

  // Between calls, each buffer's remaining bytes are those that have yet to be used.
  private final ByteBuffer plainOut = emptyBuffer();
  private final ByteBuffer wireOut = emptyBuffer();
  private final ByteBuffer plainIn = emptyBuffer();
  private final ByteBuffer wireIn = emptyBuffer();
  private byte[] frame = DirectPort.NO_MESSAGES;
  private int frameOffset;
  private boolean engineHasMore;
  private volatile boolean received;

  /** Takes ownership of both. */
  FrameSocket(SocketChannel channel, Optional<SSLEngine> tls) {
    this.channel = channel;
    this.tls = tls;
  }

  /** On the heap, because the JDK's ciphers work on arrays. */
  private static ByteBuffer emptyBuffer() {
    return ByteBuffer.allocate(BUFFER_BYTES).flip();
  }

  /** Performs the TLS handshake, if any, in blocking mode. */
  void handshake() throws IOException {
    if (tls.isPresent()) {
      SSLEngine engine = tls.get();
      engine.beginHandshake();
      while (serveEngine(engine)) {
        if (!unwrap(engine) && engine.getHandshakeStatus() == HandshakeStatus.NEED_UNWRAP) {
          receive(wireIn);
        }
      }
    }
  }

  /**
   * Writes a frame, after the previous one has been flushed.
   *
   * @return as {@link #flush}
   */
  boolean write(byte[] content) throws IOException {
    frame = content;
    frameOffset = 0;
    plainOut.clear().putInt(content.length);
    copyFromFrame();
    return flush();
  }

  /** Writes the rest of the current frame. Returns false if a non-blocking socket is full. */
  boolean flush() throws IOException {
    while (true) {
      ByteBuffer out = tls.isPresent() ? wireOut : plainOut;
      if (out.hasRemaining()) {
        if (channel.write(out) == 0 && !channel.isBlocking()) {
          return false;
        }
      } else if (plainOut.hasRemaining()) {
        wrap(tls.orElseThrow());
      } else if (frameOffset < frame.length) {
        plainOut.clear();
        copyFromFrame();
      } else {
        return true;
      }
    }
  }

  private void copyFromFrame() {
    int length = Math.min(RECORD_BYTES - plainOut.position(), frame.length - frameOffset);
    plainOut.put(frame, frameOffset, length).flip();
    frameOffset += length;
    if (frameOffset == frame.length) {
      frame = DirectPort.NO_MESSAGES;
      frameOffset = 0;
    }
  }

  /** Reads the next frame, in blocking mode. */
  byte[] read(int bytesMax) throws IOException {
    while (plainIn.remaining() < Integer.BYTES) {
      fill();
    }
    int length = plainIn.getInt();
    if (length < 0 || length > bytesMax) {
      throw new IOException(
          "a frame has " + Integer.toUnsignedLong(length) + " bytes; the limit is " + bytesMax);
    }
    byte[] content = new byte[length];
    for (int offset = 0; offset < length; ) {
      if (!plainIn.hasRemaining()) {
        fill();
      }
      int part = Math.min(plainIn.remaining(), length - offset);
      plainIn.get(content, offset, part);
      offset += part;
    }
    return content;
  }

  /** Whether bytes have arrived since the last call. Any one thread. */
  boolean takeReceived() {
    boolean any = received;
    received = false;
    return any;
  }

  private void fill() throws IOException {
    if (tls.isEmpty()) {
      receive(plainIn);
      return;
    }
    if ((!wireIn.hasRemaining() && !engineHasMore) || !unwrap(tls.get())) {
      receive(wireIn);
    } else {
      // For example, a key update.
      serveEngine(tls.get());
    }
  }

  private void receive(ByteBuffer into) throws IOException {
    int count = channel.read(into.compact());
    into.flip();
    if (count < 0) {
      throw new EOFException("the peer closed the connection");
    }
    if (count == 0) {
      throw new SSLException("a TLS record is too large");
    }
    received = true;
  }

  /** Does what the engine can do without input, and returns whether a handshake waits for some. */
  private boolean serveEngine(SSLEngine engine) throws IOException {
    while (true) {
      switch (engine.getHandshakeStatus()) {
        case NEED_TASK -> engine.getDelegatedTask().run();
        case NEED_WRAP -> {
          wrap(engine);
          flush();
        }
        case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
          return true;
        }
        default -> {
          return false;
        }
      }
    }
  }

  private void wrap(SSLEngine engine) throws SSLException {
    SSLEngineResult result = engine.wrap(plainOut, wireOut.clear());
    wireOut.flip();
    // The sender never reads after the first handshake, so it could not take part in another one.
    if (result.getStatus() == SSLEngineResult.Status.CLOSED
        || (!wireOut.hasRemaining() && plainOut.hasRemaining())
        || (!wireOut.hasRemaining() && result.getStatus() != SSLEngineResult.Status.OK)) {
      throw new SSLException("cannot write a TLS record: " + result.getStatus());
    }
  }

  /** Decrypts what has been received, and returns whether that made any progress. */
  private boolean unwrap(SSLEngine engine) throws IOException {
    SSLEngineResult result = engine.unwrap(wireIn, plainIn.compact());
    plainIn.flip();
    if (result.getStatus() == SSLEngineResult.Status.CLOSED) {
      throw new EOFException("the peer closed the connection");
    }
    boolean progress = result.bytesConsumed() > 0 || result.bytesProduced() > 0;
    engineHasMore = result.getStatus() == SSLEngineResult.Status.BUFFER_OVERFLOW;
    if (engineHasMore && !progress) {
      throw new SSLException("a TLS record is too large");
    }
    return progress;
  }

  /** Frees the socket and the TLS engine; no other thread may use this any more. */
  @Override
  public void close() {
    DirectPort.close(channel);
    tls.ifPresent(ReferenceCountUtil::release);
  }
}
