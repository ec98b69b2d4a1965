package io.holdfast.server.app.openapi;

import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.ParameterConverters;
import jakarta.ws.rs.core.MediaType;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.openapi.OASFactory;
import org.eclipse.microprofile.openapi.OASFilter;
import org.eclipse.microprofile.openapi.models.OpenAPI;
import org.eclipse.microprofile.openapi.models.Operation;
import org.eclipse.microprofile.openapi.models.PathItem;
import org.eclipse.microprofile.openapi.models.media.Content;
import org.eclipse.microprofile.openapi.models.media.Schema;
import org.eclipse.microprofile.openapi.models.parameters.Parameter;
import org.eclipse.microprofile.openapi.models.parameters.RequestBody;
import org.eclipse.microprofile.openapi.models.responses.APIResponse;

/** Runs at build time, and adds what all operations share: error responses, and HEAD for GET. */
public final class OpenApiFilter implements OASFilter {
  /**
   * Maps the OpenAPI operation ID of a GET to that of its HEAD, where the usual rule ({@code getX},
   * {@code listX} or {@code readX} gives {@code headX}) does not apply. The IDs must not change,
   * because generated clients use them as method names.
   */
  private static final Map<String, String> HEAD_IDS =
      Map.of("listFolders", "headListFolders", "describe", "headDescription");

  @Override
  public PathItem filterPathItem(PathItem path) {
    for (Operation operation : path.getOperations().values()) {
      for (String errors : List.of("4XX", "5XX")) {
        operation
            .getResponses()
            .addAPIResponse(errors, OASFactory.createAPIResponse().ref("problem"));
      }
    }
    Operation get = path.getGET();
    if (get != null
        && !get.getResponses()
            .getAPIResponse("200")
            .getContent()
            .hasMediaType(ContentTypes.EVENT_STREAM)) {
      path.setHEAD(head(get));
    }
    return path;
  }

  /** Adds to each int64 parameter the maximum that {@link ParameterConverters} enforces. */
  @Override
  public Parameter filterParameter(Parameter parameter) {
    Schema schema = parameter.getSchema();
    if (schema != null && "int64".equals(schema.getFormat()) && schema.getMaximum() == null) {
      schema.setMaximum(BigDecimal.valueOf(ParameterConverters.NUMBER_MAX));
    }
    return parameter;
  }

  @Override
  public RequestBody filterRequestBody(RequestBody body) {
    nameABinaryType(body.getContent());
    return body;
  }

  @Override
  public APIResponse filterAPIResponse(APIResponse response) {
    nameABinaryType(response.getContent());
    return response;
  }

  /**
   * Adds {@code application/octet-stream} to a body that is described with the wildcard media type
   * (any type). Client generators skip an operation whose body has only that wildcard.
   */
  private static void nameABinaryType(Content content) {
    if (content != null && content.hasMediaType(MediaType.WILDCARD)) {
      content.addMediaType(ContentTypes.OCTETS, content.getMediaType(MediaType.WILDCARD));
    }
  }

  /** Marks credentials as optional, because authentication may be disabled or have a guest role. */
  @Override
  public void filterOpenAPI(OpenAPI description) {
    description.addSecurityRequirement(OASFactory.createSecurityRequirement());
  }

  private static Operation head(Operation get) {
    String noun = get.getOperationId().replaceFirst("^(get|list|read)", "");
    String id = "head" + Character.toUpperCase(noun.charAt(0)) + noun.substring(1);
    return OASFactory.createOperation()
        .operationId(HEAD_IDS.getOrDefault(get.getOperationId(), id))
        .summary("Same as GET, without the body")
        .parameters(get.getParameters())
        .responses(
            OASFactory.createAPIResponses()
                .addAPIResponse(
                    "200", OASFactory.createAPIResponse().description("The headers of GET."))
                .addAPIResponse(
                    "default", OASFactory.createAPIResponse().description("The status of GET.")));
  }
}
