package io.holdfast.server.grpc;

import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.etcdserverpb.ResponseHeader;
import io.holdfast.server.error.Causes;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.service.AuthService;
import io.holdfast.server.service.Response;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Answers unary calls when a use case completes, on whichever thread completes it.
 *
 * <p>Users and roles may change between the moment at which a caller is recognized and the one that
 * counts. Nothing is done then, and the caller is recognized again, once: what is allowed before
 * and after the change must not fail for it. A signed token stays as old as it is.
 */
public final class Answers {
  private Answers() {}

  /**
   * @param useCase reads the request and starts; may throw what the call is to fail with
   * @param encode makes the message out of the header and the use case's result
   */
  public static <T, R> void send(
      StreamObserver<R> observer,
      Supplier<CompletionStage<Response<T>>> useCase,
      BiFunction<ResponseHeader, T, R> encode) {
    send(observer, useCase, encode, Failures::of);
  }

  /**
   * @param encode makes the message out of the header and the use case's result
   * @param failures makes what the call is to be closed with
   */
  public static <T, R> void send(
      StreamObserver<R> observer,
      Supplier<CompletionStage<Response<T>>> useCase,
      BiFunction<ResponseHeader, T, R> encode,
      Function<Throwable, StatusRuntimeException> failures) {
    Context context = Context.current();
    Consumer<Throwable> whenRefused =
        new Consumer<>() {
          private int attempts = 1;
          private long triedRevision = -1;

          @Override
          public void accept(Throwable failure) {
            if (isOfOldRevision(failure) && !context.isCancelled()) {
              context.run(() -> retry(failure));
            } else {
              observer.onError(failures.apply(failure));
            }
          }

          /** Retries while the caller gets a newer auth revision, which a signed token does not. */
          private void retry(Throwable failure) {
            long revision = Credential.current().authRevision();
            if (revision > triedRevision && attempts++ < AuthService.AUTH_CHANGE_ATTEMPTS_MAX) {
              triedRevision = revision;
              attempt(observer, useCase, encode, this);
            } else {
              observer.onError(failures.apply(failure));
            }
          }
        };
    attempt(observer, useCase, encode, whenRefused);
  }

  private static <T, R> void attempt(
      StreamObserver<R> observer,
      Supplier<CompletionStage<Response<T>>> useCase,
      BiFunction<ResponseHeader, T, R> encode,
      Consumer<Throwable> whenRefused) {
    CompletionStage<Response<T>> stage;
    try {
      stage = useCase.get();
    } catch (RuntimeException e) {
      whenRefused.accept(e);
      return;
    }
    stage.whenComplete(
        (response, failure) -> {
          if (failure == null) {
            complete(observer, response, encode);
          } else {
            whenRefused.accept(failure);
          }
        });
  }

  private static boolean isOfOldRevision(Throwable failure) {
    Throwable cause = Causes.unwrap(failure);
    return cause instanceof StoreException refusal
        && refusal.error() == EtcdError.AUTH_REVISION_OLD;
  }

  private static <T, R> void complete(
      StreamObserver<R> observer, Response<T> response, BiFunction<ResponseHeader, T, R> encode) {
    R message;
    try {
      message = encode.apply(Responses.header(response.header()), response.body());
    } catch (RuntimeException e) {
      observer.onError(Failures.of(e));
      return;
    }
    observer.onNext(message);
    observer.onCompleted();
  }
}
