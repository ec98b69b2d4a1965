package io.holdfast.server.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class FanOutTest {
  @Test
  void otherWorkDoesNotWaitForTheCrowd() {
    Queue<Runnable> loop = new ArrayDeque<>();
    List<String> sent = new ArrayList<>();
    FanOut fanOut = new FanOut(loop::add);
    for (int stream = 0; stream < 1000; stream++) {
      fanOut.execute(() -> sent.add("shared"));
    }
    loop.add(() -> sent.add("own"));
    while (!loop.isEmpty()) {
      loop.remove().run();
    }
    assertEquals(1001, sent.size());
    assertTrue(sent.indexOf("own") < 100, "position " + sent.indexOf("own"));
  }
}
