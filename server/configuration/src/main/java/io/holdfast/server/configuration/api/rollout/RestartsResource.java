package io.holdfast.server.configuration.api.rollout;

import static com.google.common.base.Strings.nullToEmpty;

import io.holdfast.api.holdfastpb.RolloutRestartRequest;
import io.holdfast.api.holdfastpb.RolloutsGrpc;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Exchange;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/**
 * Restarts the instances that need a restart to get the stored values. It changes no configuration.
 */
@Path("/restarts")
@RequestScoped
public class RestartsResource {
  /** The response to a request for restarts. */
  public record RequestedRestarts(
      @Schema(description = "Shows their progress. Absent if no instance waits for a restart.")
          Rollout rollout) {}

  @Inject Exchange exchange;

  @POST
  @Consumes(ContentTypes.JSON)
  @Operation(
      operationId = "restartInstances",
      summary = "Restart the instances that wait for a restart",
      description =
          "The leader restarts them one at a time, and stops at the first that does not come back."
              + " The response does not wait for that.")
  public CompletionStage<RequestedRestarts> restart(Requests.RestartOptions options) {
    RolloutRestartRequest request =
        RolloutRestartRequest.newBuilder()
            .setLayer(nullToEmpty(options.layer()))
            .setAllowDowntime(options.allowDowntime())
            .setStartTimeoutMillis(
                Requests.millis("startTimeoutSeconds", options.startTimeoutSeconds()))
            .build();
    return exchange
        .call(RolloutsGrpc.getRestartMethod(), request)
        .thenApply(
            done ->
                new RequestedRestarts(done.hasRollout() ? Rollout.of(done.getRollout()) : null));
  }
}
