package io.holdfast.server.member.usecase;

import com.google.common.collect.Iterables;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.apply.Compare;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.member.replica.WriteCheck;
import io.holdfast.server.member.replica.WriteRequest;
import io.holdfast.server.mvcc.Event;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.RangeResult;
import io.holdfast.server.mvcc.SortTarget;
import io.holdfast.server.service.Response;
import io.holdfast.server.watch.EventSequence;
import io.holdfast.server.watch.WatchBatch;
import io.holdfast.server.watch.WatchMessage;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * Hides the values of a feature's internal keys from callers who may not read every key. They see
 * these keys with empty values. Only responses are altered, so members of all releases still apply
 * commands in the same way.
 */
public final class HiddenValues implements WriteCheck {
  private final List<KeyRange> ranges = new CopyOnWriteArrayList<>();
  private final Supplier<AuthState> authState;

  HiddenValues(Supplier<AuthState> authState) {
    this.authState = authState;
  }

  public void hide(KeyRange keys) {
    ranges.add(keys);
  }

  @Override
  public CompletionStage<Response<CommandResult>> check(WriteRequest write, Next next) {
    return write.command() instanceof Operation operation && mustMask(write.caller(), operation)
        ? next.proceed(write).thenApply(done -> done.map(result -> masked(result)))
        : next.proceed(write);
  }

  boolean areIn(KeyRange keys) {
    return Iterables.any(ranges, range -> range.overlaps(keys));
  }

  public static boolean areHiddenFrom(AuthState auth, Caller caller) {
    return !auth.isUnrestricted(caller) && !auth.allows(caller, KeyRange.all(), AccessKind.READ);
  }

  /**
   * Returns whether an operation's result can contain values that are hidden from the caller, and
   * must be blanked.
   *
   * @throws io.holdfast.server.error.StoreException PERMISSION_DENIED if it compares or sorts by
   *     hidden values
   */
  boolean mustMask(Caller caller, Operation operation) {
    return areHiddenFrom(authState.get(), caller) && returnsAny(operation);
  }

  private boolean returnsAny(Operation operation) {
    if (operation instanceof Operation.Range range) {
      refuseIf(range.query().target() == SortTarget.VALUE, range.query().range());
      return areIn(range.query().range());
    } else if (operation instanceof Command.Put put) {
      return put.previousWanted() && areIn(KeyRange.single(put.key()));
    } else if (operation instanceof Command.DeleteRange delete) {
      return delete.previousWanted() && areIn(delete.range());
    }
    boolean any = false;
    if (operation instanceof Command.Txn txn) {
      txn.compares().forEach(one -> refuseIf(one.target() == Compare.Target.VALUE, one.range()));
      for (Operation inner : Iterables.concat(txn.success(), txn.failure())) {
        any |= returnsAny(inner);
      }
    }
    return any;
  }

  private void refuseIf(boolean byValue, KeyRange keys) {
    if (byValue && areIn(keys)) {
      throw EtcdError.PERMISSION_DENIED.asException();
    }
  }

  private boolean isHidden(KeyValue pair) {
    return Iterables.any(ranges, range -> range.contains(pair.key()));
  }

  private KeyValue masked(KeyValue pair) {
    return isHidden(pair) ? pair.withoutValue() : pair;
  }

  private List<KeyValue> masked(List<KeyValue> pairs) {
    return pairs.stream().map(this::masked).toList();
  }

  RangeResult masked(RangeResult all) {
    return new RangeResult(masked(all.keyValues()), all.more(), all.count(), all.currentRevision());
  }

  CommandResult masked(CommandResult result) {
    if (result instanceof CommandResult.Put put) {
      return new CommandResult.Put(put.revision(), put.previous().map(this::masked));
    } else if (result instanceof CommandResult.DeleteRange delete) {
      return new CommandResult.DeleteRange(
          delete.revision(), delete.deleted(), masked(delete.previous()));
    }
    CommandResult.Txn txn = (CommandResult.Txn) result;
    return new CommandResult.Txn(
        txn.revision(), txn.succeeded(), txn.results().stream().map(this::maskedStep).toList());
  }

  private Event masked(Event event) {
    return isHidden(event.keyValue()) ? event.withoutValues() : event;
  }

  /**
   * Returns a watch message in which the hidden keys have empty values. It copies the events
   * instead of changing them, because other watchers share the same events and their encoded bytes.
   */
  WatchMessage masked(WatchMessage message) {
    if (message instanceof WatchMessage.Events held
        && held.batch().events().stream().anyMatch(one -> isHidden(one.keyValue()))) {
      WatchBatch copy =
          new WatchBatch(
              held.batch().events().stream().map(this::masked).toList(), held.batch().audience());
      return new WatchMessage.Events(held.watchId(), held.revision(), copy, held.previousWanted());
    }
    if (message instanceof WatchMessage.StoredEvents stored) {
      EventSequence events =
          (from, visitor) ->
              stored.events().scan(from, (at, one) -> visitor.visit(at, masked(one)));
      return new WatchMessage.StoredEvents(
          stored.watchId(), stored.revision(), events, stored.previousWanted());
    }
    return message;
  }

  private CommandResult.OperationResult maskedStep(CommandResult.OperationResult step) {
    return step instanceof CommandResult.Range range
        ? new CommandResult.Range(range.revision(), masked(range.result()))
        : (CommandResult.OperationResult) masked((CommandResult) step);
  }
}
