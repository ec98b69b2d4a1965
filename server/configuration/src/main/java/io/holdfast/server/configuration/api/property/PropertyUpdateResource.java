package io.holdfast.server.configuration.api.property;

import static com.google.common.base.Strings.nullToEmpty;

import io.holdfast.api.holdfastpb.PropertiesRequest;
import io.holdfast.api.holdfastpb.PropertiesResponse;
import io.holdfast.api.holdfastpb.SchemasGrpc;
import io.holdfast.formats.layers.Layer;
import io.holdfast.server.configuration.api.JsonRequest;
import io.holdfast.server.input.CommaList;
import io.holdfast.server.property.PropertyUpdate;
import io.holdfast.server.property.RefusedUpdate;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.Problem;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** Translates edits of properties into the keys of one layer. It writes nothing. */
@Path("/property-update")
@RequestScoped
public class PropertyUpdateResource {

  /** The request: the properties to set, remove or copy. */
  @Schema(
      requiredProperties = {"application"},
      additionalProperties = Schema.False.class)
  public record PropertyEdits(
      @Schema(description = "What the layers start with, if it is not config/.") String prefix,
      String application,
      @Schema(description = "Comma-separated; later ones take precedence.") String profile,
      @Schema(description = "The layer to write to. Default: the highest one.") String layer,
      @Schema(description = "The properties that get a new value.") List<String> set,
      @Schema(description = "The properties that the layer no longer sets.") List<String> remove,
      @Schema(description = "Instead: properties or lists to copy.") List<String> copy,
      @Schema(description = "The profiles that they are copied from.") String from)
      implements JsonRequest {}

  /** The response: the keys to write. */
  public record PropertyWrites(List<PropertyWrite> writes) {}

  /** The write of one key. Null fields are left out. */
  public record PropertyWrite(
      String key,
      String property,
      @Schema(enumeration = {"set", "remove", "copy"}) String action,
      boolean secret,
      @Schema(description = "The value to copy.") String value,
      @Schema(description = "The key that it comes from.") String source,
      @Schema(description = "The higher layer that sets the property.") String hiddenBy) {
    static PropertyWrite of(PropertyUpdate.Write one) {
      return new PropertyWrite(
          one.key(),
          one.property(),
          one.action(),
          one.secret(),
          one.value(),
          one.source(),
          one.hiddenBy());
    }
  }

  @Inject Exchange exchange;

  @POST
  @Consumes(ContentTypes.JSON)
  @Operation(
      operationId = "previewPropertyUpdate",
      summary = "List the keys that set, remove or copy properties in a layer",
      description = "Writes nothing. The response has the values to copy, also those of secrets.")
  public CompletionStage<PropertyWrites> preview(PropertyEdits edits) {
    if (edits.application == null
        || (edits.copy != null && (edits.set != null || edits.remove != null))) {
      throw JsonRequest.invalid("The body needs application, and either copy, or set and remove.");
    }
    String root = Objects.requireNonNullElse(edits.prefix, Layer.DEFAULT_ROOT);
    return read(root, edits.application, edits.profile)
        .thenCompose(target -> update(root, edits, target))
        .thenApply(writes -> new PropertyWrites(writes.stream().map(PropertyWrite::of).toList()));
  }

  private CompletionStage<List<PropertyUpdate.Write>> update(
      String root, PropertyEdits edits, PropertiesResponse target) {
    String layer = Objects.requireNonNullElse(edits.layer, target.getLayers(0));
    Layer own =
        Layer.of(layer, root)
            .filter(any -> target.getLayersList().contains(layer))
            .orElseThrow(() -> JsonRequest.invalid("These profiles do not read that layer."));
    CompletionStage<PropertiesResponse> reading = CompletableFuture.completedStage(target);
    if (edits.copy != null) {
      reading = read(root, edits.application, edits.from);
    } else if (!layer.equals(target.getLayers(0))) {
      // Editing one element of a list also copies the list's other elements into the edited layer.
      // Read those elements with only that layer's profile active, so that none of them comes from
      // a layer with higher precedence.
      reading = read(root, own.application(), own.profile().orElse(""));
    }
    return reading.thenCompose(
        source -> exchange.work(0, () -> writes(new PropertyUpdate(target, layer, source), edits)));
  }

  private static List<PropertyUpdate.Write> writes(PropertyUpdate update, PropertyEdits edits) {
    try {
      return edits.copy != null
          ? update.copying(names(edits.copy))
          : update.editing(names(edits.set), names(edits.remove));
    } catch (RefusedUpdate refusal) {
      throw switch (refusal.reason()) {
        case UNREADABLE_SOURCE ->
            new Problem(403, "permission-denied", refusal.title(), refusal.getMessage());
        case STILL_SET -> new Problem(409, "still-set", refusal.title(), refusal.getMessage());
        case CONTRADICTORY -> JsonRequest.invalid(refusal.getMessage());
      };
    }
  }

  private CompletionStage<PropertiesResponse> read(String root, String name, String profiles) {
    PropertiesRequest request =
        PropertiesRequest.newBuilder()
            .setPrefix(root)
            .setApplication(name)
            .addAllProfiles(CommaList.of(nullToEmpty(profiles)))
            .setReveal(true)
            .setMaskEncrypted(true)
            .build();
    return exchange
        .takeTurn()
        .thenCompose(turn -> exchange.call(SchemasGrpc.getPropertiesMethod(), request));
  }

  private static List<String> names(List<String> given) {
    if (given != null && given.stream().anyMatch(name -> nullToEmpty(name).isEmpty())) {
      throw JsonRequest.invalid("The name of a property must not be null or empty.");
    }
    return Objects.requireNonNullElse(given, List.of());
  }
}
