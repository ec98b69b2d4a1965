package io.holdfast.server.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.api.etcdserverpb.WatchResponse;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.mvcc.Event;
import io.holdfast.server.mvcc.EventType;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.watch.WatchBatch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("unit")
class EventPartsTest {
  private static final int PART_BYTES = 10_000;

  private final MemoryBudget budget = new MemoryBudget(200_000, 0, () -> 0);

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void everyEventComesOnceAndOnlyFragmentsSplitARevision(long seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    boolean fragments = seed % 2 == 0;
    List<Event> events = new ArrayList<>();
    for (long revision = 2; revision < 60; revision++) {
      for (int left = 1 + random.nextInt(5); left > 0; left--) {
        events.add(deletion(revision, random.nextInt(1 << random.nextInt(14))));
      }
    }
    EventParts parts = parts(events, fragments);
    int sent = 0;
    while (sent < events.size()) {
      EventParts.Part part = parts.next().toCompletableFuture().join();
      assertEquals(part.encoded().length, budget.reservedBytes());
      List<io.holdfast.api.mvccpb.Event> got =
          WatchResponse.parseFrom(part.encoded()).getEventsList();
      for (io.holdfast.api.mvccpb.Event event : got) {
        assertEquals(Responses.event(events.get(sent++), true), event);
      }
      assertEquals(sent == events.size(), part.last());
      assertEquals(
          !part.last() && events.get(sent).keyValue().modRevision() == part.lastRevision(),
          part.fragment());
      boolean oneRevision = got.get(0).getKv().getModRevision() == part.lastRevision();
      assertTrue(part.encoded().length <= PART_BYTES || (!fragments && oneRevision));
      assertTrue(fragments || !part.fragment());
      parts.close();
    }
  }

  @Test
  void theRevisionsBeforeOneThatIsTooLargeAreSent() {
    List<Event> events = new ArrayList<>(List.of(deletion(2, 10)));
    events.addAll(Collections.nCopies(20, deletion(3, 5_000)));
    EventParts parts = parts(events, false);
    assertEquals(2, parts.next().toCompletableFuture().join().lastRevision());
    parts.close();
    Throwable refusal =
        assertThrows(CompletionException.class, parts.next().toCompletableFuture()::join)
            .getCause();
    assertEquals(EtcdError.REVISION_TOO_LARGE, ((StoreException) refusal).error());
    assertEquals(0, budget.reservedBytes());
  }

  private EventParts parts(List<Event> events, boolean fragments) {
    return new EventParts(
        new WatchBatch(events), true, fragments, PART_BYTES, PART_BYTES, budget, Runnable::run);
  }

  private static Event deletion(long revision, int previousBytes) {
    byte[] key = {'k'};
    return Event.of(
        EventType.DELETE,
        new KeyValue(key, 0, revision, 0, new byte[0], 0),
        new KeyValue(key, 1, 1, 1, new byte[previousBytes], 0));
  }
}
