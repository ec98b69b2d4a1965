package io.holdfast.server.configuration.extension;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Compare;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.configuration.model.StoreErrors;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.KeyValueService;
import io.holdfast.server.service.Requester;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * One operation in creating or deleting an application, such as adding a role. It starts when the
 * previous operation has completed, on any thread, and must not block. It runs again if users or
 * roles change meanwhile.
 */
@FunctionalInterface
public interface ApplicationStep {
  CompletionStage<?> run(Requester who);

  /**
   * Returns an operation that does the same but treats the given error as success, because the
   * error shows that another request has already done the work.
   */
  default ApplicationStep doneIf(EtcdError error) {
    return who ->
        run(who)
            .<Object>thenApply(result -> result)
            .exceptionallyCompose(StoreErrors.replacing(error, null));
  }

  /** Returns an operation that runs a transaction through all write checks. */
  static ApplicationStep writing(
      KeyValueService keys, List<Compare> conditions, List<Operation> operations) {
    return who ->
        keys.as(who.caller())
            .writing(who.exemptions(), who.annotation().message(), who.notes())
            .txn(new Command.Txn(conditions, operations, List.of()));
  }

  /** Returns an operation that deletes the key ranges in one revision. */
  static ApplicationStep deleting(KeyValueService keys, List<KeyRange> ranges) {
    return writing(
        keys,
        List.of(),
        ranges.stream().<Operation>map(range -> new Command.DeleteRange(range, false)).toList());
  }
}
