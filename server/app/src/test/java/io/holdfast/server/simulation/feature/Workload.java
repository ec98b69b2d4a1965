package io.holdfast.server.simulation.feature;

import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.Member;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.mvcc.RangeResult;
import io.holdfast.server.service.Response;
import io.holdfast.server.simulation.Cluster;
import io.holdfast.server.simulation.Machine;
import io.holdfast.server.simulation.SimulationFailure;
import io.holdfast.server.simulation.Timeline;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

/**
 * Clients that read and write on a schedule, without waiting for earlier answers, and check each
 * answer that can be checked at once.
 */
final class Workload {
  static final String READS_ARE_CURRENT = "a linearizable read sees every acknowledged write";

  private static final String PERMISSIONS = "permissions do not depend on which members are up";
  private static final String QUOTAS = "a tenant's quota holds on every member";
  private static final int KEYS_PER_PREFIX = 4;
  private static final long INTERVAL_NANOS_MAX = 400 * Timeline.MILLI;
  private static final Set<EtcdError> DENIALS =
      Set.of(
          EtcdError.PERMISSION_DENIED, EtcdError.USER_NAME_IS_EMPTY, EtcdError.AUTH_REVISION_OLD);

  private final Cluster cluster;
  private final Timeline timeline;
  private final Rules rules;
  private final Coverage coverage;
  private final SplittableRandom random;
  private final Requests requests;
  private final List<Write> writes = new ArrayList<>();
  private long acknowledgedRevision;
  private boolean stopped;
  private boolean checksReads = true;

  Workload(Cluster cluster, Rules rules, Coverage coverage, SplittableRandom random) {
    this.cluster = cluster;
    this.timeline = cluster.timeline();
    this.rules = rules;
    this.coverage = coverage;
    this.random = random;
    this.requests = new Requests(cluster, random.split());
  }

  /** All puts so far; a put's position is the number in its value. */
  List<Write> writes() {
    return Collections.unmodifiableList(writes);
  }

  void start() {
    if (!stopped) {
      request(cluster.anyMachine(random));
      timeline.after(random.nextLong(INTERVAL_NANOS_MAX), this::start);
    }
  }

  /** For a planted bug that is to be found by another check, which a stale read would forestall. */
  void tolerateStaleReads() {
    checksReads = false;
  }

  void stop() {
    stopped = true;
  }

  /** Sends writes that depend on the rules to a new member, from the moment it starts. */
  void welcome(Machine machine) {
    coverage.count(Coverage.Event.MEMBER_JOINED);
    burst(
        Timeline.SECOND,
        () ->
            put(machine, random.nextBoolean() ? Rules.EXPIRING : rules.anyEncryptedPrefix(random)));
  }

  /** Keeps writes in flight while their prefix is being encrypted. */
  void race(String prefix) {
    burst(100 * Timeline.MILLI, () -> put(cluster.anyMachine(random), prefix));
  }

  /** Writes through each member right after the tenant has changed. */
  void probeChangedTenant() {
    coverage.count(Coverage.Event.TENANT_CHANGED);
    cluster.machines().forEach(machine -> put(machine, ChangingTenant.PREFIX));
  }

  private void burst(long nanos, Runnable request) {
    for (int i = 0; i < 10 && !stopped; i++) {
      timeline.after(random.nextLong(nanos), request);
    }
  }

  private void request(Machine machine) {
    switch (random.nextInt(10)) {
      case 0, 1 -> put(machine, rules.anyEncryptedPrefix(random));
      case 2 -> put(machine, rules.nextPrefix());
      case 3 -> put(machine, Rules.EXPIRING);
      case 4 -> put(machine, "plain/");
      case 5 -> write(machine, Rules.ONLY_KEY);
      case 6 -> exceedQuota(machine);
      case 7 -> intrude(machine);
      default -> requests.send(machine, this::read, (response, failure) -> checkAllowed(failure));
    }
  }

  private void put(Machine machine, String prefix) {
    write(machine, prefix + random.nextInt(KEYS_PER_PREFIX));
  }

  private void write(Machine machine, String key) {
    Write write = new Write(writes.size(), key, timeline.now());
    writes.add(write);
    requests.send(
        machine,
        member -> member.keyValues().as(rules.as(Rules.USER)).put(write.command()),
        (response, failure) -> {
          checkAllowed(failure);
          if (isRefusal(failure, EtcdError.QUOTA_OF_KEYS)) {
            throw new SimulationFailure(QUOTAS, machine + " refused to overwrite " + key);
          }
          if (failure == null) {
            coverage.count(Coverage.Event.WRITE_ACKNOWLEDGED);
            write.acknowledged(response.header().revision(), timeline.now());
            acknowledgedRevision = Math.max(acknowledgedRevision, write.revision());
          }
        });
  }

  /** Starts a linearizable read that has just reached a member. */
  CompletionStage<Response<RangeResult>> read(Member member) {
    long least = acknowledgedRevision;
    return member
        .keyValues()
        .as(rules.as(Rules.USER))
        .range(RangeQuery.of(KeyRange.single(Key.of(Rules.ONLY_KEY))), false)
        .thenApply(
            response -> {
              coverage.count(Coverage.Event.READ_ANSWERED);
              long revision = response.header().revision();
              if (checksReads && revision < least) {
                timeline.fail(
                    new SimulationFailure(
                        READS_ARE_CURRENT, "revision " + revision + " after " + least));
              }
              return response;
            });
  }

  private void exceedQuota(Machine machine) {
    Command.Put put = Command.Put.of(Key.of(Rules.FULL + "second"), new byte[1]);
    requests.send(
        machine,
        member -> member.keyValues().as(rules.as(Rules.USER)).put(put),
        (response, failure) -> {
          checkAllowed(failure);
          if (failure == null) {
            throw new SimulationFailure(QUOTAS, machine + " accepted a key too many");
          }
          if (isRefusal(failure, EtcdError.QUOTA_OF_KEYS)) {
            coverage.count(Coverage.Event.QUOTA_ENFORCED);
          }
        });
  }

  /** A user without permissions writes, or reads without asking the leader. */
  private void intrude(Machine machine) {
    Caller outsider = rules.as(Rules.OUTSIDER);
    BiConsumer<Response<?>, Throwable> check =
        (response, failure) -> {
          if (failure == null) {
            throw new SimulationFailure(PERMISSIONS, machine + " served an outsider");
          }
          if (isRefusal(failure, EtcdError.PERMISSION_DENIED)) {
            coverage.count(Coverage.Event.OUTSIDER_DENIED);
          }
        };
    if (random.nextBoolean()) {
      Command.Put put = Command.Put.of(Key.of("plain/intruder"), new byte[1]);
      requests.send(machine, member -> member.keyValues().as(outsider).put(put), check::accept);
    } else {
      RangeQuery all = RangeQuery.of(KeyRange.all());
      requests.send(
          machine, member -> member.keyValues().as(outsider).range(all, true), check::accept);
    }
  }

  private static void checkAllowed(Throwable failure) {
    if (DENIALS.stream().anyMatch(denial -> isRefusal(failure, denial))) {
      throw new SimulationFailure(PERMISSIONS, "a permitted request was denied", failure);
    }
  }

  private static boolean isRefusal(Throwable failure, EtcdError error) {
    return failure instanceof StoreException refusal && refusal.error() == error;
  }
}
