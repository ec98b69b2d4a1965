package io.holdfast.server.grpc.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.nio.charset.StandardCharsets;

/**
 * Writes the frames of one HTTP/2 stream, with flow control. Used only on the connection's event
 * loop.
 */
final class Http2Writer {
  private final Http2ConnectionHandler handler;
  private final ChannelHandlerContext context;
  private final Http2Stream stream;
  private ChannelFuture lastWrite;

  Http2Writer(Http2ConnectionHandler handler, ChannelHandlerContext context, Http2Stream stream) {
    this.handler = handler;
    this.context = context;
    this.stream = stream;
    this.lastWrite = context.newSucceededFuture();
  }

  Channel socket() {
    return context.channel();
  }

  boolean isClosed() {
    return stream.state() == Http2Stream.State.CLOSED;
  }

  void headers(Http2Headers headers, boolean last) {
    if (!isClosed()) {
      lastWrite =
          handler
              .encoder()
              .writeHeaders(context, stream.id(), headers, 0, last, context.newPromise());
    }
  }

  /** Writes a DATA frame, taking ownership of the buffer. */
  void data(ByteBuf data, boolean last) {
    if (isClosed()) {
      data.release();
    } else {
      lastWrite =
          handler.encoder().writeData(context, stream.id(), data, 0, last, context.newPromise());
    }
  }

  /** Writes and flushes the complete error response for a refused request. */
  void refuse(Refusal refusal, boolean withBody) {
    Http2Headers headers = new DefaultHttp2Headers().status(refusal.status().codeAsText());
    headers(headers.set(HttpHeaderNames.CONTENT_TYPE, Refusal.CONTENT_TYPE), !withBody);
    if (withBody) {
      data(Unpooled.copiedBuffer(refusal.body(), StandardCharsets.US_ASCII), true);
    }
    flush();
  }

  void flush() {
    handler.flush(context);
  }

  /** Runs an action once all that was written so far is in the socket, or has been discarded. */
  void whenWritten(Runnable action) {
    lastWrite.addListener(written -> action.run());
  }

  /** Opens the flow-control window, so that the client may send this many more bytes. */
  void consumed(int bytes) {
    try {
      if (handler.decoder().flowController().consumeBytes(stream, bytes)) {
        flush();
      }
    } catch (Http2Exception e) {
      handler.onError(context, false, e);
    }
  }

  /** Ends the stream, and discards its unsent data even if the socket is blocked. */
  void reset(Http2Error reason) {
    if (!isClosed()) {
      handler
          .resetStream(context, stream.id(), reason.code(), context.newPromise())
          .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
      stream.close();
      flush();
    }
  }
}
