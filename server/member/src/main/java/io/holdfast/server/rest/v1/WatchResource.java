package io.holdfast.server.rest.v1;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.RangeRequest;
import io.holdfast.api.etcdserverpb.RangeResponse;
import io.holdfast.api.etcdserverpb.WatchResponse;
import io.holdfast.api.mvccpb.Event;
import io.holdfast.api.mvccpb.KeyValue;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.JsonBodies;
import io.holdfast.server.rest.http.Payload;
import io.holdfast.server.rest.http.Problem;
import io.holdfast.server.rest.stream.JsonPieces;
import io.holdfast.server.rest.stream.PacedWriter;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;

/**
 * Changes of a key or a prefix as server-sent events. The next batch of events is requested only
 * when the client has read the last one.
 *
 * <p>The ID of an event is its revision, and only the last event of a revision carries it: a client
 * that reconnects with {@code Last-Event-ID} gets everything after the last complete revision. So
 * an event may come twice, and none is missed. While nothing changes, {@code progress} events
 * advance the ID, so that a reconnecting client does not ask for a compacted revision.
 */
@Path("/watch")
@RequestScoped
public class WatchResource {
  private static final long HEARTBEAT_MILLIS = 15_000;
  private static final int RETRY_MILLIS = 1_000;
  private static final Pattern REVISION = Pattern.compile("\\d{1,18}");

  /** The data of a put or delete event. */
  public record EventData(@JsonUnwrapped Entry entry, Entry previous) {}

  /** One message may have several versions of a key, each with its companion. */
  private record Version(ByteString key, long modRevision) {}

  private record Change(Event event, Optional<KeyValue> companion) {}

  @Inject Exchange exchange;

  /** Completes when the watcher exists. An earlier error is a response with its own status. */
  private final CompletableFuture<Payload> stream = new CompletableFuture<>();

  /** Completes when the response's headers are written. */
  private final CompletableFuture<Void> begun = new CompletableFuture<>();

  private WatchFeed feed;
  private boolean fromNow;

  /** The last event of a fragment: only the next one shows whether it ends its revision. */
  private Optional<Change> heldBack = Optional.empty();

  @GET
  @Produces(ContentTypes.EVENT_STREAM)
  @Operation(operationId = "watch", summary = "Watch a key or prefix, as server-sent events (SSE)")
  @Parameter(
      name = "Last-Event-ID",
      in = ParameterIn.HEADER,
      schema = @Schema(type = SchemaType.STRING),
      description = "The ID of the last event received. The stream resumes after it.")
  @APIResponse(
      responseCode = "200",
      content = @Content(schema = @Schema(type = SchemaType.STRING)),
      description =
          "A stream of put, delete, progress and error events. The data is JSON, and the event ID"
              + " is the revision.")
  public CompletionStage<Payload> watch(
      @BeanParam KeyOrPrefix selection,
      @QueryParam("revision")
          @Min(1)
          @Parameter(
              description =
                  "Start with the changes at this revision. If omitted, only new changes are sent.")
          long revision,
      @QueryParam("previous")
          @DefaultValue("false")
          @Parameter(description = "Include the previous value in each event.")
          boolean previous,
      @QueryParam("lastEventId")
          @Parameter(description = "Same as Last-Event-ID, for clients that cannot set headers.")
          String lastEventId) {
    KeyRange keys = selection.range();
    // A browser reconnects to the same URL, so its header is newer than the parameters.
    String header = exchange.header("Last-Event-ID");
    String last = header == null || header.isBlank() ? lastEventId : header;
    long start = last == null ? revision : revisionAfter(last.strip());
    fromNow = start == 0;
    return checkNotCompacted(keys, start)
        .thenCompose(
            checked -> {
              exchange.countAsStream();
              exchange.endWithInput();
              feed =
                  new WatchFeed(exchange, this::onMessage, this::onFailure)
                      .open(keys, start, previous);
              return stream;
            });
  }

  private static long revisionAfter(String eventId) {
    if (!REVISION.matcher(eventId).matches()) {
      throw Problem.badRequest(
          "invalid-event-id",
          "Last-Event-ID must be the ID of an event, which is a revision number.");
    }
    return Long.parseLong(eventId) + 1;
  }

