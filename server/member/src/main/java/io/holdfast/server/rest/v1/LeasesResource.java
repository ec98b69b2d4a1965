package io.holdfast.server.rest.v1;

import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.identity.Identities;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;

/** Lists the leases that concern the caller. etcd's call lists those of all users. */
@Path("/leases")
@RequestScoped
public class LeasesResource {
  /** The memory of one ID as text, in the units of {@link Exchange#work}. */
  private static final int ID_BYTES = 16;

  /** The response: the first matching leases. */
  @Schema(requiredProperties = {"ids", "count"})
  public record LeaseIds(
      @Schema(description = "In hexadecimal, sorted as text.") List<String> ids,
      @Schema(description = "The number of all matching leases.") int count) {}

  @Inject Exchange exchange;

  @GET
  @Operation(
      operationId = "listLeases",
      summary = "List the leases whose keys the caller may read",
      description = "Only root gets the leases that have no keys.")
  public CompletionStage<LeaseIds> list(
      @QueryParam("containing")
          @DefaultValue("")
          @Parameter(description = "Return only the IDs that contain this text.")
          String containing,
      @QueryParam("limit")
          @DefaultValue("100")
          @Min(1)
          @Max(1000)
          @Parameter(description = "Maximum number of IDs.")
          int limit) {
    return exchange
        .asUser()
        .thenCompose(
            status ->
                exchange.here(
                    exchange
                        .useCases()
                        .leases()
                        .as(Identities.callerOf(exchange.identity()))
                        .readableLeases()))
        .thenCompose(
            found ->
                exchange.work(
                    (long) ID_BYTES * found.body().size(),
                    () -> select(found.body(), containing, limit)));
  }

  private static LeaseIds select(List<Long> ids, String containing, int limit) {
    List<String> matching =
        ids.stream().map(Long::toHexString).filter(id -> id.contains(containing)).sorted().toList();
    return new LeaseIds(matching.stream().limit(limit).toList(), matching.size());
  }
}
