package io.holdfast.server.configuration.api.history;

import io.grpc.stub.StreamObserver;
import io.holdfast.api.holdfastpb.ActivityGrpc;
import io.holdfast.api.holdfastpb.ActivityRequest;
import io.holdfast.api.holdfastpb.ActivityResponse;
import io.holdfast.server.configuration.api.Calls;
import io.holdfast.server.configuration.change.usecase.RolloutActivity;
import io.holdfast.server.configuration.change.usecase.RolloutActivity.Period;
import io.holdfast.server.configuration.history.ActivityPage;
import io.holdfast.server.configuration.history.ActivityPosition;
import io.holdfast.server.configuration.history.ActivityPosition.PageToken;
import io.holdfast.server.configuration.history.HistoryContext;
import io.holdfast.server.grpc.Answers;
import io.holdfast.server.input.Quantity;
import java.time.Instant;

/** Implements the gRPC service {@code holdfastpb.Activity}. */
public final class ActivityGrpcService extends ActivityGrpc.ActivityImplBase {
  private static final int TIME_CHARS_MAX = 50;

  private final HistoryContext context;
  private final HistoryGrpcService history;

  public ActivityGrpcService(HistoryContext context, HistoryGrpcService history) {
    this.context = context;
    this.history = history;
  }

  @Override
  public void list(ActivityRequest request, StreamObserver<ActivityResponse> observer) {
    int limit = HistoryGrpcService.limitOf(request.getLimit());
    Answers.send(
        observer,
        () -> {
          PageToken start = startOf(request);
          RolloutActivity.Source rollouts = context.rollouts();
          return history.read(
              reader ->
                  new ActivityPage(reader, rollouts, start, limit, request.getReveal()).read());
        },
        (header, page) -> page.setHeader(header).build());
  }

  private PageToken startOf(ActivityRequest request) {
    if (!request.getPageToken().isEmpty()) {
      try {
        return PageToken.decode(request.getPageToken());
      } catch (IllegalArgumentException malformed) {
        throw Calls.invalid(
            "invalid page token; use that of the previous page, or none for the first");
      }
    }
    Instant now = Instant.ofEpochMilli(context.member().environment().wallMillis());
    Period period =
        new Period(
            request.getSince().isEmpty() ? 0 : millis("since", request.getSince(), now),
            request.getUntil().isEmpty()
                ? Long.MAX_VALUE
                : millis("until", request.getUntil(), now));
    if (period.sinceMillis() > period.untilMillis()) {
      throw Calls.invalid(
          "the period ends before it starts; since must be the earlier time, as in since 2h until 1h");
    }
    return new PageToken(period, ActivityPosition.START);
  }

  private static long millis(String name, String text, Instant now) {
    if (text.length() > TIME_CHARS_MAX) {
      throw Calls.invalid(name + " is too long; use 1h or 2026-03-01T12:00:00Z");
    }
    try {
      return Quantity.moment(text, now).toEpochMilli();
    } catch (IllegalArgumentException invalid) {
      throw Calls.invalid(name + ": " + invalid.getMessage());
    }
  }
}
