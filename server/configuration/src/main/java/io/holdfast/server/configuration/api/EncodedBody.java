package io.holdfast.server.configuration.api;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.holdfast.server.grpc.NoteHeader;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.Payload;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.Response;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A response body that can be sent many times. If it names the store's revision, that number is
 * inserted each time. Its ETag is a digest of the rest, so it is the same on every member, changes
 * only with the application, and reveals nothing that the body does not. Immutable.
 */
public final class EncodedBody {
  private static final int TAG_DIGITS = 32;

  private final String type;
  private final ByteString start;
  private final Optional<ByteString> afterRevision;
  private final List<String> notes;
  private final String quotedDigest;

  private EncodedBody(
      String type, ByteString start, Optional<ByteString> afterRevision, List<String> notes) {
    this.type = type;
    this.start = start;
    this.afterRevision = afterRevision;
    this.notes = List.copyOf(notes);
    Hasher digest = Hashing.sha256().newHasher().putString(type, StandardCharsets.UTF_8);
    start
        .concat(afterRevision.orElse(ByteString.EMPTY))
        .asReadOnlyByteBufferList()
        .forEach(digest::putBytes);
    quotedDigest = '"' + digest.hash().toString().substring(0, TAG_DIGITS) + '"';
  }

  /**
   * Returns the body of a file, which names no revision.
   *
   * @param notes the encoded values of its {@link NoteHeader} headers
   */
  public static EncodedBody ofFile(String type, String text, List<String> notes) {
    return new EncodedBody(type, ByteString.copyFromUtf8(text), Optional.empty(), notes);
  }

  /**
   * Returns the body of a JSON document that names the store's revision.
   *
   * @param field the text before that number, such as <code>{"revision":</code>; its first
   *     occurrence counts
   */
  public static EncodedBody ofJson(String type, ByteString json, String field) {
    ByteString marker = ByteString.copyFromUtf8(field);
    int from = marker.size();
    while (!json.substring(from - marker.size(), from).equals(marker)) {
      from++;
    }
    int to = from;
    while (Character.isDigit(json.byteAt(to))) {
      to++;
    }
    return new EncodedBody(
        type, json.substring(0, from), Optional.of(json.substring(to)), List.of());
  }

  /** Returns about how many bytes the response has. */
  long bytes() {
    return (long) start.size()
        + afterRevision.map(ByteString::size).orElse(0)
        + notes.stream().mapToInt(String::length).sum();
  }

  /** Whether the request's {@code If-None-Match} matches this body. */
  boolean isKnownTo(Exchange exchange) {
    String tags = exchange.header(HttpHeaders.IF_NONE_MATCH);
    return tags != null
        && Stream.of(tags.split(",", -1))
            .map(String::strip)
            .anyMatch(tag -> tag.equals("*") || tag.equals(quotedDigest) || tag.equals(weakTag()));
  }

  /** The tag is weak because bodies with the same tag can name different revisions. */
  private String weakTag() {
    return "W/" + quotedDigest;
  }

  /** Returns a 200 with this body, or a 304 if the client has it already. */
  Response respond(Exchange exchange, long revision) {
    Response.ResponseBuilder response =
        isKnownTo(exchange)
            ? Response.notModified()
            : Response.ok(Payload.bytes(type, at(revision)));
    notes.forEach(note -> response.header(NoteHeader.NAME, note));
    return response.header(HttpHeaders.ETAG, weakTag()).build();
  }

  private ByteString at(long revision) {
    return afterRevision
        .map(rest -> start.concat(ByteString.copyFromUtf8(Long.toString(revision))).concat(rest))
        .orElse(start);
  }
}
