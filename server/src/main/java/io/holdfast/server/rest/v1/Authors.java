package io.holdfast.server.rest.v1;

import com.google.protobuf.ByteString;
import io.holdfast.api.holdfastpb.AuditAuthorsRequest;
import io.holdfast.api.holdfastpb.AuditAuthorsResponse;
import io.holdfast.api.holdfastpb.AuditGrpc;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.TreeMap;

/** Says who made revisions and when, where the member keeps an audit that knows. */
final class Authors {
  private Authors() {}

  /**
   * Adds {@code by} and {@code at} to entries.
   *
   * @param rangeEnd as etcd writes ranges; empty for the one key
   * @param entries each with a {@code modRevision}
   */
  static void sign(
      Exchange exchange, ByteString key, ByteString rangeEnd, JsonArray entries, Runnable next) {
    TreeMap<Long, JsonObject> byRevision = new TreeMap<>();
    for (int i = 0; i < entries.size(); i++) {
      JsonObject entry = entries.getJsonObject(i);
      byRevision.put(entry.getLong("modRevision"), entry);
    }
    if (byRevision.isEmpty()) {
      next.run();
      return;
    }
    AuditAuthorsRequest request =
        AuditAuthorsRequest.newBuilder()
            .setKey(key)
            .setRangeEnd(rangeEnd)
            .setFromRevision(byRevision.firstKey())
            .setToRevision(byRevision.lastKey())
            .build();
    exchange.then(
        exchange
            .call(AuditGrpc.getAuthorsMethod(), request)
            .exceptionally(withoutAudit -> AuditAuthorsResponse.getDefaultInstance()),
        authors -> {
          byRevision.forEach((revision, entry) -> signOne(entry, revision, authors));
          next.run();
        });
  }

  private static void signOne(JsonObject entry, long revision, AuditAuthorsResponse authors) {
    if (authors.containsUsers(revision)) {
      entry.put("by", authors.getUsersOrThrow(revision));
    }
    if (authors.containsTimesMillis(revision)) {
      entry.put("at", Instant.ofEpochMilli(authors.getTimesMillisOrThrow(revision)).toString());
    }
  }
}
