package io.holdfast.server.configuration.api.rollout;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.etcdserverpb.ResponseHeader;
import io.holdfast.api.holdfastpb.StartReportRequest;
import io.holdfast.api.holdfastpb.StartReportResponse;
import io.holdfast.api.holdfastpb.StartsGrpc;
import io.holdfast.formats.saved.StartRecord;
import io.holdfast.formats.saved.StartValues;
import io.holdfast.server.configuration.api.Calls;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.StartScope;
import io.holdfast.server.configuration.change.usecase.StartUseCases;
import io.holdfast.server.grpc.Answers;
import io.holdfast.server.service.Response;
import java.util.concurrent.CompletionStage;

/** Implements the gRPC service {@code holdfastpb.Starts}. */
public final class StartsGrpcService extends StartsGrpc.StartsImplBase {
  private final StartUseCases starts;

  public StartsGrpcService(StartUseCases starts) {
    this.starts = starts;
  }

  @Override
  public void report(StartReportRequest request, StreamObserver<StartReportResponse> observer) {
    Answers.send(
        observer,
        () -> take(request),
        (header, advice) ->
            response(header, advice)
                .setKnowsSharedLayers(request.getSharedLayersCount() > 0)
                .build());
  }

  private CompletionStage<Response<StartUseCases.Advice>> take(StartReportRequest request) {
    StartScope scope =
        new StartScope(
            request.getNamespace(),
            request.getPrefix(),
            request.getApplication(),
            request.getProfilesList(),
            request.getSharedLayersList());
    StartUseCases.Attempt attempt =
        new StartUseCases.Attempt(
            Calls.requester(),
            scope,
            request.getVersion(),
            request.getAttempt(),
            request.getProgram());
    return switch (request.getStep()) {
      case BEGIN -> starts.begin(attempt, request.getRound(), request.getWaited());
      case STARTING -> starts.starting(attempt);
      case STARTED -> starts.started(attempt);
      case FELL_BACK -> starts.fellBack(attempt, request.getPropertiesList());
      case ENDED -> starts.ended(attempt);
      case CONFIRM -> starts.confirm(attempt, request.getRevision(), true);
      case SUPERSEDE -> starts.confirm(attempt, request.getRevision(), false);
      case UNRECOGNIZED -> throw Change.invalid("unknown step of a start; upgrade this member");
    };
  }

  private static StartReportResponse.Builder response(
      ResponseHeader header, StartUseCases.Advice advice) {
    boolean job = advice.verdict() == StartRecord.Verdict.JOB;
    StartReportResponse.Builder response =
        StartReportResponse.newBuilder()
            .setHeader(header)
            .setJob(job)
            .setVerdict(
                job
                    ? StartReportResponse.Verdict.KNOWN_GOOD
                    : StartReportResponse.Verdict.valueOf(advice.verdict().name()))
            .setRound(advice.round())
            .setRevision(advice.values().revision());
    for (StartValues.Entry entry : advice.values().entries()) {
      response
          .addKeysBuilder()
          .setKey(ByteString.copyFrom(entry.key().toByteArray()))
          .setValue(ByteString.copyFrom(entry.value().toByteArray()))
          .setModRevision(entry.modRevision());
    }
    return response;
  }
}
