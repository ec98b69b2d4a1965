package io.holdfast.server.apply;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.mvcc.Key;
import java.util.List;
import java.util.Optional;

/**
 * A command from the Raft log, with its outcome.
 *
 * @param index the index of its log entry
 * @param revision the store revision after its execution
 * @param result its result; empty if it was rejected
 * @param refusal why it was rejected
 * @param ended the keys that were deleted because the command ended their lease
 */
public record AppliedCommand(
    long index,
    Caller caller,
    Command command,
    long revision,
    Optional<CommandResult> result,
    Optional<EtcdError> refusal,
    List<Key> ended) {}
