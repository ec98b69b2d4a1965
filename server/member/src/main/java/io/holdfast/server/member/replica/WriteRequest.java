package io.holdfast.server.member.replica;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.apply.Precondition;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.memory.ResponseMemory;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Requester;
import java.util.Optional;

/**
 * A command on its way through the {@link WriteChain}.
 *
 * @param memory the memory reservation of the gRPC call that waits for the result
 * @param preview present if the write is only checked, and not proposed
 * @param precondition what must hold when the write is applied; it is omitted while any member's
 *     release is too old to evaluate it
 */
public record WriteRequest(
    Requester requester,
    Command command,
    Optional<ResponseMemory> memory,
    Optional<WritePreview> preview,
    Precondition precondition) {
  public WriteRequest {
    if (command instanceof Operation && requester.has(Exemption.MAINTENANCE)) {
      throw new IllegalArgumentException(
          "a write of keys is not maintenance: " + Exemption.MAINTENANCE.reason());
    }
  }

  public WriteRequest(Requester requester, Command command, Optional<ResponseMemory> memory) {
    this(requester, command, memory, Optional.empty(), Precondition.NONE);
  }

  public WriteRequest(Requester requester, Command command) {
    this(requester, command, Optional.empty());
  }

  public Caller caller() {
    return requester.caller();
  }

  /** Whether the client has given up, or its call has ended. */
  public boolean isGone() {
    return requester.gone().getAsBoolean()
        || (memory.isPresent() && memory.get().reservation().isClosed());
  }

  public WriteRequest with(Command other) {
    return new WriteRequest(requester, other, memory, preview, precondition);
  }

  public WriteRequest by(Requester other) {
    return new WriteRequest(other, command, memory, preview, precondition);
  }

  public WriteRequest previewedIn(WritePreview other) {
    return new WriteRequest(requester, command, memory, Optional.of(other), precondition);
  }

  /** Adds a precondition. The write fails with PRECONDITION_FAILED unless all of them hold. */
  public WriteRequest onlyIf(Precondition more) {
    return new WriteRequest(requester, command, memory, preview, precondition.and(more));
  }

  public WriteRequest by(Caller author) {
    return by(requester.as(author, requester.exemptions()));
  }
}
