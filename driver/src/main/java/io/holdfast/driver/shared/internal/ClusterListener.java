package io.holdfast.driver.shared.internal;

import io.holdfast.driver.WatchListener;

/**
 * A listener that chooses between clusters if the endpoints belong to several. Its connection stays
 * with the first cluster that responds until it does.
 */
public interface ClusterListener extends WatchListener {
  /** A cluster behind some of the connection's endpoints. */
  interface Cluster {
    long id();

    /** Uses other clusters only while this one is unreachable. */
    void prefer();

    /** Uses this cluster only while all others are unreachable. */
    void avoid();
  }

  /** Precedes each {@link #onResync}, with the cluster that was listed. */
  void onCluster(Cluster listed);

  /**
   * Precedes events, perhaps by several calls.
   *
   * @param millis over how long those that get them are to spread their reports; usually 0
   */
  default void onReportSpread(long millis) {}
}
