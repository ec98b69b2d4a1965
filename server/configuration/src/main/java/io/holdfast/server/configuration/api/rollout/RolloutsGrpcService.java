package io.holdfast.server.configuration.api.rollout;

import static io.holdfast.server.configuration.api.Calls.caller;
import static io.holdfast.server.configuration.api.Calls.requester;

import io.grpc.stub.StreamObserver;
import io.holdfast.api.holdfastpb.ApplyRequest;
import io.holdfast.api.holdfastpb.ApplyResponse;
import io.holdfast.api.holdfastpb.ApprovalRule;
import io.holdfast.api.holdfastpb.ApprovalRulesRequest;
import io.holdfast.api.holdfastpb.ApprovalRulesResponse;
import io.holdfast.api.holdfastpb.CreateDraftRequest;
import io.holdfast.api.holdfastpb.DraftDiffRequest;
import io.holdfast.api.holdfastpb.DraftDiffResponse;
import io.holdfast.api.holdfastpb.DraftPlanRequest;
import io.holdfast.api.holdfastpb.JoinRequest;
import io.holdfast.api.holdfastpb.JoinResponse;
import io.holdfast.api.holdfastpb.LastingValuesRequest;
import io.holdfast.api.holdfastpb.LastingValuesResponse;
import io.holdfast.api.holdfastpb.OverlayRequest;
import io.holdfast.api.holdfastpb.OverlayResponse;
import io.holdfast.api.holdfastpb.PlanResponse;
import io.holdfast.api.holdfastpb.RejectRequest;
import io.holdfast.api.holdfastpb.RolloutAbortRequest;
import io.holdfast.api.holdfastpb.RolloutListRequest;
import io.holdfast.api.holdfastpb.RolloutListResponse;
import io.holdfast.api.holdfastpb.RolloutOptionsRequest;
import io.holdfast.api.holdfastpb.RolloutRequest;
import io.holdfast.api.holdfastpb.RolloutResponse;
import io.holdfast.api.holdfastpb.RolloutRestartRequest;
import io.holdfast.api.holdfastpb.RolloutRevertRequest;
import io.holdfast.api.holdfastpb.RolloutStartRequest;
import io.holdfast.api.holdfastpb.RolloutsGrpc;
import io.holdfast.api.holdfastpb.UploadRequest;
import io.holdfast.api.holdfastpb.UploadResponse;
import io.holdfast.server.configuration.change.Deadline;
import io.holdfast.server.configuration.change.machine.Run;
import io.holdfast.server.configuration.change.machine.Stage;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.Name;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.NewDraft;
import io.holdfast.server.configuration.change.usecase.Status;
import io.holdfast.server.configuration.check.PlanMessages;
import io.holdfast.server.grpc.Answers;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Response;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Implements the gRPC service {@code holdfastpb.Rollouts}. */
public final class RolloutsGrpcService extends RolloutsGrpc.RolloutsImplBase {
  private final RolloutUseCases rollouts;

  public RolloutsGrpcService(RolloutUseCases rollouts) {
    this.rollouts = rollouts;
  }

  private static Name name(RolloutRequest request) {
    return new Name(request.getName(), request.getDraftId());
  }

  @Override
  public void upload(UploadRequest request, StreamObserver<UploadResponse> observer) {
    Answers.send(
        observer,
        () ->
            rollouts.upload(
                requester(),
                request.getUploadId(),
                request.getPart(),
                RolloutMessages.changes(request.getChangesList())),
        (header, id) -> UploadResponse.newBuilder().setHeader(header).setUploadId(id).build());
  }

  @Override
  public void apply(ApplyRequest request, StreamObserver<ApplyResponse> observer) {
    Answers.send(
        observer,
        () -> rollouts.apply(requester(), RolloutMessages.changeSet(request.getChanges())),
        (header, keys) ->
            ApplyResponse.newBuilder()
                .setHeader(header)
                .addAllConflicts(RolloutMessages.conflicts(keys))
                .build());
  }

  @Override
  public void createDraft(CreateDraftRequest request, StreamObserver<RolloutResponse> observer) {
    create(request, request.getDurationMillis() != 0, observer);
  }

  @Override
  public void createTemporaryDraft(
      CreateDraftRequest request, StreamObserver<RolloutResponse> observer) {
    create(request, true, observer);
  }

  @Override
  public void cancelDeadline(RolloutRequest request, StreamObserver<RolloutResponse> observer) {
    answer(observer, () -> rollouts.cancelDeadline(requester(), name(request)));
  }

  private void create(
      CreateDraftRequest request, boolean temporary, StreamObserver<RolloutResponse> observer) {
    answer(
        observer,
        () ->
            rollouts.create(
                requester(),
                new NewDraft(
                    request.getName(),
                    request.getTarget(),
                    request.getMessage(),
                    request.getReplace(),
                    "",
                    temporary ? Deadline.after(request.getDurationMillis()) : Deadline.NONE),
                RolloutMessages.changeSet(request.getChanges())));
  }

  @Override
  public void approve(RolloutRequest request, StreamObserver<RolloutResponse> observer) {
    answer(observer, () -> rollouts.approve(requester(), name(request)));
  }

  @Override
  public void reject(RejectRequest request, StreamObserver<RolloutResponse> observer) {
    Name name = new Name(request.getName(), request.getDraftId());
    answer(observer, () -> rollouts.reject(requester(), name, request.getMessage()));
  }

  @Override
  public void delete(RolloutRequest request, StreamObserver<RolloutResponse> observer) {
    answer(observer, () -> rollouts.delete(requester(), name(request)));
  }

  @Override
  public void start(RolloutStartRequest request, StreamObserver<RolloutResponse> observer) {
    start(request, Run.Options.NONE, observer);
  }

