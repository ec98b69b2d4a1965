package io.holdfast.server.member.config;

import io.holdfast.server.apply.Membership;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.input.MemberUrl;
import java.util.List;

/** Peer URLs as requests bring them: checked as etcd checks them. */
public final class PeerUrls {
  private static final System.Logger LOGGER = System.getLogger(PeerUrls.class.getName());
  private static final int URLS_MAX = 64;
  private static final int URL_CHARACTERS_MAX = 512;

  private PeerUrls() {}

  /**
   * The URLs without surrounding blanks, sorted.
   *
   * <p>Unix sockets are accepted only in a cluster that uses one already: any other may have
   * members of an earlier release, which cannot connect to them.
   *
   * @param current the cluster's members
   * @throws io.holdfast.server.error.StoreException MEMBER_URLS_INVALID when there is none, or one
   *     is no {@code http://host:port} or {@code https://host:port}
   */
  public static List<String> checked(List<String> urls, Membership current) {
    if (urls.isEmpty() || urls.size() > URLS_MAX) {
      throw EtcdError.MEMBER_URLS_INVALID.asException();
    }
    boolean unixSockets =
        current.members().values().stream()
            .flatMap(member -> member.peerUrls().stream())
            .anyMatch(url -> url.startsWith("unix"));
    return urls.stream().map(url -> checked(url, unixSockets)).distinct().sorted().toList();
  }

  private static String checked(String text, boolean unixSockets) {
    String stripped = text.strip();
    if (stripped.length() > URL_CHARACTERS_MAX || stripped.endsWith("/")) {
      throw EtcdError.MEMBER_URLS_INVALID.asException();
    }
    try {
      MemberUrl url = MemberUrl.parse(stripped);
      if (url.isUnixSocket() ? unixSockets : url.port() > 0) {
        return url.toString();
      }
    } catch (IllegalArgumentException unusable) {
      LOGGER.log(System.Logger.Level.DEBUG, "refused a peer URL: " + unusable.getMessage());
    }
    throw EtcdError.MEMBER_URLS_INVALID.asException();
  }
}
