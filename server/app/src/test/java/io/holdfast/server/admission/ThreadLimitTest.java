package io.holdfast.server.admission;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class ThreadLimitTest {
  @Test
  void onlyTheLackOfThreadsIsARefusal() {
    assertThrows(
        RejectedExecutionException.class,
        () -> ThreadLimit.starting(() -> fail("unable to create native thread: limits reached")));
    assertThrows(OutOfMemoryError.class, () -> ThreadLimit.starting(() -> fail("Java heap space")));
  }

  private static void fail(String reason) {
    throw new OutOfMemoryError(reason);
  }
}
