package io.holdfast.server.service;

import com.google.common.collect.ImmutableSet;
import java.util.EnumSet;

/**
 * The reasons for which a write is exempt from some checks. If a constant lists {@link
 * WritePhase}s, all checks of those phases are skipped. A constant without phases skips nothing by
 * itself: the affected check looks for it among the write's exemptions.
 */
public enum Exemption {
  SCHEMA_OVERRIDE("the caller asks to write despite a schema, which requires a privilege"),
  EMERGENCY("the caller asks to write without an approval, which requires a privilege"),
  FIRING_ALERTS("the caller starts a staged rollout despite the alerts that are firing"),
  DRY_RUN("the request is only prepared, to find out what a user can do, and is not counted"),
  APPROVED("the server has already applied the approval rules", WritePhase.APPROVAL),
  LARGE("the server has assembled the transaction from requests that were within the size limit"),
  URGENT("a rollback must not wait behind the writes of clients"),
  RESERVE("a bad change must be undone even if the store is full"),
  START("starting instances have a part of the reserve, and cannot use up that of rollbacks"),
  DELETION("deleting an application frees space, so its few records need no share of the reserve"),
  DEADLINE("every earlier write was checked against the restore of a temporary change"),
  IMPLICIT_LEASE(
      "the lease belongs to a write that has been checked",
      WritePhase.RATE_LIMIT,
      WritePhase.VALIDATION),
  MAINTENANCE(
      "the cluster's own commands name no key, and must work when clients are refused",
      EnumSet.complementOf(EnumSet.of(WritePhase.APPROVED_EFFECTS)).toArray(WritePhase[]::new));

  /** The exemptions with which a full store accepts the writes that delete an application. */
  public static final ImmutableSet<Exemption> OF_DELETION = ImmutableSet.of(RESERVE, DELETION);

  private final String reason;
  private final ImmutableSet<WritePhase> skipped;

  Exemption(String reason, WritePhase... skipped) {
    this.reason = reason;
    this.skipped = ImmutableSet.copyOf(skipped);
  }

  public String reason() {
    return reason;
  }

  public boolean skips(WritePhase phase) {
    return skipped.contains(phase);
  }
}
