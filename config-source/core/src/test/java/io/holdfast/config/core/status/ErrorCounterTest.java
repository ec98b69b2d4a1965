package io.holdfast.config.core.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.core.log.Loggers;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.rollout.ErrorCounts;
import io.holdfast.formats.rollout.ErrorRequest;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Tag("unit")
@Isolated
class ErrorCounterTest {
  private static final Logger ROOT = Logger.getLogger("");
  private static final Logger APPLICATION = Logger.getLogger("com.example.shop");
  private static final ErrorRequest REQUEST = new ErrorRequest("shop", "a", "1", 7);

  private final List<Handler> handlers = List.of(ROOT.getHandlers());
  private final CompositeMeterRegistry meters = new CompositeMeterRegistry();
  private final ErrorCounter counter = new ErrorCounter();

  @BeforeEach
  void start() {
    handlers.forEach(ROOT::removeHandler);
    meters.add(new SimpleMeterRegistry()).add(new SimpleMeterRegistry());
    respond("500");
    counter.start(new ErrorSources(new JdkLogErrors(), MeteredResponses.of(meters)));
  }

  @AfterEach
  void stop() {
    counter.stop();
    List<Handler> left = List.of(ROOT.getHandlers());
    handlers.forEach(ROOT::addHandler);
    assertEquals(List.of(), left, "a handler would keep an undeployed application in memory");
  }

  private void respond(String... statuses) {
    for (String status : statuses) {
      meters.timer("http.server.requests", "status", status).record(Duration.ZERO);
    }
  }

  private void pass(int intervals, int errorsEach) {
    for (int interval = 0; interval < intervals; interval++) {
      for (int error = 0; error < errorsEach; error++) {
        APPLICATION.severe("command denied");
      }
      counter.endInterval();
    }
  }

  private void select(int check, boolean starting) {
    counter.follow(List.of(new Assignment("shop", "a", "1", "2", check, "pool", 0, "")), starting);
  }

  private String answer() {
    counter.answer(REQUEST);
    return JsonText.of(counter.json()).replace('"', '\'');
  }

  @Test
  void anAnswerHasOnlyNumbersAndLeavesOutHoldfastsOwnErrors() {
    APPLICATION.severe("password hunter2");
    Logger.getAnonymousLogger().log(Level.SEVERE, "failed", new IllegalStateException("hunter2"));
    APPLICATION.warning("only a warning");
    Loggers.named("internal.LiveStore").log(System.Logger.Level.ERROR, "too many keys");
    Logger.getLogger("io.holdfast.driver.lock.LeasedHold").severe("lost");
    respond("200", "404", "500", "503", "503");
    meters.timer("http.client.requests", "status", "500").record(Duration.ZERO);
    pass(2, 0);
    assertEquals(
        "{'counts':[{'run':'1','check':7,'before':{'logged':[],'failed':[],'requests':[]},"
            + "'recent':{'logged':[2,0],'failed':[3,0],'requests':[5,0]}}]}",
        answer());
    counter.forgetAnswer(REQUEST.key());
    assertEquals(Map.of(), counter.json());
  }

  @Test
  void errorsChangeNoReportOutsideARolloutOrWhileTheyAreSteady() {
    pass(ErrorCounts.INTERVALS_MAX, 0);
    for (int interval = 0; interval < 100; interval++) {
      if (interval == 50) {
        select(1, false);
      }
      pass(1, 10 + interval % 7);
      assertEquals(Map.of(), counter.json());
    }
  }

  @Test
  void aRiseIsReportedUntilTheStageEndsAndIsThenPartOfThePast() {
    pass(1, 0);
    select(1, false);
    pass(2, 3);
    select(1, false);
    assertEquals(Map.of("rising", List.of("1")), counter.json());
    assertTrue(answer().matches(".*'before':.'logged':.0],.*'recent':.'logged':.3,3],.*"));
    select(2, false);
    assertFalse(answer().contains("rising"));
    assertTrue(answer().contains("'before':{'logged':[0,3,3]"), answer());
  }

  @Test
  void errorsBeforeARestartedInstanceIsReadyDoNotCount() {
    select(1, true);
    pass(20, 3);
    select(1, false);
    pass(1, 0);
    assertTrue(answer().contains("'recent':{'logged':[0],"), answer());
  }

  @Test
  void countingContinuesAfterTheLogManagerHasResetItsHandlers() {
    Arrays.stream(ROOT.getHandlers()).forEach(Handler::close);
    Arrays.stream(ROOT.getHandlers()).forEach(ROOT::removeHandler);
    pass(2, 1);
    assertTrue(answer().contains("'recent':{'logged':[0,1],"), answer());
  }
}
