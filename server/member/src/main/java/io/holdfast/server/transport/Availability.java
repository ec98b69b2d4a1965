package io.holdfast.server.transport;

/** What a process reports about itself on the peer port, besides the membership. */
public enum Availability {
  /** An earlier release, which does not report it. */
  UNKNOWN,
  /** It has no data and belongs to no cluster yet; see {@link CandidatePort}. */
  EMPTY,
  /** It would fail a readiness probe. */
  UNREADY,
  READY,
  /** It is ready, and will stop once the cluster can spare it. */
  STOP_PENDING,
  /** It may stop at any moment. */
  STOPPING;

  /** Whether the member serves requests, as far as it reports. */
  public boolean isServing() {
    return this == READY || this == STOP_PENDING || this == UNKNOWN;
  }
}
