package io.holdfast.server.rest.v1;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.RangeRequest;
import io.holdfast.api.etcdserverpb.WatchResponse;
import io.holdfast.api.mvccpb.Event;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.Permission;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.Problem;
import io.holdfast.server.rest.identity.Identities;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;

/**
 * Lists the keys that a revision renamed. The history of a key shows only one half of a rename, and
 * undoing that half alone would delete the value.
 *
 * <p>It replays the revision with the caller's own watches, one for each range that they may read.
 */
@Path("/renames")
@RequestScoped
public class RenamesResource {
  private static final int WATCHES_AT_ONCE = 8;

  @Inject Exchange exchange;

  private final RenameFinder finder = new RenameFinder();

  @GET
  @Produces(ContentTypes.JSON)
  @Operation(
      operationId = "listRenames",
      summary = "List the keys that a revision renamed",
      description =
          "A rename deletes a key, and creates another with the same value. Keys that the caller"
              + " may not read are left out. A compacted revision has no renames, and neither has"
              + " one that changed more than 20,000 keys.")
  public CompletionStage<RenameFinder.Renames> list(
      @QueryParam("revision") @Min(1) @Parameter(required = true) long revision) {
    return exchange
        .asUser()
        .thenCompose(status -> replayAll(readableRanges(), revision))
        .thenApply(done -> finder.result());
  }

  private List<KeyRange> readableRanges() {
    return exchange
        .useCases()
        .maintenance()
        .overview()
        .rightsOf(Identities.callerOf(exchange.identity()))
        .permissions()
        .stream()
        .filter(permission -> permission.kind().allows(AccessKind.READ))
        .map(Permission::range)
        .filter(range -> !range.isEmpty())
        .distinct()
        .toList();
  }

  private CompletionStage<Void> replayAll(List<KeyRange> ranges, long revision) {
    if (ranges.isEmpty()) {
      return CompletableFuture.completedStage(null);
    }
    CompletionStage<Void> all = awaitRevision(ranges.get(0), revision);
    for (List<KeyRange> some : Lists.partition(ranges, WATCHES_AT_ONCE)) {
      all =
          all.thenCompose(
              done ->
                  CompletableFuture.allOf(
                      some.stream()
                          .map(range -> new Replay(range, revision).done)
                          .toArray(CompletableFuture<?>[]::new)));
    }
    return all;
  }

  /** After a linearizable read, this member has every revision that the caller can have seen. */
  private CompletionStage<Void> awaitRevision(KeyRange readable, long revision) {
    ByteString key = ByteString.copyFrom(readable.start());
    RangeRequest now =
        RangeRequest.newBuilder()
            .setKey(key.isEmpty() ? ByteString.copyFrom(new byte[1]) : key)
            .setCountOnly(true)
            .build();
    return exchange
        .call(KVGrpc.getRangeMethod(), now)
        .thenAccept(
            found -> {
              if (revision > found.getHeader().getRevision()) {
                throw Problem.invalidParameter("revision", "must not be a future revision");
              }
              exchange.countAsStream();
            });
  }

  /** Passes the events of one revision in one range to the finder. */
  private final class Replay {
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private final long revision;
    private final WatchFeed feed;

    Replay(KeyRange range, long revision) {
      this.revision = revision;
      feed = new WatchFeed(exchange, this::onMessage, done::completeExceptionally).withoutTypes();
      feed.open(range, revision, true);
    }

    private void onMessage(WatchResponse message) {
      if (message.getCompactRevision() == 0 && (message.getCreated() || take(message))) {
        exchange.page().require(finder.bytes());
        feed.next();
        if (message.getCreated()) {
          feed.pollProgress();
        }
      } else {
        feed.close();
        done.complete(null);
      }
    }

    /** Returns whether more events may follow. Without any, the watcher has caught up. */
    private boolean take(WatchResponse message) {
      for (Event event : message.getEventsList()) {
        if (event.getKv().getModRevision() > revision || !finder.add(event)) {
          return false;
        }
      }
      return message.getEventsCount() > 0;
    }
  }
}
