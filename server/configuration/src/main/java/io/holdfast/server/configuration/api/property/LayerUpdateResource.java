package io.holdfast.server.configuration.api.property;

import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.KeyUpdate;
import io.holdfast.formats.layers.Layers;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.configuration.api.JsonRequest;
import io.holdfast.server.configuration.api.PrefixReader;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.Problem;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/**
 * Tells a client that is about to copy, restore or create keys which further writes it needs, so
 * that applications then read the intended properties. For example, an existing key that sets the
 * same property under another spelling must be deleted. Neither the request nor the response
 * contains a value.
 */
@Path("/layer-update")
@RequestScoped
public class LayerUpdateResource {

  /** The request: the keys that the client intends to write. */
  @Schema(
      requiredProperties = {"target"},
      additionalProperties = Schema.False.class)
  public record LayerWrite(
      @Schema(description = "What the written keys start with.") String target,
      @Schema(description = "The rest of each key's name.") List<String> keys,
      @Schema(
              description =
                  "Replaces target in the names of the keys that are copied. A key that is missing"
                      + " there is deleted. Without a source, the keys are new.")
          String source,
      @Schema(description = "The revision at which the source is read; 0 for the current one.")
          long revision,
      @Schema(description = "Whether the source's keys are deleted.") boolean move,
      @Schema(description = "What the layers start with, if it is not config/.") String prefix)
      implements JsonRequest {}

  /** The response: the keys that the client must also rewrite, delete or leave out. */
  public record LayerCorrections(
      @Schema(description = "Keys to write with their current value, so that they win.")
          List<String> rewrite,
      @Schema(description = "Keys to delete: other spellings of a property, and rests of lists.")
          List<String> remove,
      @Schema(description = "Keys of the request to leave out, because another one hides them.")
          List<String> omit,
      @Schema(description = "Whether all changes must be written in one revision.")
          boolean atomic) {}

  @Inject Exchange exchange;

  @POST
  @Consumes(ContentTypes.JSON)
  @Operation(
      operationId = "previewLayerUpdate",
      summary = "List what a copy or restore of keys needs to keep the effective properties",
      description = "Writes nothing. A 409 names the keys whose order one revision would reverse.")
  public CompletionStage<LayerCorrections> preview(LayerWrite write) {
    List<String> given = Objects.requireNonNullElse(write.keys, List.of());
    if (write.target == null || write.revision < 0 || given.stream().anyMatch(Objects::isNull)) {
      throw JsonRequest.invalid(
          "The body needs target, keys as strings, and no negative revision.");
    }
    Layers layers =
        write.prefix == null ? Layers.DEFAULT : Layers.under(write.prefix).or(Layers.DEFAULT);
    List<String> names =
        given.stream().filter(name -> layers.prefixOf(write.target + name).isPresent()).toList();
    List<String> folders =
        names.stream()
            .flatMap(name -> layers.prefixOf(write.target + name).stream())
            .distinct()
            .toList();
    PrefixReader targets = new PrefixReader(exchange, "copy", folders, 0);
    PrefixReader sources =
        new PrefixReader(exchange, "copy", sourcesOf(write, folders), write.revision);
    return exchange
        .asUser()
        .thenCompose(status -> targets.read())
        .thenCompose(
            stored ->
                sources
                    .read()
                    .thenCompose(
                        source ->
                            exchange.work(
                                targets.bytes() + sources.bytes(),
                                () -> corrections(write, names, layers, stored, source))));
  }

  private static List<String> sourcesOf(LayerWrite write, List<String> folders) {
    int length = write.target.length();
    return write.source == null
        ? List.of()
        : folders.stream()
            .map(folder -> write.source + folder.substring(Math.min(length, folder.length())))
            .distinct()
            .toList();
  }

  private static LayerCorrections corrections(
      LayerWrite write,
      List<String> names,
      Layers layers,
      Map<Octets, StoredValue> stored,
      Map<Octets, StoredValue> source) {
    Map<Octets, StoredValue> written = new HashMap<>();
    Set<Octets> deleted = new HashSet<>();
    for (String name : names) {
      Octets key = Octets.utf8(write.target + name);
      StoredValue value =
          write.source == null
              ? new StoredValue(Octets.utf8(""), Optional.empty(), Long.MAX_VALUE)
              : source.get(Octets.utf8(write.source + name));
      if (value == null) {
        deleted.add(key);
      } else {
        written.put(key, value);
      }
      if (write.move) {
        deleted.add(Octets.utf8(write.source + name));
      }
    }
    Map<Octets, StoredValue> promised = new HashMap<>(stored);
    promised.keySet().removeAll(deleted);
    if (write.source == null || staysInLayer(write, layers)) {
      promised.putAll(written);
    } else {
      promised = KeyUpdate.merged(promised, written, layers);
    }
    KeyUpdate update = KeyUpdate.replacing(stored, promised, layers);
    if (!update.conflicts().isEmpty()) {
      throw new Problem(
          409,
          "order-conflict",
          "One revision cannot keep the effective properties",
          update.describeConflicts()
              + ". Remove the property from one of these keys, or write them one after the other.");
    }
    SortedMap<Octets, Optional<StoredValue>> changes = update.changes();
    return new LayerCorrections(
        texts(update.rewritten().stream()),
        texts(
            changes.keySet().stream()
                .filter(key -> changes.get(key).isEmpty() && !deleted.contains(key))),
        texts(
            written.keySet().stream()
                .filter(key -> !changes.containsKey(key) && !stored.containsKey(key))),
        !update.overlaps().isEmpty());
  }

  /**
   * Whether the source and the target of a copy or move are in the same layer. This decides which
   * key wins if a copied key and an existing one set the same property. Within one layer, the key
   * with the later revision keeps winning. A key copied from another layer always wins.
   */
  private static boolean staysInLayer(LayerWrite write, Layers layers) {
    Optional<String> layer = layers.prefixOf(write.target);
    return write.source.equals(write.target)
        || (layer.isPresent() && layer.equals(layers.prefixOf(write.source)));
  }

  private static List<String> texts(Stream<Octets> keys) {
    return keys.sorted().map(Octets::toString).toList();
  }
}
