package io.holdfast.server.audit;

import io.holdfast.server.audit.AuditRecord.Deed;
import io.holdfast.server.audit.AuditRecord.Touched;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Origin;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.RequestObserver;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Records requests that are not in the Raft log. Rate-limited requests are recorded once a second
 * for each user, because they would otherwise displace all other records.
 */
final class AuditedRequests implements RequestObserver {
  private final AuditTrail trail;
  private final Map<String, Long> lastLimitedSecond = new ConcurrentHashMap<>();

  AuditedRequests(AuditTrail trail) {
    this.trail = trail;
  }

  @Override
  public void observe(
      Caller caller,
      Origin origin,
      List<KeyRange> keys,
      List<String> names,
      Optional<EtcdError> refusal) {
    String user = caller instanceof Caller.SignedIn known ? known.user() : "";
    Long second = origin.timeMillis() / 1_000;
    if (refusal.equals(Optional.of(EtcdError.QUOTA_OF_REQUESTS))
        && second.equals(lastLimitedSecond.put(user, second))) {
      return;
    }
    List<Touched> asked = keys.stream().map(key -> new Touched(key, Deed.NOTHING, 0)).toList();
    trail.note(
        new AuditRecord(
            origin, user, false, asked, names, 0, 0, refusal.map(EtcdError::text).orElse("")));
  }
}
