package io.holdfast.server.grpc.memory;

import io.grpc.Attributes;
import io.grpc.Status;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.holdfast.server.memory.Reservation;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2FrameWriter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Exposes what gRPC's API hides about the HTTP/2 streams of one connection: how large a request
 * will be, whether the client reads each of them, and a way to end one that frees its unsent data.
 * Closing a call would only queue the status behind that data.
 *
 * <p>Used only on the connection's event loop, unless a method says otherwise.
 */
public final class Http2Streams extends ChannelInboundHandlerAdapter {
  /** The transport attribute by which a call finds this object for its connection. */
  public static final Attributes.Key<Http2Streams> KEY =
      Attributes.Key.create("holdfast-http2-streams");

  /**
   * The connection is closed if the gRPC status of an aborted call cannot be written to the socket
   * within this time.
   */
  private static final long STATUS_MILLIS_MAX = 500;

  /** The size of the prefix of each gRPC message: a compression flag and the length. */
  private static final int PREFIX_BYTES = 5;

  private static final long NOTICE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final GrpcHttp2ConnectionHandler handler;
  private final Http2FrameListener grpcListener;
  private final Http2Connection.PropertyKey streamKey;
  private final AtomicLong requestBytes = new AtomicLong();
  private Channel channel;
  private long noticedNanos = System.nanoTime();

  /** Starts to track a connection. Must be added to its pipeline before gRPC's handler. */
  public Http2Streams(GrpcHttp2ConnectionHandler handler) {
    this.handler = handler;
    this.streamKey = handler.connection().newKey();
    this.grpcListener = handler.decoder().frameListener();
    handler.decoder().frameListener(new Frames());
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    channel = context.channel();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) throws Exception {
    if (channel.isWritable()) {
      connectionProgressed();
    }
    super.channelWritabilityChanged(context);
  }

  /**
   * Tracks an HTTP/2 stream that is not a gRPC call. Whenever the client reads from it, the
   * stream's memory reservation is notified, so that the client does not count as stalled.
   */
  public void follow(Http2Stream stream, Reservation reservation) {
    stream.setProperty(streamKey, new Stream(stream, reservation));
  }

  /**
   * Starts to track the stream that the client has opened last, and returns it. That is the stream
   * of the gRPC call being created, because gRPC creates a call as soon as its stream opens.
   */
  Optional<Stream> newest(Reservation reservation) {
    Http2Connection connection = handler.connection();
    Http2Stream stream = connection.stream(connection.remote().lastStreamCreated());
    if (stream == null) {
      return Optional.empty();
    }
    Stream opened = new Stream(stream, reservation);
    stream.setProperty(streamKey, opened);
    return Optional.of(opened);
  }

  /**
   * Called when the connection can take more data, which shows that the client is reading. Streams
   * with room in their own flow-control window were blocked only by the connection, so they are
   * marked as not stalled.
   */
  private void connectionProgressed() throws Http2Exception {
    long now = System.nanoTime();
    if (now - noticedNanos < NOTICE_INTERVAL_NANOS) {
      return;
    }
    noticedNanos = now;
    Http2RemoteFlowController flow = handler.encoder().flowController();
    handler
        .connection()
        .forEachActiveStream(
            stream -> {
              if (flow.windowSize(stream) > 0) {
                progressed(stream);
              }
              return true;
            });
  }

  private void progressed(Http2Stream stream) {
    followed(stream).ifPresent(open -> open.reservation.clientProgressed());
  }

  private Optional<Stream> followed(Http2Stream stream) {
    return Optional.ofNullable(stream == null ? null : stream.getProperty(streamKey));
  }

  /** Sees the client's frames before gRPC does. */
  private final class Frames extends Http2FrameListenerDecorator {
    Frames() {
      super(grpcListener);
    }

    @Override
    public int onDataRead(
        ChannelHandlerContext context, int streamId, ByteBuf data, int padding, boolean last)
        throws Http2Exception {
      followed(handler.connection().stream(streamId)).ifPresent(open -> open.readPrefix(data));
      return super.onDataRead(context, streamId, data, padding, last);
    }

