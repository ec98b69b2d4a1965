package io.holdfast.server.configuration.api.history;

import static io.holdfast.server.configuration.api.Calls.invalid;

import io.grpc.stub.StreamObserver;
import io.holdfast.api.holdfastpb.HistoryChangeResponse;
import io.holdfast.api.holdfastpb.HistoryEntry;
import io.holdfast.api.holdfastpb.HistoryGrpc;
import io.holdfast.api.holdfastpb.HistoryListRequest;
import io.holdfast.api.holdfastpb.HistoryListResponse;
import io.holdfast.api.holdfastpb.HistoryPurgeRequest;
import io.holdfast.api.holdfastpb.HistoryRecordRequest;
import io.holdfast.api.holdfastpb.HistoryScope;
import io.holdfast.api.holdfastpb.RollbackRequest;
import io.holdfast.api.holdfastpb.RollbackResponse;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.layers.ProfileLayers;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Command.HistoryChange.Action;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Fence;
import io.holdfast.server.configuration.api.Calls;
import io.holdfast.server.configuration.history.ApplicationPurge;
import io.holdfast.server.configuration.history.HistoryContext;
import io.holdfast.server.configuration.history.HistoryReader;
import io.holdfast.server.configuration.history.Listing;
import io.holdfast.server.configuration.history.Restoration;
import io.holdfast.server.configuration.history.Scope;
import io.holdfast.server.grpc.Answers;
import io.holdfast.server.grpc.memory.CallMemory;
import io.holdfast.server.member.replica.CommandPath;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.usecase.AuthChanges;
import io.holdfast.server.memory.ResponseMemory;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Response;
import io.holdfast.server.undo.RecordedLayers;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/** Implements the gRPC service {@code holdfastpb.History}. */
public final class HistoryGrpcService extends HistoryGrpc.HistoryImplBase {
  private static final int DEFAULT_LIMIT = 20;
  private static final int LIMIT_MAX = 100;

  private final HistoryContext context;
  private final MemberContext member;
  private final CommandPath commands;

  public HistoryGrpcService(HistoryContext context) {
    this.context = context;
    this.member = context.member();
    this.commands = context.replica().commands();
  }

  @Override
  public void list(HistoryListRequest request, StreamObserver<HistoryListResponse> observer) {
    long before = request.getBefore() <= 0 ? Long.MAX_VALUE : request.getBefore();
    int limit = limitOf(request.getLimit());
    Answers.send(
        observer,
        () -> {
          Scope scope = scope(request.getScope());
          Caller caller = Calls.caller();
          AuthState auth = member.applier().auth();
          Caller planner = auth.asPlanner(caller);
          if (planner.equals(caller)
              || auth.allows(caller, KeyRange.prefix(scope.layer()), AccessKind.READ)) {
            return read(
                reader -> new Listing(reader, scope, request.getReveal()).page(before, limit));
          }
          return read(
              planner,
              reader -> withoutValues(new Listing(reader, scope, false).page(before, limit)));
        },
        (header, page) -> page.setHeader(header).build());
  }

  /** A planner needs only to know which commit wrote which keys. */
  private static HistoryListResponse.Builder withoutValues(HistoryListResponse.Builder page) {
    page.getEntriesBuilderList().forEach(HistoryEntry.Builder::clearChanges);
    return page;
  }

  @Override
  public void planRollback(RollbackRequest request, StreamObserver<RollbackResponse> observer) {
    Answers.send(
        observer,
        () -> {
          Scope scope = scope(request.getScope());
          if (request.getRevision() < 1) {
            throw invalid("the revision must be at least 1");
          }
          return read(
              reader ->
                  request.getUndo()
                      ? Restoration.undo(
                          reader,
                          scope,
                          request.getRevision(),
                          request.getKeepLaterChanges(),
                          request.getReveal())
                      : Restoration.rollBack(
                          reader,
                          scope,
                          request.getRevision(),
                          request.getLayerOnly(),
                          request.getReveal()));
        },
        (header, plan) -> plan.setHeader(header).build());
  }

  /** Runs {@code work} with a history reader for the caller of the current gRPC call. */
  <T> CompletionStage<Response<T>> read(Function<HistoryReader, T> work) {
    return read(Calls.caller(), work);
  }

  private <T> CompletionStage<Response<T>> read(Caller caller, Function<HistoryReader, T> work) {
    Optional<ResponseMemory> memory = CallMemory.ofResponse();

    return context
        .replica()
        .clientWork()
        .respond(
            caller,
            memory,
            store ->
                new Response<>(
                    member.header(store.revision()),
                    work.apply(new HistoryReader(context, store, caller))));
  }

  @Override
  public void purge(HistoryPurgeRequest request, StreamObserver<HistoryChangeResponse> observer) {
    AtomicReference<Fence> fence = new AtomicReference<>(Fence.NONE);
    Answers.send(
        observer,
        () -> {
          Scope scope = scope(request.getPrefix(), request.getApplication(), "");
          return ApplicationPurge.run(
              context, Calls.caller(), scope, request.getKeepRevisions(), fence);
        },
        (header, report) ->
            HistoryChangeResponse.newBuilder().setHeader(header).setPurge(report).build());
  }

  @Override
  public void record(HistoryRecordRequest request, StreamObserver<HistoryChangeResponse> observer) {
    Action action = request.getStop() ? Action.REMOVE_ROOT : Action.ADD_ROOT;
    String root = ProfileLayers.asFolder(request.getPrefix());
    Answers.send(
        observer,
        () ->
            new AuthChanges(member, commands)
                .make(Calls.caller(), new Command.HistoryChange(action, Key.of(withinLimit(root)))),
        (header, nothing) -> HistoryChangeResponse.newBuilder().setHeader(header).build());
  }

  /** Returns the page size for a requested limit, applying the default and the maximum. */
  static int limitOf(int requested) {
    return requested <= 0 ? DEFAULT_LIMIT : Math.min(requested, LIMIT_MAX);
  }

  private static Scope scope(HistoryScope given) {
    return scope(given.getPrefix(), given.getApplication(), given.getProfile());
  }

  private static Scope scope(String prefix, String application, String profile) {
    if (application.isEmpty() || !Layer.isName(application + profile)) {
      throw invalid(
          "the name of an application or profile must not be empty, or have a slash or a comma");
    }
    Scope scope =
        new Scope(
            ProfileLayers.asFolder(prefix),
            application,
            Optional.of(profile).filter(name -> !name.isEmpty()));
    withinLimit(scope.layer());
    return scope;
  }

  private static String withinLimit(String prefix) {
    if (Key.of(prefix).bytes().length > RecordedLayers.PREFIX_BYTES_MAX) {
      throw invalid("only layers with a prefix of up to 256 bytes have a history");
    }
    return prefix;
  }
}
