package io.holdfast.server.service;

/** The phases of the chain of write checks, in the order in which a write passes them. */
public enum WritePhase {
  /** The request is well-formed and permitted, and this member's state is intact and current. */
  ADMISSION,
  /** The request is counted against rate limits. */
  RATE_LIMIT,
  /** The response omits values that the caller must not see. */
  MASKING,
  /** The keys may be changed without an approved draft. */
  APPROVAL,
  /** The content is valid. Most checks belong here. */
  VALIDATION,
  /** The owner of the keys has room for them. A preview ends after this phase. */
  QUOTA,
  /** Large writes wait for their turn. A dry run ends after this phase. */
  PACING,
  /** Defaults are filled in, which may take writes of their own. */
  DEFAULTS,
  /** The write alters the effect of no approved rollout in progress. No exemption skips this. */
  APPROVED_EFFECTS,
  /** All members support the command, and this one has memory and disk space for it. */
  CAPACITY
}
