package io.holdfast.driver.internal;

import io.holdfast.driver.shared.internal.ClusterListener;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the cluster ID of each endpoint, and warns if endpoints belong to different clusters.
 * Thread-safe.
 */
final class Clusters {
  static final int RANKS = 3;

  private static final System.Logger LOG = System.getLogger("io.holdfast.driver.clusters");

  private final Map<String, Long> ids = new ConcurrentHashMap<>();
  private volatile boolean choosing;

  // The IDs of the preferred and the avoided cluster; 0 if there is none.
  private volatile long preferred;
  private volatile long avoided;

  /** From now on, prefers the endpoints of one cluster if the endpoints belong to several. */
  void stayWithOne() {
    choosing = true;
  }

  /**
   * Records the cluster ID that an endpoint has sent in a response. Ignores the ID 0, which a proxy
   * may send.
   */
  void note(Endpoint endpoint, long id) {
    if (id != 0 && idOf(endpoint) != id) {
      learn(endpoint, id);
    }
  }

  private long idOf(Endpoint endpoint) {
    return ids.getOrDefault(endpoint.name(), 0L);
  }

  private synchronized void learn(Endpoint endpoint, long id) {
    long former = idOf(endpoint);
    if (former == id) {
      return;
    }
    // The endpoint has a new cluster ID, so forget the old ID for all endpoints: the whole cluster
    // was probably replaced.
    ids.values().removeIf(known -> known == former);
    ids.entrySet().stream()
        .filter(other -> other.getValue() != id)
        .findFirst()
        .ifPresent(
            other ->
                LOG.log(
                    System.Logger.Level.WARNING,
                    "the endpoints belong to different clusters: {0} has the cluster ID {1}, and"
                        + " {2} has {3}; list the members of only one cluster",
                    other.getKey(),
                    Long.toHexString(other.getValue()),
                    endpoint.name(),
                    Long.toHexString(id)));
    ids.put(endpoint.name(), id);
    if ((preferred == 0 || preferred == former) && id != avoided) {
      preferred = id;
    }
  }

  /** Forgets an endpoint that is no longer used. */
  void forget(Endpoint endpoint) {
    ids.remove(endpoint.name());
  }

  /**
   * Ranks an endpoint by the cluster that it belongs to; lower ranks are used first. Returns 0 for
   * the preferred cluster or an unknown cluster ID, 2 for the cluster to avoid, and 1 for any
   * other.
   */
  int rank(Endpoint endpoint) {
    long id = choosing ? idOf(endpoint) : 0;
    if (id == 0 || id == preferred) {
      return 0;
    }
    return id == avoided ? 2 : 1;
  }

  private synchronized void turnFrom(long id) {
    avoided = id;
    if (preferred == id) {
      preferred = ids.values().stream().filter(other -> other != id).findFirst().orElse(0L);
    }
  }

  ClusterListener.Cluster cluster(long id) {
    return new ClusterListener.Cluster() {
      @Override
      public long id() {
        return id;
      }

      @Override
      public void prefer() {
        preferred = id;
      }

      @Override
      public void avoid() {
        turnFrom(id);
      }
    };
  }
}
