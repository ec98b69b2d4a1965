package io.holdfast.server.rest.v1;

import com.google.protobuf.ByteString;
import io.holdfast.api.holdfastpb.AuditAuthorsRequest;
import io.holdfast.api.holdfastpb.AuditAuthorsResponse;
import io.holdfast.api.holdfastpb.AuditGrpc;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.rest.http.Exchange;
import java.time.Instant;
import java.util.LongSummaryStatistics;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** Who made revisions and when, as far as this member's audit log knows. */
public final class Authors {
  /** The author fields in the JSON of a version or change. */
  public record Author(
      @Schema(description = "The user who made the change. Requires the audit log.") String by,
      @Schema(
              description = "The time of the request. Requires the audit log.",
              format = "date-time")
          String at) {}

  private final AuditAuthorsResponse known;

  private Authors(AuditAuthorsResponse known) {
    this.known = known;
  }

  static CompletionStage<Authors> find(Exchange exchange, KeyRange keys, LongStream revisions) {
    LongSummaryStatistics span = revisions.summaryStatistics();
    Authors unknown = new Authors(AuditAuthorsResponse.getDefaultInstance());
    if (span.getCount() == 0) {
      return CompletableFuture.completedStage(unknown);
    }
    AuditAuthorsRequest request =
        AuditAuthorsRequest.newBuilder()
            .setKey(ByteString.copyFrom(keys.start()))
            .setRangeEnd(ByteString.copyFrom(keys.rangeEnd()))
            .setFromRevision(span.getMin())
            .setToRevision(span.getMax())
            .build();
    return exchange
        .call(AuditGrpc.getAuthorsMethod(), request)
        .thenApply(Authors::new)
        .exceptionally(withoutAudit -> unknown);
  }

  Author of(long revision) {
    Long millis = known.getTimesMillisMap().get(revision);
    return new Author(
        known.getUsersMap().get(revision),
        millis == null ? null : Instant.ofEpochMilli(millis).toString());
  }
}
