package io.holdfast.server.configuration.api.schema;

import io.holdfast.api.holdfastpb.SchemaCheckRequest;
import io.holdfast.api.holdfastpb.SchemasGrpc;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.v1.BatchResource;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;

/**
 * The REST resource that validates a list of key changes against the schemas, without writing them.
 */
@Path("/check")
@RequestScoped
public class CheckResource {
  @Inject Exchange exchange;

  @POST
  @Consumes(ContentTypes.JSON)
  @Operation(
      operationId = "checkBatch",
      summary = "Check changes against the schemas",
      description = "Takes the body of /api/v1/batch, ignores modRevision, and writes nothing.")
  public CompletionStage<Findings> check(BatchResource.Change[] changes) {
    if (changes.length == 0) {
      return exchange
          .asUser()
          .thenApply(status -> Findings.of(status.getHeader().getRevision(), List.of()));
    }
    SchemaCheckRequest.Builder request = SchemaCheckRequest.newBuilder();
    for (BatchResource.Change change : changes) {
      request.addAllChanges(BatchResource.operationsOf(change));
    }
    return exchange
        .call(SchemasGrpc.getCheckMethod(), request.build())
        .thenApply(found -> Findings.of(found.getHeader().getRevision(), found.getFindingsList()));
  }
}
