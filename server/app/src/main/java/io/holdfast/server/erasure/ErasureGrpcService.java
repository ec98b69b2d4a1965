package io.holdfast.server.erasure;

import io.grpc.stub.StreamObserver;
import io.holdfast.api.holdfastpb.EraseRequest;
import io.holdfast.api.holdfastpb.EraseResponse;
import io.holdfast.api.holdfastpb.ErasureGrpc;
import io.holdfast.server.grpc.Answers;
import io.holdfast.server.grpc.Credential;

/** {@code holdfastpb.Erasure}. */
final class ErasureGrpcService extends ErasureGrpc.ErasureImplBase {
  private final Eraser eraser;

  ErasureGrpcService(Eraser eraser) {
    this.eraser = eraser;
  }

  @Override
  public void erase(EraseRequest request, StreamObserver<EraseResponse> observer) {
    Answers.send(
        observer,
        () -> eraser.erase(Credential.current().caller()),
        (header, result) -> {
          EraseResponse.Builder response =
              EraseResponse.newBuilder()
                  .setHeader(header)
                  .setCompactedRevision(result.compactedRevision());
          result
              .remaining()
              .forEach(
                  (file, reason) ->
                      response.addRemainingBuilder().setPath(file.toString()).setReason(reason));
          return response.build();
        });
  }
}
