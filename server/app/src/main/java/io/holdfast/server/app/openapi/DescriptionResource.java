package io.holdfast.server.app.openapi;

import com.google.protobuf.ByteString;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Payload;
import io.smallrye.common.annotation.NonBlocking;
import jakarta.annotation.security.PermitAll;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import java.io.IOException;
import java.io.InputStream;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;

/** The OpenAPI description, which SmallRye OpenAPI generates during the build. */
@Path("/openapi.json")
public class DescriptionResource {
  @GET
  @NonBlocking
  @PermitAll
  @Operation(operationId = "describe", summary = "Get this OpenAPI document")
  @APIResponse(
      responseCode = "200",
      description = "OpenAPI 3.1.",
      content = @Content(mediaType = ContentTypes.JSON, schema = @Schema(type = SchemaType.OBJECT)))
  public Payload describe() throws IOException {
    try (InputStream file = DescriptionResource.class.getResourceAsStream("openapi.json")) {
      return Payload.bytes(ContentTypes.JSON, ByteString.readFrom(file));
    }
  }
}
