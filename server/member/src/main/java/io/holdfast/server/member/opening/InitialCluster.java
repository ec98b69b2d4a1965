package io.holdfast.server.member.opening;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.MemberRecord;
import io.holdfast.server.apply.Membership;
import io.holdfast.server.apply.codec.CommandCodec;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.member.config.ConfigRules;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.raft.Bootstrap;
import io.holdfast.server.raft.Restored;
import io.holdfast.server.raft.membership.ConfChange;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A cluster that is to be, computed from its configuration exactly as etcd does: a member's id is
 * the head of a SHA-1 over its sorted peer URLs and the cluster's token, the cluster's id is the
 * head of a SHA-1 over the sorted ids of its members. Members that were given different
 * configurations so compute different ids and refuse each other.
 *
 * <p>Each founder begins its log with the same first entry, which holds the first membership.
 *
 * @param identity of this member
 * @param founders every first member, in the unsigned order of their ids
 */
public record InitialCluster(MemberIdentity identity, List<MemberRecord> founders) {
  /** As many as the first entry of a log can hold. */
  private static final int FOUNDERS_MAX = ConfChange.STEPS_MAX;

  /**
   * @throws StartupException when the configuration contradicts itself
   */
  static InitialCluster of(MemberConfig config) {
    return of(config, config.initialClusterToken());
  }

  /** The same with another token than the configured one. */
  static InitialCluster of(MemberConfig config, String token) {
    checkInitialCluster(config);
    SortedMap<Long, MemberRecord> byId = new TreeMap<>(Long::compareUnsigned);
    for (Map.Entry<String, List<String>> member : config.initialCluster().entrySet()) {
      long id = memberId(member.getValue(), token);
      // The first entry must be equal everywhere, and DNS has no names. Each member publishes its
      // own.
      String name = config.discovery().isPresent() ? member.getValue().get(0) : member.getKey();
      MemberRecord other =
          byId.put(id, new MemberRecord(id, name, member.getValue(), List.of(), false));
      if (other != null) {
        throw new StartupException(
            "members \""
                + other.name()
                + "\" and \""
                + member.getKey()
                + "\" have the same peer URLs "
                + member.getValue()
                + ": give each its own in --initial-cluster");
      }
    }
    long own = memberId(config.initialCluster().get(config.name()), token);
    return new InitialCluster(
        new MemberIdentity(clusterId(byId.keySet()), own), List.copyOf(byId.values()));
  }

  /** A cluster whose founders have drawn their own IDs. */
  static InitialCluster of(long ownId, List<MemberRecord> founders) {
    SortedMap<Long, MemberRecord> byId = Membership.founding(founders).members();
    return new InitialCluster(
        new MemberIdentity(clusterId(byId.keySet()), ownId), List.copyOf(byId.values()));
  }

  /** Whether this member founds the cluster alone. */
  boolean isAlone() {
    return founders.size() == 1;
  }

  /** The first membership. */
  Membership membership() {
    return Membership.founding(founders);
  }

  /** What the founders' logs begin with. */
  Restored firstState() {
    byte[] context =
        new CommandCodec().encode(Command.Founding.REQUEST_ID, new Command.Founding(founders));
    return Bootstrap.founding(founders.stream().map(MemberRecord::memberId).toList(), context);
  }

  static long memberId(List<String> peerUrls, String token) {
    List<String> sorted = new ArrayList<>(peerUrls);
    Collections.sort(sorted);
    return head((String.join("", sorted) + token).getBytes(StandardCharsets.UTF_8));
  }

  /** The id of the cluster that has exactly these members, given in unsigned order. */
  static long clusterId(Iterable<Long> sortedIds) {
    ByteBuffer bytes = ByteBuffer.allocate(0);
    for (Long id : sortedIds) {
      bytes = ByteBuffer.allocate(bytes.capacity() + Long.BYTES).put(bytes.array()).putLong(id);
    }
    return head(bytes.array());
  }

  private static long head(byte[] bytes) {
    try {
      return ByteBuffer.wrap(MessageDigest.getInstance("SHA-1").digest(bytes)).getLong();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-1", e);
    }
  }

  /** Checks what only matters to a member that has not begun yet. */
  static void checkInitialCluster(MemberConfig config) {
    List<String> own = config.initialCluster().get(config.name());
    if (own == null) {
      throw new StartupException(
          "--initial-cluster has no member named \""
              + config.name()
              + "\": add this member to it, or correct --name");
    }
    if (config.initialCluster().size() > FOUNDERS_MAX) {
      throw new StartupException(
          "--initial-cluster has "
              + config.initialCluster().size()
              + " members: the maximum is "
              + FOUNDERS_MAX);
    }
    List<String> advertised = new ArrayList<>(config.initialAdvertisePeerUrls());
    List<String> configured = new ArrayList<>(own);
    Collections.sort(advertised);
    Collections.sort(configured);
    if (!advertised.equals(configured)) {
      throw new StartupException(
          "--initial-cluster has "
              + config.name()
              + "="
              + String.join(",", own)
              + " but --initial-advertise-peer-urls is "
              + String.join(",", config.initialAdvertisePeerUrls())
              + ": make them the same");
    }
    config
        .initialCluster()
        .forEach(
            (name, urls) ->
                ConfigRules.checkUrls("--initial-cluster, member \"" + name + "\"", urls));
  }
}
