package io.holdfast.server.configuration.api.rollout;

import com.google.protobuf.ByteString;
import io.holdfast.api.holdfastpb.ApplyRequest;
import io.holdfast.api.holdfastpb.ApplyResponse;
import io.holdfast.api.holdfastpb.RolloutsGrpc;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.Problem;
import io.holdfast.server.rest.v1.BatchResource;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;

/**
 * Applies a set of changes in one revision, even if it has more keys than an ordinary transaction
 * allows.
 */
@Path("/apply")
@RequestScoped
public class ApplyResource {
  @Inject Exchange exchange;

  @POST
  @Consumes(ContentTypes.JSON)
  @Operation(
      operationId = "applyChanges",
      summary = "Write and delete up to 10,000 keys and 8 MiB in one revision",
      description =
          "If a modRevision does not match, nothing is written and the 412 response lists up to 100"
              + " conflicting keys.")
  public CompletionStage<BatchResource.Written> apply(Requests.ChangeList last) {
    ApplyRequest request =
        ApplyRequest.newBuilder()
            .setChanges(Requests.changeSet(last.upload(), last.changes()))
            .build();
    return exchange.call(RolloutsGrpc.getApplyMethod(), request).thenApply(ApplyResource::result);
  }

  private static BatchResource.Written result(ApplyResponse done) {
    if (done.getConflictsCount() > 0) {
      throw Problem.conflict(
          done.getConflictsList().stream().map(ByteString::toStringUtf8).toList());
    }
    return new BatchResource.Written(done.getHeader().getRevision());
  }
}
