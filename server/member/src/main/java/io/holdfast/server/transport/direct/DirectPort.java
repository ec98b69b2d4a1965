package io.holdfast.server.transport.direct;

import io.holdfast.server.admission.ThreadLimit;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Separates direct connections from gRPC's on the peer port, by their first bytes: a fixed text and
 * a ticket that is valid once. On the peer event loop.
 */
public final class DirectPort {
  static final byte[] NO_MESSAGES = {};

  /** The response to a valid ticket. TLS begins after it. */
  static final byte ACCEPTED = 'A';

  private static final System.Logger LOGGER = System.getLogger(DirectPort.class.getName());
  private static final byte[] MAGIC = "HOLDFAST".getBytes(StandardCharsets.US_ASCII);
  private static final int TICKET_BYTES = 16;

  /** A caller that is silent for longer is left to gRPC and its timeouts. */
  private static final long GREETING_MILLIS_MAX = 2_000;

  private final SecureRandom random = new SecureRandom();
  private final Map<ByteBuffer, DirectReceiver> unusedTickets = new HashMap<>();
  private final Set<DirectReceiver> receivers = new HashSet<>();

  /** Returns the ticket with which a peer connects to this receiver. */
  public byte[] expect(DirectReceiver receiver) {
    byte[] ticket = new byte[TICKET_BYTES];
    random.nextBytes(ticket);
    unusedTickets.put(ByteBuffer.wrap(ticket), receiver);
    receivers.add(receiver);
    return ticket;
  }

  /** Revokes a receiver's ticket, and closes its connection. */
  public void remove(DirectReceiver receiver) {
    unusedTickets.values().remove(receiver);
    receivers.remove(receiver);
    receiver.close();
  }

  /** To be called as often as peers call {@link DirectSender#keepAlive}. */
  public void closeSilent() {
    receivers.forEach(DirectReceiver::closeIfSilent);
  }

  /** Creates a listening channel for gRPC's server. */
  public ServerChannel newChannel() {
    return new NioServerSocketChannel() {
      @Override
      protected int doReadMessages(List<Object> accepted) throws IOException {
        SocketChannel socket = javaChannel().accept();
        if (socket == null) {
          return 0;
        }
        try {
          accepted.add(new Detachable(this, socket));
          return 1;
        } catch (RuntimeException e) {
          LOGGER.log(System.Logger.Level.DEBUG, "cannot set up an accepted connection", e);
          socket.close();
          return 0;
        }
      }
    };
  }

  static ByteBuffer greeting(byte[] ticket) {
    return ByteBuffer.allocate(MAGIC.length + ticket.length).put(MAGIC).put(ticket).flip();
  }

  static void startThread(String name, Runnable task) {
    // Netty's buffer pool is faster on such a thread, and responses to clients are encoded here.
    Thread thread = new FastThreadLocalThread(task, name);
    thread.setDaemon(true);
    ThreadLimit.starting(thread::start);
  }

  static void close(SocketChannel channel) {
    try {
      channel.close();
    } catch (IOException e) {
      LOGGER.log(System.Logger.Level.DEBUG, "cannot close a direct connection", e);
    }
  }

  /** A channel that can give its socket away. To Netty and gRPC it is closed from then on. */
  private final class Detachable extends NioSocketChannel {
    private volatile boolean detached;

    Detachable(Channel parent, SocketChannel socket) {
      super(parent, socket);
      NoFlush noFlush = new NoFlush();
      pipeline().addFirst(noFlush, new Greeting(this, noFlush));
    }

    void detachTo(DirectReceiver receiver) {
      detached = true;
      // Cancelled here, so that the socket can be made blocking.
      selectionKey().cancel();
      unsafe().close(voidPromise());
      receiver.start(javaChannel());
    }

    @Override
    public boolean isOpen() {
      return !detached && super.isOpen();
    }

    @Override
    public boolean isActive() {
      return !detached && super.isActive();
    }

    @Override
    protected void doClose() throws Exception {
      if (!detached) {
        super.doClose();
      }
    }
  }

  /** Without TLS, gRPC's server speaks first. */
  private static final class NoFlush extends ChannelOutboundHandlerAdapter {
    @Override
    public void flush(ChannelHandlerContext context) {
      // Greeting flushes when it knows that the caller is gRPC's.
    }
  }

  private final class Greeting extends ByteToMessageDecoder {
    private final Detachable channel;
    private final NoFlush noFlush;
    private Future<?> deadline;

    Greeting(Detachable channel, NoFlush noFlush) {
      this.channel = channel;
      this.noFlush = noFlush;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      deadline =
          context
              .executor()
              .schedule(() -> leaveToGrpc(context), GREETING_MILLIS_MAX, TimeUnit.MILLISECONDS);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
      deadline.cancel(false);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> out) {
      for (int i = 0; i < Math.min(MAGIC.length, bytes.readableBytes()); i++) {
        if (bytes.getByte(bytes.readerIndex() + i) != MAGIC[i]) {
          leaveToGrpc(context);
          return;
        }
      }
      if (bytes.readableBytes() < MAGIC.length + TICKET_BYTES) {
        return;
      }
      byte[] ticket = new byte[TICKET_BYTES];
      bytes.skipBytes(MAGIC.length).readBytes(ticket).skipBytes(bytes.readableBytes());
      DirectReceiver receiver = unusedTickets.remove(ByteBuffer.wrap(ticket));
      if (receiver == null) {
        channel.unsafe().close(channel.voidPromise());
      } else {
        channel.detachTo(receiver);
      }
    }

    private void leaveToGrpc(ChannelHandlerContext context) {
      context.pipeline().remove(noFlush);
      context.flush();
      context.pipeline().remove(this);
    }
  }
}
