package io.holdfast.server.service.overview;

import io.holdfast.server.auth.Caller;
import java.util.concurrent.CompletionStage;

/** Answers also while the cluster has no leader. */
public interface OverviewService {
  /** What a caller may do, by the users and roles that this member knows. */
  CallerRights rightsOf(Caller caller);

  /** Asks a member, this one or another. Never fails: silence is an answer. */
  CompletionStage<MemberStanding> standingOf(long memberId);
}
