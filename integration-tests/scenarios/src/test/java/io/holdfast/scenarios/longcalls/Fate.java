package io.holdfast.scenarios.longcalls;

import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** What becomes of one open call, in the words of docs/reference/keys.md; the first news counts. */
final class Fate {
  static final String GOES_ON = "continues";
  static final String CONNECTION_LOST = "connection lost";

  private final CompletableFuture<String> news = new CompletableFuture<>();

  void goesOn() {
    is(GOES_ON);
  }

  void is(String words) {
    news.complete(words);
  }

  void failed(Throwable failure) {
    is(words(failure));
  }

  boolean isKnown() {
    return news.isDone();
  }

  /** Waits for the news. */
  String await(Duration patience) throws InterruptedException {
    try {
      return news.get(patience.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return "no news within " + patience;
    } catch (ExecutionException e) {
      throw new AssertionError(e);
    }
  }

  private static String words(Throwable failure) {
    Status status = Status.fromThrowable(failure);
    String description = status.getDescription();
    if (description != null && description.startsWith("etcdserver: ")) {
      return "`" + status.getCode() + "` " + description.substring("etcdserver: ".length());
    }
    return status.getCode() == Status.Code.UNAVAILABLE
        ? CONNECTION_LOST
        : "`" + status.getCode() + "` " + description;
  }
}
