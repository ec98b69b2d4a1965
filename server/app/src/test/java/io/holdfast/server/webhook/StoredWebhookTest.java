package io.holdfast.server.webhook;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.input.Webhook;
import io.holdfast.server.input.WebhookProgress;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The stored formats of a webhook. */
@Tag("unit")
class StoredWebhookTest {
  /** As a member at feature level 9 has it. */
  private static final String EARLIER =
      """
      console=https\\://config.example/console/
      events=changed,approval
      format=1
      secret=whsec_AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA\\=
      target=config/shop/
      url=https\\://hooks.slack.com/services/a
      """;

  @Test
  void aWebhookOfFormatOneOpensAndIsWrittenInFormatTwo() {
    Webhook hook = Webhook.decode(EARLIER).orElseThrow();
    assertEquals(List.of(), hook.profiles());
    assertEquals(Webhook.TextFormat.SLACK, hook.effectiveTextFormat());
    assertTrue(hook.encode().contains("format=2"));
    assertEquals(hook, Webhook.decode(hook.encode()).orElseThrow());
  }

  @Test
  void aPositionOfAnEarlierReleaseOpensAndKeepsItsFormat() {
    String earlier = "error=HTTP 400\nformat=1\nrevision=7\nsince=1000\nsubject=config/shop/\n";
    WebhookProgress progress =
        new WebhookProgress(
            7, "config/shop/", "HTTP 400", Instant.ofEpochSecond(1), WebhookProgress.Failures.NONE);
    assertEquals(progress, WebhookProgress.decode(earlier).orElseThrow());
    assertEquals(earlier, progress.encode());
  }
}
