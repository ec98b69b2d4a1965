package io.holdfast.server.rest.v1;

import io.holdfast.api.etcdserverpb.AuthGrpc;
import io.holdfast.api.etcdserverpb.AuthenticateRequest;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.JsonBodies;
import io.holdfast.server.rest.http.Problem;
import io.holdfast.server.rest.identity.Identities;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Response;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;

/** Lets users change their own password. In etcd's API, only root changes passwords. */
@Path("/password")
@RequestScoped
public class PasswordResource {
  private static final String INVALID = "invalid-body";

  /** The request to change the caller's password. */
  @Schema(
      requiredProperties = {"currentPassword", "newPassword"},
      additionalProperties = Schema.False.class)
  public record PasswordChange(String currentPassword, String newPassword) {}

  @Inject Exchange exchange;

  @POST
  @Consumes(ContentTypes.JSON)
  @Operation(
      operationId = "changePassword",
      summary = "Change the caller's own password",
      description = "Requires the current password, and revokes the user's tokens.")
  @RequestBody(
      required = true,
      content = @Content(schema = @Schema(implementation = PasswordChange.class)))
  @APIResponse(responseCode = "204", description = "The password was changed.")
  public CompletionStage<Response> change(byte[] body) throws IOException {
    PasswordChange change =
        JsonBodies.read(
            new ByteArrayInputStream(body), PasswordChange.class, INVALID, "a JSON object");
    if (change.currentPassword == null
        || change.newPassword == null
        || change.newPassword.isEmpty()) {
      throw Problem.badRequest(INVALID, "The body needs currentPassword and newPassword.");
    }
    if (!exchange.useCases().auth().isEnabled()) {
      throw Problem.of(EtcdError.AUTHENTICATION_IS_NOT_ENABLED, false);
    }
    if (!(Identities.callerOf(exchange.identity()) instanceof Caller.SignedIn user)) {
      throw Problem.of(EtcdError.USER_NAME_IS_EMPTY, false);
    }
    // Sign in first, so that the audit log records every wrong password.
    AuthenticateRequest signIn =
        AuthenticateRequest.newBuilder()
            .setName(user.user())
            .setPassword(change.currentPassword)
            .build();
    return exchange
        .call(AuthGrpc.getAuthenticateMethod(), signIn)
        .thenCompose(
            signedIn ->
                exchange.here(
                    exchange
                        .useCases()
                        .auth()
                        .changeOwnPassword(user, change.currentPassword, change.newPassword)))
        .exceptionallyCompose(
            failure ->
                Problem.isCausedBy(failure, EtcdError.AUTHENTICATION_FAILED)
                    ? CompletableFuture.completedStage(false)
                    : CompletableFuture.failedStage(failure))
        .thenApply(PasswordResource::response);
  }

  private static Response response(boolean changed) {
    if (!changed) {
      throw new Problem(
          403,
          "wrong-password",
          "The current password is wrong",
          "Enter it again, or ask a user with the root role to set a new one.");
    }
    return Response.noContent().build();
  }
}
