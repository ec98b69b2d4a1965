package io.holdfast.server.member.replica;

import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.service.Response;
import java.util.concurrent.CompletionStage;

/**
 * A check that a write must pass before it is proposed to Raft; see {@link WriteChain}. It may be
 * called on any thread, so it must not block.
 */
@FunctionalInterface
public interface WriteCheck {
  /** The remaining checks, followed by the proposal of the write to Raft. */
  @FunctionalInterface
  interface Next {
    CompletionStage<Response<CommandResult>> proceed(WriteRequest write);
  }

  /**
   * Passes a write on, now or later, or refuses it by throwing or failing with a {@code
   * StoreException}. It gets every kind of command, and returns {@code next.proceed(write)} for
   * those that do not concern it. Previews run it too, so a check that counts or logs something
   * does that only if {@link WriteRequest#preview} is empty.
   */
  CompletionStage<Response<CommandResult>> check(WriteRequest write, Next next);
}
