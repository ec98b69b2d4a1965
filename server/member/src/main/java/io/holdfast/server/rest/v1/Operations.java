package io.holdfast.server.rest.v1;

import com.google.protobuf.ByteString;
import io.holdfast.api.etcdserverpb.DeleteRangeRequest;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.PutRequest;
import io.holdfast.api.etcdserverpb.RangeRequest;
import io.holdfast.api.etcdserverpb.RequestOp;
import io.holdfast.api.etcdserverpb.TxnRequest;
import io.holdfast.api.etcdserverpb.TxnResponse;
import io.holdfast.api.mvccpb.KeyValue;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.Problem;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Builds the operations of transactions, and reads their results. */
public final class Operations {
  private Operations() {}

  static CompletionStage<TxnResponse> execute(Exchange exchange, TxnRequest.Builder txn) {
    return exchange.call(KVGrpc.getTxnMethod(), txn.build());
  }

  /**
   * Executes {@code first}, or {@code ifDenied} if the caller lacks a permission that {@code first}
   * needs.
   */
  static CompletionStage<TxnResponse> execute(
      Exchange exchange, TxnRequest.Builder first, TxnRequest.Builder ifDenied) {
    return execute(exchange, first)
        .exceptionallyCompose(
            failure ->
                isDenied(failure)
                    ? execute(exchange, ifDenied)
                    : CompletableFuture.failedStage(failure));
  }

  public static boolean isDenied(Throwable failure) {
    return Problem.isCausedBy(failure, EtcdError.PERMISSION_DENIED);
  }

  /** Returns a transaction that reads a key and then its companion key with the content type. */
  static TxnRequest.Builder reading(KeyName key, long revision, boolean serializable) {
    RangeRequest.Builder range =
        RangeRequest.newBuilder().setRevision(revision).setSerializable(serializable);
    return TxnRequest.newBuilder()
        .addSuccess(RequestOp.newBuilder().setRequestRange(range.setKey(key.bytes())))
        .addSuccess(RequestOp.newBuilder().setRequestRange(range.setKey(key.companion())));
  }

  /** Returns an operation that reads a key without its value. */
  static RequestOp presence(KeyName key) {
    return RequestOp.newBuilder()
        .setRequestRange(RangeRequest.newBuilder().setKey(key.bytes()).setKeysOnly(true))
        .build();
  }

  static RequestOp put(ByteString key, ByteString value, long lease) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease))
        .build();
  }

  /** Returns the operations that delete a key and then its companion key with the content type. */
  static List<RequestOp> deletion(KeyName key) {
    return List.of(
        deletion(key.bytes(), ByteString.EMPTY), deletion(key.companion(), ByteString.EMPTY));
  }

  static RequestOp deletion(ByteString key, ByteString rangeEnd) {
    return RequestOp.newBuilder()
        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key).setRangeEnd(rangeEnd))
        .build();
  }

  static Optional<KeyValue> pair(TxnResponse response, int operation) {
    return response.getResponses(operation).getResponseRange().getKvsList().stream().findFirst();
  }

  /**
   * Returns the content type that is stored in a value's companion key. Returns empty if the two
   * were not written in the same revision, because the type is then outdated.
   */
  public static Optional<ByteString> companionOf(KeyValue value, Optional<KeyValue> companion) {
    return companion
        .filter(pair -> pair.getModRevision() == value.getModRevision())
        .map(KeyValue::getValue);
  }
}
