package io.holdfast.server.grpc.listener;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.memory.OpenCalls;
import io.holdfast.server.memory.Reservation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.impl.ConnectionBase;
import java.nio.charset.StandardCharsets;

/**
 * Counts the requests and answers of one HTTP/1.1 connection, between the HTTP server and its
 * codec, so that the connection can end between two of them: when the client port departs, or when
 * the client sends nothing more but still wants its answers.
 *
 * <p>Every HTTP response passes here, so this also refuses those that their route writes in one
 * piece, such as a file of the console, if the memory budget has no room for them.
 *
 * <p>On the connection's event loop.
 */
public final class HttpExchanges extends ChannelDuplexHandler {
  /** What a {@link Splice} tells, in order with the client's bytes. */
  enum Signal {
    /** The client has closed its half of the connection. */
    END_OF_INPUT,
    /** The client is to go elsewhere with its next request. */
    DEPARTURE
  }

  private static final Refusal NO_MEMORY =
      new Refusal(HttpResponseStatus.TOO_MANY_REQUESTS, EtcdError.TOO_MANY_REQUESTS.text());

  private final Reservation unread;
  private ChannelHandlerContext context;
  private int unanswered;
  private boolean requestIsWhole = true;
  private boolean answering;
  private boolean answerIsInterim;
  private boolean upgraded;
  private boolean inputOver;
  private boolean departing;

  /** Whether the client was told that its answer is the last on this connection. */
  private boolean lastAnswer;

  private boolean waiting;

  /** Whether all unanswered requests are GET requests, which can be refused after they have run. */
  private boolean onlyReads;

  /**
   * Starts with no requests.
   *
   * @param unread the memory of the response bytes that the client has not read
   */
  HttpExchanges(Reservation unread) {
    this.unread = unread;
  }

  /**
   * For a request that may wait for others without an end. A client that hangs up looks like one
   * that only has nothing more to send; here it has to be taken for the former, or it would keep a
   * place in a line.
   */
  public static void endWithInput(HttpConnection connection) {
    if (connection instanceof ConnectionBase base) {
      HttpExchanges exchanges = base.channel().pipeline().get(HttpExchanges.class);
      if (exchanges != null) {
        exchanges.waiting = true;
        exchanges.closeIfDone();
      }
    }
  }

  @Override
  public void handlerAdded(ChannelHandlerContext added) {
    context = added;
  }

  void signal(Signal signal) {
    if (signal == Signal.END_OF_INPUT) {
      inputOver = true;
      ChannelHandlerContext encoder = context.pipeline().context(HttpResponseEncoder.class);
      if (unanswered > 0 && encoder != null) {
        context
            .pipeline()
            .addBefore(encoder.name(), null, new HangUpProbe(() -> unanswered > 0 && !answering));
      }
    } else {
      departing = true;
    }
    closeIfDone();
  }

  private void closeIfDone() {
    boolean hungUp = inputOver && (!requestIsWhole || upgraded || waiting);
    boolean idle = (inputOver || departing) && unanswered == 0 && requestIsWhole && !upgraded;
    if (hungUp || idle) {
      context.close();
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext from, Object message) {
    if (lastAnswer) {
      // The client sends this again on another connection.
      ReferenceCountUtil.release(message);
      return;
    }
    if (message instanceof HttpRequest request) {
      onlyReads = (onlyReads || unanswered == 0) && request.method().equals(HttpMethod.GET);
      unanswered++;
      requestIsWhole = false;
    }
    boolean ends = message instanceof LastHttpContent;
    from.fireChannelRead(message);
    if (ends) {
      requestIsWhole = true;
      closeIfDone();
    }
  }

  @Override
  public void write(ChannelHandlerContext to, Object given, ChannelPromise promise) {
    Object message = given instanceof FullHttpResponse whole ? admitted(whole) : given;
    if (message instanceof HttpResponse head) {
      beginAnswer(head);
    }
    answering =
        (answering || message instanceof HttpResponse) && !(message instanceof LastHttpContent);
    ChannelPromise written = promise;
    if (message instanceof LastHttpContent && !answerIsInterim) {
      unanswered--;
      waiting = false;
      if (unanswered == 0 && requestIsWhole && (inputOver || departing)) {
        written = promise.unvoid().addListener(ChannelFutureListener.CLOSE);
      }
    }
    to.write(message, written);
  }

  /** Returns the response, or a refusal in its place. */
  private FullHttpResponse admitted(FullHttpResponse response) {
    int bytes = response.content().readableBytes();
    if (!onlyReads
        || bytes <= OpenCalls.CALL_BYTES
        || unread.bytes() + bytes <= MemoryBudget.SMALL_BYTES
        || unread.budget().admitsResponse(bytes)) {
      return response;
    }
    unread.budget().countRefusal();
    response.release();
    ByteBuf body = Unpooled.copiedBuffer(NO_MEMORY.body(), StandardCharsets.US_ASCII);
    FullHttpResponse refusal =
        new DefaultFullHttpResponse(response.protocolVersion(), NO_MEMORY.status(), body);
    refusal
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, Refusal.CONTENT_TYPE)
        .setInt(HttpHeaderNames.CONTENT_LENGTH, body.readableBytes())
        .setInt(HttpHeaderNames.RETRY_AFTER, 1);
    return refusal;
  }

  private void beginAnswer(HttpResponse head) {
    upgraded |= head.status().equals(HttpResponseStatus.SWITCHING_PROTOCOLS);
    answerIsInterim = head.status().codeClass() == HttpStatusClass.INFORMATIONAL;
    if (departing && unanswered == 1 && requestIsWhole && !answerIsInterim) {
      head.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
      lastAnswer = true;
    }
  }
}
