package io.holdfast.server.rest.v1;

import static io.holdfast.server.rest.v1.Operations.execute;
import static io.holdfast.server.rest.v1.Operations.pair;
import static io.holdfast.server.rest.v1.RestApplication.AT_REVISION;
import static io.holdfast.server.rest.v1.RestApplication.KEY;
import static io.holdfast.server.rest.v1.RestApplication.SERIALIZABLE;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.api.etcdserverpb.Compare;
import io.holdfast.api.etcdserverpb.RequestOp;
import io.holdfast.api.etcdserverpb.TxnRequest;
import io.holdfast.api.etcdserverpb.TxnResponse;
import io.holdfast.api.mvccpb.KeyValue;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.Payload;
import io.holdfast.server.rest.http.Problem;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.headers.Header;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;

/** One plain value with its content type, and compare-and-set by ETag. */
@Path("/keys/{key}")
@RequestScoped
public class KeyResource {
  private static final Pattern LEASE = Pattern.compile("[0-9a-fA-F]{1,16}");

  @Inject Exchange exchange;

  @GET
  @Operation(operationId = "getValue", summary = "Get the value of a key")
  @Parameter(ref = "If-Match")
  @Parameter(ref = "If-None-Match")
  @APIResponse(
      responseCode = "200",
      description = "The stored value.",
      content =
          @Content(
              mediaType = MediaType.WILDCARD,
              schema = @Schema(type = SchemaType.STRING, format = "binary")),
      headers = {
        @Header(
            name = "ETag",
            description = "The revision of the key's last modification, in quotes.",
            schema = @Schema(type = SchemaType.STRING)),
        @Header(
            name = "Holdfast-Revision",
            description = "The revision of the store.",
            schema = @Schema(implementation = long.class))
      })
  @APIResponse(responseCode = "304", description = "The key's ETag matches If-None-Match.")
  public CompletionStage<Response> get(
      @PathParam("key") @Parameter(description = KEY) String name,
      @QueryParam("revision") @Min(1) @Parameter(description = AT_REVISION) long revision,
      @QueryParam("serializable") @DefaultValue("false") @Parameter(description = SERIALIZABLE)
          boolean serializable) {
    KeyName key = KeyName.of(name);
    Conditions conditions = Conditions.of(exchange);
    return execute(exchange, Operations.reading(key, revision, serializable))
        .thenApply(found -> respond(key, found, conditions));
  }

  private Response respond(KeyName key, TxnResponse found, Conditions conditions) {
    exchange.setHeader("Holdfast-Revision", found.getHeader().getRevision());
    KeyValue pair =
        pair(found, 0).orElseThrow(() -> conditions.match() == null ? absent(key) : conflict(0));
    if (!conditions.meetsMatch(pair.getModRevision())) {
      throw conflict(pair.getModRevision());
    }
    exchange.setHeader("ETag", Conditions.tag(pair.getModRevision()));
    exchange.setHeader("Holdfast-Mod-Revision", pair.getModRevision());
    exchange.setHeader("Holdfast-Create-Revision", pair.getCreateRevision());
    exchange.setHeader("Holdfast-Version", pair.getVersion());
    if (pair.getLease() != 0) {
      exchange.setHeader("Holdfast-Lease", Long.toHexString(pair.getLease()));
    }
    if (conditions.isKnown(pair.getModRevision())) {
      return Response.notModified().build();
    }
    String type =
        ContentTypes.ofValue(pair.getValue(), Operations.companionOf(pair, pair(found, 1)));
    exchange.checkAcceptable(type);
    return Response.ok(Payload.bytes(type, pair.getValue())).build();
  }

