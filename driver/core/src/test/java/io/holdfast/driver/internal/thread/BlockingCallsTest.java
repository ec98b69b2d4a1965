package io.holdfast.driver.internal.thread;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class BlockingCallsTest {
  @Test
  void whatComesAfterAnInterruptIsGivenBack() {
    try (DriverThreads threads = new DriverThreads(1)) {
      BlockingCalls waiting = new BlockingCalls(threads, List.of("member:2379"));
      CompletableFuture<String> answer = new CompletableFuture<>();
      List<String> givenBack = new ArrayList<>();
      Thread.currentThread().interrupt();
      HoldfastException interrupted =
          assertThrows(
              HoldfastException.class, () -> waiting.forAnswer(() -> answer, true, givenBack::add));
      assertTrue(Thread.interrupted());
      assertEquals(ErrorState.TIMED_OUT, interrupted.errorState());
      assertTrue(interrupted.outcomeUnknown());
      answer.complete("lease");
      assertEquals(List.of("lease"), givenBack);
    }
  }

  @Test
  void anAnswerThatIsThereIsReturnedAndTheInterruptStays() {
    try (DriverThreads threads = new DriverThreads(1)) {
      BlockingCalls waiting = new BlockingCalls(threads, List.of("member:2379"));
      List<String> givenBack = new ArrayList<>();
      Thread.currentThread().interrupt();
      String answer =
          waiting.forAnswer(() -> CompletableFuture.completedFuture("lease"), true, givenBack::add);
      assertTrue(Thread.interrupted());
      assertEquals("lease", answer);
      assertEquals(List.of(), givenBack);
    }
  }
}
