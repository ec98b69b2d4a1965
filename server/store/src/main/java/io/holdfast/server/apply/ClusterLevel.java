package io.holdfast.server.apply;

/**
 * The features that all members support, as recorded in the Raft log.
 *
 * @param features the feature level, which never decreases
 * @param apiVersion the lowest etcd version that a member reports
 */
public record ClusterLevel(FeatureLevel features, String apiVersion) {
  /** The level of data in which none is recorded. */
  public static final ClusterLevel LEAST = new ClusterLevel(FeatureLevel.BASE, "3.6.0");
}
