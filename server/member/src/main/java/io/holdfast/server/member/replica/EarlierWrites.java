package io.holdfast.server.member.replica;

import io.holdfast.server.apply.PendingRequests;
import io.holdfast.server.crypto.EncryptionRules;
import io.holdfast.server.crypto.SealedValues;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Tracks this member's writes that were encoded before the encryption rules last changed. They can
 * still reach the WAL as plaintext, so the member confirms the new rules only after those writes
 * have finished.
 */
public final class EarlierWrites {
  private final SealedValues values;
  private final PendingRequests pending;
  private volatile CompletableFuture<Void> settled = CompletableFuture.completedFuture(null);

  EarlierWrites(SealedValues values, PendingRequests pending) {
    this.values = values;
    this.pending = pending;
  }

  /** Puts new encryption rules into effect. Called on the Raft loop. */
  void follow(EncryptionRules rules) {
    boolean changed = !rules.equals(values.rules());
    values.follow(rules);
    if (changed) {
      settled = pending.settled();
    }
  }

  /**
   * Completes when all writes that were encoded before the encryption rules last changed have
   * finished: each was applied on this member, was refused or has timed out.
   */
  public CompletionStage<Void> settled() {
    return settled.minimalCompletionStage();
  }
}
