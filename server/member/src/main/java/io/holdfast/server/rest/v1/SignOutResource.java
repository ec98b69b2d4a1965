package io.holdfast.server.rest.v1;

import io.holdfast.server.auth.Origin;
import io.holdfast.server.error.Causes;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.Problem;
import io.quarkus.security.credential.TokenCredential;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.Response;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;

/** Revokes the caller's token. etcd's API has no such call. */
@Path("/sign-out")
@RequestScoped
public class SignOutResource {
  private static final String AUDITED_CALL = "Auth/SignOut";

  @Inject Exchange exchange;

  @POST
  @Operation(
      operationId = "signOut",
      summary = "Revoke the request's bearer token on every member",
      description = "Also ends the token's watches. The user's other tokens stay valid.")
  @APIResponse(responseCode = "204", description = "The token is revoked.")
  public CompletionStage<Response> signOut() {
    String header = exchange.header(HttpHeaders.AUTHORIZATION);
    TokenCredential token = exchange.identity().getCredential(TokenCredential.class);
    // With HTTP Basic, the token is the one that all such requests of the user share.
    if (header == null || token == null || !header.endsWith(token.getToken())) {
      throw Problem.badRequest(
          "no-token", "Send the token to revoke in the header Authorization: Bearer TOKEN.");
    }
    Origin origin = new Origin(exchange.remoteAddress(), AUDITED_CALL, System.currentTimeMillis());
    return exchange
        .here(exchange.useCases().auth().signOut(token.getToken(), origin))
        .thenApply(revoked -> Response.noContent().build())
        .exceptionallyCompose(failure -> CompletableFuture.failedStage(explained(failure)));
  }

  private static Throwable explained(Throwable failure) {
    return Causes.unwrap(failure) instanceof StoreException refusal
            && refusal.error() == EtcdError.NOT_CAPABLE
        ? new Problem(
            409,
            "upgrade-in-progress",
            "A member still runs an earlier release",
            "Tokens can be revoked once all members are upgraded.")
        : failure;
  }
}
