package io.holdfast.server.configuration.api.application;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.holdfastpb.ApplicationCoordinationRequest;
import io.holdfast.api.holdfastpb.ApplicationCoordinationResponse;
import io.holdfast.api.holdfastpb.ApplicationCreateRequest;
import io.holdfast.api.holdfastpb.ApplicationCreateResponse;
import io.holdfast.api.holdfastpb.ApplicationDeleteRequest;
import io.holdfast.api.holdfastpb.ApplicationDeleteResponse;
import io.holdfast.api.holdfastpb.ApplicationDescribeRequest;
import io.holdfast.api.holdfastpb.ApplicationDescribeResponse;
import io.holdfast.api.holdfastpb.ApplicationListRequest;
import io.holdfast.api.holdfastpb.ApplicationListResponse;
import io.holdfast.api.holdfastpb.ApplicationShareRequest;
import io.holdfast.api.holdfastpb.ApplicationShareResponse;
import io.holdfast.api.holdfastpb.ApplicationUseRequest;
import io.holdfast.api.holdfastpb.ApplicationUseResponse;
import io.holdfast.api.holdfastpb.ApplicationsGrpc;
import io.holdfast.api.holdfastpb.PromotionRequest;
import io.holdfast.api.holdfastpb.PromotionResponse;
import io.holdfast.api.holdfastpb.PropertiesRequest;
import io.holdfast.api.holdfastpb.PropertiesResponse;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.api.Calls;
import io.holdfast.server.configuration.api.schema.SchemasGrpcService;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases;
import io.holdfast.server.configuration.change.usecase.Status;
import io.holdfast.server.configuration.extension.ApplicationDeletion;
import io.holdfast.server.configuration.manage.CoordinationState;
import io.holdfast.server.configuration.manage.Creation;
import io.holdfast.server.configuration.manage.CreationRequest;
import io.holdfast.server.configuration.manage.Deletion;
import io.holdfast.server.configuration.manage.Descriptions;
import io.holdfast.server.configuration.manage.Findings;
import io.holdfast.server.configuration.manage.LayerAccess;
import io.holdfast.server.configuration.manage.LayerSharing;
import io.holdfast.server.configuration.manage.LayerUse;
import io.holdfast.server.configuration.manage.ManageContext;
import io.holdfast.server.configuration.manage.Promotion;
import io.holdfast.server.configuration.manage.PromotionScope;
import io.holdfast.server.configuration.manage.Settings;
import io.holdfast.server.configuration.manage.Steps;
import io.holdfast.server.configuration.model.StoreErrors;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.grpc.Answers;
import io.holdfast.server.grpc.memory.CallMemory;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.memory.ResponseMemory;
import io.holdfast.server.reserved.RecordKeys;
import io.holdfast.server.service.ClusterMember;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import io.holdfast.server.undo.Annotation;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Implements the gRPC service {@code holdfastpb.Applications}. */
public final class ApplicationsGrpcService extends ApplicationsGrpc.ApplicationsImplBase {
  private static final int TARGET_CHARS_MAX = 500;
  private static final int CREATION_ATTEMPTS_MAX = 10;

  private final ManageContext context;
  private final SchemasGrpcService schemas;
  private final Steps steps;

  public ApplicationsGrpcService(ManageContext context, SchemasGrpcService schemas) {
    this.context = context;
    this.schemas = schemas;
    this.steps = new Steps(context.useCases().auth());
  }

  /**
   * The context of a gRPC call, captured on its thread for work that continues on other threads.
   */
  private record Call(Requester who, Optional<ResponseMemory> memory) {
    static Call current() {
      return new Call(
          Calls.requester().until(Context.current()::isCancelled), CallMemory.ofResponse());
    }

    Caller caller() {
      return who.caller();
    }
  }

  private <T> CompletionStage<T> read(Call call, Function<StoreView, T> work) {
    return context.replica().clientWork().respond(call.caller(), call.memory, work);
  }

  private <T> CompletionStage<T> readWithMembers(
      Call call, BiFunction<StoreView, List<ClusterMember>, T> work) {
    return context
        .useCases()
        .cluster()
        .memberList(true)
        .thenCompose(members -> read(call, store -> work.apply(store, members.body())));
  }

  private <T> Response<T> now(T body) {
    return new Response<>(context.member().header(), body);
  }

  @Override
  public void create(
      ApplicationCreateRequest request, StreamObserver<ApplicationCreateResponse> observer) {
    Answers.send(
        observer,
        () -> create(Call.current(), request).thenApply(this::now),
        (header, response) -> response.setHeader(header).build());
  }

