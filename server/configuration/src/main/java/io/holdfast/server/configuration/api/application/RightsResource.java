package io.holdfast.server.configuration.api.application;

import com.google.protobuf.ByteString;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.Permission;
import io.holdfast.server.configuration.api.Fields;
import io.holdfast.server.configuration.model.OnCall;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.identity.Identities;
import io.holdfast.server.rest.v1.Entry;
import io.holdfast.server.service.overview.CallerRights;
import io.quarkus.security.identity.SecurityIdentity;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** Returns who the caller is, and which keys they may read and write. */
@Path("/rights")
@RequestScoped
public class RightsResource {
  /** The response: the caller's identity and permissions. */
  @Schema(
      description = "The effective permissions from all of the caller's roles and the guest role.")
  public record Rights(
      @Schema(description = "Whether authentication is enabled.") boolean usersOn,
      boolean root,
      List<Entry.Range> read,
      List<Entry.Range> write,
      @Schema(description = "Absent for an anonymous caller.") String user,
      @Schema(description = "The admin privileges, such as audit.") List<String> privileges,
      @Schema(
              description =
                  "The applications, such as config/shop/, whose approvals an on-call role lets the caller skip.")
          List<String> onCall) {}

  @Inject Exchange exchange;

  @GET
  @Operation(operationId = "getRights", summary = "Get the caller's identity and key permissions")
  public CompletionStage<Rights> get() {
    return exchange.asUser().thenApply(status -> rightsOf(exchange.identity()));
  }

  private Rights rightsOf(SecurityIdentity identity) {
    CallerRights rights =
        exchange.useCases().maintenance().overview().rightsOf(Identities.callerOf(identity));
    return new Rights(
        exchange.useCases().auth().isEnabled(),
        rights.root(),
        ranges(rights, AccessKind.READ),
        ranges(rights, AccessKind.WRITE),
        identity.isAnonymous() ? null : identity.getPrincipal().getName(),
        rights.privileges().stream().map(Fields::word).toList(),
        OnCall.applicationsOf(rights.permissions()).stream().map(ApplicationKeys::target).toList());
  }

  private static List<Entry.Range> ranges(CallerRights rights, AccessKind kind) {
    return rights.permissions().stream()
        .filter(permission -> permission.kind().allows(kind))
        .map(Permission::range)
        .map(
            range ->
                Entry.Range.of(
                    ByteString.copyFrom(range.start()),
                    range.isOpenEnded()
                        ? Optional.empty()
                        : Optional.of(ByteString.copyFrom(range.end()))))
        .toList();
  }
}
