package io.holdfast.server.grpc.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValidationUtil;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Converts an HTTP/2 request to HTTP/1.1, and buffers the bytes that have not been passed to the
 * HTTP server yet. Netty's encoder is not used, because it would encode a path that is not ASCII a
 * second time.
 */
final class Http1Request {
  /**
   * The request body is collected in buffers of up to this size, so that many tiny DATA frames do
   * not each need a buffer.
   */
  private static final int PART_BYTES = 64 * 1024;

  private static final String CRLF = "\r\n";

  private final boolean chunked;
  private final Deque<ByteBuf> body = new ArrayDeque<>(1);
  private String head;
  private int bodyBytes;
  private boolean lastChunkIsDue;

  private Http1Request(String head, boolean chunked) {
    this.head = head;
    this.chunked = chunked;
  }

  /**
   * Converts the headers of a request. Netty has already rejected the connection-specific ones, and
   * compares the body with its {@code content-length}.
   *
   * @return nothing if they are malformed, such as a value with a line break (RFC 9113, 8.2.1)
   */
  static Optional<Http1Request> of(Http2Headers headers, boolean hasBody) {
    if (!isToken(headers.method()) || !isPath(headers.path())) {
      return Optional.empty();
    }
    StringBuilder head = new StringBuilder();
    head.append(headers.method()).append(' ').append(headers.path()).append(" HTTP/1.1" + CRLF);
    for (Map.Entry<CharSequence, CharSequence> field : fields(headers)) {
      if (!isToken(field.getKey())
          || field.getValue().chars().anyMatch(c -> c == '\r' || c == '\n' || c == 0)) {
        return Optional.empty();
      }
      head.append(field.getKey()).append(": ").append(field.getValue()).append(CRLF);
    }
    boolean chunked = hasBody && !headers.contains(HttpHeaderNames.CONTENT_LENGTH);
    if (chunked) {
      head.append("transfer-encoding: chunked" + CRLF);
    }
    return Optional.of(new Http1Request(head.append(CRLF).toString(), chunked));
  }

  /**
   * Returns the HTTP/1.1 header fields. A {@code host} that contradicts the {@code :authority}
   * pseudo-header is kept, so that the HTTP server rejects the request.
   */
  private static List<Map.Entry<CharSequence, CharSequence>> fields(Http2Headers headers) {
    List<Map.Entry<CharSequence, CharSequence>> fields = new ArrayList<>();
    CharSequence authority = headers.authority();
    if (authority != null) {
      fields.add(Map.entry(HttpHeaderNames.HOST, authority));
    }
    List<CharSequence> cookies = new ArrayList<>();
    for (Map.Entry<CharSequence, CharSequence> field : headers) {
      CharSequence name = field.getKey();
      boolean repeatsAuthority =
          HttpHeaderNames.HOST.contentEquals(name)
              && AsciiString.contentEqualsIgnoreCase(authority, field.getValue());
      if (HttpHeaderNames.COOKIE.contentEquals(name)) {
        cookies.add(field.getValue());
      } else if (!repeatsAuthority && !Http2Headers.PseudoHeaderName.isPseudoHeader(name)) {
        fields.add(field);
      }
    }
    if (!cookies.isEmpty()) {
      fields.add(Map.entry(HttpHeaderNames.COOKIE, String.join("; ", cookies)));
    }
    return fields;
  }

  private static boolean isToken(CharSequence text) {
    return text != null && !text.isEmpty() && HttpHeaderValidationUtil.validateToken(text) < 0;
  }

  private static boolean isPath(CharSequence text) {
    return text != null
        && !text.isEmpty()
        && (text.charAt(0) == '/' || "*".contentEquals(text))
        && text.chars().noneMatch(c -> c <= ' ');
  }

  /** Copies the next bytes of the body. */
  void add(ByteBuf data) {
    int bytes = data.readableBytes();
    if (bytes == 0) {
      return;
    }
    if (body.isEmpty() || body.getLast().readableBytes() + bytes > PART_BYTES) {
      body.add(Unpooled.buffer(bytes));
    }
    body.getLast().writeBytes(data, data.readerIndex(), bytes);
    bodyBytes += bytes;
  }

  /** Records that the body is complete, so that a chunked request gets its final chunk. */
  void end() {
    lastChunkIsDue = chunked;
  }

  /** Returns the number of buffered body bytes. */
  int bodyBytes() {
    return bodyBytes;
  }

  /** Removes and returns the next bytes for the HTTP server, which may be none. */
  ByteBuf next() {
    String before = head;
    String after = "";
    head = "";
    ByteBuf part = body.isEmpty() ? Unpooled.EMPTY_BUFFER : body.remove();
    bodyBytes -= part.readableBytes();
    if (chunked && part.isReadable()) {
      before += Integer.toHexString(part.readableBytes()) + CRLF;
      after = CRLF;
    }
    if (lastChunkIsDue && body.isEmpty()) {
      lastChunkIsDue = false;
      after += "0" + CRLF + CRLF;
    }
    return Unpooled.wrappedBuffer(bytes(before), part, bytes(after));
  }

  private static ByteBuf bytes(String text) {
    return Unpooled.wrappedBuffer(text.getBytes(ISO_8859_1));
  }

  /** Discards the buffered body. */
  void clear() {
    body.forEach(ByteBuf::release);
    body.clear();
    bodyBytes = 0;
  }
}
