package io.holdfast.server.grpc.listener;

import io.grpc.Attributes;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.holdfast.server.admission.Admission;
import io.holdfast.server.grpc.memory.Http2Streams;
import io.holdfast.server.memory.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLSession;

/**
 * Holds a new connection until its first bytes say what it speaks: HTTP/2, whose streams go to the
 * {@link StreamRouter}, or HTTP/1.1, which is {@linkplain Splice spliced} to the HTTP server.
 * Anything else is closed.
 *
 * <p>Nothing is passed on before the opening is whole (HTTP/2: preface and SETTINGS frame;
 * HTTP/1.1: the first request's header), and that has to happen within a deadline and a size:
 * whoever says nothing, or says it byte by byte, costs one small object for a few seconds. Where
 * there is TLS, its handshake comes before and counts towards the same deadline, without its wait
 * in the {@link HandshakeQueue}.
 */
final class ProtocolSniffer extends ByteToMessageDecoder {
  private static final byte[] PREFACE =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
  private static final int FRAME_HEADER_BYTES = 9;
  private static final int SETTING_BYTES = 6;
  private static final int SETTINGS_BYTES_MAX = 1024;
  private static final int HEADER_BYTES_MAX = 32 * 1024;
  private static final int METHOD_BYTES_MAX = 24;

  private final GrpcHttp2ConnectionHandler grpcHandler;
  private final ProtocolNegotiator plaintext;
  private final StreamRouter.Targets targets;
  private final Optional<Protection> tls;
  private final HandshakeQueue handshakes;
  private final RefusedHandshakes refusals;
  private final Connections connections;
  private final MemoryBudget memory;
  private final long deadlineMillis;

  private boolean negotiationBegun;
  private Attributes attributes = Attributes.EMPTY;
  private Future<?> deadline;
  private int scanned;
  private boolean decided;

  ProtocolSniffer(
      GrpcHttp2ConnectionHandler grpcHandler,
      ProtocolNegotiator plaintext,
      StreamRouter.Targets targets,
      Optional<Protection> tls,
      HandshakeQueue handshakes,
      RefusedHandshakes refusals,
      Connections connections,
      MemoryBudget memory,
      long deadlineMillis) {
    this.grpcHandler = grpcHandler;
    this.plaintext = plaintext;
    this.targets = targets;
    this.tls = tls;
    this.handshakes = handshakes;
    this.refusals = refusals;
    this.connections = connections;
    this.memory = memory;
    this.deadlineMillis = deadlineMillis;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    connections.add(context.channel());
    long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(deadlineMillis);
    if (tls.isEmpty()) {
      closeAfter(context, deadlineMillis, () -> endNanos);
      return;
    }
    HandshakeQueue.Place place =
        handshakes.placeOf(context.channel(), tls.get().material().handshakes());
    closeAfter(context, deadlineMillis, () -> endNanos + place.waitedNanos());
    boolean full = Admission.ofProcess().refusesHttp2WithTls(context.channel(), memory.calls());
    context.pipeline().addBefore(context.name(), null, tls.get().handler(context, place, full));
  }

  /** Looks at the deadline after that time, which may have moved meanwhile. */
  private void closeAfter(ChannelHandlerContext context, long millis, LongSupplier endNanos) {
    Runnable look =
        () -> {
          long leftMillis = TimeUnit.NANOSECONDS.toMillis(endNanos.getAsLong() - System.nanoTime());
          if (leftMillis > 0) {
            closeAfter(context, leftMillis, endNanos);
          } else {
            context.close();
          }
        };
    deadline = context.executor().schedule(look, millis, TimeUnit.MILLISECONDS);
  }

