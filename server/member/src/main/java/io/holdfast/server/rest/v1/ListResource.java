package io.holdfast.server.rest.v1;

import static io.holdfast.server.rest.v1.RestApplication.SERIALIZABLE;

import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.google.protobuf.ByteString;
import io.holdfast.api.mvccpb.KeyValue;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.PercentText;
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
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;

/** The keys of a prefix in order, page by page. */
@Path("/keys")
@RequestScoped
public class ListResource {
  private static final int PAGE_KEYS_MAX = 1000;

  /** The response. */
  public record Page(
      String prefix,
      long revision,
      @JsonSerialize(contentUsing = EntrySerializer.class) List<Entry> keys,
      String after,
      @Schema(description = "The URL of the next page. Absent on the last page.") String next) {}

  @Inject Exchange exchange;

  private final List<Entry> entries = new ArrayList<>();
  private KeyValue last;
  private long bytes;

  @GET
  @Produces(ContentTypes.JSON)
  @Operation(operationId = "listKeys", summary = "List keys by prefix, sorted and paginated")
  @Parameter(ref = Masks.HEADER)
  public CompletionStage<Page> list(
      @BeanParam Paging paging,
      @QueryParam("limit")
          @DefaultValue("100")
          @Min(1)
          @Max(PAGE_KEYS_MAX)
          @Parameter(description = "Maximum number of keys per page.")
          int limit,
      @QueryParam("values")
          @DefaultValue("false")
          @Parameter(
              description = "Include values and content types. A page is then limited to 4 MiB.")
          boolean values,
      @QueryParam("serializable") @DefaultValue("false") @Parameter(description = SERIALIZABLE)
          boolean serializable) {
    PagedRange range = new PagedRange(exchange, paging, values);
    range.setSerializable(serializable);
    // This cursor is the last key of the previous page.
    paging.cursor().ifPresent(range::skip);
    return range
        .read(Math.min(PagedRange.STEP_KEYS, 2 * limit + 1), pair -> take(pair, limit, values))
        .thenCompose(
            more -> {
              exchange.page().keep(bytes);
              return Masks.addTo(entries, exchange).thenApply(done -> more);
            })
        .thenApply(
            more -> {
              exchange.setHeader("Holdfast-Revision", range.revision());
              if (!more) {
                return new Page(paging.prefix(), range.revision(), entries, null, null);
              }
              String after = Paging.cursorOf(last.getKey());
              String next =
                  "/keys?prefix="
                      + PercentText.encode(paging.prefix())
                      + ("&limit=" + limit + "&revision=" + range.revision())
                      + (values ? "&values=true" : "")
                      + (serializable ? "&serializable=true" : "")
                      + ("&after=" + after);
              return new Page(
                  paging.prefix(), range.revision(), entries, after, exchange.linkNext(next));
            });
  }

  private boolean take(KeyValue pair, int limit, boolean values) {
    if (KeyName.isCompanion(pair.getKey())) {
      if (values && last != null && KeyName.isCompanionOf(pair.getKey(), last.getKey())) {
        Optional<ByteString> type = Operations.companionOf(last, Optional.of(pair));
        entries.set(entries.size() - 1, Entry.of(last).withTypedValue(last.getValue(), type));
      }
      return true;
    }
    if (last != null && (entries.size() == limit || exchange.page().isFull(bytes))) {
      return false;
    }
    last = pair;
    entries.add(
        values ? Entry.of(pair).withTypedValue(pair.getValue(), Optional.empty()) : Entry.of(pair));
    bytes += pair.getKey().size() + pair.getValue().size();
    return true;
  }
}
