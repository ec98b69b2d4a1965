package io.holdfast.server.member.usecase;

import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.Caller;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Lets a feature refuse a range request or a read-only transaction, before permissions are checked.
 */
public interface ReadCheck {
  /**
   * Checks a read. Returns empty if the read is allowed, and otherwise a stage that fails with the
   * error for the client.
   */
  <T> Optional<CompletionStage<T>> refusal(Caller caller, Operation read);
}
