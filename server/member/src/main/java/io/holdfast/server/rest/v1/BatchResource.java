package io.holdfast.server.rest.v1;

import com.google.protobuf.ByteString;
import io.holdfast.api.etcdserverpb.Compare;
import io.holdfast.api.etcdserverpb.RequestOp;
import io.holdfast.api.etcdserverpb.TxnRequest;
import io.holdfast.api.etcdserverpb.TxnResponse;
import io.holdfast.api.holdfastpb.KeyChange;
import io.holdfast.api.holdfastpb.TypedValue;
import io.holdfast.api.mvccpb.KeyValue;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.JsonBodies;
import io.holdfast.server.rest.http.Problem;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.MultivaluedMap;
import jakarta.ws.rs.ext.MessageBodyReader;
import jakarta.ws.rs.ext.Provider;
import java.io.IOException;
import java.io.InputStream;
import java.lang.annotation.Annotation;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** Writes and deletes keys in one transaction, if each is still at the revision the caller saw. */
@Path("/batch")
@RequestScoped
public class BatchResource {
  /** One put or delete in the request. */
  @Schema(
      requiredProperties = {"key", "modRevision"},
      additionalProperties = Schema.False.class)
  public record Change(
      String key,
      @Schema(description = "The key's current modRevision, or 0 for a new key.") Long modRevision,
      String value,
      String valueBase64,
      @Schema(implementation = Boolean.class) Object deleted,
      String contentType,
      @Schema(description = "The ID, in hexadecimal.") String lease) {}

  /** The response, with the revision of the transaction. */
  public record Written(long revision) {}

  /**
   * Reads the JSON body of a batch. It accepts any content type, because curl sends that of a form
   * by default.
   */
  @Provider
  public static class ChangeReader implements MessageBodyReader<Change[]> {
    @Override
    public boolean isReadable(
        Class<?> type, Type generic, Annotation[] annotations, MediaType mediaType) {
      return type == Change[].class;
    }

    @Override
    public Change[] readFrom(
        Class<Change[]> type,
        Type generic,
        Annotation[] annotations,
        MediaType mediaType,
        MultivaluedMap<String, String> headers,
        InputStream body)
        throws IOException {
      return JsonBodies.read(body, type, "invalid-batch", "a JSON array of objects");
    }
  }

  @Inject Exchange exchange;

  private final TxnRequest.Builder txn = TxnRequest.newBuilder();

  @POST
  @Consumes(ContentTypes.JSON)
  @Operation(
      operationId = "writeBatch",
      summary = "Write and delete keys in one transaction",
      description =
          "If a modRevision does not match, nothing is written and the 412 response lists the"
              + " conflicting keys.")
  public CompletionStage<Written> write(Change[] changes) {
    Stream.of(changes).forEach(this::add);
    return Operations.execute(exchange, txn).thenApply(this::result);
  }

  private void add(Change change) {
    KeyName key = keyOf(change);
    if (change.modRevision == null) {
      throw invalid("Each change needs modRevision: the key's current one, or 0 for a new key.");
    }
    txn.addCompare(Conditions.mod(key.bytes(), Compare.CompareResult.EQUAL, change.modRevision))
        .addFailure(Operations.presence(key))
        .addAllSuccess(operationsOf(change));
  }

  private static KeyName keyOf(Change change) {
    if (change == null) {
      throw invalid("Each change must be an object.");
    }
    return KeyName.of(Objects.requireNonNullElse(change.key, ""));
  }

  /**
   * Converts one change of a batch to the transaction operations that put or delete its key, and
   * the key that stores its content type. The change's {@code modRevision} condition is not
   * included.
   */
  public static List<RequestOp> operationsOf(Change change) {
    KeyName key = keyOf(change);
    return valueOf(change)
        .map(value -> puts(key, value, leaseOf(change)))
        .orElseGet(() -> Operations.deletion(key));
  }

  /**
   * Converts a change from JSON to the protobuf message that drafts and uploads use. Unlike in a
   * batch, its {@code modRevision} condition is optional. It must not name a lease, because the key
   * keeps the lease that it has.
   */
  public static KeyChange keyChangeOf(Change change) {
    KeyChange.Builder result = writeOf(change);
    if (change.lease != null) {
      throw invalid("Here a key keeps its lease. To attach one, use /api/v1/batch.");
    }
    if (change.modRevision != null) {
      result.setConditional(true).setModRevision(change.modRevision);
    }
    return result.build();
  }

  /** Returns the key and the value of a change, without its condition and lease. */
  public static KeyChange.Builder writeOf(Change change) {
    KeyChange.Builder result = KeyChange.newBuilder().setKey(keyOf(change).bytes());
    valueOf(change).ifPresent(result::setPut);
    return result;
  }

  /**
   * Returns a change's value, or empty for a deletion. The content type is omitted if it equals the
   * one that would be detected from the value.
   */
  private static Optional<TypedValue> valueOf(Change change) {
    boolean deleted = Objects.equals(change.deleted, true);
    if (Stream.of(change.value, change.valueBase64).filter(Objects::nonNull).count()
        != (deleted ? 0 : 1)) {
      throw invalid("Each change needs exactly one of value, valueBase64 and deleted: true.");
    }
    if (deleted) {
      return Optional.empty();
    }
    ByteString value;
    try {
      value =
          change.value != null
              ? ByteString.copyFromUtf8(change.value)
              : ByteString.copyFrom(Base64.getDecoder().decode(change.valueBase64));
    } catch (IllegalArgumentException malformed) {
      throw invalid("valueBase64 must be base64.");
    }
    String type = ContentTypes.ofBody(change.contentType, value);
    TypedValue.Builder typed = TypedValue.newBuilder().setValue(value);
    if (!type.equals(ContentTypes.byContent(value))) {
      typed.setContentType(ByteString.copyFromUtf8(type));
    }
    return Optional.of(typed.build());
  }

  private static long leaseOf(Change change) {
    try {
      return change.lease == null ? 0 : Long.parseUnsignedLong(change.lease, 16);
    } catch (NumberFormatException malformed) {
      throw invalid("lease must be a hexadecimal ID.");
    }
  }

  private static List<RequestOp> puts(KeyName key, TypedValue value, long lease) {
    RequestOp put = Operations.put(key.bytes(), value.getValue(), lease);
    return value.getContentType().isEmpty()
        ? List.of(put)
        : List.of(put, Operations.put(key.companion(), value.getContentType(), lease));
  }

  private static Problem invalid(String detail) {
    return Problem.badRequest("invalid-batch", detail);
  }

  private Written result(TxnResponse done) {
    if (done.getSucceeded()) {
      return new Written(done.getHeader().getRevision());
    }
    List<String> changed = new ArrayList<>();
    for (int i = 0; i < txn.getCompareCount(); i++) {
      long now = Operations.pair(done, i).map(KeyValue::getModRevision).orElse(0L);
      if (now != txn.getCompare(i).getModRevision()) {
        changed.add(txn.getCompare(i).getKey().toStringUtf8());
      }
    }
    throw Problem.conflict(changed);
  }
}
