package io.holdfast.server.rest.v1;

import com.google.protobuf.ByteString;
import io.holdfast.api.holdfastpb.KeyChange;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.JsonBodies;
import io.holdfast.server.rest.http.LargeBody;
import io.holdfast.server.rest.http.Problem;
import io.holdfast.server.service.SecretService;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;

/** Finds the secrets in values that the client sends, such as those being edited in the console. */
@Path("/masks")
@RequestScoped
public class MasksResource {
  private static final String INVALID = "invalid-body";
  private static final int VALUES_MAX = 10_000;
  private static final long ELEMENT_BYTES = 150;

  /** The request: the values to classify. */
  @Schema(name = "MasksRequest", additionalProperties = Schema.False.class)
  public record Request(
      @Schema(description = "Each with a key and a value, as in a batch. At most 10,000.")
          List<BatchResource.Change> values,
      @Schema(description = "What the layers start with, if not config/.") String prefix) {}

  /** The response: one mask for each value. */
  public record MaskedValues(
      @Schema(description = "In the order of the request.") List<Masks.Mask> values) {}

  @Inject Exchange exchange;

  @POST
  @Consumes(ContentTypes.JSON)
  @LargeBody(bytesMax = 16 << 20)
  @Operation(
      operationId = "findMasks",
      summary = "Find the secrets in some values",
      description =
          "Writes nothing. For a key that the caller may neither read nor write, only its name and"
              + " the value count.")
  @RequestBody(
      required = true,
      content = @Content(schema = @Schema(implementation = Request.class)))
  public CompletionStage<MaskedValues> find(byte[] body) {
    byte[] json = body == null ? new byte[0] : body;
    return exchange
        .asUser()
        .thenCompose(status -> exchange.work(json.length / 2, () -> masksOf(read(json))));
  }

  private static Request read(byte[] json) {
    // Count the commas outside strings, and reserve memory for one JSON element for each. An
    // element can be as short as three bytes, so parsing can take far more memory than the body's
    // size.
    boolean quoted = false;
    for (int index = 0; index < json.length; index += json[index] == '\\' ? 2 : 1) {
      quoted ^= json[index] == '"';
      if (!quoted && json[index] == ',') {
        WorkMeter.hold(ELEMENT_BYTES);
      }
    }
    try {
      return JsonBodies.read(
          new ByteArrayInputStream(json), Request.class, INVALID, "a JSON object");
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  private MaskedValues masksOf(Request request) {
    if (request.values == null || request.values.size() > VALUES_MAX) {
      throw Problem.badRequest(INVALID, "The field values must list at most 10,000 values.");
    }
    List<SecretService.Value> values = request.values.stream().map(MasksResource::value).toList();
    return new MaskedValues(
        Masks.classify(exchange, Optional.ofNullable(request.prefix), values).stream()
            .map(Masks.Mask::of)
            .toList());
  }

  private static SecretService.Value value(BatchResource.Change given) {
    KeyChange change = BatchResource.writeOf(given).build();
    return new SecretService.Value(
        change.getKey().toStringUtf8(),
        Octets.of(change.getPut().getValue().toByteArray()),
        Stream.of(change.getPut().getContentType())
            .filter(type -> !type.isEmpty())
            .map(ByteString::toStringUtf8)
            .findFirst());
  }
}
