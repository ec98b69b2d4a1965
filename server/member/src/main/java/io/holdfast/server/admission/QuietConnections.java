package io.holdfast.server.admission;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * HTTP connections, of which those that are kept open without being used are closed when others
 * need their descriptors; HTTP clients open new ones by themselves.
 *
 * <p>A connection is quiet while an answer was the last thing that went over it: whoever waits for
 * one is left alone.
 */
public final class QuietConnections {
  private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final LongSupplier nanoTime;
  private final Set<Usage> connections = ConcurrentHashMap.newKeySet();

  QuietConnections(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Sits between a connection's socket and its HTTP server. */
  ChannelDuplexHandler watch() {
    return new Watched();
  }

  /** Follows a connection until it closes. */
  Usage add(Channel connection, Runnable close) {
    Usage usage = new Usage(close);
    connections.add(usage);
    connection.closeFuture().addListener(closed -> connections.remove(usage));
    return usage;
  }

  /** Closes up to so many, those that have been quiet for longest. */
  void close(int connectionsMax) {
    long now = nanoTime.getAsLong();
    record Quiet(Usage connection, long nanos) {}
    connections.stream()
        .filter(connection -> connection.answered)
        .map(connection -> new Quiet(connection, now - connection.lastNanos))
        .filter(quiet -> quiet.nanos() >= QUIET_NANOS)
        .sorted(Comparator.comparingLong(Quiet::nanos).reversed())
        .limit(connectionsMax)
        .forEach(quiet -> quiet.connection().close.run());
  }

  /** Whether one connection is in use. Any thread. */
  public final class Usage {
    private final Runnable close;
    private volatile long lastNanos;
    private volatile boolean answered;

    private Usage(Runnable close) {
      this.close = close;
    }

    /** Keeps the connection open, because its client waits for a response. */
    public void requested() {
      answered = false;
    }

    /** Counts the connection as quiet from now on. */
    public void answered() {
      lastNanos = nanoTime.getAsLong();
      answered = true;
    }
  }

  private final class Watched extends ChannelDuplexHandler {
    private Usage usage;

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      // Closing starts here: what comes after this handler may hold it back.
      usage = add(context.channel(), context::close);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object request) throws Exception {
      usage.requested();
      super.channelRead(context, request);
    }

    @Override
    public void write(ChannelHandlerContext context, Object answer, ChannelPromise written)
        throws Exception {
      usage.answered();
      super.write(context, answer, written);
    }
  }
}
