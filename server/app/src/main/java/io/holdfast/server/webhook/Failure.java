package io.holdfast.server.webhook;

import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/**
 * Why the delivery of a webhook message has failed.
 *
 * @param cause a description that quotes neither the URL nor the response
 * @param retryAfter the delay that the receiver has asked for; zero for none
 */
record Failure(Kind kind, String cause, Duration retryAfter) {
  private static final Duration RETRY_AFTER_MAX = Duration.ofDays(1);

  /** The kind of failure, which decides how the other messages are treated. */
  enum Kind {
    /** The receiver refuses this message. */
    REFUSED,
    /** Either the message or the receiver is at fault. */
    FAILED,
    /** The receiver is overloaded, and needs fewer requests. */
    OVERLOADED,
    /** The receiver has not seen the message, so any other would fail too. */
    UNREACHABLE,
    /** The receiver wants no more messages. */
    GONE
  }

  Failure(Kind kind, String cause) {
    this(kind, cause, Duration.ZERO);
  }

  /** Interprets a response as Standard Webhooks does; empty for a success. */
  static Optional<Failure> of(int status, Optional<String> retryAfter, Instant now) {
    if (status / 100 == 2) {
      return Optional.empty();
    }
    Kind kind =
        switch (status) {
          case 410 -> Kind.GONE;
          case 429, 502, 503, 504 -> Kind.OVERLOADED;
          default -> status / 100 == 4 ? Kind.REFUSED : Kind.FAILED;
        };
    String remark =
        kind == Kind.GONE
            ? " (the receiver is gone; holdfast webhook set enables the webhook again)"
            : status / 100 == 3 ? " (redirects are not followed)" : "";
    Duration delay = retryAfter.map(text -> delay(text.strip(), now)).orElse(Duration.ZERO);
    return Optional.of(
        new Failure(
            kind,
            "HTTP " + status + remark,
            delay.compareTo(RETRY_AFTER_MAX) > 0 ? RETRY_AFTER_MAX : delay));
  }

  /**
   * Parses Retry-After as seconds or a date. Anything else gives zero, so that the usual delays
   * apply.
   */
  private static Duration delay(String text, Instant now) {
    if (text.matches("\\d+")) {
      return text.length() > 9 ? RETRY_AFTER_MAX : Duration.ofSeconds(Long.parseLong(text));
    }
    try {
      Instant at = ZonedDateTime.parse(text, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant();
      return at.isAfter(now) ? Duration.between(now, at) : Duration.ZERO;
    } catch (DateTimeParseException invalid) {
      return Duration.ZERO;
    }
  }
}
