package io.holdfast.driver.internal.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.holdfast.api.etcdserverpb.ResponseHeader;
import io.holdfast.api.etcdserverpb.WatchResponse;
import io.holdfast.api.mvccpb.Event;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Consistency;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.WatchEvent;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Messages as the generated classes write them. */
@Tag("unit")
class EventReaderTest {
  private final long seed = System.nanoTime();
  private final Random random = new Random(seed);

  private static Changes read(byte[] content, String namespace, long nextRevision)
      throws IOException {
    return new Wire(namespace, Consistency.LINEARIZABLE)
        .watched(new ByteArrayInputStream(content), nextRevision)
        .changes();
  }

  private ByteString randomBytes(String begin) {
    // A few are larger than what is read at once.
    byte[] content = new byte[random.nextInt(random.nextInt(20) == 0 ? 50_000 : 300)];
    random.nextBytes(content);
    return ByteString.copyFromUtf8(begin).concat(ByteString.copyFrom(content));
  }

  private io.holdfast.api.mvccpb.KeyValue.Builder keyValue(String namespace, long revision) {
    return io.holdfast.api.mvccpb.KeyValue.newBuilder()
        .setKey(randomBytes(namespace))
        .setValue(randomBytes(""))
        .setCreateRevision(random.nextInt(3))
        .setModRevision(revision)
        .setVersion(random.nextLong())
        .setLease(random.nextLong());
  }

  private Event event(String namespace, long revision) {
    Event.Builder event = Event.newBuilder().setKv(keyValue(namespace, revision));
    if (random.nextBoolean()) {
      event.setType(Event.EventType.DELETE);
    }
    if (random.nextBoolean()) {
      event.setPrevKv(keyValue(namespace, random.nextInt(100)));
    }
    return event.build();
  }

  private static KeyValue expected(io.holdfast.api.mvccpb.KeyValue from, int namespace) {
    return new KeyValue(
        Bytes.of(from.getKey().substring(namespace).toByteArray()),
        Bytes.of(from.getValue().toByteArray()),
        from.getCreateRevision(),
        from.getModRevision(),
        from.getVersion(),
        from.getLease());
  }

  private static WatchEvent expected(Event from, int namespace) {
    return new WatchEvent(
        WatchEvent.Type.valueOf(from.getType().name()),
        expected(from.getKv(), namespace),
        from.hasPrevKv() ? Optional.of(expected(from.getPrevKv(), namespace)) : Optional.empty());
  }

  @Test
  void readsWhatWasWritten() throws Exception {
    for (String namespace : List.of("", "tenant/")) {
      List<Event> events =
          IntStream.range(0, 200).mapToObj(revision -> event(namespace, revision)).toList();
      WatchResponse response =
          WatchResponse.newBuilder()
              .setHeader(ResponseHeader.newBuilder().setRevision(7).setClusterId(-5))
              .setWatchId(3)
              .setFragment(true)
              .addAllEvents(events)
              .build();
      Changes changes = read(response.toByteArray(), namespace, 50);
      assertEquals(
          events.subList(50, 200).stream()
              .map(event -> expected(event, namespace.length()))
              .toList(),
          changes.events(),
          "seed " + seed);
      for (int index = 0; index < changes.size(); index++) {
        assertEquals(
            Digest.of(changes.events().get(index).keyValue()), changes.digest(index), "as listed");
      }
    }
  }

  @Test
  void readsEverythingAroundTheEvents() throws Exception {
    WatchResponse response =
        WatchResponse.newBuilder()
            .setHeader(ResponseHeader.newBuilder().setRevision(7))
            .setCreated(true)
            .setCanceled(true)
            .setCompactRevision(Long.MAX_VALUE)
            .setCancelReason("compacted")
            .build();
    WatchMessage message =
        WatchMessage.read(new ByteArrayInputStream(response.toByteArray()), new byte[0], 0);
    assertEquals(response.getHeader(), message.header());
    assertEquals(
        List.of(true, true, false),
        List.of(message.isCreated(), message.isCancelled(), message.isFragment()));
    assertEquals(Long.MAX_VALUE, message.compactRevision());
    assertEquals("compacted", message.cancelReason());
    assertFalse(message.hasEvents());
  }

  @Test
  void leavesOutWhatLaterVersionsMaySend() throws Exception {
    UnknownFieldSet unknown =
        UnknownFieldSet.newBuilder()
            .mergeField(
                99,
                UnknownFieldSet.Field.newBuilder()
                    .addVarint(1)
                    .addFixed32(2)
                    .addFixed64(3)
                    .addLengthDelimited(ByteString.copyFromUtf8("more"))
                    .build())
            .build();
    Event plain = event("", 1);
    Event known =
        plain.toBuilder()
            .setKv(plain.getKv().toBuilder().setUnknownFields(unknown))
            .setUnknownFields(unknown)
            .build();
    byte[] one =
        WatchResponse.newBuilder().addEvents(known).setUnknownFields(unknown).build().toByteArray();
    byte[] twice = Arrays.copyOf(one, 2 * one.length);
    System.arraycopy(one, 0, twice, one.length, one.length);
    assertEquals(List.of(expected(plain, 0), expected(plain, 0)), read(twice, "", 0).events());
  }

  @Test
  void refusesWhatIsCutOrDamaged() throws Exception {
    Event small =
        Event.newBuilder()
            .setTypeValue(1)
            .setKv(
                io.holdfast.api.mvccpb.KeyValue.newBuilder()
                    .setKey(ByteString.copyFromUtf8("key"))
                    .setValue(ByteString.copyFromUtf8("value"))
                    .setModRevision(1_000_000))
            .build();
    byte[] whole = WatchResponse.newBuilder().addEvents(small).build().toByteArray();
    for (int length = 1; length < whole.length; length++) {
      byte[] cut = Arrays.copyOf(whole, length);
      assertThrows(IOException.class, () -> read(cut, "", 0), "cut to " + length);
    }
    // Whatever damage does, it shows as a message that cannot be read, or as other contents.
    for (int round = 0; round < 20_000; round++) {
      byte[] damaged = whole.clone();
      damaged[random.nextInt(whole.length)] = (byte) random.nextInt();
      try {
        read(damaged, "", 0);
      } catch (IOException expected) {
        // As it should be.
      }
    }
  }

  @Test
  void refusesKeysOutsideTheNamespace() {
    byte[] content = WatchResponse.newBuilder().addEvents(event("other/", 1)).build().toByteArray();
    HoldfastException refused =
        assertThrows(HoldfastException.class, () -> read(content, "tenant/", 0));
    assertEquals(ErrorState.PROTOCOL_VIOLATION, refused.errorState());
  }
}
