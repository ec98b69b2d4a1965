package io.holdfast.driver.testing.data;

import io.holdfast.driver.AsyncConnection;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.TxnResult;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** A connection to a real store whose answers to transactions that write get lost as told. */
public final class LossyConnection {
  /** What happens to one transaction. */
  public enum Fate {
    /** It is executed and answered. */
    ANSWERED,
    /** It is executed, but nobody hears of it. */
    ANSWER_LOST,
    /** It never arrives. */
    REQUEST_LOST,
    /** It is given up before it is executed. */
    LATE,
    /** It never arrives, and that is certain. */
    REFUSED
  }

  private LossyConnection() {}

  public static Connection over(Connection real, Supplier<Fate> fates) {
    return deciding(real, request -> fates.get());
  }

  /** Like {@link #over}, with a look at each request. */
  public static Connection deciding(Connection real, Function<TxnRequest, Fate> fates) {
    AsyncConnection async =
        CountingConnection.proxy(
            AsyncConnection.class,
            (method, arguments) ->
                method.getName().equals("txn") && !((TxnRequest) arguments[0]).compares().isEmpty()
                    ? txn(real, (TxnRequest) arguments[0], fates.apply((TxnRequest) arguments[0]))
                    : method.invoke(real.async(), arguments));
    return CountingConnection.proxy(
        Connection.class,
        (method, arguments) ->
            method.getName().equals("async") ? async : method.invoke(real, arguments));
  }

  /** A third gets lost in one way or another, but never more than two in a row. */
  public static Supplier<Fate> some(Random random) {
    List<Fate> losses = List.of(Fate.ANSWER_LOST, Fate.REQUEST_LOST, Fate.LATE);
    int[] inARow = {0};
    return () -> {
      boolean lost = inARow[0] < 2 && random.nextInt(3) == 0;
      inARow[0] = lost ? inARow[0] + 1 : 0;
      return lost ? losses.get(random.nextInt(losses.size())) : Fate.ANSWERED;
    };
  }

  private static CompletionStage<TxnResult> txn(Connection real, TxnRequest request, Fate fate) {
    return switch (fate) {
      case ANSWERED -> real.async().txn(request);
      case ANSWER_LOST ->
          real.async()
              .txn(request)
              .thenCompose(unheard -> failed(ErrorState.OUTCOME_UNKNOWN, true));
      case REQUEST_LOST -> failed(ErrorState.OUTCOME_UNKNOWN, true);
      case LATE -> {
        CompletableFuture<TxnResult> late = failed(ErrorState.OUTCOME_UNKNOWN, true);
        // On its way at the same time as whatever the caller does next.
        real.async().txn(request);
        yield late;
      }
      case REFUSED -> failed(ErrorState.CONNECTION_FAILED, false);
    };
  }

  private static CompletableFuture<TxnResult> failed(ErrorState state, boolean outcomeUnknown) {
    return CompletableFuture.failedFuture(
        new HoldfastException(
            state, "lost on purpose", "UNAVAILABLE", List.of(), 0, outcomeUnknown, null));
  }
}
