package io.holdfast.server.configuration.api.property;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.holdfast.api.mvccpb.KeyValue;
import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.api.Fields;
import io.holdfast.server.reserved.RecordKeys;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.v1.Entry;
import io.holdfast.server.rest.v1.KeyName;
import io.holdfast.server.rest.v1.Masks;
import io.holdfast.server.rest.v1.Operations;
import io.holdfast.server.rest.v1.PagedRange;
import io.holdfast.server.rest.v1.Paging;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;

/**
 * Finds the keys with a text in their name or value. Each request scans a limited number of keys.
 */
@Path("/search")
@RequestScoped
public class SearchResource {
  private static final int SCANNED_MAX = 20_000;

  /** The response: one page of matching keys. */
  @Schema(requiredProperties = {"prefix", "revision", "lookedAt", "keys"})
  public record Found(
      String prefix,
      long revision,
      @Schema(description = "The number of keys scanned, at most 20,000.") int lookedAt,
      List<Entry> keys,
      @Schema(description = "The cursor for the next page. An empty page can have one too.")
          String after,
      @Schema(description = "With properties=true: up to 20 matching entries of each document.")
          List<FoundProperty> properties,
      @Schema(description = "With properties=true: the keys that are in a layer under config/.")
          List<KeyInLayer> inLayers) {}

  /** The application and profile that a key belongs to. */
  @Schema(requiredProperties = {"key", "prefix", "application"})
  public record KeyInLayer(
      String key,
      String prefix,
      String application,
      String profile,
      @Schema(description = "The property that it sets. Absent for a document.") String property) {}

  /** An entry of a document. */
  @Schema(requiredProperties = {"key", "name", "line"})
  public record FoundProperty(
      String key, @Schema(description = "The name within the document.") String name, int line) {}

  /**
   * A key that matches the search, or whose value may be a document with a matching property.
   *
   * @param matches whether the key is a result even if no property in it matches
   */
  private record Candidate(KeyValue pair, boolean matches, Optional<String> contentType) {}

  @Inject Exchange exchange;

  private final List<Candidate> candidates = new ArrayList<>();
  private Optional<PropertySearch> byProperty = Optional.empty();
  private int scanned;
  private long bytes;

  @GET
  @Produces(ContentTypes.JSON)
  @Operation(operationId = "search", summary = "Search key names and values, ignoring case")
  @Parameter(ref = Masks.HEADER)
  public CompletionStage<Found> search(
      @QueryParam("text")
          @Parameter(
              description = "The text to search for.",
              required = true,
              schema = @Schema(type = SchemaType.STRING, minLength = 1))
          String text,
      @BeanParam Paging paging,
      @QueryParam("limit")
          @DefaultValue("100")
          @Min(1)
          @Max(1000)
          @Parameter(description = "Maximum number of keys per page.")
          int limit,
      @QueryParam("values")
          @DefaultValue("true")
          @Parameter(description = "Search values as well as key names.")
          boolean values,
      @QueryParam("properties")
          @DefaultValue("false")
          @Parameter(
              description =
                  "Also match the text as a part of a property name, in key names and, with values,"
                      + " in the entries of documents. Dots, slashes, hyphens and underscores are"
                      + " equivalent.")
          boolean properties) {
    String wanted = Fields.nonEmpty("text", text).toLowerCase(Locale.ROOT);
    if (properties) {
      byProperty = Optional.of(new PropertySearch(text));
    }
    PagedRange range = new PagedRange(exchange, paging, values);
    return range
        .read(
            PagedRange.STEP_KEYS,
            pair -> takeType(pair) || (candidates.size() < limit && take(pair, wanted, values)))
        .thenCompose(
            more -> {
              exchange.page().keep(bytes);
              return entries(values)
                  .thenApply(
                      entries -> {
                        List<Candidate> found = results(entries);
                        return new Found(
                            paging.prefix(),
                            range.revision(),
                            scanned,
                            new ArrayList<>(
                                Lists.transform(found, one -> entryOf(one.pair(), values))),
                            more ? range.cursor() : null,
                            properties ? entries : null,
                            properties
                                ? found.stream().flatMap(one -> placeOf(one).stream()).toList()
                                : null);
                      });
            })
        .thenCompose(page -> Masks.addTo(page.keys(), exchange).thenApply(done -> page));
  }