    /** A window update shows that the client has read data. */
    @Override
    public void onWindowUpdateRead(ChannelHandlerContext context, int streamId, int increment)
        throws Http2Exception {
      if (streamId == Http2CodecUtil.CONNECTION_STREAM_ID) {
        connectionProgressed();
      } else {
        progressed(handler.connection().stream(streamId));
      }
      super.onWindowUpdateRead(context, streamId, increment);
    }
  }

  /** One stream of the connection. */
  final class Stream {
    private final Http2Stream stream;
    private final Reservation reservation;
    private int prefixBytes;
    private int firstMessageBytes;

    private Stream(Http2Stream stream, Reservation reservation) {
      this.stream = stream;
      this.reservation = reservation;
    }

    /**
     * Reads the length of the first gRPC message from its five-byte prefix, which may span frames.
     * The prefix is a flag byte and a four-byte length. All five bytes are shifted into one int, so
     * the flag byte drops out and the length remains.
     */
    private void readPrefix(ByteBuf data) {
      for (int i = data.readerIndex(); i < data.writerIndex() && prefixBytes < PREFIX_BYTES; i++) {
        firstMessageBytes = (firstMessageBytes << Byte.SIZE) | data.getUnsignedByte(i);
        prefixBytes++;
      }
    }

    /**
     * Returns the length that the stream's first gRPC message declares in its five-byte prefix.
     * gRPC checks that length before it reads the message's content.
     */
    int firstMessageBytes() {
      return firstMessageBytes;
    }

    /** Adds to the bytes that this connection's requests hold. May be called on any thread. */
    void countRequest(long bytes) {
      requestBytes.addAndGet(bytes);
    }

    /** Returns the bytes that the other requests of this connection hold. */
    long requestBytesOfOthers(long ownBytes) {
      return requestBytes.get() - ownBytes;
    }

    /** Returns how many calls are open on this connection. */
    int openCalls() {
      return handler.connection().numActiveStreams();
    }

    SocketAddress client() {
      return channel.remoteAddress();
    }

    /**
     * Ends the call with a status ahead of its unsent data, which is discarded. May be called on
     * any thread.
     *
     * @param status its description must be printable ASCII without a percent sign
     */
    void abort(Status status) {
      channel.eventLoop().execute(() -> abortNow(status));
    }

    private void abortNow(Status status) {
      ChannelHandlerContext context = channel.pipeline().context(handler);
      if (context == null || stream.state() == Http2Stream.State.CLOSED) {
        return;
      }
      Http2Headers trailers = new DefaultHttp2Headers();
      if (!stream.isHeadersSent()) {
        trailers.status("200").set("content-type", "application/grpc");
      }
      trailers
          .setInt("grpc-status", status.getCode().value())
          .set("grpc-message", status.getDescription());
      Http2FrameWriter writer = handler.encoder().frameWriter();
      if (stream.state().localSideOpen()) {
        writer
            .writeHeaders(context, stream.id(), trailers, 0, true, context.newPromise())
            .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
      }
      ChannelFuture written =
          writer.writeRstStream(
              context, stream.id(), Http2Error.NO_ERROR.code(), context.newPromise());
      try {
        // Tell gRPC that the client has reset the stream, although the server did. gRPC and the
        // call's handler then treat the call as canceled by the client.
        grpcListener.onRstStreamRead(context, stream.id(), Http2Error.CANCEL.code());
      } catch (Http2Exception e) {
        handler.onError(context, false, e);
      }
      stream.close();
      context.flush();
      channel
          .eventLoop()
          .schedule(() -> closeUnless(written), STATUS_MILLIS_MAX, TimeUnit.MILLISECONDS)
          .addListener(done -> {});
    }

    /**
     * Closes the connection if the write has not completed, to free memory. The data that is queued
     * on a blocked socket consists of slices of large buffers, and keeps those whole buffers alive.
     */
    private void closeUnless(ChannelFuture written) {
      if (!written.isDone()) {
        // Close the connection from the head of the pipeline, which bypasses gRPC's handler. That
        // handler would first wait for the connection's other calls to end.
        channel
            .pipeline()
            .firstContext()
            .close()
            .addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
      }
    }
  }
}
