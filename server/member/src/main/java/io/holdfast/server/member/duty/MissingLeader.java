package io.holdfast.server.member.duty;

import io.holdfast.server.apply.MemberRecord;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.member.opening.ClusterCheck;
import io.holdfast.server.member.opening.MemberOrigin;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.Replica;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Tells whoever has started a member, and sees nothing come of it, whom it waits for. */
final class MissingLeader implements Duty {
  private static final System.Logger LOGGER = System.getLogger(MissingLeader.class.getName());

  /** Where enough members run, one is elected within a few. */
  private static final long ELECTION_TIMEOUTS = 10;

  private final MemberContext member;

  /** Whether this member's log is of a cluster that has had a leader. */
  private final boolean everLed;

  private boolean looked;

  MissingLeader(Replica replica) {
    this.member = replica.context();
    this.everLed = MemberOrigin.hasHadLeader(replica.storage().recovered().restored());
  }

  @Override
  public String name() {
    return "missing leader";
  }

  @Override
  public Duration period() {
    return Duration.ofMillis(ELECTION_TIMEOUTS * member.config().electionTimeoutMillis());
  }

  /** Once, a while after the start: later it is told by health and metrics. */
  @Override
  public void run(long nowNanos) {
    if (!looked && !member.node().status().hasLeader()) {
      LOGGER.log(System.Logger.Level.WARNING, explanation());
    }
    looked = true;
  }

  private String explanation() {
    MemberConfig config = member.config();
    String waiting =
        "no leader after "
            + period().toSeconds()
            + " s: a majority of the members must be running and able to reach one another;"
            + " the others are "
            + others();
    return everLed || !config.foundsCluster()
        ? waiting
        : waiting
            + ". If they already form a cluster, stop this member, move "
            + config.dataDirectory()
            + " away, add it with "
            + ClusterCheck.additionOf(config)
            + " and start it with --initial-cluster-state=existing";
  }

  /** As the cluster knows them; before there is one, as the flags name them. */
  private String others() {
    Collection<MemberRecord> known = member.applier().members().membership().members().values();
    Map<String, List<String>> urls = new TreeMap<>(member.config().initialCluster());
    if (!known.isEmpty()) {
      urls.clear();
      known.forEach(one -> urls.put(one.name(), one.peerUrls()));
    }
    urls.remove(member.config().name());
    return urls.entrySet().stream()
        .map(one -> one.getKey() + " at " + String.join(",", one.getValue()))
        .collect(Collectors.joining(", "));
  }
}
