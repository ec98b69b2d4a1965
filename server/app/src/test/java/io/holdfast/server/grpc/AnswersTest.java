package io.holdfast.server.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.service.Response;
import io.holdfast.server.service.ResponseHeader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class AnswersTest {
  private static final Context.Key<String> CALLER = Context.key("caller");
  private static final Response<String> DONE =
      new Response<>(new ResponseHeader(1, 2, 3, 4), "done");

  private final List<String> seen = new ArrayList<>();

  /** As when a role is granted while a read is under way. */
  @Test
  void aCallerIsRecognizedAgainWhenUsersHaveChangedMeanwhile() throws Exception {
    ask(List.of(CompletableFuture.failedFuture(EtcdError.AUTH_REVISION_OLD.asException()), done()));
    assertEquals(List.of("asked by ann", "asked by ann", "done"), seen);
  }

  @Test
  void whoseTokenStaysOldIsToldSo() throws Exception {
    CompletableFuture<Response<String>> old =
        CompletableFuture.failedFuture(EtcdError.AUTH_REVISION_OLD.asException());
    ask(List.of(old, old, done()));
    assertEquals(
        List.of(
            "asked by ann",
            "asked by ann",
            "INVALID_ARGUMENT: etcdserver: revision of auth store is old"),
        seen);
  }

  @Test
  void nothingElseIsAskedForTwice() throws Exception {
    ask(List.of(CompletableFuture.failedFuture(EtcdError.TIMEOUT.asException()), done()));
    assertEquals(List.of("asked by ann", "UNAVAILABLE: etcdserver: request timed out"), seen);
  }

  private static CompletableFuture<Response<String>> done() {
    return CompletableFuture.completedFuture(DONE);
  }

  private void ask(List<CompletableFuture<Response<String>>> answers) throws Exception {
    Deque<CompletableFuture<Response<String>>> left = new ArrayDeque<>(answers);
    Context.current()
        .withValue(CALLER, "ann")
        .run(
            () ->
                Answers.send(
                    observer(),
                    () -> {
                      seen.add("asked by " + CALLER.get());
                      return left.remove();
                    },
                    (header, body) -> body));
  }

  private StreamObserver<String> observer() {
    return new StreamObserver<>() {
      @Override
      public void onNext(String value) {
        seen.add(value);
      }

      @Override
      public void onError(Throwable failure) {
        seen.add(failure.getMessage());
      }

      @Override
      public void onCompleted() {
        // The answer was seen.
      }
    };
  }
}
