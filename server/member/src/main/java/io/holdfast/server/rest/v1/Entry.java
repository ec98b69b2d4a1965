package io.holdfast.server.rest.v1;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.google.protobuf.ByteString;
import io.holdfast.api.mvccpb.KeyValue;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.stream.JsonPieces.Utf8Value;
import java.util.Optional;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/**
 * The JSON form of a key in the REST API: its current state, an earlier version, or a change to it.
 * Null fields are left out.
 */
public record Entry(
    @JsonUnwrapped Key name,
    Long modRevision,
    Long createRevision,
    Long version,
    @Schema(description = "The lease ID, in hexadecimal. Absent if the key has no lease.")
        String lease,
    @JsonUnwrapped Value content,
    String contentType,
    @Schema(description = "Present if the key was, or would be, deleted.") Boolean deleted,
    @JsonUnwrapped Authors.Author author) {

  /**
   * A key in a JSON body. It stays bytes until it is written: as text if it is UTF-8, otherwise in
   * base64.
   */
  public record Key(
      @Schema(implementation = String.class) Utf8Value key,
      @Schema(
              implementation = String.class,
              description = "Replaces key if the key is not valid UTF-8.")
          ByteString keyBase64) {
    public static Key of(ByteString key) {
      return key.isValidUtf8() ? new Key(new Utf8Value(key), null) : new Key(null, key);
    }
  }

  /** A value in a JSON body, encoded like a {@link Key}. */
  public record Value(
      @Schema(implementation = String.class) Utf8Value value,
      @Schema(
              implementation = String.class,
              description = "Replaces value if the value is not valid UTF-8.")
          ByteString valueBase64,
      @JsonUnwrapped Masks.Mask mask) {
    public static Value of(ByteString value) {
      return value.isValidUtf8()
          ? new Value(new Utf8Value(value), null, null)
          : new Value(null, value, null);
    }
  }

  /** A range of keys. */
  public record Range(
      @Schema(implementation = String.class, description = "The start of the range, inclusive.")
          Utf8Value from,
      @Schema(
              implementation = String.class,
              description = "Replaces from if it is not valid UTF-8.")
          ByteString fromBase64,
      @Schema(
              implementation = String.class,
              description = "The end of the range, exclusive. Absent if the range is open-ended.")
          Utf8Value to,
      @Schema(implementation = String.class, description = "Replaces to if it is not valid UTF-8.")
          ByteString toBase64) {
    public static Range of(ByteString from, Optional<ByteString> to) {
      Key start = Key.of(from);
      Key end = to.map(Key::of).orElseGet(() -> new Key(null, null));
      return new Range(start.key, start.keyBase64, end.key, end.keyBase64);
    }
  }

  /** Returns the entry of a key, without its value. */
  public static Entry of(KeyValue pair) {
    String lease = pair.getLease() == 0 ? null : Long.toHexString(pair.getLease());
    return new Entry(
        Key.of(pair.getKey()),
        pair.getModRevision(),
        pair.getCreateRevision(),
        pair.getVersion(),
        lease,
        null,
        null,
        null,
        null);
  }

  public static Entry of(ByteString key, Long modRevision) {
    return new Entry(Key.of(key), modRevision, null, null, null, null, null, null, null);
  }

  /**
   * Returns a copy of this entry with a value and the value's content type.
   *
   * @param companion the content type that is stored for the value; if empty, the type is detected
   *     from the value
   */
  public Entry withTypedValue(ByteString bytes, Optional<ByteString> companion) {
    return withValue(bytes, ContentTypes.ofValue(bytes, companion));
  }

  public Entry withValue(ByteString bytes, String type) {
    return new Entry(
        name, modRevision, createRevision, version, lease, Value.of(bytes), type, deleted, author);
  }

  Entry withContent(Value other) {
    return new Entry(
        name, modRevision, createRevision, version, lease, other, contentType, deleted, author);
  }

  public Entry asDeleted() {
    return new Entry(name, modRevision, null, null, null, null, null, true, author);
  }

  /** Returns this entry as a version in its key's history: with the author, and without the key. */
  Entry asVersionBy(Authors.Author by) {
    return new Entry(
        null, modRevision, createRevision, version, lease, content, contentType, deleted, by);
  }
}
