package io.holdfast.server.history;

import io.grpc.stub.StreamObserver;
import io.holdfast.api.holdfastpb.ActivityGrpc;
import io.holdfast.api.holdfastpb.ActivityRequest;
import io.holdfast.api.holdfastpb.ActivityResponse;
import io.holdfast.server.grpc.Answers;
import io.holdfast.server.history.ActivityPosition.PageToken;
import io.holdfast.server.input.Quantity;
import io.holdfast.server.member.FeatureContext;
import io.holdfast.server.member.usecase.RolloutActivity;
import io.holdfast.server.member.usecase.RolloutActivity.Period;
import java.time.Instant;

/** Implements the gRPC service {@code holdfastpb.Activity}. */
final class ActivityGrpcService extends ActivityGrpc.ActivityImplBase {
  private static final int TIME_CHARS_MAX = 50;

  private final FeatureContext context;
  private final HistoryGrpcService history;

  ActivityGrpcService(FeatureContext context, HistoryGrpcService history) {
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
          RolloutActivity rollouts = context.useCases().extensions().get(RolloutActivity.class);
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
        throw HistoryGrpcService.invalid(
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
      throw HistoryGrpcService.invalid(
          "the period ends before it starts; since must be the earlier time, as in since 2h until 1h");
    }
    return new PageToken(period, ActivityPosition.START);
  }

  private static long millis(String name, String text, Instant now) {
    if (text.length() > TIME_CHARS_MAX) {
      throw HistoryGrpcService.invalid(name + " is too long; use 1h or 2026-03-01T12:00:00Z");
    }
    try {
      return Quantity.moment(text, now).toEpochMilli();
    } catch (IllegalArgumentException invalid) {
      throw HistoryGrpcService.invalid(name + ": " + invalid.getMessage());
    }
  }
}
