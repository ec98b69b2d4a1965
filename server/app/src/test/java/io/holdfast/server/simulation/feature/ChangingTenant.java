package io.holdfast.server.simulation.feature;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Tenant;
import io.holdfast.server.auth.TenantQuotas;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.simulation.Cluster;
import io.holdfast.server.simulation.Timeline;
import io.holdfast.server.tenant.TenantUseCases;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** Turns a tenant's default TTL on and off, and remembers when each setting was certain. */
final class ChangingTenant {
  static final String PREFIX = "changing/";

  private static final long TTL_SECONDS = 5;

  private final Timeline timeline;
  private final SplittableRandom random;
  private final Requests requests;
  private final List<Period> periods = new ArrayList<>();
  private boolean expires;
  private long sinceNanos;
  private boolean stopped;

  /** From the return of one change to the call of the next. */
  private record Period(long fromNanos, long toNanos, boolean expires) {}

  ChangingTenant(Cluster cluster, SplittableRandom random) {
    this.timeline = cluster.timeline();
    this.random = random;
    this.requests = new Requests(cluster, random.split());
  }

  /**
   * @param changed told when a change has returned
   */
  void start(Runnable changed) {
    timeline.after(random.nextLong(6 * Timeline.SECOND), () -> change(changed));
  }

  void stop() {
    stopped = true;
  }

  /** Stops after a change with an unknown outcome, which can take effect at any later time. */
  private void change(Runnable changed) {
    periods.add(new Period(sinceNanos, timeline.now(), expires));
    if (stopped) {
      return;
    }
    long ttlSeconds = expires ? 0 : TTL_SECONDS;
    Tenant tenant = new Tenant("c", Key.of(PREFIX), Rules.USER, TenantQuotas.NONE, ttlSeconds);
    requests.send(
        member -> member.extensions().get(TenantUseCases.class).set(Caller.CLUSTER, tenant),
        (response, failure) -> {
          if (failure == null) {
            expires = !expires;
            sinceNanos = timeline.now();
            changed.run();
            start(changed);
          }
        });
  }

  /** Whether an acknowledged put must have got a lease; empty if it overlapped with a change. */
  Optional<Boolean> expires(Write write) {
    return periods.stream()
        .filter(period -> period.fromNanos() <= write.calledNanos())
        .filter(period -> write.acknowledgedNanos() <= period.toNanos())
        .map(Period::expires)
        .findFirst();
  }
}