  /**
   * Handles a key that stores the content type of the most recent search candidate: saves the type
   * in that candidate, and returns true. Returns false for any other key. This is done even if the
   * page is full, because the type decides whether the candidate's value is parsed as a document.
   */
  private boolean takeType(KeyValue pair) {
    if (byProperty.isEmpty() || candidates.isEmpty()) {
      return false;
    }
    Candidate last = candidates.get(candidates.size() - 1);
    if (!KeyName.isCompanionOf(pair.getKey(), last.pair().getKey())) {
      return false;
    }
    Optional<String> type =
        Operations.companionOf(last.pair(), Optional.of(pair)).map(ByteString::toStringUtf8);
    candidates.set(candidates.size() - 1, new Candidate(last.pair(), last.matches(), type));
    return true;
  }

  private boolean take(KeyValue pair, String text, boolean values) {
    if (scanned == SCANNED_MAX || exchange.page().isFull(bytes)) {
      return false;
    }
    if (!KeyName.isCompanion(pair.getKey())) {
      scanned++;
      boolean matches =
          contains(pair.getKey(), text)
              || contains(pair.getValue(), text)
              || byProperty.filter(search -> search.isIn(pair.getKey())).isPresent();
      if (matches || (values && byProperty.filter(search -> search.mayBeIn(pair)).isPresent())) {
        candidates.add(new Candidate(pair, matches, Optional.empty()));
        bytes += pair.getSerializedSize();
      }
    }
    return true;
  }

  private CompletionStage<List<FoundProperty>> entries(boolean values) {
    if (byProperty.isEmpty() || !values || candidates.isEmpty()) {
      return CompletableFuture.completedStage(List.of());
    }
    PropertySearch search = byProperty.get();
    long largest =
        candidates.stream().mapToLong(one -> one.pair().getValue().size()).max().orElse(0);
    return exchange.work(
        largest,
        () ->
            candidates.stream()
                .filter(one -> search.mayBeIn(one.pair()))
                .flatMap(
                    one ->
                        WorkMeter.part(() -> search.entries(one.pair(), one.contentType()))
                            .stream())
                .toList());
  }

  private List<Candidate> results(List<FoundProperty> entries) {
    Set<String> documents = entries.stream().map(FoundProperty::key).collect(Collectors.toSet());
    return candidates.stream()
        .filter(one -> one.matches() || documents.contains(one.pair().getKey().toStringUtf8()))
        .toList();
  }

  private static Entry entryOf(KeyValue pair, boolean values) {
    return values
        ? Entry.of(pair).withTypedValue(pair.getValue(), Optional.empty())
        : Entry.of(pair);
  }

  private static Optional<KeyInLayer> placeOf(Candidate found) {
    String key = found.pair().getKey().toStringUtf8();
    return Layer.of(key)
        .filter(layer -> !key.startsWith(RecordKeys.FOLDER))
        .map(
            layer -> {
              String path = key.substring(layer.prefix().length());
              Optional<String> property =
                  PropertyName.of(path)
                      .filter(name -> StoredDocument.of(path, found.contentType()).isEmpty());
              return new KeyInLayer(
                  key,
                  layer.root(),
                  layer.application(),
                  layer.profile().orElse(null),
                  property.orElse(null));
            });
  }

  private static boolean contains(ByteString bytes, String text) {
    return bytes.isValidUtf8() && bytes.toStringUtf8().toLowerCase(Locale.ROOT).contains(text);
  }
}
