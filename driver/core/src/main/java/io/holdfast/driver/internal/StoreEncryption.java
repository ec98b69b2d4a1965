package io.holdfast.driver.internal;

import com.google.protobuf.ByteString;
import io.holdfast.api.holdfastpb.EncryptionChangeRequest;
import io.holdfast.api.holdfastpb.EncryptionGrpc;
import io.holdfast.api.holdfastpb.EncryptionRewriteSchemasRequest;
import io.holdfast.api.holdfastpb.EncryptionStatusRequest;
import io.holdfast.api.holdfastpb.EncryptionStatusResponse;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Encryption;
import io.holdfast.driver.admin.EncryptionStatus;
import java.util.List;
import java.util.Set;

/** Implements {@link Encryption} with gRPC calls to the store. */
final class StoreEncryption implements Encryption {
  private final AdministrativeCalls calls;

  StoreEncryption(AdministrativeCalls calls) {
    this.calls = calls;
  }

  @Override
  public EncryptionStatus status() {
    EncryptionStatusResponse status =
        calls.read(
            "encryption.status",
            EncryptionGrpc.getStatusMethod(),
            EncryptionStatusRequest.getDefaultInstance());
    return new EncryptionStatus(
        ranges(status), status.getKeyId(), Set.copyOf(status.getKeyIdsList()));
  }

  @Override
  public List<KeyRange> readableRanges() {
    return ranges(
        calls.read(
            "encryption.ranges",
            EncryptionGrpc.getRangesMethod(),
            EncryptionStatusRequest.getDefaultInstance()));
  }

  private static List<KeyRange> ranges(EncryptionStatusResponse status) {
    return status.getRangesList().stream()
        .map(range -> KeyRange.of(bytes(range.getKey()), bytes(range.getRangeEnd())))
        .toList();
  }

  private static Bytes bytes(ByteString text) {
    return Bytes.of(text.toByteArray());
  }

  @Override
  public void encrypt(Bytes prefix) {
    change("encryption.encrypt", EncryptionChangeRequest.newBuilder().addMarked(text(prefix)));
  }

  @Override
  public void stop(Bytes prefix) {
    change("encryption.stop", EncryptionChangeRequest.newBuilder().addUnmarked(text(prefix)));
  }

  @Override
  public void changeKey() {
    change("encryption.changeKey", EncryptionChangeRequest.newBuilder());
  }

  @Override
  public void rewriteSchemas(String target) {
    calls.change(
        "encryption.rewriteSchemas",
        EncryptionGrpc.getRewriteSchemasMethod(),
        EncryptionRewriteSchemasRequest.newBuilder().setTarget(target).build());
  }

  private void change(String name, EncryptionChangeRequest.Builder request) {
    calls.change(name, EncryptionGrpc.getChangeMethod(), request.build());
  }

  private static ByteString text(Bytes bytes) {
    return ByteString.copyFrom(bytes.toByteArray());
  }
}
