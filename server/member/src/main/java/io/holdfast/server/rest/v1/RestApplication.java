package io.holdfast.server.rest.v1;

import io.holdfast.server.rest.http.ApiGate;
import io.holdfast.server.rest.http.Problem;
import jakarta.ws.rs.ApplicationPath;
import jakarta.ws.rs.core.Application;
import org.eclipse.microprofile.openapi.annotations.Components;
import org.eclipse.microprofile.openapi.annotations.OpenAPIDefinition;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.enums.SecuritySchemeType;
import org.eclipse.microprofile.openapi.annotations.info.Info;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.security.SecurityRequirement;
import org.eclipse.microprofile.openapi.annotations.security.SecurityScheme;
import org.eclipse.microprofile.openapi.annotations.servers.Server;

/** The root of the REST API, and what its OpenAPI description says of all resources. */
@ApplicationPath(ApiGate.ROOT)
@OpenAPIDefinition(
    info =
        @Info(
            title = "Holdfast REST API",
            version = "1",
            description =
                "Reads and writes keys over HTTP/1.1. The etcd v3 gRPC API and the JSON gateway"
                    + " serve the same data. Revisions are JSON numbers below 2^53. A URL longer"
                    + " than 32 KiB returns 414, and headers longer than that return 431, both"
                    + " without a body."),
    servers = @Server(url = "/"),
    security = {@SecurityRequirement(name = "token"), @SecurityRequirement(name = "password")},
    components =
        @Components(
            parameters = {
              @Parameter(
                  name = Masks.HEADER,
                  in = ParameterIn.HEADER,
                  schema = @Schema(type = SchemaType.BOOLEAN),
                  description = "With true, each value has the fields secret and masks."),
              @Parameter(
                  name = "If-Match",
                  in = ParameterIn.HEADER,
                  schema = @Schema(type = SchemaType.STRING),
                  description =
                      "The ETag that the key must have, or * to require that the key exists."),
              @Parameter(
                  name = "If-None-Match",
                  in = ParameterIn.HEADER,
                  schema = @Schema(type = SchemaType.STRING),
                  description =
                      "ETags that the key must not have, or * to require that the key does not"
                          + " exist.")
            },
            securitySchemes = {
              @SecurityScheme(
                  securitySchemeName = "token",
                  type = SecuritySchemeType.HTTP,
                  scheme = "bearer"),
              @SecurityScheme(
                  securitySchemeName = "password",
                  type = SecuritySchemeType.HTTP,
                  scheme = "basic")
            },
            responses =
                @APIResponse(
                    name = "problem",
                    description = "An error, as problem details (RFC 9457).",
                    content =
                        @Content(
                            mediaType = Problem.MEDIA_TYPE,
                            schema = @Schema(implementation = Problem.Details.class)))))
public class RestApplication extends Application {
  static final String KEY =
      "The key: percent-encoded UTF-8 without NUL. Slashes are part of the key and need no"
          + " encoding.";
  static final String SERIALIZABLE =
      "Serializable read: served from this member's local state, which may be stale.";
  public static final String AT_REVISION = "Read at this revision.";
}