  private void start(
      RolloutStartRequest request, Run.Options options, StreamObserver<RolloutResponse> observer) {
    answer(
        observer,
        () ->
            rollouts.start(
                requester()
                    .with(request.getIgnoreAlerts() ? Set.of(Exemption.FIRING_ALERTS) : Set.of()),
                new Name(request.getName(), request.getDraftId()),
                Stage.parse(request.getStages(), request.getBakeMillis()),
                request.getReportTimeoutMillis(),
                options));
  }

  @Override
  public void startWithOptions(
      RolloutOptionsRequest request, StreamObserver<RolloutResponse> observer) {
    Run.Exits exits = request.getAllowDowntime() ? Run.Exits.ANY : Run.Exits.EXCEPT_LAST_READY;
    start(
        request.getStart(),
        new Run.Options(
            request.getRestart(),
            request.getRequireTried(),
            request.getStartTimeoutMillis(),
            request.getAutomatic() ? exits : Run.Exits.NONE),
        observer);
  }

  @Override
  public void join(JoinRequest request, StreamObserver<JoinResponse> observer) {
    Answers.send(
        observer,
        () -> rollouts.join(requester(), RolloutMessages.joining(request)),
        RolloutMessages::joined);
  }

  @Override
  public void pause(RolloutRequest request, StreamObserver<RolloutResponse> observer) {
    answer(observer, () -> rollouts.setPaused(requester(), name(request), true));
  }

  @Override
  public void resume(RolloutRequest request, StreamObserver<RolloutResponse> observer) {
    answer(observer, () -> rollouts.setPaused(requester(), name(request), false));
  }

  @Override
  public void promote(RolloutRequest request, StreamObserver<RolloutResponse> observer) {
    answer(observer, () -> rollouts.promote(requester(), name(request)));
  }

  @Override
  public void abort(RolloutAbortRequest request, StreamObserver<RolloutResponse> observer) {
    Answers.send(
        observer,
        () ->
            rollouts.abort(
                requester(), request.getName(), request.getTarget(), request.getReason()),
        RolloutMessages::ifAny);
  }

  @Override
  public void restart(RolloutRestartRequest request, StreamObserver<RolloutResponse> observer) {
    Answers.send(
        observer,
        () ->
            rollouts.restart(
                requester(),
                request.getLayer(),
                request.getStartTimeoutMillis(),
                request.getAllowDowntime()),
        RolloutMessages::ifAny);
  }

  @Override
  public void revert(RolloutRevertRequest request, StreamObserver<RolloutResponse> observer) {
    answer(
        observer,
        () ->
            rollouts.revert(
                requester(),
                request.getName(),
                request.getForce(),
                RolloutUseCases.RevertRestarts.of(request.getRestart(), request.getNoRestart())));
  }

  @Override
  public void get(RolloutRequest request, StreamObserver<RolloutResponse> observer) {
    Answers.send(
        observer, () -> rollouts.get(requester(), name(request)), RolloutMessages::withEvidence);
  }

  @Override
  public void list(RolloutListRequest request, StreamObserver<RolloutListResponse> observer) {
    Answers.send(
        observer,
        () ->
            request.getReaching() && !request.getTarget().isEmpty()
                ? rollouts.listReaching(requester(), request.getTarget(), request.getReview())
                : rollouts.list(requester(), request.getTarget(), request.getReview()),
        (header, all) ->
            RolloutListResponse.newBuilder()
                .setHeader(header)
                .addAllRollouts(all.stream().map(RolloutMessages::listed).toList())
                .build());
  }

  @Override
  public void diff(DraftDiffRequest request, StreamObserver<DraftDiffResponse> observer) {
    Answers.send(
        observer,
        () ->
            rollouts.diff(
                requester(), new Name(request.getName(), request.getDraftId()), request.getPart()),
        (header, diff) -> RolloutMessages.diff(header, diff, request.getReveal()));
  }

  @Override
  public void plan(DraftPlanRequest request, StreamObserver<PlanResponse> observer) {
    Name name = new Name(request.getName(), request.getDraftId());
    Answers.send(
        observer,
        () -> rollouts.plan(requester(), name, PlanMessages.options(request.getOptions())),
        PlanMessages::response);
  }

  @Override
  public void overlay(OverlayRequest request, StreamObserver<OverlayResponse> observer) {
    Answers.send(
        observer,
        () -> rollouts.overlay(caller(), request.getDraftId(), request.getPart()),
        RolloutMessages::overlay);
  }

  @Override
  public void lastingValues(
      LastingValuesRequest request, StreamObserver<LastingValuesResponse> observer) {
    Answers.send(
        observer,
        () -> rollouts.lastingValues(requester(), request.getPrefixesList()),
        RolloutMessages::lastingValues);
  }

  @Override
  public void setApprovalRule(
      ApprovalRule request, StreamObserver<ApprovalRulesResponse> observer) {
    Answers.send(
        observer,
        () -> rollouts.setRule(caller(), RolloutMessages.rule(request)),
        RolloutMessages::rules);
  }

  @Override
  public void deleteApprovalRule(
      ApprovalRule request, StreamObserver<ApprovalRulesResponse> observer) {
    Answers.send(
        observer, () -> rollouts.deleteRule(caller(), request.getPrefix()), RolloutMessages::rules);
  }

  @Override
  public void listApprovalRules(
      ApprovalRulesRequest request, StreamObserver<ApprovalRulesResponse> observer) {
    Answers.send(observer, () -> rollouts.rules(caller()), RolloutMessages::rules);
  }

  private static void answer(
      StreamObserver<RolloutResponse> observer,
      Supplier<CompletionStage<Response<Status>>> useCase) {
    Answers.send(observer, useCase, RolloutMessages::response);
  }
}
