package io.holdfast.server.grpc.listener;

import io.grpc.ServerServiceDefinition;
import io.holdfast.server.admission.Admission;
import io.holdfast.server.admission.QuietConnections;
import io.holdfast.server.grpc.memory.Http2Streams;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.memory.Reservation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.local.LocalAddress;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Decides for each stream of an HTTP/2 connection whether it is a gRPC call, which goes on to gRPC
 * unchanged, or another request, which is {@linkplain StreamSplice spliced} to the HTTP server. A
 * proxy may send both on one connection.
 *
 * <p>Runs on the connection's event loop.
 */
final class StreamRouter extends Http2FrameListenerDecorator {
  private static final AsciiString GRPC = AsciiString.cached("application/grpc");

  /**
   * The settings for routing a listener's HTTP/2 streams to gRPC or to the HTTP server.
   *
   * @param httpServer empty to serve gRPC only
   * @param grpcPaths the paths of the gRPC methods, for which gRPC refuses other content types
   * @param idleTimeoutMillis see {@link ListenerOptions.Limits#httpIdleTimeoutMillis}
   */
  record Targets(
      Optional<LocalAddress> httpServer,
      Set<String> grpcPaths,
      long idleTimeoutMillis,
      Supplier<MemoryBudget> memory) {
    static Targets of(
        ListenerOptions options,
        List<ServerServiceDefinition> services,
        Supplier<MemoryBudget> memory) {
      return new Targets(
          options.httpServer().map(InProcessTransport::serverAddress),
          services.stream()
              .flatMap(service -> service.getMethods().stream())
              .map(method -> "/" + method.getMethodDescriptor().getFullMethodName())
              .collect(Collectors.toUnmodifiableSet()),
          options.limits().httpIdleTimeoutMillis(),
          memory);
    }
  }

  private final Http2ConnectionHandler handler;
  private final Http2Streams streams;
  private final Targets targets;
  private int newestStreamId;
  private boolean carriesGrpc;

  /**
   * The state of HTTP requests. Null until the first request that is not gRPC, which most
   * connections never get.
   */
  private HttpRequests http;

  private StreamRouter(Http2ConnectionHandler handler, Http2Streams streams, Targets targets) {
    super(handler.decoder().frameListener());
    this.handler = handler;
    this.streams = streams;
    this.targets = targets;
  }

  /** Puts a router in front of gRPC's frame listener. */
  static void install(Http2ConnectionHandler handler, Http2Streams streams, Targets targets) {
    handler.decoder().frameListener(new StreamRouter(handler, streams, targets));
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext context,
      int streamId,
      Http2Headers headers,
      int dependency,
      short weight,
      boolean exclusive,
      int padding,
      boolean last)
      throws Http2Exception {
    boolean trailers = streamId <= newestStreamId;
    newestStreamId = Math.max(newestStreamId, streamId);
    StreamSplice splice = spliceOf(streamId);
    if (splice != null) {
      // A second HEADERS frame of an HTTP request carries its trailers. The HTTP server does not
      // use them, so pass on only whether the request has ended.
      splice.received(Unpooled.EMPTY_BUFFER, last);
    } else if (trailers || isGrpc(headers)) {
      carriesGrpc = true;
      if (http != null) {
        http.streamOpened();
      }
      super.onHeadersRead(context, streamId, headers, dependency, weight, exclusive, padding, last);
    } else {
      if (http == null) {
        http = new HttpRequests(context);
      }
      http.open(handler.connection().stream(streamId), headers, last);
    }
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext context, int streamId, ByteBuf data, int padding, boolean last)
      throws Http2Exception {
    StreamSplice splice = spliceOf(streamId);
    return splice == null
        ? super.onDataRead(context, streamId, data, padding, last)
        : padding + splice.received(data, last);
  }

  /**
   * Hides the pings of HTTP clients from gRPC, which would close the connection if they are more
   * frequent than its clients' may be. The decoder has already acknowledged the ping.
   */
  @Override
  public void onPingRead(ChannelHandlerContext context, long data) throws Http2Exception {
    if (http == null || (carriesGrpc && http.splices.isEmpty())) {
      super.onPingRead(context, data);
    }
  }

