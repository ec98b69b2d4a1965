package io.holdfast.server.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.memory.MemoryPlan;
import io.holdfast.server.memory.OpenCalls;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class AdmissionTest {
  private static final int LIMIT = 1000;
  private static final int FILES = 200;

  private long open = FILES;
  private long now = 17;
  private int counts;
  private long countingNanos;
  private final Admission admission = new Admission(LIMIT, this::count, 2, () -> now);

  private long count() {
    counts++;
    now += countingNanos;
    return open;
  }

  /** A connection is accepted, and closed again when it may not stay. */
  private boolean connect(Door door) {
    open++;
    boolean stays = admission.admits(door);
    open -= stays ? 0 : 1;
    return stays;
  }

  @Test
  void withoutADescriptorLimitEverybodyIsAdmitted() {
    for (long unlimited : new long[] {Long.MAX_VALUE, -1}) {
      Admission all = new Admission(unlimited, () -> 0, 2, () -> now);
      for (Door door : Door.values()) {
        assertTrue(all.admits(door), door + " with the limit " + unlimited);
      }
    }
  }

  private int connectAll(Door door) {
    int admitted = 0;
    while (connect(door)) {
      admitted++;
    }
    return admitted;
  }

  @Test
  void clientsLeaveRoomForMembersAndThoseForFiles() {
    assertEquals(LIMIT - FILES - Door.CLIENTS.kept, connectAll(Door.CLIENTS));
    assertTrue(connect(Door.METRICS), "a probe is served while clients are refused");
    assertEquals(Door.CLIENTS.kept - Door.PEERS.kept - 1, connectAll(Door.PEERS));
    assertEquals(LIMIT - Door.PEERS.kept, open);
    assertEquals(1, admission.refusedTotal(Door.CLIENTS));
    assertEquals(1, admission.refusedTotal(Door.PEERS));
    assertEquals(0, admission.refusedTotal(Door.METRICS));
  }

  @Test
  void whoeverLeavesMakesRoom() {
    connectAll(Door.CLIENTS);
    open -= 10;
    assertEquals(10, connectAll(Door.CLIENTS));
  }

  @Test
  void clientsBeyondTheHeapAreRefusedUntilOneCloses() {
    EmbeddedChannel first = new EmbeddedChannel();
    assertTrue(admission.hasRoomFor(first));
    assertTrue(admission.hasRoomFor(new EmbeddedChannel()));
    assertFalse(admission.hasRoomFor(new EmbeddedChannel()));
    assertEquals(1, admission.refusedTotal(Door.CLIENTS));
    assertFalse(first.finish());
    assertTrue(admission.hasRoomFor(new EmbeddedChannel()));
  }

  @Test
  void tlsClientsAreRefusedBeforeTheStreamsOfTheOthersAre() {
    OpenCalls calls = new OpenCalls();
    calls.limit(new MemoryPlan(4 * 100 * OpenCalls.CALL_BYTES), 0, 0);
    for (int stream = 0; stream < 76; stream++) {
      assertTrue(calls.tryOpen(OpenCalls.Kind.WATCH, false));
    }
    assertEquals("", refusalWithTls(calls), "few connections leave room");
    assertTrue(admission.hasRoomFor(new EmbeddedChannel()));
    assertTrue(refusalWithTls(calls).startsWith("holdfast: too many connections: "));
    assertEquals(1, admission.refusedTotal(Door.CLIENTS));
    calls.close(OpenCalls.Kind.WATCH);
    assertEquals("", refusalWithTls(calls));
  }

  private String refusalWithTls(OpenCalls calls) {
    EmbeddedChannel client = new EmbeddedChannel();
    assertTrue(admission.hasRoomFor(client));
    admission.checkRoomForTls(client, calls);
    assertFalse(client.finish());
    return Admission.refusalOf(client).orElse("");
  }

  @Test
  void filesOpenedMeanwhileCount() {
    for (int i = 0; i < 100; i++) {
      assertTrue(connect(Door.CLIENTS));
    }
    open += 150;
    connectAll(Door.CLIENTS);
    assertEquals(LIMIT - Door.CLIENTS.kept, open);
  }

  @Test
  void countingIsRareWhileThereIsRoomAndBoundedWhenThereIsNone() {
    connectAll(Door.CLIENTS);
    assertTrue(counts <= 12, counts + " counts for " + (open - FILES) + " connections");
    countingNanos = TimeUnit.MILLISECONDS.toNanos(10);
    counts = 0;
    for (int i = 0; i < 1000; i++) {
      assertFalse(connect(Door.CLIENTS));
    }
    assertEquals(1, counts);
  }

  @Test
  void aLowLimitIsToldWithTheMend() {
    assertTrue(admission.warning().orElseThrow().contains("LimitNOFILE"));
    assertTrue(new Admission(1024, () -> 0, 2, () -> 0).warning().isEmpty());
  }

  @Test
  void answeredConnectionsMakeRoomTheLongestQuietFirst() {
    QuietConnections http = new QuietConnections(() -> now);
    List<EmbeddedChannel> connections = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      EmbeddedChannel connection = new EmbeddedChannel(http.watch(), new HoldsBackCloses());
      connection.writeInbound("request");
      if (i != 0) {
        connection.writeOutbound("answer");
      }
      connections.add(connection);
      now += TimeUnit.SECONDS.toNanos(3);
    }
    http.close(1);
    assertEquals(List.of(true, false, true, true), active(connections));
    http.close(3);
    assertEquals(List.of(true, false, false, true), active(connections), "waits; used just now");
  }

  /** As the handler of the client port that joins a socket with the HTTP server. */
  private static final class HoldsBackCloses extends ChannelOutboundHandlerAdapter {
    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {}
  }

  private static List<Boolean> active(List<EmbeddedChannel> connections) {
    return connections.stream().map(EmbeddedChannel::isActive).toList();
  }
}