  @Override
  protected void handlerRemoved0(ChannelHandlerContext context) {
    deadline.cancel(false);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
    if (!negotiationBegun
        && event.getClass() == InternalProtocolNegotiationEvent.getDefault().getClass()) {
      negotiationBegun = true;
    } else if (event instanceof SslHandshakeCompletionEvent handshake) {
      if (handshake.isSuccess()) {
        noteCertifiedName(context);
      } else {
        refusals.refused(context.channel().remoteAddress(), handshake.cause());
      }
    } else {
      super.userEventTriggered(context, event);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    // The socket is broken, or the handshake was refused, which has been told.
    context.close();
  }

  /** Once it is decided where the bytes go, the next are not read before somebody takes them. */
  @Override
  public void channelReadComplete(ChannelHandlerContext context) throws Exception {
    if (decided) {
      context.fireChannelReadComplete();
    } else {
      super.channelReadComplete(context);
    }
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> out) {
    if (decided) {
      if (Admission.refusalOf(context.channel()).isPresent()) {
        bytes.skipBytes(bytes.readableBytes());
      }
      return;
    }
    int start = bytes.readerIndex();
    int available = bytes.readableBytes();
    int common = commonWithPreface(bytes, start, available);
    if (common == PREFACE.length) {
      http2(context, bytes, start, available);
    } else if (common < available) {
      http1(context, bytes, start, available);
    }
  }

  private static int commonWithPreface(ByteBuf bytes, int start, int available) {
    int common = 0;
    while (common < available
        && common < PREFACE.length
        && bytes.getByte(start + common) == PREFACE[common]) {
      common++;
    }
    return common;
  }

  private void http2(ChannelHandlerContext context, ByteBuf bytes, int start, int available) {
    if (available < PREFACE.length + FRAME_HEADER_BYTES) {
      return;
    }
    int settingsBytes = bytes.getUnsignedMedium(start + PREFACE.length);
    if (settingsBytes > SETTINGS_BYTES_MAX) {
      refuse(context);
    } else if (available >= PREFACE.length + FRAME_HEADER_BYTES + settingsBytes) {
      decided = true;
      if (context.pipeline().get(SslHandler.class) != null) {
        Admission.ofProcess().checkRoomForTls(context.channel(), memory.calls());
      }
      Optional<String> refusal = Admission.refusalOf(context.channel());
      if (refusal.isPresent()) {
        goAway(context, refusal.get(), settingsBytes);
        return;
      }
      context.pipeline().addAfter(context.name(), null, plaintext.newHandler(grpcHandler));
      Http2Streams streams = new Http2Streams(grpcHandler);
      context.pipeline().addAfter(context.name(), null, streams);
      StreamRouter.install(grpcHandler, streams, targets);
      context.fireUserEventTriggered(
          InternalProtocolNegotiationEvent.withAttributes(
              InternalProtocolNegotiationEvent.getDefault(),
              attributes.toBuilder().set(Http2Streams.KEY, streams).build()));
      context.pipeline().remove(this);
    }
  }

  /**
   * Sends no settings, so that clients do not take the connection for usable, and fail over.
   * Netty's client would report that as an internal error, so only the Java driver's transport,
   * which has a single setting, gets the reason.
   */
  private static void goAway(ChannelHandlerContext context, String reason, int settingsBytes) {
    if (settingsBytes != SETTING_BYTES) {
      context.close();
      return;
    }
    byte[] text = reason.getBytes(StandardCharsets.US_ASCII);
    ByteBuf frame = Unpooled.buffer();
    frame.writeMedium(2 * Integer.BYTES + text.length).writeByte(Http2FrameTypes.GO_AWAY);
    // No flags, the connection's stream, and no stream processed.
    frame.writeByte(0).writeInt(0).writeInt(0);
    frame.writeInt((int) Http2Error.REFUSED_STREAM.code()).writeBytes(text);
    // The client closes. Doing so here could reset the connection before it has read.
    context.writeAndFlush(frame);
  }

  /** The certificate's name goes with the connection, to every call on it. */
  private void noteCertifiedName(ChannelHandlerContext context) {
    SSLSession session = context.pipeline().get(SslHandler.class).engine().getSession();
    tls.flatMap(protection -> protection.material().callerName(session))
        .ifPresent(
            name -> {
              attributes = CertifiedName.attributes(name);
              context.channel().attr(CertifiedName.OF_CHANNEL).set(name);
            });
  }

  private void http1(ChannelHandlerContext context, ByteBuf bytes, int start, int available) {
    if (!looksLikeRequest(bytes, start, available)) {
      refuse(context);
      return;
    }
    while (scanned < available && !headerEndsAt(bytes, start, scanned)) {
      scanned++;
    }
    if (scanned < available) {
      splice(context);
    } else if (available > HEADER_BYTES_MAX) {
      answerAndClose(context, Refusal.HEADER_TOO_LARGE);
    }
  }

  /** A request starts with a method in capital letters and a blank. */
  private static boolean looksLikeRequest(ByteBuf bytes, int start, int available) {
    for (int i = 0; i < Math.min(available, METHOD_BYTES_MAX); i++) {
      byte b = bytes.getByte(start + i);
      if (b == ' ') {
        return i > 0;
      }
      if ((b < 'A' || b > 'Z') && b != '-') {
        return false;
      }
    }
    return available < METHOD_BYTES_MAX;
  }

  private static boolean headerEndsAt(ByteBuf bytes, int start, int offset) {
    return offset >= 2
        && bytes.getByte(start + offset) == '\n'
        && (bytes.getByte(start + offset - 1) == '\n'
            || (bytes.getByte(start + offset - 1) == '\r'
                && bytes.getByte(start + offset - 2) == '\n'));
  }

  private void splice(ChannelHandlerContext context) {
    decided = true;
    Optional<String> refusal = Admission.refusalOf(context.channel());
    if (refusal.isPresent()) {
      answerAndClose(context, Refusal.unavailable(refusal.get()));
      return;
    }
    if (targets.httpServer().isEmpty()) {
      answerAndClose(context, Refusal.GRPC_ONLY);
      return;
    }
    context.channel().config().setAutoRead(false);
    // Simple probes close their half as soon as they have asked.
    context.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    deadline.cancel(false);
    Splice.open(
        context.channel(),
        targets.httpServer().get(),
        memory.open(),
        new Splice.Joined() {
          @Override
          public void joined(ChannelInboundHandlerAdapter fromClient) {
            context.pipeline().addAfter(context.name(), null, fromClient);
            context.pipeline().addAfter(context.name(), null, Admission.ofProcess().whileQuiet());
            context.pipeline().remove(ProtocolSniffer.this);
            context.channel().config().setAutoRead(true);
          }

          @Override
          public void failed(Throwable cause) {
            answerAndClose(context, Refusal.NOT_SERVING);
          }
        });
  }

  private void refuse(ChannelHandlerContext context) {
    decided = true;
    context.close();
  }

  private void answerAndClose(ChannelHandlerContext context, Refusal refusal) {
    decided = true;
    String body = refusal.body();
    String answer =
        "HTTP/1.1 "
            + refusal.status()
            + "\r\nContent-Type: "
            + Refusal.CONTENT_TYPE
            + "\r\nConnection: close\r\nContent-Length: "
            + body.length()
            + "\r\n\r\n"
            + body;
    context
        .writeAndFlush(Unpooled.copiedBuffer(answer, StandardCharsets.US_ASCII))
        .addListener(ChannelFutureListener.CLOSE);
  }
}