  private CompletionStage<ApplicationCreateResponse.Builder> create(
      Call call, ApplicationCreateRequest given) {
    Findings invalid = new Findings();
    Optional<CreationRequest> valid = CreationRequest.of(given, invalid);
    if (valid.isEmpty()) {
      return unlessPreview(
              given.getPreview(), invalid, () -> CompletableFuture.completedStage(null))
          .thenApply(done -> ApplicationCreateResponse.newBuilder().addAllFindings(invalid.all()));
    }
    return planCreation(call.who, call.memory, valid.get())
        .thenCompose(
            creation -> {
              Steps.requireClient(call.who);
              return create(call.who, valid.get(), creation, CREATION_ATTEMPTS_MAX);
            });
  }

  private CompletionStage<Creation> planCreation(
      Requester who, Optional<ResponseMemory> memory, CreationRequest request) {
    return readWithMembers(
        new Call(who, memory),
        (store, members) ->
            new Creation(context, request.orRecordedUses(store), who.caller())
                .plan(store, members));
  }

  private CompletionStage<ApplicationCreateResponse.Builder> create(
      Requester who, CreationRequest request, Creation creation, int attemptsLeft) {
    return steps
        .run(who, creation.checks())
        .thenCompose(
            checked ->
                unlessPreview(
                    request.given().getPreview(),
                    creation.findings(),
                    () -> creation.run(steps, who)))
        .thenApply(done -> creation.response())
        .exceptionallyCompose(
            failure ->
                attemptsLeft > 1 && StoreErrors.is(failure, EtcdError.APPLICATION_CONFLICT)
                    ? steps
                        .run(who, current -> planCreation(current, Optional.empty(), request))
                        .thenCompose(
                            again ->
                                again.continues(creation)
                                    ? create(who, request, again, attemptsLeft - 1)
                                    : CompletableFuture.failedStage(failure))
                    : CompletableFuture.failedStage(failure));
  }

  private static CompletionStage<?> unlessPreview(
      boolean preview, Findings findings, Supplier<CompletionStage<?>> writes) {
    if (preview) {
      return CompletableFuture.completedStage(null);
    }
    findings.requireNone();
    return writes.get();
  }

  @Override
  public void describe(
      ApplicationDescribeRequest request, StreamObserver<ApplicationDescribeResponse> observer) {
    Answers.send(
        observer,
        () -> {
          Call call = Call.current();
          ApplicationKeys keys = keysOf(request.getPrefix(), request.getName());
          Findings findings = new Findings();
          boolean spring = Settings.isSpring(request.getFramework(), findings);
          findings.requireNone();
          return readWithMembers(
              call,
              (store, members) ->
                  now(
                      new Descriptions(context, store, call.caller())
                          .describe(keys, spring, request.getCaFile(), members)));
        },
        (header, response) -> response.setHeader(header).build());
  }

  @Override
  public void coordination(
      ApplicationCoordinationRequest request,
      StreamObserver<ApplicationCoordinationResponse> observer) {
    Answers.send(
        observer,
        () -> {
          Call call = Call.current();
          ApplicationKeys keys = keysOf(request.getPrefix(), request.getName());
          return read(
              call,
              store ->
                  new Response<>(
                      context.member().header(store.revision()),
                      new CoordinationState(context.member(), store, keys).readAs(call.caller())));
        },
        (header, response) -> response.setHeader(header).build());
  }

  /**
   * Returns the key layout of an existing application. The name is checked less strictly than on
   * creation, because an application also comes into being by writing its keys directly.
   */
  private static ApplicationKeys keysOf(String prefix, String name) {
    ApplicationKeys keys = new ApplicationKeys(prefix, name);
    if (!isValid(keys)) {
      Findings findings = new Findings();
      refuse(keys, findings);
      findings.requireNone();
    }
    return keys;
  }

  private static boolean isValid(ApplicationKeys keys) {
    return Layer.isName(keys.application())
        && !keys.target().startsWith(RecordKeys.FOLDER)
        && keys.target().length() <= TARGET_CHARS_MAX;
  }

  private static void refuse(ApplicationKeys keys, Findings findings) {
    findings.invalid("application", keys.target(), "Name one from the list of applications.");
  }

  @Override
  public void list(
      ApplicationListRequest request, StreamObserver<ApplicationListResponse> observer) {
    Optional<String> prefix = Optional.of(request.getPrefix()).filter(any -> request.hasPrefix());
    Answers.send(
        observer,
        () -> {
          Call call = Call.current();
          return read(
              call, store -> now(new Descriptions(context, store, call.caller()).list(prefix)));
        },
        (header, response) -> response.setHeader(header).build());
  }

  @Override
  public void delete(
      ApplicationDeleteRequest request, StreamObserver<ApplicationDeleteResponse> observer) {
    Answers.send(
        observer,
        () -> delete(Call.current(), request).thenApply(this::now),
        (header, response) -> response.setHeader(header).build());
  }

