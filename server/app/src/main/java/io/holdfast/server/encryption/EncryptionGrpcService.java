package io.holdfast.server.encryption;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.holdfastpb.EncryptedRange;
import io.holdfast.api.holdfastpb.EncryptionChangeRequest;
import io.holdfast.api.holdfastpb.EncryptionChangeResponse;
import io.holdfast.api.holdfastpb.EncryptionGrpc;
import io.holdfast.api.holdfastpb.EncryptionRewriteSchemasRequest;
import io.holdfast.api.holdfastpb.EncryptionStatusRequest;
import io.holdfast.api.holdfastpb.EncryptionStatusResponse;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.grpc.Answers;
import io.holdfast.server.grpc.Bytes;
import io.holdfast.server.grpc.Credential;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import java.util.List;

/** Implements the gRPC service {@code holdfastpb.Encryption}. */
final class EncryptionGrpcService extends EncryptionGrpc.EncryptionImplBase {
  private final EncryptionUseCases encryption;

  EncryptionGrpcService(EncryptionUseCases encryption) {
    this.encryption = encryption;
  }

  private static Caller caller() {
    return Credential.current().caller();
  }

  @Override
  public void status(
      EncryptionStatusRequest request, StreamObserver<EncryptionStatusResponse> observer) {
    Answers.send(
        observer,
        () -> encryption.status(caller()),
        (header, status) ->
            response(status.ranges())
                .setHeader(header)
                .setKeyId(status.keyId())
                .addAllKeyIds(status.keyIds())
                .build());
  }

  @Override
  public void ranges(
      EncryptionStatusRequest request, StreamObserver<EncryptionStatusResponse> observer) {
    Answers.send(
        observer,
        () -> encryption.readableRanges(caller()),
        (header, ranges) -> response(ranges).setHeader(header).build());
  }

  private static EncryptionStatusResponse.Builder response(List<KeyRange> ranges) {
    EncryptionStatusResponse.Builder response = EncryptionStatusResponse.newBuilder();
    for (KeyRange range : ranges) {
      response.addRanges(
          EncryptedRange.newBuilder()
              .setKey(ByteString.copyFrom(range.start()))
              .setRangeEnd(ByteString.copyFrom(range.rangeEnd())));
    }
    return response;
  }

  @Override
  public void change(
      EncryptionChangeRequest request, StreamObserver<EncryptionChangeResponse> observer) {
    Answers.send(
        observer,
        () ->
            encryption.change(
                caller(), keys(request.getMarkedList()), keys(request.getUnmarkedList())),
        (header, nothing) -> EncryptionChangeResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void rewriteSchemas(
      EncryptionRewriteSchemasRequest request, StreamObserver<EncryptionChangeResponse> observer) {
    Answers.send(
        observer,
        () -> encryption.rewriteSchemas(caller(), request.getTarget()),
        (header, nothing) -> EncryptionChangeResponse.newBuilder().setHeader(header).build());
  }

  private static List<Key> keys(List<ByteString> keys) {
    return keys.stream().map(key -> Key.of(Bytes.of(key))).toList();
  }
}
