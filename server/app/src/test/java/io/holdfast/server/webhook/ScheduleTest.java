package io.holdfast.server.webhook;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.input.WebhookProgress;
import io.holdfast.server.input.WebhookProgress.Failures;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The delays and limits of a delivery, in simulated time. */
@Tag("unit")
class ScheduleTest {
  private static final Instant START = Instant.parse("2027-01-04T05:00:00Z");
  private static final long DAY = Duration.ofDays(1).toMillis();

  private Schedule schedule =
      new Schedule(new WebhookProgress(1, "", "", START, Failures.NONE), () -> 0.999);
  private long now = START.toEpochMilli();
  private long revision = 1;

  private static Failure status(int status) {
    return Failure.of(status, Optional.empty(), START).orElseThrow();
  }

  private boolean failNext(Failure failure) {
    return schedule.nextFailed(new Message.Reference(++revision, "ab", now), failure, now);
  }

  private Failures failures() {
    return schedule.progress().failures();
  }

  private void changeLeader() {
    schedule =
        new Schedule(
            WebhookProgress.decode(schedule.progress().encode()).orElseThrow(), () -> 0.999);
  }

  @Test
  void everyStatusHasItsEffect() {
    for (int status = 200; status < 600; status++) {
      Optional<Failure> failure = Failure.of(status, Optional.empty(), START);
      assertEquals(status < 300, failure.isEmpty());
      if (failure.isPresent()) {
        schedule = new Schedule(new WebhookProgress(1, "", "", START, Failures.NONE), () -> 0);
        boolean slows = status == 429 || (status >= 502 && status <= 504);
        assertEquals(status != 410, failNext(failure.get()), "HTTP " + status);
        changeLeader();
        assertEquals(status != 410 && !slows, schedule.mayAttempt(now), "HTTP " + status);
        assertEquals(status != 410, schedule.mayAttempt(now + DAY), "HTTP " + status);
      }
    }
  }

  @Test
  void retriesBackOffAndEndAfterThreeDaysOnAnyLeader() {
    failNext(status(400));
    int attempts = 1;
    long delay = 0;
    while (!failures().waiting().isEmpty()) {
      changeLeader();
      long due = failures().waiting().get(0).dueMillis();
      assertTrue(due - now >= delay && schedule.due(due - 1).isEmpty());
      delay = due - now;
      now = due;
      schedule.retryFailed(schedule.due(now).orElseThrow(), status(400), now);
      attempts++;
    }
    assertEquals(Schedule.ATTEMPTS_MAX, attempts);
    assertEquals(3, (now - START.toEpochMilli()) / DAY);
    assertEquals(new Failures(failures().waiting(), 0, false, 1, "HTTP 400"), failures());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "120|120",
        "Mon, 04 Jan 2027 06:00:00 GMT|3600",
        "Mon, 04 Jan 2027 04:00:00 GMT|5",
        "99999999999999999999|86400",
        "-1|5",
        "soon|5"
      })
  void retryAfterIsHonoredWithinLimits(String header, long seconds) {
    failNext(Failure.of(503, Optional.of(header), START).orElseThrow());
    changeLeader();
    assertFalse(schedule.mayAttempt(now + 1000 * seconds - 1));
    assertTrue(schedule.mayAttempt(now + 1000 * seconds));
    assertTrue(schedule.due(now + 1000 * seconds).isPresent());
  }

  @ParameterizedTest
  @ValueSource(ints = {307, 500, 502})
  void anOutageDropsNothingWhenTheListIsFull(int status) {
    for (int number = 0; number < Schedule.WAITING_MAX; number++) {
      assertTrue(failNext(status(status)));
    }
    assertFalse(failNext(status(status)));
    assertFalse(schedule.mayAttempt(now));
    assertEquals(0, failures().dropped());
    assertTrue(schedule.progress().encode().length() < 8 << 10);

    schedule.accepted(++now);
    assertTrue(failNext(status(status)));
    assertEquals(Schedule.WAITING_MAX, failures().waiting().size());
    assertEquals(1, failures().dropped());
  }

  @Test
  void anUnreachableReceiverCausesOneWriteAndLosesAMessageAfterThreeDays() {
    Failure unreachable = new Failure(Failure.Kind.UNREACHABLE, "cannot connect");
    Message.Reference message = new Message.Reference(2, "ab", now);
    assertFalse(schedule.nextFailed(message, unreachable, now));
    WebhookProgress stored = schedule.progress();
    while (!schedule.nextFailed(message, unreachable, now)) {
      assertEquals(stored, schedule.progress());
      now += 30_000;
      assertTrue(schedule.mayAttempt(now));
    }
    assertEquals(3, (now - START.toEpochMilli()) / DAY);
    assertEquals(1, failures().dropped());
    assertFalse(failNext(unreachable), "a newer message has its own three days");
  }
}
