package io.holdfast.formats.rollout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class RestartConsentTest {
  private static final RestartRequest CHECK = new RestartRequest("shop", "a", "1", 1, "more", "");
  private static final RestartRequest EXIT = new RestartRequest("shop", "a", "1", 1, "more", "7");

  private final RestartConsent consent = new RestartConsent();

  @Test
  void oneRequestCausesOneExit() {
    assertFalse(consent.accepts(EXIT, true, 0));
    consent.checked(CHECK, true, 7, 0);
    assertTrue(
        consent.accepts(RestartRequest.parse(EXIT.key(), EXIT.value()).orElseThrow(), true, 1));
    assertFalse(consent.accepts(EXIT, true, 2));
    assertEquals("7", consent.answer().consent());
  }

  @Test
  void aLateOrReplayedRequestIsDeclined() {
    consent.checked(CHECK, true, 7, 0);
    assertFalse(consent.accepts(EXIT, true, RestartConsent.VALID_MILLIS));
    consent.checked(CHECK, true, 7, 0);
    consent.withdraw();
    assertFalse(consent.accepts(EXIT, false, 1));
    consent.checked(CHECK, true, 8, 0);
    assertFalse(consent.accepts(EXIT, true, 1));
    assertEquals(RestartConsent.Answer.NONE, consent.answer());
  }

  @Test
  void anInstanceThatHasBecomeReadyDeclines() {
    consent.checked(CHECK, false, 7, 0);
    assertFalse(consent.accepts(EXIT, true, 1));
  }
}
