package io.holdfast.server.grpc.listener;

import io.holdfast.server.memory.Reservation;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.local.LocalAddress;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.HttpConversionUtil;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Passes one HTTP/2 stream to the HTTP server, as the only request of an HTTP/1.1 connection.
 * Closing the stream closes that connection and vice versa, so a handler that closes its connection
 * resets just its stream.
 *
 * <p>The client's flow-control window opens as the server takes the request. Everything runs on the
 * socket's event loop, unless {@link InnerConnection} says otherwise.
 */
final class StreamSplice extends InnerConnection {
  /**
   * How long the server keeps reading and discarding a request body after it has sent the response.
   * It then resets the stream. Some clients lose the response if the stream is reset while they
   * still send.
   */
  private static final long LINGER_SECONDS = 5;

  private final Http2Writer client;
  private final Http1Request request;
  private final boolean headOnly;
  private final Reservation waitingBody;
  private final ChannelPromise closed;
  private boolean connected;
  private boolean responded;
  private long untakenBytes;

  /**
   * Creates the splice for a request whose headers have arrived.
   *
   * @param headOnly whether its method is HEAD
   * @param unread the memory reserved for response bytes that the client has not read; closed with
   *     the stream
   */
  StreamSplice(Http2Writer client, Http1Request request, boolean headOnly, Reservation unread) {
    super(client.socket(), unread);
    this.client = client;
    this.request = request;
    this.headOnly = headOnly;
    this.waitingBody = unread.budget().open();
    this.closed = socket.newPromise();
  }

  /** Completes when the stream is closed. */
  Future<Void> closed() {
    return closed;
  }

  /** Connects to the HTTP server, and sends it the request. */
  void start(LocalAddress server) {
    connect(server, new FromServer())
        .addListener(
            attempt -> {
              connected = attempt.isSuccess();
              if (!connected) {
                refuse(Refusal.NOT_SERVING);
              } else if (isOver()) {
                disconnect();
              } else {
                forward();
              }
            });
  }

  /** Sends a refusal instead of a response from the HTTP server. */
  void refuse(Refusal refusal) {
    client.refuse(refusal, !headOnly);
    responseEnded();
  }

  private boolean isOver() {
    return responded || closed.isDone();
  }

  /**
   * Buffers the next bytes of the request body, and forwards them to the HTTP server.
   *
   * @return how many bytes to return to the client's flow-control window at once: all if they were
   *     discarded, otherwise 0
   */
  int received(ByteBuf data, boolean last) {
    if (isOver()) {
      return data.readableBytes();
    }
    request.add(data);
    waitingBody.add(data.readableBytes());
    if (last) {
      request.end();
    }
    // Each stream has its own flow-control window, so a client can make the server buffer more than
    // over HTTP/1.1. Reset the stream if memory is short.
    if (request.bodyBytes() > HIGH_BYTES && waitingBody.budget().isOverdrawn()) {
      waitingBody.budget().countRefusal();
      client.reset(Http2Error.ENHANCE_YOUR_CALM);
    } else {
      forward();
    }
    return 0;
  }

  /**
   * Forwards the next buffer of the request to the HTTP server. Only one buffer is in flight at a
   * time, so the rest stays here while the server is not reading.
   */
  private void forward() {
    if (!connected || isOver() || untakenBytes > 0) {
      return;
    }
    int waitingBytes = request.bodyBytes();
    ByteBuf next = request.next();
    if (next.isReadable()) {
      untakenBytes = next.readableBytes();
      outer.writeAndFlush(next).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
      consumed(waitingBytes - request.bodyBytes());
    }
  }

  private void consumed(int bytes) {
    if (bytes > 0) {
      waitingBody.release(bytes);
      client.consumed(bytes);
    }
  }

  @Override
  void requestTaken(int bytes) {
    socket
        .eventLoop()
        .execute(
            () -> {
              untakenBytes -= bytes;
              forward();
            });
  }

  @Override
  void dropClient() {
    socket.eventLoop().execute(() -> client.reset(Http2Error.CANCEL));
  }

  /** Frees everything, because the stream has ended or was reset, or its connection is closed. */
  void streamClosed() {
    closed.setSuccess();
    disconnect();
    request.clear();
    waitingBody.close();
    unread.close();
  }

  private void disconnect() {
    if (connected) {
      outer.close();
    }
  }

  private void responseEnded() {
    responded = true;
    disconnect();
    int waitingBytes = request.bodyBytes();
    request.clear();
    consumed(waitingBytes);
    client.whenWritten(
        () -> {
          if (!client.isClosed()) {
            Future<?> linger =
                socket
                    .eventLoop()
                    .schedule(
                        () -> client.reset(Http2Error.NO_ERROR), LINGER_SECONDS, TimeUnit.SECONDS);
            closed.addListener(done -> linger.cancel(false));
          }
        });
  }

  /**
   * Receives the HTTP server's response, and counts its bytes until they are written to the client.
   */
  private final class FromServer extends ChannelInboundHandlerAdapter {
    private final ToFrames frames = new ToFrames();

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      HttpDecoderConfig unlimited =
          new HttpDecoderConfig()
              .setMaxHeaderSize(Integer.MAX_VALUE)
              .setMaxChunkSize(Integer.MAX_VALUE);
      HttpResponseDecoder decoder =
          new HttpResponseDecoder(unlimited) {
            @Override
            protected boolean isContentAlwaysEmpty(HttpMessage response) {
              return headOnly || super.isContentAlwaysEmpty(response);
            }
          };
      context.pipeline().addLast(decoder, frames);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      int bytes = ((ByteBuf) message).readableBytes();
      context.fireChannelRead(message);
      frames.writeHeaders(false);
      client.whenWritten(() -> responseSent(bytes));
    }
  }

  /** Writes the decoded response as HTTP/2 frames. */
  private final class ToFrames extends SimpleChannelInboundHandler<HttpObject> {
    /**
     * The response headers, held back until the end of a read, so that a response without a body is
     * a single frame.
     */
    private Http2Headers headers;

    private boolean interim;

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
      if (isOver() || part.decoderResult().isFailure()) {
        disconnect();
        return;
      }
      if (part instanceof HttpResponse response) {
        interim = response.status().codeClass() == HttpStatusClass.INFORMATIONAL;
        // The conversion drops the headers that HTTP/2 forbids, such as Connection.
        headers = HttpConversionUtil.toHttp2Headers(response, true);
      }
      if (part instanceof HttpContent content) {
        write(content.content(), part instanceof LastHttpContent && !interim);
      }
    }

    private void write(ByteBuf body, boolean last) {
      boolean endsWithHeaders = last && headers != null && !body.isReadable();
      writeHeaders(endsWithHeaders);
      if (body.isReadable() || (last && !endsWithHeaders)) {
        client.data(body.retain(), last);
      }
      if (last) {
        client.flush();
        responseEnded();
      }
    }

    void writeHeaders(boolean last) {
      if (headers != null) {
        client.headers(headers, last);
        headers = null;
      }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      client.flush();
      retryWriteWhileBlocked();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      if (!isOver()) {
        client.flush();
        // The HTTP server closed the connection before the response ended. Reset the stream once
        // the data so far is written. Do so in a separate task, because Netty runs write callbacks
        // while it iterates over the streams.
        client.whenWritten(
            () -> socket.eventLoop().execute(() -> client.reset(Http2Error.INTERNAL_ERROR)));
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      client.reset(Http2Error.INTERNAL_ERROR);
    }
  }
}
