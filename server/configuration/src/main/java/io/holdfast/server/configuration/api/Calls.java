package io.holdfast.server.configuration.api;

import io.grpc.Context;
import io.grpc.Status;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.grpc.Credential;
import io.holdfast.server.grpc.Failures;
import io.holdfast.server.grpc.WriteHeaders;
import io.holdfast.server.grpc.memory.CallMemory;
import io.holdfast.server.memory.Reservation;
import io.holdfast.server.memory.ResponseMemory;
import io.holdfast.server.service.Requester;
import io.holdfast.server.undo.Annotation;
import java.util.Optional;

/** What the gRPC services know about the current call. Use it on the call's thread. */
public final class Calls {
  private Calls() {}

  public static Caller caller() {
    return Credential.current().caller();
  }

  public static Requester requester() {
    Context call = Context.current();
    // Detect that the client has disconnected. A gRPC call is then cancelled. A call made by the
    // REST API is never cancelled, so also check whether the memory reserved for its response has
    // been released.
    Optional<Reservation> memory = CallMemory.ofResponse().map(ResponseMemory::reservation);
    return new Requester(
        caller(),
        WriteHeaders.exemptions(),
        () -> call.isCancelled() || memory.filter(Reservation::isClosed).isPresent(),
        caller(),
        WriteHeaders.notes(),
        Annotation.of(WriteHeaders.message()));
  }

  public static RuntimeException invalid(String problem) {
    return Failures.withoutTrace(Status.INVALID_ARGUMENT.withDescription("holdfast: " + problem));
  }
}
