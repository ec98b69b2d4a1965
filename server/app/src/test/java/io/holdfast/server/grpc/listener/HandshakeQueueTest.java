package io.holdfast.server.grpc.listener;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The order in which handshakes are computed. */
@Tag("unit")
class HandshakeQueueTest {
  private final HandshakeQueue queue = new HandshakeQueue(1);
  private final List<String> computed = new ArrayList<>();

  private EmbeddedChannel connect(String name, Executor threads) {
    EmbeddedChannel connection = new EmbeddedChannel();
    queue.placeOf(connection, threads).execute(() -> computed.add(name));
    return connection;
  }

  @Test
  void theNewestBeginsWhenTheEventLoopHasHadItsTurn() {
    EmbeddedChannel first = connect("first", Runnable::run);
    connect("old", Runnable::run);
    EmbeddedChannel recent = connect("recent", Runnable::run);
    assertFalse(connect("disconnected", Runnable::run).finish());
    assertEquals(List.of("first"), computed);
    first.runPendingTasks();
    assertEquals(List.of("first", "recent"), computed);
    recent.runPendingTasks();
    assertEquals(List.of("first", "recent", "old"), computed);
  }

  @Test
  void aHandshakeThatHasBegunDoesNotWaitAgain() {
    Executor steps = queue.placeOf(new EmbeddedChannel(), Runnable::run);
    steps.execute(() -> computed.add("hello"));
    connect("other", Runnable::run);
    steps.execute(() -> computed.add("certificate"));
    assertEquals(List.of("hello", "certificate"), computed);
  }

  @Test
  void oneThatGetsNoThreadIsClosedAndFreesItsPlace() {
    EmbeddedChannel unlucky =
        connect(
            "unlucky",
            step -> {
              throw new OutOfMemoryError("unable to create native thread");
            });
    unlucky.runPendingTasks();
    connect("next", Runnable::run);
    assertFalse(unlucky.isOpen());
    assertEquals(List.of("next"), computed);
  }
}
