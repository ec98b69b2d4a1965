package io.holdfast.driver.internal.wire;

/** A response that names the cluster that it comes from. */
public interface ClusterIdentified {
  /** Returns the cluster's ID, or 0 if a proxy has left it out. */
  long clusterId();
}