  private StreamSplice spliceOf(int streamId) {
    return http == null ? null : http.splices.get(streamId);
  }

  private boolean isGrpc(Http2Headers headers) {
    CharSequence type = headers.get(HttpHeaderNames.CONTENT_TYPE);
    return GRPC.contentEquals(type)
        || (type != null && AsciiString.regionMatchesAscii(type, true, 0, GRPC, 0, GRPC.length()))
        || targets.grpcPaths().contains(String.valueOf(headers.path()));
  }

  /** The open streams that are not gRPC calls. */
  private final class HttpRequests extends Http2ConnectionAdapter {
    private final IntObjectMap<StreamSplice> splices = new IntObjectHashMap<>();
    private final ChannelHandlerContext context;
    private final QuietConnections.Usage usage;
    private final DeferredGoAway departure =
        new DeferredGoAway(() -> !carriesGrpc && !splices.isEmpty());
    private Future<?> idleTimer;

    HttpRequests(ChannelHandlerContext context) {
      this.context = context;
      this.usage =
          Admission.ofProcess()
              .whileQuiet(context.channel(), () -> context.executor().execute(this::closeIfIdle));
      handler.connection().addListener(this);
      context.channel().closeFuture().addListener(closed -> inUse());
      context.pipeline().addLast(departure);
    }

    void open(Http2Stream stream, Http2Headers headers, boolean last) {
      streamOpened();
      Http2Writer client = new Http2Writer(handler, context, stream);
      Optional<Http1Request> request = Http1Request.of(headers, !last);
      if (request.isEmpty()) {
        client.reset(Http2Error.PROTOCOL_ERROR);
        return;
      }
      boolean headOnly = HttpMethod.HEAD.asciiName().contentEquals(headers.method());
      Reservation unread = targets.memory().get().open();
      StreamSplice splice = new StreamSplice(client, request.get(), headOnly, unread);
      Optional<String> full =
          splices.isEmpty()
              ? Optional.empty()
              : Admission.ofProcess().admitRequest(splice.closed());
      if (full.isPresent()) {
        // Send the error, and reset the stream at once. A refused stream does not count against the
        // limit on open HTTP requests, so it must not stay open.
        client.refuse(Refusal.unavailable(full.get()), !headOnly);
        client.reset(Http2Error.NO_ERROR);
        return;
      }
      splices.put(stream.id(), splice);
      streams.follow(stream, unread);
      targets.httpServer().ifPresentOrElse(splice::start, () -> splice.refuse(Refusal.GRPC_ONLY));
    }

    @Override
    public void onStreamClosed(Http2Stream stream) {
      StreamSplice splice = splices.remove(stream.id());
      if (splice != null) {
        splice.streamClosed();
      }
      if (splices.isEmpty()) {
        departure.send();
      }
      if (isIdle() && idleTimer == null) {
        usage.answered();
        idleTimer =
            context
                .executor()
                .schedule(this::closeIfIdle, targets.idleTimeoutMillis(), TimeUnit.MILLISECONDS);
      }
    }

    void streamOpened() {
      inUse();
      departure.send();
    }

    private void inUse() {
      if (idleTimer != null) {
        usage.requested();
        idleTimer.cancel(false);
        idleTimer = null;
      }
    }

    private boolean isIdle() {
      return !carriesGrpc && splices.isEmpty() && context.channel().isActive();
    }

    /**
     * Closes an idle connection. Unlike gRPC, it does not wait for the client, because the file
     * descriptor may be needed now.
     */
    private void closeIfIdle() {
      if (isIdle()) {
        Http2Connection connection = handler.connection();
        handler.goAway(
            context,
            connection.remote().lastStreamCreated(),
            Http2Error.NO_ERROR.code(),
            Unpooled.EMPTY_BUFFER,
            context.newPromise());
        context.flush();
        context.close();
      }
    }
  }
}
