package io.holdfast.server.rest.v1;

import com.google.protobuf.ByteString;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.RangeRequest;
import io.holdfast.api.mvccpb.KeyValue;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.rest.http.Exchange;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Reads the keys of a prefix at one revision with a series of small range requests, so that only
 * one response is in memory.
 */
public final class PagedRange {
  public static final int STEP_KEYS = 512;

  private final Exchange exchange;
  private final RangeRequest.Builder request;

  /** The first key that the reader has neither accepted nor skipped. */
  private byte[] position;

  /** Creates a reader that starts at the beginning of the prefix. Revision 0 is the current one. */
  public PagedRange(Exchange exchange, String prefix, long revision, boolean values) {
    KeyName.checkPrefix(prefix);
    KeyRange range = KeyRange.prefix(prefix);
    this.exchange = exchange;
    this.position = range.start();
    this.request =
        RangeRequest.newBuilder()
            .setRangeEnd(ByteString.copyFrom(range.rangeEnd()))
            .setRevision(revision)
            .setKeysOnly(!values);
  }

  /** Creates a reader that starts at the request's pagination cursor, if it has one. */
  public PagedRange(Exchange exchange, Paging paging, boolean values) {
    this(exchange, paging.prefix(), paging.revision(), values);
    paging.cursor().ifPresent(key -> position = key.toByteArray());
  }

  public void setSerializable(boolean serializable) {
    request.setSerializable(serializable);
  }

  /**
   * Returns the revision at which the keys are read. It is known after the first range response.
   */
  public long revision() {
    return request.getRevision();
  }

  /**
   * Returns the pagination cursor that continues with the first key not yet accepted by {@link
   * #read}.
   */
  public String cursor() {
    return Paging.cursorOf(ByteString.copyFrom(position));
  }

  /** Continues after a key. */
  void skip(ByteString key) {
    position = new byte[key.size() + 1];
    key.copyTo(position, 0);
  }

  /** Continues after all keys of a subfolder. */
  void skipAll(ByteString folder) {
    position = KeyRange.prefix(folder.toByteArray()).end();
  }

  /**
   * Passes the remaining keys of the prefix to {@code reader} in order, until it returns false.
   *
   * @param stepKeys the most keys to fetch with one range request
   * @return true if the reader stopped early; false if it accepted all keys
   */
  public CompletionStage<Boolean> read(int stepKeys, Predicate<KeyValue> reader) {
    request.setKey(ByteString.copyFrom(position)).setLimit(stepKeys);
    return exchange
        .callForStep(KVGrpc.getRangeMethod(), request.build())
        .thenCompose(
            part -> {
              // The response shows that this member has applied the revision being read. Further
              // range requests read the same revision, so they can be serializable (local) reads.
              request.setSerializable(true);
              if (request.getRevision() == 0) {
                request.setRevision(part.getHeader().getRevision());
              }
              for (KeyValue pair : part.getKvsList()) {
                byte[] key = pair.getKey().toByteArray();
                if (!isPassed(key) && !reader.test(pair)) {
                  return CompletableFuture.completedStage(true);
                }
                if (!isPassed(key)) {
                  position = Arrays.copyOf(key, key.length + 1);
                }
              }
              return part.getMore()
                  ? read(stepKeys, reader)
                  : CompletableFuture.completedStage(false);
            });
  }

  private boolean isPassed(byte[] key) {
    return Arrays.compareUnsigned(key, position) < 0;
  }
}
