package io.holdfast.driver.shared.internal;

import io.holdfast.driver.WatchListener;

/**
 * A watch listener that chooses which cluster to use if the connection's endpoints belong to
 * different clusters. Until it chooses, the connection stays with the first cluster that responds.
 */
public interface ClusterListener extends WatchListener {
  /** A cluster behind some of the connection's endpoints. */
  interface Cluster {
    long id();

    /**
     * Makes the connection prefer this cluster. It uses the endpoints of other clusters only while
     * this one is unreachable.
     */
    void prefer();

    /** Makes the connection use this cluster only while all others are unreachable. */
    void avoid();
  }

  /**
   * Returns whether this listener recognizes its store by the keys. The connection then lets it see
   * every cluster, and not only those at the addresses of the first one.
   */
  default boolean identifiesStore() {
    return false;
  }

  /** Returns the ID of the cluster from which this listener has its values, or 0. */
  default long formerCluster() {
    return 0;
  }

  /**
   * Called before each {@link #onResync}, which delivers all keys of the watched range.
   *
   * @param listed the cluster from which those keys were read
   */
  void onCluster(Cluster listed);

  /**
   * Called before events are delivered, though not necessarily immediately before.
   *
   * @param millis the period over which the application instances that receive the events should
   *     spread their status reports, so that they do not all write at once; usually 0
   */
  default void onReportSpread(long millis) {}
}
