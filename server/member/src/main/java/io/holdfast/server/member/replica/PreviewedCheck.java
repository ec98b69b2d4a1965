package io.holdfast.server.member.replica;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.error.Causes;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.reserved.CompanionKey;
import io.holdfast.server.service.WriteFinding;
import io.holdfast.server.service.WriteFinding.Kind;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Runs one write check for the preview of a change, and records its refusal in the preview instead
 * of failing. A refusal names no key, so the check is repeated on halves of the changes until the
 * refused keys are found. Each object is used once.
 */
final class PreviewedCheck {
  /**
   * The maximum number of repeated checks. It is enough to find one refused key among 20,000
   * changes, or several refused keys in a small write.
   */
  private static final int RUNS_MAX = 64;

  private final WriteCheck check;
  private final WriteRequest write;
  private final WritePreview preview;
  private int runs;

  PreviewedCheck(WriteCheck check, WriteRequest write) {
    this.check = check;
    this.write = write;
    this.preview = write.preview().orElseThrow();
  }

  /** Runs the check, and completes with the request to pass to the next check. */
  CompletionStage<WriteRequest> run() {
    WriteRequest[] passed = {write};
    WriteCheck.Next end =
        next -> {
          passed[0] = next;
          return WriteChain.NOT_PROPOSED.proceed(next);
        };
    return refusal(write, end)
        .thenCompose(
            refusal ->
                refusal.map(this::report).orElseGet(() -> CompletableFuture.completedStage(null)))
        .thenApply(reported -> passed[0]);
  }

  private CompletionStage<Void> report(StoreException refusal) {
    // Repeat the check on halves of the write to find the refused keys, unless it was refused for
    // its size: a check that ran out of time or memory is too expensive to repeat.
    List<Operation> changes =
        kindOf(refusal) != Kind.SIZE && write.command() instanceof Command.Txn txn
            ? txn.success()
            : List.of();
    return locate(changes, refusal)
        .thenAccept(
            found -> {
              if (!found) {
                preview.add(WriteFinding.refusal(kindOf(refusal), "", refusal));
              }
            });
  }

  /**
   * Bisects a refused list of changes, and adds each key that is refused on its own to the preview.
   * Completes with whether it found such a key.
   */
  private CompletionStage<Boolean> locate(List<Operation> refused, StoreException refusal) {
    if (refused.size() > 1) {
      int half = refused.size() / 2;
      return search(refused.subList(0, half), refusal)
          .thenCompose(
              first ->
                  search(refused.subList(half, refused.size()), refusal)
                      .thenApply(second -> first || second));
    }
    for (Operation change : refused) {
      byte[] key = AssumedWrites.keyOf(change);
      preview.add(kindOf(refusal), Key.of(CompanionKey.owner(key).orElse(key)).toString(), refusal);
    }
    return CompletableFuture.completedStage(!refused.isEmpty());
  }

  private CompletionStage<Boolean> search(List<Operation> part, StoreException whole) {
    if (++runs > RUNS_MAX) {
      preview.note("further keys may be refused for the same reason as those that are named");
      return CompletableFuture.completedStage(false);
    }
    Command.Txn txn = new Command.Txn(List.of(), part, List.of());
    return refusal(write.with(txn).previewedIn(preview.discarding()), WriteChain.NOT_PROPOSED)
        .thenCompose(
            refusal ->
                refusal
                    .filter(one -> one.error() == whole.error())
                    .map(one -> locate(part, one))
                    .orElseGet(() -> CompletableFuture.completedStage(false)));
  }

  private CompletionStage<Optional<StoreException>> refusal(
      WriteRequest request, WriteCheck.Next end) {
    return WriteChain.start(first -> check.check(first, end), request)
        .thenApply(passed -> Optional.<StoreException>empty())
        .exceptionallyCompose(
            failure ->
                Causes.unwrap(failure) instanceof StoreException refusal && isVerdict(refusal)
                    ? CompletableFuture.completedStage(Optional.of(refusal))
                    : CompletableFuture.failedStage(failure));
  }

  /**
   * Whether an error means that the write itself is refused. Other errors, such as a timeout,
   * concern this member or this call, and make the preview fail.
   */
  private static boolean isVerdict(StoreException refusal) {
    return switch (refusal.error()) {
      case TOO_MANY_REQUESTS, AUTH_REVISION_OLD, COMPACTED -> false;
      default ->
          switch (refusal.error().code()) {
            case CANCELLED, DEADLINE_EXCEEDED, UNAVAILABLE, UNAUTHENTICATED, DATA_LOSS, INTERNAL ->
                false;
            default -> true;
          };
    };
  }

  private static Kind kindOf(StoreException refusal) {
    return switch (refusal.error()) {
      case PERMISSION_DENIED -> Kind.PERMISSION;
      case APPROVAL_REQUIRED -> Kind.APPROVAL;
      case SCHEMA_VIOLATION, INVALID_SCHEMA -> Kind.SCHEMA;
      case QUOTA_OF_KEYS, QUOTA_OF_BYTES -> Kind.QUOTA;
      case REQUEST_IS_TOO_LARGE, TOO_LARGE_TO_PROCESS, TOO_LARGE_FOR_SCHEMA_CHECK -> Kind.SIZE;
      case RESERVED_KEY -> Kind.RESERVED_KEY;
      default -> Kind.OTHER;
    };
  }
}