  /** Checked before the stream begins, so that a client that is too late gets a status. */
  private CompletionStage<RangeResponse> checkNotCompacted(KeyRange keys, long start) {
    if (fromNow) {
      return CompletableFuture.completedStage(null);
    }
    RangeRequest probe =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFrom(keys.start()))
            .setRevision(start)
            .setKeysOnly(true)
            .setSerializable(true)
            .build();
    return exchange
        .call(KVGrpc.getRangeMethod(), probe)
        .exceptionallyCompose(
            failure ->
                Problem.isCausedBy(failure, EtcdError.FUTURE_REVISION)
                    ? CompletableFuture.completedStage(null)
                    : CompletableFuture.failedStage(failure));
  }

  private void onMessage(WatchResponse message) {
    long revision = message.getHeader().getRevision();
    if (message.getCompactRevision() > 0) {
      throw Problem.of(EtcdError.COMPACTED, false)
          .with("compactRevision", message.getCompactRevision());
    } else if (message.getCreated()) {
      stream.complete(
          new Payload(
              ContentTypes.EVENT_STREAM, OptionalLong.empty(), 0, ready -> begin(revision)));
    } else if (message.getEventsCount() > 0) {
      write(events(message), false);
    } else {
      write(JsonPieces.ofText(progress(revision)), false);
    }
  }

  private void begin(long revision) {
    exchange.setHeader("X-Accel-Buffering", "no");
    exchange.writer().whenRoom(feed::next);
    write(
        JsonPieces.ofText("retry: " + RETRY_MILLIS + "\n\n" + (fromNow ? progress(revision) : "")),
        false);
    feed.every(
        HEARTBEAT_MILLIS,
        () -> {
          // The comment keeps proxies from closing a silent connection.
          if (exchange.writer().hasRoom()) {
            exchange.response().write(":\n\n");
            feed.askProgress();
          }
        });
    begun.complete(null);
  }

  private void onFailure(Throwable failure) {
    if (!stream.completeExceptionally(failure)) {
      // A stop is no error to an EventSource: it reconnects, and another member continues.
      String last =
          Problem.isCausedBy(failure, EtcdError.SERVER_STOPPED)
              ? ""
              : "event: error\ndata: " + exchange.problem(failure).toJson() + "\n\n";
      begun.thenRun(() -> write(JsonPieces.ofText(last), true));
    }
  }

  private void write(Iterator<String> pieces, boolean last) {
    exchange.write(PacedWriter.chunks(pieces), last);
  }

  private static String progress(long revision) {
    return "id: " + revision + "\nevent: progress\ndata: {\"revision\":" + revision + "}\n\n";
  }

  private Iterator<String> events(WatchResponse message) {
    Map<Version, KeyValue> companions = new HashMap<>();
    for (Event event : message.getEventsList()) {
      if (KeyName.isCompanion(event.getKv().getKey())) {
        companions.put(
            new Version(event.getKv().getKey(), event.getKv().getModRevision()), event.getKv());
      }
    }
    List<Change> changes = new ArrayList<>();
    heldBack.ifPresent(changes::add);
    for (Event event : message.getEventsList()) {
      KeyValue pair = event.getKv();
      if (!KeyName.isCompanion(pair.getKey())) {
        Version companion =
            new Version(pair.getKey().concat(KeyName.companionSuffix()), pair.getModRevision());
        changes.add(new Change(event, Optional.ofNullable(companions.get(companion))));
      }
    }
    int count = message.getFragment() ? Math.max(0, changes.size() - 1) : changes.size();
    heldBack = count < changes.size() ? Optional.of(changes.get(count)) : Optional.empty();
    exchange.page().keep(heldBack.map(change -> change.event.getSerializedSize()).orElse(0));
    exchange.page().collected();
    return Iterators.concat(IntStream.range(0, count).mapToObj(at -> text(changes, at)).iterator());
  }

  private static Iterator<String> text(List<Change> changes, int at) {
    Event event = changes.get(at).event;
    KeyValue pair = event.getKv();
    long revision = pair.getModRevision();
    boolean endsRevision =
        at + 1 == changes.size() || changes.get(at + 1).event.getKv().getModRevision() > revision;
    boolean put = event.getType() == Event.EventType.PUT;
    KeyValue before = event.getPrevKv();
    EventData data =
        new EventData(
            put
                ? Entry.of(pair)
                    .withTypedValue(
                        pair.getValue(), Operations.companionOf(pair, changes.get(at).companion))
                : Entry.of(pair.getKey(), revision),
            event.hasPrevKv()
                ? Entry.of(before).withTypedValue(before.getValue(), Optional.empty())
                : null);
    String head =
        (endsRevision ? "id: " + revision + "\n" : "") + "event: " + (put ? "put" : "delete");
    return JsonPieces.between(head + "\ndata: ", JsonBodies.text(data).pieces(), "\n\n");
  }
}
