package io.holdfast.server.member.usecase;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.apply.PermissionGate;
import io.holdfast.server.apply.RequestRules;
import io.holdfast.server.apply.TxnReader;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.Replica;
import io.holdfast.server.member.replica.WriteRequest;
import io.holdfast.server.memory.ResponseMemory;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.mvcc.RangeResult;
import io.holdfast.server.mvcc.ResultMeter;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.KeyValueService;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import io.holdfast.server.undo.Annotation;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** The key space: writes through the log, reads beside it. */
record KeyValueUseCases(
    Replica replica,
    List<ReadCheck> readChecks,
    HiddenValues hidden,
    HiddenRevisions revisions,
    Caller caller,
    Optional<ResponseMemory> memory,
    Set<Exemption> exemptions,
    String message,
    Consumer<String> notes)
    implements KeyValueService {

  KeyValueUseCases(
      Replica replica, List<ReadCheck> readChecks, HiddenValues hidden, HiddenRevisions revisions) {
    this(
        replica,
        readChecks,
        hidden,
        revisions,
        Caller.ANONYMOUS,
        Optional.empty(),
        Set.of(),
        "",
        note -> {});
  }

  private MemberContext member() {
    return replica.context();
  }

  @Override
  public KeyValueService as(Caller other) {
    return new KeyValueUseCases(
        replica, readChecks, hidden, revisions, other, memory, exemptions, message, notes);
  }

  @Override
  public KeyValueService within(ResponseMemory other) {
    return new KeyValueUseCases(
        replica,
        readChecks,
        hidden,
        revisions,
        caller,
        Optional.of(other),
        exemptions,
        message,
        notes);
  }

  @Override
  public KeyValueService writing(Set<Exemption> asked, String why, Consumer<String> reader) {
    return new KeyValueUseCases(
        replica, readChecks, hidden, revisions, caller, memory, asked, why, reader);
  }

  @Override
  public CompletionStage<Response<RangeResult>> range(RangeQuery query, boolean serializable) {
    try {
      RequestRules.checkRange(query);
    } catch (StoreException e) {
      return CompletableFuture.failedStage(e);
    }
    Operation range = new Operation.Range(query, serializable);
    return timedRead(
        "Range",
        range,
        !serializable || mustJoinFirst(),
        (store, meter) -> {
          checkIntact();
          checkReadable(query);
          revisions.check(caller, range);
          boolean masked = hidden.mustMask(caller, range);
          RangeResult result = timedRange(store, query, meter);
          checkStill(() -> checkReadable(query));
          return new Response<>(
              member().header(result.currentRevision()), masked ? hidden.masked(result) : result);
        });
  }

  @Override
  public CompletionStage<Response<CommandResult.Put>> put(Command.Put put) {

    return write(put);
  }

  @Override
  public CompletionStage<Response<CommandResult.DeleteRange>> deleteRange(
      Command.DeleteRange delete) {

    return write(delete);
  }

  @Override
  public CompletionStage<Response<CommandResult.Txn>> txn(Command.Txn txn) {
    if (!txn.isReadOnly()) {
      return write(txn);
    }
    try {
      RequestRules.checkTxn(txn, member().config().maxTxnOps());
    } catch (StoreException e) {
      return CompletableFuture.failedStage(e);
    }

    return timedRead(
        "ReadonlyTxn",
        txn,
        !txn.isSerializable() || mustJoinFirst(),
        (store, meter) -> {
          checkIntact();
          checkPermitted(txn);
          revisions.check(caller, txn);
          boolean masked = hidden.mustMask(caller, txn);
          CommandResult.Txn result = TxnReader.read(store, txn, meter);
          checkStill(() -> checkPermitted(txn));
          return new Response<>(
              member().header(result.revision()),
              masked ? (CommandResult.Txn) hidden.masked(result) : result);
        });
  }

  @Override
  public CompletionStage<Response<Void>> compact(long revision, boolean physical) {
    return write(new Command.Compact(revision, physical))
        .thenApply(done -> done.map(result -> null));
  }

  private <T> CompletionStage<T> timedRead(
      String type,
      Operation read,
      boolean linearizable,
      BiFunction<MvccStore, ResultMeter, T> reader) {
    for (ReadCheck check : readChecks) {
      Optional<CompletionStage<T>> refusal = check.refusal(caller, read);
      if (refusal.isPresent()) {
        return refusal.get();
      }
    }
    long start = member().nanoTime();
    CompletionStage<T> answer = replica.reads().read(linearizable, memory, reader);
    answer.whenComplete(
        (result, failure) ->
            member()
                .config()
                .timings()
                .request(type, failure == null, member().nanoTime() - start));
    return answer;
  }

  /** An attempt that the meter interrupts is repeated, and only the last one is counted. */
  private RangeResult timedRange(MvccStore store, RangeQuery query, ResultMeter meter) {
    long start = member().nanoTime();
    try {
      RangeResult result = store.range(query, meter);
      member().config().timings().range(true, member().nanoTime() - start);
      return result;
    } catch (StoreException refusal) {
      member().config().timings().range(false, member().nanoTime() - start);
      throw refusal;
    }
  }

  @SuppressWarnings("unchecked") // A command determines the type of its result; this saves a stage.
  private <T extends CommandResult> CompletionStage<Response<T>> write(Command command) {
    Requester who =
        new Requester(caller, exemptions, () -> false, caller, notes, Annotation.of(message));
    CompletionStage<?> written =
        replica.commands().chain().submit(new WriteRequest(who, command, memory));
    return (CompletionStage<Response<T>>) written;
  }

  /** Health probes read as the cluster, and must not wait for a quorum. */
  private boolean mustJoinFirst() {
    return !replica.commands().gate().hasJoined() && !(caller instanceof Caller.Cluster);
  }

  private void checkPermitted(Command command) {
    PermissionGate.check(member().applier().auth(), caller, command);
  }

  private void checkReadable(RangeQuery query) {
    member().applier().auth().checkKeys(caller, query.range(), AccessKind.READ);
  }

  /**
   * Checks that an answer was made under the permissions by which it was admitted. Guests have no
   * revision by which that could be told: what was asked about them first is asked again.
   */
  private void checkStill(Runnable admission) {
    if (caller instanceof Caller.SignedIn) {
      member().applier().auth().checkUnchanged(caller);
    } else {
      admission.run();
    }
  }

  /** What is known to be damaged is not served. */
  private void checkIntact() {
    replica.damage().check();
  }
}
