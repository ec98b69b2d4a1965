package io.holdfast.server.rest.v1;

import com.google.protobuf.ByteString;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.RangeRequest;
import io.holdfast.api.etcdserverpb.WatchResponse;
import io.holdfast.api.mvccpb.Event;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Exchange;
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
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;

/**
 * Lists the revisions that changed a key or a prefix, newest first.
 *
 * <p>A watch can only replay history forwards. So this replays the last few revisions, and starts
 * eight times as far back whenever that does not fill the page. Recent changes therefore cost
 * little however long the history is.
 */
@Path("/changes")
@RequestScoped
public class ChangesResource {
  private static final int WIDENING = 8;

  /** The response: one page of revisions. */
  public record Changes(
      List<NewestChanges.Revision> changes,
      @Schema(description = "Cursor for the next page. Absent on the last page.") Long before,
      @Schema(description = "On the last page: changes up to this revision have been compacted.")
          Long compactRevision) {}

  @Inject Exchange exchange;

  private final CompletableFuture<Void> read = new CompletableFuture<>();
  private KeyRange keys;
  private int limit;
  private long before;
  private long window;
  private long compactRevision;
  private NewestChanges changes;
  private WatchFeed feed;

  @GET
  @Produces(ContentTypes.JSON)
  @Operation(
      operationId = "listChanges",
      summary = "List the revisions that changed a key or prefix, newest first")
  @Parameter(ref = Masks.HEADER)
  public CompletionStage<Changes> list(
      @BeanParam KeyOrPrefix selection,
      @QueryParam("before")
          @Min(2)
          @Parameter(
              description =
                  "Return only revisions lower than this: the before field of the previous page.")
          long cursor,
      @QueryParam("limit")
          @DefaultValue("20")
          @Min(1)
          @Max(100)
          @Parameter(description = "Maximum number of revisions per page.")
          int limit) {
    this.keys = selection.range();
    this.limit = limit;
    window = limit + 1L;
    RangeRequest now =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFrom(keys.start()))
            .setRangeEnd(ByteString.copyFrom(keys.rangeEnd()))
            .setCountOnly(true)
            .build();
    return exchange
        .call(KVGrpc.getRangeMethod(), now)
        .thenCompose(
            found -> {
              before =
                  Math.min(
                      cursor == 0 ? Long.MAX_VALUE : cursor, found.getHeader().getRevision() + 1);
              exchange.countAsStream();
              replay();
              return read;
            })
        .thenCompose(done -> page());
  }

  private long from() {
    return Math.max(compactRevision + 1, before - window);
  }

  private void replay() {
    changes = new NewestChanges(limit);
    if (from() < before) {
      // Start the watch one revision early, so that it fails if that revision is compacted.
      // Otherwise the first listed revision could lack its previous values.
      feed =
          new WatchFeed(exchange, this::onMessage, read::completeExceptionally)
              .withoutTypes()
              .open(keys, Math.max(1, from() - 1), true);
    } else {
      read.complete(null);
    }
  }

  private void onMessage(WatchResponse message) {
    if (message.getCompactRevision() == 0 && (message.getCreated() || take(message))) {
      exchange.page().require(changes.bytes());
      feed.next();
      if (message.getCreated()) {
        feed.pollProgress();
      }
      return;
    }
    feed.close();
    if (message.getCompactRevision() > 0) {
      compactRevision = message.getCompactRevision();
      replay();
    } else if (changes.hasDropped() || from() == compactRevision + 1) {
      read.complete(null);
    } else {
      window *= WIDENING;
      replay();
    }
  }

  /**
   * Collects the events of a watch response, and returns whether to wait for another response. It
   * returns false once an event is past the requested revisions, or if the response has no events,
   * which means that the watcher has caught up.
   */
  private boolean take(WatchResponse message) {
    for (Event event : message.getEventsList()) {
      if (event.getKv().getModRevision() >= before) {
        return false;
      }
      if (event.getKv().getModRevision() >= from()
          && !KeyName.isCompanion(event.getKv().getKey())) {
        changes.add(event);
      }
    }
    return message.getEventsCount() > 0;
  }

  private CompletionStage<Changes> page() {
    exchange.page().keep(changes.bytes());
    return Authors.find(exchange, keys, changes.revisions())
        .thenCompose(authors -> withMasks(changes.by(authors)))
        .thenApply(
            all ->
                changes.hasDropped()
                    ? new Changes(all, changes.revisions().min().orElseThrow(), null)
                    : new Changes(all, null, compactRevision));
  }

  private CompletionStage<List<NewestChanges.Revision>> withMasks(
      List<NewestChanges.Revision> revisions) {
    Masks masks = new Masks(exchange);
    for (NewestChanges.Revision revision : revisions) {
      for (NewestChanges.KeyChange one : revision.keys()) {
        masks.add(one.name(), one.before(), null);
        masks.add(one.name(), one.after(), null);
      }
    }
    return masks.find().thenApply(done -> revisions.stream().map(one -> one.with(masks)).toList());
  }
}
