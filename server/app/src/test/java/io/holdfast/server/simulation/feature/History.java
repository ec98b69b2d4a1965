package io.holdfast.server.simulation.feature;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.simulation.Cluster;
import io.holdfast.server.simulation.Machine;
import io.holdfast.server.simulation.SimulationFailure;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/** The committed history, read from the cluster at the end of a run. Nothing is compacted. */
final class History {
  private final Requests requests;
  private final Machine source;

  /** Call when all members have caught up; one that joins later is never asked. */
  History(Cluster cluster, SplittableRandom random) {
    source = cluster.anyMachine(random);
    requests = new Requests(cluster, random);
  }

  /** All keys as they were at a revision. */
  List<KeyValue> at(long revision) {
    return at(revision, KeyRange.all());
  }

  private List<KeyValue> at(long revision, KeyRange keys) {
    RangeQuery query = RangeQuery.builder(keys).revision(revision).build();
    return requests
        .await(source, member -> member.keyValues().as(Caller.CLUSTER).range(query, true))
        .body()
        .keyValues();
  }

  /** Each acknowledged put is there, with a lease exactly where a default TTL applies. */
  void check(List<Write> writes, ChangingTenant changing, Coverage coverage) {
    for (Write write : writes.stream().filter(Write::isAcknowledged).toList()) {
      KeyValue stored =
          at(write.revision(), KeyRange.single(Key.of(write.key()))).stream()
              .filter(found -> found.modRevision() == write.revision())
              .filter(found -> Arrays.equals(found.value(), write.value()))
              .findFirst()
              .orElseThrow(() -> new SimulationFailure("no write is lost", write.toString()));
      boolean leased = stored.leaseId() != 0;
      boolean expires =
          write.key().startsWith(ChangingTenant.PREFIX)
              ? changing.expires(write).orElse(leased)
              : write.key().startsWith(Rules.EXPIRING);
      if (expires != leased) {
        throw new SimulationFailure("a default TTL holds on every member", write + ": " + stored);
      }
      if (expires) {
        coverage.count(Coverage.Event.DEFAULT_TTL_GIVEN);
      }
    }
  }
}
