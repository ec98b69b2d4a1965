package io.holdfast.server.configuration.api.application;

import com.google.protobuf.ByteString;
import io.holdfast.api.authpb.Permission;
import io.holdfast.api.etcdserverpb.AuthGrpc;
import io.holdfast.api.etcdserverpb.AuthRoleAddRequest;
import io.holdfast.api.etcdserverpb.AuthRoleGetRequest;
import io.holdfast.api.etcdserverpb.AuthRoleGetResponse;
import io.holdfast.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.holdfast.api.etcdserverpb.AuthRoleListRequest;
import io.holdfast.driver.admin.Permission.Kind;
import io.holdfast.server.configuration.api.Fields;
import io.holdfast.server.input.ApplicationGrant;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.Problem;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;

/**
 * The REST resource that gives a role the key permissions for one kind of access to an application;
 * see {@link ApplicationGrant}.
 */
@Path("/application-grants")
@RequestScoped
public class ApplicationGrantsResource {
  /** The response to a grant. */
  @Schema(description = "The key prefixes that the grant covers. The role may have others.")
  public record Granted(String role, List<String> read, List<String> write) {}

  /** The permission kinds, indexed by their numbers in etcd's protocol. */
  private static final List<Kind> KINDS = List.of(Kind.READ, Kind.WRITE, Kind.READ_WRITE);

  @Inject Exchange exchange;

  @POST
  @Operation(
      operationId = "grantApplication",
      summary = "Grant a role the least permissions for working with one application",
      description = "Requires the root role. The role keeps the permissions that it has.")
  public CompletionStage<Granted> grant(
      @QueryParam("role") @Parameter(description = "Created if it does not exist.", required = true)
          String role,
      @QueryParam("application")
          @Parameter(description = "The application's name.", required = true)
          String application,
      @QueryParam("as")
          @Parameter(
              description = "instance, coordinator, planner, viewer, editor, approver or owner.",
              required = true)
          String kind,
      @QueryParam("profile")
          @Parameter(description = "Comma-separated profiles, or * for all layers.")
          String profiles,
      @QueryParam("prefix")
          @Parameter(description = "What the layers start with; config/ by default.")
          String prefix) {
    ApplicationGrant grant;
    try {
      grant =
          new ApplicationGrant(
              ApplicationGrant.Kind.of(Fields.nonEmpty("as", kind)),
              Objects.requireNonNullElse(prefix, "config/"),
              Fields.nonEmpty("application", application),
              profiles == null ? List.of() : List.of(profiles.split(",", -1)));
    } catch (IllegalArgumentException invalid) {
      throw Problem.badRequest("invalid-parameter", invalid.getMessage());
    }
    return existingOrNew(Fields.nonEmpty("role", role))
        .thenCompose(held -> grantMissing(role, grant, held))
        .thenApply(
            done -> new Granted(role, prefixes(grant, Kind.READ), prefixes(grant, Kind.WRITE)));
  }

  /**
   * Returns a role's permissions, creating the role if needed. It first lists all roles, which only
   * root may do, so other callers are refused even if the role needs no new permission.
   */
  private CompletionStage<List<Permission>> existingOrNew(String role) {
    return exchange
        .call(AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance())
        .thenCompose(all -> all.getRolesList().contains(role) ? permissionsOf(role) : create(role));
  }

  private CompletionStage<List<Permission>> permissionsOf(String role) {
    return exchange
        .call(AuthGrpc.getRoleGetMethod(), AuthRoleGetRequest.newBuilder().setRole(role).build())
        .thenApply(AuthRoleGetResponse::getPermList);
  }

  private CompletionStage<List<Permission>> create(String role) {
    return exchange
        .call(AuthGrpc.getRoleAddMethod(), AuthRoleAddRequest.newBuilder().setName(role).build())
        .thenApply(added -> List.of());
  }

  /**
   * Grants the permissions that the role lacks, one after the other. Concurrent grants would fail
   * each other, because a change of a role rejects all calls in flight with AUTH_REVISION_OLD.
   */
  private CompletionStage<?> grantMissing(
      String role, ApplicationGrant grant, List<Permission> present) {
    Map<KeyRange, Kind> held = new HashMap<>();
    for (Permission one : present) {
      held.put(
          KeyRange.of(one.getKey().toByteArray(), one.getRangeEnd().toByteArray()),
          KINDS.get(one.getPermTypeValue()));
    }
    CompletionStage<?> done = CompletableFuture.completedStage(null);
    for (Map.Entry<String, Kind> missing :
        grant
            .missing(prefix -> Optional.ofNullable(held.get(KeyRange.prefix(prefix))))
            .entrySet()) {
      KeyRange range = KeyRange.prefix(missing.getKey());
      AuthRoleGrantPermissionRequest request =
          AuthRoleGrantPermissionRequest.newBuilder()
              .setName(role)
              .setPerm(
                  Permission.newBuilder()
                      .setPermTypeValue(KINDS.indexOf(missing.getValue()))
                      .setKey(ByteString.copyFrom(range.start()))
                      .setRangeEnd(ByteString.copyFrom(range.rangeEnd())))
              .build();
      done =
          done.thenCompose(
              before -> exchange.call(AuthGrpc.getRoleGrantPermissionMethod(), request));
    }
    return done;
  }

  private static List<String> prefixes(ApplicationGrant grant, Kind kind) {
    return grant.permissions().entrySet().stream()
        .filter(one -> one.getValue() == kind || one.getValue() == Kind.READ_WRITE)
        .map(Map.Entry::getKey)
        .toList();
  }
}
