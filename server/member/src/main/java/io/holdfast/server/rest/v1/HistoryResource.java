package io.holdfast.server.rest.v1;

import static io.holdfast.server.rest.v1.RestApplication.KEY;

import com.google.protobuf.ByteString;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.RangeRequest;
import io.holdfast.api.etcdserverpb.WatchResponse;
import io.holdfast.api.mvccpb.Event;
import io.holdfast.api.mvccpb.KeyValue;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.PercentText;
import io.holdfast.server.rest.http.Problem;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;

/**
 * Every version and deletion of a key that the store still has, oldest first.
 *
 * <p>A watcher of the key starts where the store's history begins, and is read until it is up to
 * date. After a compaction, the version at the compacted revision comes first.
 */
@Path("/history/{key}")
@RequestScoped
public class HistoryResource {
  /** The response. */
  public record History(
      String key,
      long revision,
      @Schema(
              description =
                  "History before this revision has been compacted. 0 if the history is complete.")
          long compactRevision,
      List<Entry> versions,
      @Schema(description = "The URL of the next page. Absent on the last page.") String next) {}

  @Inject Exchange exchange;

  /** Completes with the store's revision when the page is complete. */
  private final CompletableFuture<Long> read = new CompletableFuture<>();

  private final List<Entry> versions = new ArrayList<>();
  private KeyName key;
  private int limit;
  private boolean values;
  private long from;
  private long compactRevision;
  private long bytes;
  private long lastRevision;
  private boolean more;
  private WatchFeed feed;

  @GET
  @Produces(ContentTypes.JSON)
  @Operation(
      operationId = "history",
      summary = "List the versions and deletions of a key since the last compaction, oldest first")
  @Parameter(ref = Masks.HEADER)
  public CompletionStage<History> history(
      @PathParam("key") @Parameter(description = KEY) String name,
      @QueryParam("from") @Min(1) @Parameter(description = "Start at this revision.") long from,
      @QueryParam("limit")
          @DefaultValue("100")
          @Min(1)
          @Max(1000)
          @Parameter(description = "Maximum number of versions per page.")
          int limit,
      @QueryParam("values")
          @DefaultValue("true")
          @Parameter(description = "Include values and content types.")
          boolean values) {
    this.key = KeyName.of(name);
    this.from = Math.max(1, from);
    this.limit = limit;
    this.values = values;
    exchange.countAsStream();
    open();
    return read.whenComplete((revision, failure) -> feed.close()).thenCompose(this::page);
  }

  private void open() {
    feed = new WatchFeed(exchange, this::onMessage, this::onFailure).open(key.range(), from, false);
  }

  private void onMessage(WatchResponse message) {
    long revision = message.getHeader().getRevision();
    if (message.getCompactRevision() > 0) {
      beginAt(message.getCompactRevision());
    } else if (message.getCreated()) {
      feed.next();
      feed.pollProgress();
      if (revision < from) {
        finishIfAhead();
      }
    } else if (message.getEventsCount() > 0 && take(message)) {
      feed.next();
    } else {
      read.complete(revision);
    }
  }

  private void onFailure(Throwable failure) {
    if (Problem.isCausedBy(failure, EtcdError.COMPACTED)) {
      // What was just read is gone already. The next watcher learns where history begins now.
      forget();
      open();
    } else {
      read.completeExceptionally(failure);
    }
  }

  /**
   * A watcher of a future revision never reports progress. A linearizable read tells whether the
   * revision is in the future, or this member only lags.
   */
  private void finishIfAhead() {
    RangeRequest request = RangeRequest.newBuilder().setKey(key.bytes()).setCountOnly(true).build();
    continueWith(
        exchange.call(KVGrpc.getRangeMethod(), request),
        found -> {
          if (found.getHeader().getRevision() < from) {
            read.complete(found.getHeader().getRevision());
          }
        });
  }

  /** History before this revision is gone, but the version at it is not. */
  private void beginAt(long revision) {
    forget();
    compactRevision = revision;
    continueWith(
        Operations.execute(exchange, Operations.reading(key, revision, false)),
        found -> {
          Operations.pair(found, 0).ifPresent(pair -> add(pair, Operations.pair(found, 1)));
          from = revision + 1;
          open();
        });
  }

  private <T> void continueWith(CompletionStage<T> call, Consumer<T> next) {
    call.thenAccept(
            result -> {
              if (!read.isDone()) {
                next.accept(result);
              }
            })
        .exceptionally(
            failure -> {
              read.completeExceptionally(failure);
              return null;
            });
  }

  private void forget() {
    feed.close();
    versions.clear();
    bytes = 0;
  }

  /** Returns false when the page is full. */
  private boolean take(WatchResponse message) {
    for (Event event : message.getEventsList()) {
      KeyValue pair = event.getKv();
      if (!pair.getKey().equals(key.bytes())) {
        continue;
      }
      if ((versions.size() >= limit || exchange.page().isFull(bytes))
          && pair.getModRevision() > lastRevision) {
        more = true;
        return false;
      }
      if (event.getType() == Event.EventType.PUT) {
        add(pair, companionIn(message, pair.getModRevision()));
      } else {
        versions.add(Entry.of(pair).asDeleted());
        lastRevision = pair.getModRevision();
      }
    }
    return true;
  }

  private Optional<KeyValue> companionIn(WatchResponse message, long revision) {
    ByteString companion = key.companion();
    return message.getEventsList().stream()
        .map(Event::getKv)
        .filter(pair -> pair.getModRevision() == revision && pair.getKey().equals(companion))
        .findFirst();
  }

  private void add(KeyValue pair, Optional<KeyValue> companion) {
    Entry version = Entry.of(pair);
    versions.add(
        values
            ? version.withTypedValue(pair.getValue(), Operations.companionOf(pair, companion))
            : version);
    bytes += values ? pair.getValue().size() : 0;
    lastRevision = pair.getModRevision();
  }

  private CompletionStage<History> page(long revision) {
    exchange.page().keep(bytes);
    String query =
        "?from=" + (lastRevision + 1) + "&limit=" + limit + (values ? "" : "&values=false");
    String next =
        more ? exchange.linkNext("/history/" + PercentText.encode(key.text()) + query) : null;
    return Masks.addTo(versions, exchange)
        .thenCompose(
            done ->
                Authors.find(
                    exchange, key.range(), versions.stream().mapToLong(Entry::modRevision)))
        .thenApply(
            authors -> {
              versions.replaceAll(
                  version -> version.asVersionBy(authors.of(version.modRevision())));
              return new History(key.text(), revision, compactRevision, versions, next);
            });
  }
}
