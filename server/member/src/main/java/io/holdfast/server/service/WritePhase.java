package io.holdfast.server.service;

/** The phases of the chain of write checks, in the order in which a write passes them. */
public enum WritePhase {
  /**
   * Checks that the request is well-formed and permitted, and that this member's state is intact
   * and current.
   */
  ADMISSION,
  /** Counts the request against rate limits. */
  RATE_LIMIT,
  /** Removes values that the caller must not see from the response. */
  MASKING,
  /** Checks that the keys may be changed without an approved draft. */
  APPROVAL,
  /** Checks that the content is valid. Most checks belong here. */
  VALIDATION,
  /** Checks the quotas of the keys' owner. A preview ends after this phase. */
  QUOTA,
  /** Makes large writes wait for their turn. A dry run ends after this phase. */
  PACING,
  /** Fills in defaults, such as the lease for a default TTL, which may need further writes. */
  DEFAULTS,
  /**
   * Checks that the write does not change the effect of an approved rollout that is in progress. No
   * {@link Exemption} skips this.
   */
  APPROVED_EFFECTS,
  /** Checks that this member has memory and disk space for the command. */
  CAPACITY
}
