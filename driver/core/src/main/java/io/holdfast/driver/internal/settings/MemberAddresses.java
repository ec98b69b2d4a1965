package io.holdfast.driver.internal.settings;

import io.holdfast.api.etcdserverpb.Member;
import io.holdfast.driver.InvalidUrlException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Which of the addresses that members advertise to clients this client can use. */
public final class MemberAddresses {
  private static final int MEMBERS_MAX = 64;

  private MemberAddresses() {}

  /**
   * Those of the connection's own kind, encrypted or not. Learners refuse most requests, so theirs
   * are left out; and so is what members advertise that were not told how others see them: {@code
   * localhost} is this machine here, unless the store was found there.
   */
  public static Set<HostAndPort> usable(List<Member> members, Settings settings) {
    String scheme = settings.isTls() ? "https://" : "http://";
    boolean local = settings.endpoints().stream().anyMatch(MemberAddresses::isLocal);
    Set<HostAndPort> usable = new LinkedHashSet<>();
    for (Member member : members) {
      for (String url : member.getClientURLsList()) {
        if (!member.getIsLearner() && url.startsWith(scheme) && usable.size() < MEMBERS_MAX) {
          add(url.substring(scheme.length()).replaceFirst("/$", ""), local, usable);
        }
      }
    }
    return usable;
  }

  /** Parses addresses that were usable earlier, and skips the invalid ones. */
  public static Set<HostAndPort> parse(List<String> addresses) {
    Set<HostAndPort> usable = new LinkedHashSet<>();
    addresses.stream().limit(MEMBERS_MAX).forEach(text -> add(text, true, usable));
    return usable;
  }

  private static void add(String text, boolean local, Set<HostAndPort> usable) {
    try {
      HostAndPort address = ConnectionUrl.readEndpoint(text);
      if (!isUnspecified(address) && (local || !isLocal(address))) {
        usable.add(address);
      }
    } catch (InvalidUrlException unusable) {
      // Members may listen where this client cannot follow, such as at a socket file.
    }
  }

  private static boolean isUnspecified(HostAndPort address) {
    return address.host().matches("0+([.]0+){0,3}|[0:]+");
  }

  private static boolean isLocal(HostAndPort address) {
    return address.host().matches("(?i)localhost[.]?|127([.][0-9]+){1,3}|[0:]*:0*1");
  }
}
