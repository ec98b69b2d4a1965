package io.holdfast.server.transport.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.transport.wire.PeerLeaseRequest;
import io.holdfast.server.transport.wire.PeerLeaseResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A follower's batch together with the leader's response to it. */
@Tag("unit")
class LeaseBatchTest {
  private static final long REFUSED = 1001;
  private static final long MANY_KEYS = 1002;

  /** The number of leases in each call. */
  private final List<Integer> calls = new ArrayList<>();

  private static CompletionStage<PeerLeaseResponse> lease(long id) {
    return id == REFUSED
        ? CompletableFuture.failedStage(EtcdError.ANSWER_TOO_LARGE.asException())
        : CompletableFuture.completedStage(
            PeerLeaseResponse.newBuilder()
                .setRemainingSeconds(id)
                .addKeys(ByteString.copyFrom(new byte[id == MANY_KEYS ? 1 << 20 : 10]))
                .build());
  }

  private CompletionStage<PeerLeaseResponse> leader(PeerLeaseRequest request) {
    calls.add(1 + request.getMoreLeaseIdsCount());
    return LeaseBatch.answer(request, LeaseBatchTest::lease);
  }

  /** For each lease the seconds that it was told, or the error. */
  private List<Object> askTogether(long... ids) {
    LeaseBatch batch = new LeaseBatch(this::leader);
    List<Runnable> later = new ArrayList<>();
    List<CompletionStage<PeerLeaseResponse>> asked =
        LongStream.of(ids).mapToObj(id -> batch.ask(id, later::add)).toList();
    later.forEach(Runnable::run);
    return asked.stream()
        .map(one -> one.handle(LeaseBatchTest::outcome).toCompletableFuture().getNow("pending"))
        .toList();
  }

  private static Object outcome(PeerLeaseResponse response, Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof StoreException refusal
        ? refusal.error()
        : Long.valueOf(response.getRemainingSeconds());
  }

  @Test
  void leasesShareCallsOfALimitedSize() {
    assertEquals(
        LongStream.range(0, 300).boxed().toList(), askTogether(LongStream.range(0, 300).toArray()));
    assertEquals(List.of(256, 44), calls);
  }

  @Test
  void aLeaseThatFailsOrIsLargeGetsItsOwnCall() {
    assertEquals(
        List.of(1L, EtcdError.ANSWER_TOO_LARGE, MANY_KEYS, 2L),
        askTogether(1, REFUSED, MANY_KEYS, 2));
    assertEquals(List.of(4, 1, 1), calls);
  }

  @Test
  void theErrorOfTheFirstLeaseMakesTheOthersRetry() {
    assertEquals(List.of(EtcdError.ANSWER_TOO_LARGE, EtcdError.TIMEOUT), askTogether(REFUSED, 1));
  }
}
