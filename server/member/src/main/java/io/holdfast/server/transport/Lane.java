package io.holdfast.server.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.holdfast.server.raft.message.Message;
import io.holdfast.server.transport.message.MessageCodec;
import io.holdfast.server.transport.message.MessageQueue;
import io.netty.channel.EventLoop;
import java.net.SocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * One long-lived stream to a peer with the queue before it. Messages wait here, bounded, for the
 * connection's event loop and for room in gRPC's own buffers, and go out with others in one frame.
 * Thread-safe.
 *
 * <p>gRPC may be called on any thread, but each of its calls would wake the event loop anew.
 *
 * <p>Once a {@link DirectUpgrade} is ready, messages take its connection instead of the stream.
 */
final class Lane {
  private final MethodDescriptor<byte[], byte[]> method;
  private final Consumer<Status> onEnd;
  private final Runnable onAccepted;
  private final Consumer<Message> onUnsent;
  private final EventLoop eventLoop;
  private final MessageQueue queue;
  private volatile Optional<DirectUpgrade> direct = Optional.empty();
  private ClientCall<byte[], byte[]> call;
  private boolean sending;
  private volatile SocketAddress remote;

  /**
   * @param eventLoop of the channels that the lane is started on
   * @param onEnd told when the stream ended, except after {@link #stop}
   * @param onAccepted told when the peer has accepted the stream
   * @param onUnsent gets what was queued and will certainly never leave this process
   */
  Lane(
      MethodDescriptor<byte[], byte[]> method,
      long queueBytesMax,
      EventLoop eventLoop,
      Consumer<Status> onEnd,
      Runnable onAccepted,
      Consumer<Message> onUnsent) {
    this.method = method;
    this.queue = new MessageQueue(queueBytesMax);
    this.eventLoop = eventLoop;
    this.onEnd = onEnd;
    this.onAccepted = onAccepted;
    this.onUnsent = onUnsent;
  }

  /** Opens the stream on a channel; messages are taken from then on. */
  void start(Channel channel, DirectUpgrade upgrade) {
    ClientCall<byte[], byte[]> opened = channel.newCall(method, CallOptions.DEFAULT);
    Events events = new Events(opened, upgrade);
    opened.start(events, new Metadata());
    opened.request(1);
    Status end;
    synchronized (this) {
      end = events.end;
      if (end == null) {
        call = opened;
        direct = Optional.of(upgrade);
      }
    }
    if (end != null) {
      onEnd.accept(end);
    }
  }

  /** The address that last accepted the stream. */
  Optional<SocketAddress> remote() {
    return Optional.ofNullable(remote);
  }

  /** Closes the stream and forgets what waits. */
  void stop() {
    ClientCall<byte[], byte[]> closing;
    Optional<DirectUpgrade> upgrade;
    List<Message> unsent;
    synchronized (this) {
      closing = call;
      call = null;
      unsent = queue.takeAll();
      upgrade = direct;
      direct = Optional.empty();
    }
    unsent.forEach(onUnsent);
    upgrade.ifPresent(open -> open.close().forEach(onUnsent));
    if (closing != null) {
      closing.cancel("the connection was abandoned", null);
    }
  }

  /**
   * Sends or queues a message.
   *
   * @return false when it was dropped: there is no stream, or too much waits
   */
  boolean send(Message message) {
    Optional<DirectUpgrade> upgrade = direct;
    if (upgrade.isPresent() && upgrade.get().isReady()) {
      return upgrade.get().send(message);
    }
    synchronized (this) {
      if (call == null || !queue.offer(message)) {
        return false;
      }
      if (sending) {
        return true;
      }
      sending = true;
    }
    return drainOnEventLoop();
  }

  void keepAlive() {
    direct.ifPresent(DirectUpgrade::keepAlive);
  }

  private boolean drainOnEventLoop() {
    if (eventLoop.inEventLoop()) {
      drain();
      return true;
    }
    try {
      eventLoop.execute(this::drain);
      return true;
    } catch (RejectedExecutionException e) {
      // The transport is closed, and with it the lane.
      return false;
    }
  }

  private void drain() {
    while (true) {
      ClientCall<byte[], byte[]> target;
      List<Message> batch;
      synchronized (this) {
        if (call == null || queue.isEmpty() || !call.isReady()) {
          sending = false;
          return;
        }
        target = call;
        batch = queue.takeFrame();
      }
      try {
        target.sendMessage(MessageCodec.encode(batch));
      } catch (IllegalStateException e) {
        // Cancelled by another thread meanwhile: what was on its way is lost, as on the network.
        synchronized (this) {
          if (call == target) {
            throw e;
          }
        }
      }
    }
  }

  /** What gRPC tells of the stream. */
  private final class Events extends ClientCall.Listener<byte[]> {
    private final ClientCall<byte[], byte[]> own;
    private final DirectUpgrade upgrade;

    /** How the stream ended; null while it has not. Guarded by the lane. */
    private Status end;

    Events(ClientCall<byte[], byte[]> own, DirectUpgrade upgrade) {
      this.own = own;
      this.upgrade = upgrade;
    }

    @Override
    public void onReady() {
      synchronized (Lane.this) {
        if (call != own || sending) {
          return;
        }
        sending = true;
      }
      drain();
    }

    @Override
    public void onHeaders(Metadata headers) {
      remote = own.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
      onAccepted.run();
      upgrade.start(own, headers);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      upgrade.close().forEach(onUnsent);
      List<Message> unsent;
      synchronized (Lane.this) {
        end = status;
        if (call != own) {
          return;
        }
        call = null;
        unsent = queue.takeAll();
      }
      unsent.forEach(onUnsent);
      onEnd.accept(status);
    }
  }
}
