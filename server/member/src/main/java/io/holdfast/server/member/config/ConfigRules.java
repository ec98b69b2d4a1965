package io.holdfast.server.member.config;

import io.holdfast.server.error.StartupException;
import io.holdfast.server.input.MemberUrl;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.List;

/** What must hold of a configuration whenever a member starts. */
public final class ConfigRules {
  private static final int ELECTION_MILLIS_MAX = 50_000;

  private ConfigRules() {}

  /**
   * @throws StartupException with the flag that is wrong and how to mend it
   */
  public static void check(MemberConfig config) {
    checkUrls("--listen-peer-urls", config.listenPeerUrls());
    checkUrls("--advertise-client-urls", config.advertiseClientUrls());
    if (config.heartbeatIntervalMillis() <= 0) {
      throw new StartupException(
          "--heartbeat-interval is "
              + config.heartbeatIntervalMillis()
              + ": it must be a number of milliseconds above 0");
    }
    if (config.electionTimeoutMillis() < 5 * config.heartbeatIntervalMillis()) {
      throw new StartupException(
          "--election-timeout is "
              + config.electionTimeoutMillis()
              + " ms: it must be at least five times --heartbeat-interval ("
              + config.heartbeatIntervalMillis()
              + " ms)");
    }
    if (config.electionTimeoutMillis() > ELECTION_MILLIS_MAX) {
      throw new StartupException(
          "--election-timeout is "
              + config.electionTimeoutMillis()
              + " ms: it must be at most 50000");
    }
    if (config.snapshotCount() < 1 || config.snapshotCatchupEntries() < 1) {
      throw new StartupException("--snapshot-count and --snapshot-catchup-entries must be above 0");
    }
    if (config.maxLearners() < 0) {
      throw new StartupException(
          "--max-learners is " + config.maxLearners() + ": it must be 0 or more");
    }
    if (config.maxRequestBytes() < 1 || config.maxTxnOps() < 1) {
      throw new StartupException("--max-request-bytes and --max-txn-ops must be above 0");
    }
  }

  /** Where peers are to be listened to. */
  public static List<SocketAddress> peerAddresses(MemberConfig config) {
    return config.listenPeerUrls().stream()
        .map(MemberUrl::parse)
        .map(ConfigRules::address)
        .toList();
  }

  private static SocketAddress address(MemberUrl url) {
    return url.isUnixSocket()
        ? UnixDomainSocketAddress.of(url.host())
        : new InetSocketAddress(url.host(), url.port());
  }

  public static void checkUrls(String flag, List<String> urls) {
    if (urls.isEmpty()) {
      throw new StartupException(flag + " has no URL: specify one such as http://127.0.0.1:2380");
    }
    for (String url : urls) {
      try {
        MemberUrl.parse(url);
      } catch (IllegalArgumentException e) {
        throw new StartupException(flag + " has \"" + url + "\": " + e.getMessage(), e);
      }
    }
  }
}
