package io.holdfast.server.transport.direct;

import io.holdfast.server.raft.message.Message;
import io.holdfast.server.transport.message.MessageCodec;
import io.holdfast.server.transport.message.MessageQueue;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/**
 * The sending end of a direct connection. A caller writes a small message itself. Large messages,
 * and all that meet a full socket, are left to the connection's thread. Thread-safe.
 */
public final class DirectSender {
  /** Called without a lock, on the connection's thread unless it says otherwise. */
  public interface Events {
    /** On any thread. */
    void sent(int bytes);

    /**
     * The connection has ended, other than by {@link #close}.
     *
     * @param wasReady whether it had taken messages, some of which may then be lost
     */
    void failed(Exception cause, boolean wasReady);
  }

  /** Which thread may use the socket. */
  private enum Writer {
    NOBODY,
    CALLER,
    OWN_THREAD
  }

  private final SocketChannel channel;
  private final MessageQueue queue;
  private final Events events;
  private Writer writer = Writer.OWN_THREAD;
  private FrameSocket socket;
  private boolean closed;
  private Optional<Exception> failure = Optional.empty();
  private volatile boolean ready;

  /** Does not connect yet. */
  public DirectSender(long queueBytesMax, Events events) throws IOException {
    this.queue = new MessageQueue(queueBytesMax);
    this.events = events;
    this.channel = SocketChannel.open();
  }

  /**
   * Connects in the background.
   *
   * @param ticket what the peer issued on the gRPC stream
   * @param tls creates the engine, or nothing for a connection without TLS
   */
  public void start(InetSocketAddress peer, byte[] ticket, Supplier<Optional<SSLEngine>> tls) {
    DirectPort.startThread("holdfast-peer-out", () -> run(peer, ticket, tls));
  }

  /** Whether the peer has accepted the connection, so that messages may be sent. */
  public boolean isReady() {
    return ready;
  }

  /** Sends or queues a message without blocking. Returns false if it was dropped. */
  public boolean send(Message message) {
    List<Message> messages;
    synchronized (this) {
      if (closed || failure.isPresent() || !queue.offer(message)) {
        return false;
      }
      if (writer != Writer.NOBODY) {
        return true;
      }
      if (queue.bytes() > FrameSocket.RECORD_BYTES) {
        passTo(Writer.OWN_THREAD);
        return true;
      }
      writer = Writer.CALLER;
      messages = queue.takeFrame();
    }
    writeHere(MessageCodec.encode(messages));
    return true;
  }

  /** Shows the peer that the connection works. */
  public void keepAlive() {
    synchronized (this) {
      if (closed || writer != Writer.NOBODY) {
        return;
      }
      writer = Writer.CALLER;
    }
    writeHere(DirectPort.NO_MESSAGES);
  }

  /** Closes the connection, and returns the messages that were never written. */
  public List<Message> close() {
    List<Message> unsent;
    synchronized (this) {
      closed = true;
      unsent = queue.takeAll();
      notifyAll();
    }
    DirectPort.close(channel);
    return unsent;
  }

  private void writeHere(byte[] frame) {
    boolean whole = false;
    try {
      whole = socket.write(frame);
      events.sent(frame.length);
    } catch (IOException | RuntimeException e) {
      synchronized (this) {
        failure = Optional.of(e);
      }
    } finally {
      synchronized (this) {
        passTo(whole && queue.isEmpty() && !closed ? Writer.NOBODY : Writer.OWN_THREAD);
      }
    }
  }

  private void passTo(Writer next) {
    writer = next;
    if (next == Writer.OWN_THREAD) {
      notifyAll();
    }
  }

  private void run(InetSocketAddress peer, byte[] ticket, Supplier<Optional<SSLEngine>> tls) {
    try (FrameSocket opened = new FrameSocket(channel, tls.get())) {
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true).connect(peer);
      channel.write(DirectPort.greeting(ticket));
      ByteBuffer response = ByteBuffer.allocate(1);
      if (channel.read(response) != 1 || response.get(0) != DirectPort.ACCEPTED) {
        throw new IOException("the ticket was not accepted");
      }
      opened.handshake();
      // With TLS 1.3, the handshake ends here before the peer has checked this certificate.
      opened.read(0);
      socket = opened;
      ready = true;
      writeQueued();
    } catch (IOException | RuntimeException e) {
      failed(e);
    }
  }

  private void failed(Exception cause) {
    Exception first;
    synchronized (this) {
      if (closed) {
        return;
      }
      first = failure.orElse(cause);
      failure = Optional.of(first);
    }
    events.failed(first, ready);
  }

  /** Ends only while no caller uses the socket, and none can begin to. */
  private void writeQueued() throws IOException {
    do {
      channel.configureBlocking(true);
      socket.flush();
      for (List<Message> next = takeFrame(); !next.isEmpty(); next = takeFrame()) {
        byte[] frame = MessageCodec.encode(next);
        socket.write(frame);
        events.sent(frame.length);
      }
      channel.configureBlocking(false);
    } while (awaitWork());
  }

  private synchronized List<Message> takeFrame() {
    return queue.takeFrame();
  }

  /** Leaves the socket to callers until they pass it back. Returns false when it is closed. */
  private synchronized boolean awaitWork() throws IOException {
    if (queue.isEmpty()) {
      writer = Writer.NOBODY;
    }
    while (writer == Writer.CALLER || (writer == Writer.NOBODY && !closed && failure.isEmpty())) {
      try {
        wait();
      } catch (InterruptedException e) {
        failure = Optional.of(e);
      }
    }
    writer = Writer.OWN_THREAD;
    if (failure.isPresent()) {
      throw new IOException(failure.get());
    }
    return !closed;
  }
}