  private CompletionStage<ApplicationDeleteResponse.Builder> delete(
      Call call, ApplicationDeleteRequest request) {
    ApplicationKeys keys = new ApplicationKeys(request.getPrefix(), request.getName());
    if (!isValid(keys) || keys.isShared()) {
      Findings invalid = new Findings();
      refuse(keys, invalid);
      return unlessPreview(
              request.getPreview(), invalid, () -> CompletableFuture.completedStage(null))
          .thenApply(done -> ApplicationDeleteResponse.newBuilder().addAllFindings(invalid.all()));
    }
    String given = call.who.annotation().message();
    // Skip schema validation, which would refuse to delete a required property.
    Requester who =
        call.who
            .with(Set.of(Exemption.SCHEMA_OVERRIDE))
            .annotated(
                Annotation.of(
                    given.isEmpty() ? "Delete the application " + keys.application() : given));
    return read(
            call,
            store -> {
              context.member().applier().auth().checkRoot(call.caller());
              return Deletion.plan(context, new ApplicationDeletion(store, call.caller(), keys));
            })
        .thenCompose(
            deletion ->
                unlessPreview(
                        request.getPreview(), deletion.findings(), () -> deletion.run(steps, who))
                    .thenApply(done -> deletion.response()));
  }

  @Override
  public void use(ApplicationUseRequest request, StreamObserver<ApplicationUseResponse> observer) {
    Answers.send(
        observer,
        () ->
            LayerUse.run(
                    context,
                    Call.current().who,
                    keysOf(request.getPrefix(), request.getName())
                        .using(request.getSharedLayersList()),
                    request.getApprove(),
                    request.getPreview())
                .thenApply(this::now),
        (header, response) -> response.setHeader(header).build());
  }

  @Override
  public void share(
      ApplicationShareRequest request, StreamObserver<ApplicationShareResponse> observer) {
    Answers.send(
        observer,
        () -> {
          LayerAccess access =
              new LayerAccess(
                  context,
                  keysOf(request.getPrefix(), request.getName()),
                  keysOf(request.getPrefix(), request.getLayer()));
          return new LayerSharing(context, Call.current().who, access)
              .run(request.getRevoke(), request.getPreview())
              .thenApply(this::now);
        },
        (header, response) -> response.setHeader(header).build());
  }

  @Override
  public void promote(PromotionRequest request, StreamObserver<PromotionResponse> observer) {
    Answers.send(
        observer,
        () -> {
          Call call = Call.current();
          PromotionScope scope = PromotionScope.of(request);
          return plan(call, scope).thenCompose(planned -> propose(call, scope, planned));
        },
        (header, response) -> response.setHeader(header).build());
  }

  private CompletionStage<Response<Promotion>> plan(Call call, PromotionScope scope) {
    Function<UnaryOperator<Promotion>, CompletionStage<Response<Promotion>>> planning =
        fill ->
            read(
                call,
                store ->
                    new Response<>(
                        context.member().header(store.revision()),
                        fill.apply(new Promotion(context, store, call.caller(), scope))));
    if (scope.request().getPropertiesCount() == 0) {
      return planning.apply(Promotion::ofKeys);
    }
    CompletionStage<PropertiesResponse> source =
        properties(scope.propertiesOf(scope.request().getSource()));
    return properties(scope.propertiesOf(scope.request().getTarget()))
        .thenCompose(
            target ->
                source.thenCompose(
                    offered ->
                        planning.apply(promotion -> promotion.ofProperties(offered, target))));
  }

  /**
   * Gets an application's effective properties from the schema service. Must run on the gRPC call's
   * thread, because that service reads the caller from the gRPC context.
   */
  private CompletionStage<PropertiesResponse> properties(PropertiesRequest request) {
    return schemas.propertiesOf(request).thenApply(done -> done.body().build());
  }

  private CompletionStage<Response<PromotionResponse.Builder>> propose(
      Call call, PromotionScope scope, Response<Promotion> planned) {
    PromotionRequest request = scope.request();
    PromotionResponse.Builder response = planned.body().response();
    if (!request.getPreviewId().isEmpty()
        && !request.getPreviewId().equals(response.getPreviewId())) {
      throw Promotion.changedMeanwhile();
    }
    if (request.getPreview() || response.getChangesCount() == 0) {
      return CompletableFuture.completedStage(planned.map(any -> response));
    }
    if (!response.getOrderConflict().isEmpty()) {
      throw new StoreException(
          EtcdError.APPLICATION_STATE,
          "one revision cannot keep the order of the keys: "
              + Findings.quoted(response.getOrderConflict())
              + ". Set each property in only one of them");
    }
    Promotion promotion = planned.body();
    RolloutUseCases rollouts = context.drafts().rollouts();
    Steps.requireClient(call.who);
    return steps
        .run(
            call.who.fenced(promotion.fence()),
            current -> rollouts.create(current, promotion.draft(), promotion.changes()))
        .thenApply(
            created -> {
              Status draft = created.body();
              response
                  .setDraft(draft.rollout().title() + "@" + draft.rollout().environment())
                  .setDraftId(draft.draftId())
                  .setNeedsApproval(draft.review().needsApproval());
              return planned.map(any -> response);
            });
  }
}
