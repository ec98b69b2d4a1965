package io.holdfast.server.configuration.api.rollout;

import io.holdfast.api.holdfastpb.ChangeSet;
import io.holdfast.api.holdfastpb.RolloutsGrpc;
import io.holdfast.api.holdfastpb.UploadRequest;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Exchange;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;

/** Receives a set of changes that is too large for one request, as a series of requests. */
@Path("/uploads")
@RequestScoped
public class UploadsResource {
  @Inject Exchange exchange;

  @POST
  @Consumes(ContentTypes.JSON)
  @Operation(
      operationId = "uploadChanges",
      summary = "Upload a part of the changes for /api/v1/apply or a draft",
      description =
          "Pass the response as upload with the next part. Parts expire after five minutes.")
  public CompletionStage<Requests.Upload> upload(Requests.ChangeList part) {
    ChangeSet set = Requests.changeSet(part.upload(), part.changes());
    UploadRequest request =
        UploadRequest.newBuilder()
            .setUploadId(set.getUploadId())
            .setPart(set.getUploadedParts())
            .addAllChanges(set.getChangesList())
            .build();
    int parts = set.getUploadedParts() + 1;
    return exchange
        .call(RolloutsGrpc.getUploadMethod(), request)
        .thenApply(done -> new Requests.Upload(Long.toHexString(done.getUploadId()), parts));
  }
}
