package io.holdfast.server.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.raft.ReadState;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which reads ask for a turn, and when a question is late. */
@Tag("unit")
class ReadQueueTest {
  private static final long MILLI = 1_000_000;

  private final ReadQueue reads = new ReadQueue(NodeOptions.defaults(), 0);

  @Test
  void whoComesDuringAQuestionWakesNobodyAndIsAskedForNext() {
    ReadQueue.PendingRead first = read();
    assertTrue(reads.put(first), "nobody would look");
    assertTrue(reads.wantsToAsk(0));
    long question = reads.ask(0);
    assertTrue(reads.leave());
    ReadQueue.PendingRead second = read();
    assertFalse(reads.put(second), "the answer brings a turn");
    assertFalse(reads.wantsToAsk(0), "one question at a time");
    reads.answered(new ReadState(question, 5), 5, MILLI);
    assertEquals(5, first.join());
    assertFalse(second.isDone(), "it came after the question");
    assertTrue(reads.wantsToAsk(MILLI));
    reads.answered(new ReadState(reads.ask(MILLI), 6), 6, MILLI);
    assertEquals(6, second.join());
    assertTrue(reads.leave());
    assertTrue(reads.put(read()), "all is quiet again");
  }

  @Test
  void whoReliedOnATurnThatHadLookedAlreadyIsNotLeftBehind() {
    reads.put(read());
    reads.wantsToAsk(0);
    long question = reads.ask(0);
    reads.leave();
    reads.answered(new ReadState(question, 5), 5, MILLI);
    assertFalse(reads.wantsToAsk(MILLI));
    assertFalse(reads.put(read()), "the turn is not over");
    assertFalse(reads.leave(), "so it has to look again");
    assertTrue(reads.wantsToAsk(MILLI));
  }

  @Test
  void aQuestionIsLateOnceAndLaterWhereAnswersTakeLong() {
    reads.put(read());
    reads.wantsToAsk(0);
    long question = reads.ask(0);
    assertFalse(reads.isLate(MILLI));
    assertTrue(reads.isLate(3 * MILLI));
    assertFalse(reads.isLate(4 * MILLI), "said before");
    reads.answered(new ReadState(question, 5), 5, 80 * MILLI);
    reads.put(read());
    reads.wantsToAsk(100 * MILLI);
    reads.ask(100 * MILLI);
    assertFalse(reads.isLate(103 * MILLI));
    assertTrue(reads.isLate(200 * MILLI));
  }

  @Test
  void aFollowerSetsNoTimerForItsQuestion() {
    reads.put(read());
    reads.wantsToAsk(0);
    reads.ask(0);
    assertEquals(2 * MILLI, reads.nanosUntilDue(0, true));
    assertEquals(Long.MAX_VALUE, reads.nanosUntilDue(0, false));
  }

  @Test
  void afterTheEndEverybodyIsRefused() {
    ReadQueue.PendingRead before = read();
    reads.put(before);
    reads.refuseAll(EtcdError.SERVER_STOPPED);
    assertThrows(CompletionException.class, before::join);
    ReadQueue.PendingRead after = read();
    assertTrue(reads.put(after), "the loop refuses it");
    reads.refuseArrivals(EtcdError.SERVER_STOPPED);
    assertThrows(CompletionException.class, after::join);
    assertEquals(0, reads.size());
  }

  @Test
  void theNextQuestionWaitsForMostOfThoseWhoWereAnswered() {
    answerRoundOf(8);
    for (int i = 0; i < 5; i++) {
      assertEquals(i == 0, reads.put(read()), "the first asks for a turn, which sets a time");
      assertFalse(reads.wantsToAsk(MILLI));
      reads.leave();
    }
    assertTrue(reads.put(read()), "that is enough");
    assertTrue(reads.wantsToAsk(MILLI));
  }

  @Test
  void itDoesNotWaitForLong() {
    answerRoundOf(8);
    reads.put(read());
    assertFalse(reads.wantsToAsk(MILLI));
    assertTrue(reads.nanosUntilDue(MILLI, true) < MILLI);
    assertTrue(reads.wantsToAsk(MILLI + reads.nanosUntilDue(MILLI, true)));
  }

  @Test
  void aLoneReaderNeverWaitsForOthers() {
    answerRoundOf(1);
    reads.put(read());
    assertTrue(reads.wantsToAsk(MILLI));
  }

  /** A round of so many reads that is over after a millisecond. */
  private void answerRoundOf(int count) {
    for (int i = 0; i < count; i++) {
      reads.put(read());
    }
    reads.wantsToAsk(0);
    reads.answered(new ReadState(reads.ask(0), 5), 5, MILLI);
    reads.leave();
  }

  private ReadQueue.PendingRead read() {
    return new ReadQueue.PendingRead(Long.MAX_VALUE);
  }
}
