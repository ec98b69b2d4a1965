package io.holdfast.server.configuration.change.usecase;

import io.holdfast.server.member.replica.StoreView;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Runs a function on a view of the store that includes every acknowledged write. The function may
 * be called more than once.
 */
interface Worker {
  <T> CompletionStage<T> run(Function<StoreView, T> work);
}
