package io.holdfast.server.simulation.feature;

import io.holdfast.server.member.Member;
import io.holdfast.server.service.Response;
import io.holdfast.server.simulation.Caller;
import io.holdfast.server.simulation.Cluster;
import io.holdfast.server.simulation.Machine;
import io.holdfast.server.simulation.Timeline;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Sends requests to members over the simulated network. */
final class Requests {
  private static final long POLL_NANOS = 10 * Timeline.MILLI;

  private final Timeline timeline;
  private final Caller caller;

  Requests(Cluster cluster, SplittableRandom random) {
    timeline = cluster.timeline();
    caller = new Caller(cluster, random);
  }

  /** Sends to any member. */
  <T> void send(
      Function<Member, CompletionStage<Response<T>>> request,
      BiConsumer<Response<T>, Throwable> then) {
    caller.call(request, then);
  }

  <T> void send(
      Machine machine,
      Function<Member, CompletionStage<Response<T>>> request,
      BiConsumer<Response<T>, Throwable> then) {
    caller.call(machine, request, then);
  }

  /**
   * Sends to a member and runs the timeline until the outcome is known.
   *
   * @throws java.util.concurrent.CompletionException if the request failed
   */
  <T> Response<T> await(Machine machine, Function<Member, CompletionStage<Response<T>>> request) {
    CompletableFuture<Response<T>> answer = new CompletableFuture<>();
    send(
        machine,
        request,
        (response, failure) -> {
          if (failure == null) {
            answer.complete(response);
          } else {
            answer.completeExceptionally(failure);
          }
        });
    while (!answer.isDone()) {
      timeline.runUntil(timeline.now() + POLL_NANOS);
    }
    return answer.join();
  }
}
