package io.holdfast.server.simulation;

import io.holdfast.server.auth.Tenant;
import io.holdfast.server.member.Member;
import io.holdfast.server.service.KeyValueHash;
import io.holdfast.server.tenant.TenantStats;
import io.holdfast.server.tenant.TenantUseCases;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * One run of a cluster whose users, roles, inclusions and tenants change all the time while they
 * are relied on and machines fail. In the end all members have the same keys, users, roles and
 * tenants.
 */
final class AccessSimulation {
  private static final int STORM_SECONDS = 40;
  private static final int QUIET_SECONDS = 30;
  private static final int VISITORS = 4;

  private final long seed;
  private final Settings settings;
  private final Timeline timeline = new Timeline();
  private final Cluster cluster;
  private final Nemesis nemesis;
  private final Administrator administrator;
  private final List<Visitor> visitors = new ArrayList<>();

  /**
   * What a run did.
   *
   * @param changes of users and roles that took effect
   * @param judged answers and events that were held against the model
   */
  record Outcome(int changes, int judged) {}

  AccessSimulation(long seed) {
    this.seed = seed;
    this.settings = Settings.of(seed, Weather.storm(STORM_SECONDS));
    SplittableRandom random = new SplittableRandom(seed ^ 0x2545F4914F6CDD1DL);
    this.cluster = new Cluster(timeline, settings, PlantedServerBug.NONE, random.split());
    this.nemesis = new Nemesis(cluster, settings, PlantedServerBug.NONE, random.split());
    this.administrator = new Administrator(cluster, random.split());
    Map<String, Long> writes = Visitor.noWrites();
    for (int i = 0; i < VISITORS; i++) {
      visitors.add(new Visitor(cluster, administrator, writes, random.split()));
    }
  }

  /**
   * Runs to the end.
   *
   * @throws AssertionError when something was seen that must not be
   */
  Outcome run() {
    try {
      cluster.machines().forEach(cluster::start);
      administrator.start(
          () -> {
            nemesis.start();
            visitors.forEach(Visitor::start);
          });
      timeline.runUntil(timeline.now() + STORM_SECONDS * Timeline.SECOND);
      administrator.stop();
      visitors.forEach(Visitor::stop);
      nemesis.stopAndMend();
      timeline.runUntil(timeline.now() + QUIET_SECONDS * Timeline.SECOND);
      visitors.forEach(Visitor::judgeSights);
      membersAgree();
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("seed " + seed + " " + settings + ": " + e.getMessage(), e);
    }
    return new Outcome(administrator.changes(), visitors.stream().mapToInt(Visitor::judged).sum());
  }

  private void membersAgree() {
    Set<AccessModel> states = new HashSet<>();
    Set<Integer> hashes = new HashSet<>();
    Set<List<Tenant>> tenants = new HashSet<>();
    for (Member member : cluster.members()) {
      states.add(now(Administrator.stateOf(member)));
      KeyValueHash hash = now(member.maintenance().hashKv(0)).body();
      hashes.add(hash.hash());
      tenants.add(
          now(
                  member
                      .extensions()
                      .get(TenantUseCases.class)
                      .list(io.holdfast.server.auth.Caller.CLUSTER))
              .body()
              .stream()
              .map(TenantStats::tenant)
              .toList());
    }
    AccessModel expected = administrator.last();
    if (expected != null) {
      states.add(expected);
    }
    if (states.size() != 1 || hashes.size() != 1 || tenants.size() != 1) {
      throw new SimulationFailure(
          "members agree", states + ", hashes " + hashes + " and tenants " + tenants);
    }
  }

  private <T> T now(CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    timeline.runUntil(timeline.now() + 5 * Timeline.SECOND);
    if (!future.isDone()) {
      throw new SimulationFailure("a healthy member answers", "no answer for 5 s");
    }
    return future.join();
  }
}
