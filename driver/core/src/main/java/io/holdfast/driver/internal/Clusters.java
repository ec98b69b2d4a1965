package io.holdfast.driver.internal;

import io.grpc.Status;
import io.holdfast.api.etcdserverpb.AuthenticateResponse;
import io.holdfast.api.etcdserverpb.DeleteRangeResponse;
import io.holdfast.api.etcdserverpb.LeaseGrantResponse;
import io.holdfast.api.etcdserverpb.PutResponse;
import io.holdfast.api.etcdserverpb.TxnResponse;
import io.holdfast.driver.internal.settings.HostAndPort;
import io.holdfast.driver.internal.wire.ClusterIdentified;
import io.holdfast.driver.shared.internal.ClusterListener;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps a connection with its own cluster if its endpoints belong to several. The first cluster
 * that responds is its own. So is any later one at an address that its own has had, because a
 * restored or rebuilt cluster has a new ID. Thread-safe.
 */
final class Clusters {
  static final int RANKS = 3;

  /** Why an endpoint is not used. */
  static final Status FOREIGN =
      Status.UNAVAILABLE.withDescription(
          "it belongs to another cluster than this connection; remove it from the URL");

  private static final System.Logger LOG = System.getLogger("io.holdfast.driver.clusters");

  private final Map<String, Long> ids = new ConcurrentHashMap<>();
  private final Set<Long> ownIds = ConcurrentHashMap.newKeySet();
  private final Set<HostAndPort> ownAddresses = ConcurrentHashMap.newKeySet();
  private Set<HostAndPort> savedAddresses = Set.of();
  private volatile boolean acceptsAll;

  // The IDs of the preferred and the avoided cluster; 0 if there is none.
  private volatile long preferred;
  private volatile long avoided;

  /** Remembers the members that an earlier connection has found, for {@link #chosenBy}. */
  synchronized void saved(Set<HostAndPort> addresses) {
    savedAddresses = addresses;
  }

  /** Applies what a listener knows about its store. */
  synchronized void chosenBy(ClusterListener listener) {
    acceptsAll |= listener.identifiesStore();
    long former = listener.formerCluster();
    if (former != 0 && !savedAddresses.isEmpty()) {
      ownIds.clear();
      ownIds.add(former);
      ownAddresses.clear();
      ownAddresses.addAll(savedAddresses);
      preferred = former;
    }
    savedAddresses = Set.of();
  }

  /** Records addresses of the connection's own cluster. */
  void addOwn(Collection<HostAndPort> addresses) {
    ownAddresses.addAll(addresses);
  }

  /**
   * Records the cluster ID that an endpoint has sent in a response, and returns whether that
   * response may be used. Accepts the ID 0, which a proxy may send.
   */
  boolean admit(Endpoint endpoint, long id) {
    if (id != 0
        && (idOf(endpoint) != id
            || !ownIds.contains(id)
            || !ownAddresses.contains(endpoint.address()))) {
      learn(endpoint, id);
    }
    return accepts(id);
  }

  /** Returns whether an endpoint's latest response came from another cluster. */
  boolean isForeign(Endpoint endpoint) {
    return !accepts(idOf(endpoint));
  }

  private boolean accepts(long id) {
    return id == 0 || acceptsAll || ownIds.contains(id);
  }

  /** Returns the cluster ID in the response to a sign-in or a request for keys or leases, or 0. */
  static long idIn(Object response) {
    if (response instanceof ClusterIdentified read) {
      return read.clusterId();
    } else if (response instanceof PutResponse put) {
      return put.getHeader().getClusterId();
    } else if (response instanceof TxnResponse txn) {
      return txn.getHeader().getClusterId();
    } else if (response instanceof DeleteRangeResponse delete) {
      return delete.getHeader().getClusterId();
    } else if (response instanceof LeaseGrantResponse grant) {
      return grant.getHeader().getClusterId();
    }
    return response instanceof AuthenticateResponse signIn ? signIn.getHeader().getClusterId() : 0;
  }

  private long idOf(Endpoint endpoint) {
    return ids.getOrDefault(endpoint.name(), 0L);
  }

  private synchronized void learn(Endpoint endpoint, long id) {
    if (ownIds.isEmpty() || ownIds.contains(id) || ownAddresses.contains(endpoint.address())) {
      ownIds.add(id);
      ownAddresses.add(endpoint.address());
    }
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
    if ((preferred == 0 || preferred == former) && id != avoided && accepts(id)) {
      preferred = id;
    }
  }

  /** Forgets an endpoint that is no longer used. */
  void forget(Endpoint endpoint) {
    ids.remove(endpoint.name());
  }

  /**
   * Ranks an endpoint by the cluster that it belongs to; lower ranks are used first. Returns 0 for
   * the preferred cluster or an unknown cluster ID, 2 for a foreign cluster or the one to avoid,
   * and 1 for any other.
   */
  int rank(Endpoint endpoint) {
    long id = idOf(endpoint);
    if (id == 0 || id == preferred) {
      return 0;
    }
    return id == avoided || !accepts(id) ? 2 : 1;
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
