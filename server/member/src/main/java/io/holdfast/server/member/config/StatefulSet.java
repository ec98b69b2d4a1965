package io.holdfast.server.member.config;

import io.holdfast.server.apply.MemberRecord;
import io.holdfast.server.input.MemberUrl;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The Kubernetes StatefulSet whose pods are the members of the cluster; see ADR 55.
 *
 * @param ordinal the number of this member's pod, such as 2 for {@code holdfast-2}
 * @param ownUrl this pod's peer URL, whose host begins with the pod's name
 * @param listed how many pods {@code --initial-cluster} names; 0 without that flag
 * @param mayBootstrap whether the pods create a cluster when none of them has data
 * @param scale looks up the current number of replicas
 */
public record StatefulSet(
    String name, int ordinal, MemberUrl ownUrl, int listed, boolean mayBootstrap, Scale scale) {
  private static final Pattern POD = Pattern.compile("([a-z0-9-]+)-(0|[1-9][0-9]{0,3})");

  /** Reads the number of replicas of a StatefulSet. */
  @FunctionalInterface
  public interface Scale {
    /**
     * Returns the current {@code spec.replicas}; 0 if there is no such StatefulSet. Blocks.
     *
     * @throws IOException with the cause and the remedy
     */
    int replicas(String statefulSet) throws IOException;
  }

  /**
   * Derives the StatefulSet from a pod's name: {@code holdfast-2} is pod 2 of {@code holdfast}.
   * Returns empty if the name does not have that form, or if the host of the peer URL does not
   * begin with the pod's name and a dot. The other parameters become the record's components.
   */
  public static Optional<StatefulSet> ofPod(
      String pod, MemberUrl peerUrl, int listed, boolean mayBootstrap, Scale scale) {
    Matcher parts = POD.matcher(pod);
    if (!parts.matches() || peerUrl.isUnixSocket() || !peerUrl.host().startsWith(pod + ".")) {
      return Optional.empty();
    }
    return Optional.of(
        new StatefulSet(
            parts.group(1),
            Integer.parseInt(parts.group(2)),
            peerUrl,
            listed,
            mayBootstrap,
            scale));
  }

  /** Returns the StatefulSet's current number of replicas; see {@link Scale#replicas}. */
  public int replicas() throws IOException {
    return scale.replicas(name);
  }

  public String podName(int number) {
    return name + "-" + number;
  }

  public String peerUrl(int number) {
    String domain = ownUrl.host().substring(podName(ordinal).length());
    return new MemberUrl(ownUrl.scheme(), podName(number) + domain, ownUrl.port()).toString();
  }

  /** Returns the ordinal of a member's pod, or empty for a member that runs elsewhere. */
  public OptionalInt ordinalOf(MemberRecord member) {
    for (String url : member.peerUrls()) {
      Matcher parts = POD.matcher(MemberUrl.parse(url).host().split("\\.", -1)[0]);
      if (parts.matches() && url.equals(peerUrl(Integer.parseInt(parts.group(2))))) {
        return OptionalInt.of(Integer.parseInt(parts.group(2)));
      }
    }
    return OptionalInt.empty();
  }
}
