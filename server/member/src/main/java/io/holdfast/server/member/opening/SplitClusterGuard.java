package io.holdfast.server.member.opening;

import io.holdfast.server.error.StartupException;
import io.holdfast.server.transport.MemberInquiry.Answer;
import java.util.Map;

/**
 * Keeps the pods of a StatefulSet from running two clusters behind one Service. Their volumes can
 * hold two, if a new cluster was bootstrapped while the pods with the old data were scaled away.
 */
public final class SplitClusterGuard {
  private SplitClusterGuard() {}

  /**
   * Checks that this pod does not belong to a second cluster.
   *
   * @param others what the other pods report, by peer URL
   * @throws StartupException if a pod serves another cluster, and none serves that of {@code own}
   */
  public static void require(MemberIdentity own, Map<String, Answer> others) {
    String conflict = null;
    for (Map.Entry<String, Answer> other : others.entrySet()) {
      Answer answer = other.getValue();
      if (answer.availability().isServing()) {
        if (answer.clusterId() == own.clusterId()) {
          return;
        }
        conflict = other.getKey() + " serves cluster " + Long.toHexString(answer.clusterId());
      }
    }
    if (conflict != null) {
      throw new StartupException(
          "this pod's volume belongs to cluster "
              + Long.toHexString(own.clusterId())
              + ", but "
              + conflict
              + ". Decide which one has the data that you need, and back up the other"
              + " before you delete its volumes;"
              + " see docs/operate/kubernetes.md");
    }
  }
}