  @PUT
  @Consumes(MediaType.WILDCARD)
  @Operation(operationId = "putValue", summary = "Create or update a key")
  @Parameter(ref = "If-Match")
  @Parameter(ref = "If-None-Match")
  @RequestBody(
      description =
          "The value. Its Content-Type is stored with it. If the header is missing or is"
              + " application/x-www-form-urlencoded (curl's default), the type is detected from the"
              + " content.")
  @APIResponse(responseCode = "201", description = "The key was created.")
  @APIResponse(responseCode = "204", description = "The value was replaced.")
  public CompletionStage<Response> put(
      @PathParam("key") @Parameter(description = KEY) String name,
      @QueryParam("lease")
          @Parameter(description = "ID of the lease to attach the key to, in hexadecimal.")
          String leaseId,
      byte[] body) {
    KeyName key = KeyName.of(name);
    if (leaseId != null && !LEASE.matcher(leaseId).matches()) {
      throw Problem.invalidParameter("lease", "must be a lease ID in hexadecimal");
    }
    long lease = leaseId == null ? 0 : Long.parseUnsignedLong(leaseId, 16);
    ByteString value = UnsafeByteOperations.unsafeWrap(body);
    TxnRequest.Builder conditional = conditional(key);
    String type = ContentTypes.ofBody(exchange.requestType(), value);
    List<RequestOp> writes =
        List.of(
            Operations.put(key.bytes(), value, lease),
            type.equals(ContentTypes.byContent(value))
                ? Operations.deletion(key.companion(), ByteString.EMPTY)
                : Operations.put(key.companion(), ByteString.copyFromUtf8(type), lease));
    // A caller who may only write does not learn whether the key existed.
    return execute(
            exchange,
            conditional.clone().addSuccess(Operations.presence(key)).addAllSuccess(writes),
            conditional.addAllSuccess(writes))
        .thenApply(
            done -> {
              checkSucceeded(done);
              exchange.setHeader("ETag", Conditions.tag(done.getHeader().getRevision()));
              boolean created = done.getResponses(0).hasResponseRange() && pair(done, 0).isEmpty();
              return Response.status(created ? 201 : 204).build();
            });
  }

  @DELETE
  @Operation(operationId = "deleteKey", summary = "Delete a key")
  @Parameter(ref = "If-Match")
  @Parameter(ref = "If-None-Match")
  @APIResponse(responseCode = "204", description = "The key was deleted.")
  public CompletionStage<Void> delete(@PathParam("key") @Parameter(description = KEY) String name) {
    KeyName key = KeyName.of(name);
    return execute(exchange, conditional(key).addAllSuccess(Operations.deletion(key)))
        .thenAccept(
            done -> {
              checkSucceeded(done);
              if (done.getResponses(0).getResponseDeleteRange().getDeleted() == 0) {
                throw absent(key);
              }
            });
  }

  /** Without a condition nothing is read, so no read permission is needed. */
  private TxnRequest.Builder conditional(KeyName key) {
    List<Compare> compares = Conditions.of(exchange).compares(key.bytes());
    TxnRequest.Builder txn = TxnRequest.newBuilder().addAllCompare(compares);
    return compares.isEmpty() ? txn : txn.addFailure(Operations.presence(key));
  }

  private void checkSucceeded(TxnResponse done) {
    if (!done.getSucceeded()) {
      throw conflict(pair(done, 0).map(KeyValue::getModRevision).orElse(0L));
    }
    exchange.setHeader("Holdfast-Revision", done.getHeader().getRevision());
  }

  /** Returns the current ETag, so that a client need not ask for it. */
  private static Problem conflict(long modRevision) {
    String detail =
        modRevision == 0
            ? "The key does not exist."
            : "The key was last modified at revision " + modRevision + ".";
    Problem problem = new Problem(412, "precondition-failed", "Precondition failed", detail);
    return modRevision == 0
        ? problem
        : problem.with("modRevision", modRevision).header("ETag", Conditions.tag(modRevision));
  }

  private static Problem absent(KeyName key) {
    return new Problem(404, "key-absent", "Key not found", "The key does not exist.")
        .with("key", key.text());
  }
}
