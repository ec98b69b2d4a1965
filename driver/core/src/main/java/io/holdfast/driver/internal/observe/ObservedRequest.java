package io.holdfast.driver.internal.observe;

import java.util.concurrent.CompletableFuture;

/** A request under way, and who is told of its end. */
public final class ObservedRequest {
  /** Nobody looks. */
  static final ObservedRequest UNSEEN = new ObservedRequest(null, null, "");

  private final Observer.Ending ending;
  private final ObservedRequest others;
  private final String onlyEndpoint;

  ObservedRequest(Observer.Ending ending, ObservedRequest others, String onlyEndpoint) {
    this.ending = ending;
    this.others = others;
    this.onlyEndpoint = onlyEndpoint;
  }

  /** The same answer, which is told of before anybody gets it. */
  public <A> CompletableFuture<A> until(CompletableFuture<A> answer) {
    return this == UNSEEN
        ? answer
        : answer.whenComplete(
            (value, failure) ->
                ended(failure, answer instanceof Answer<?> known ? known.endpoint() : ""));
  }

  /** The request ended, with a failure or, if that is null, well. */
  public void ended(Throwable failure) {
    ended(failure, "");
  }

  private void ended(Throwable failure, String answering) {
    if (this != UNSEEN) {
      Outcome outcome = Outcome.of(failure, answering.isEmpty() ? onlyEndpoint : answering);
      for (ObservedRequest each = this; each != UNSEEN; each = each.others) {
        each.ending.ended(outcome);
      }
    }
  }
}
