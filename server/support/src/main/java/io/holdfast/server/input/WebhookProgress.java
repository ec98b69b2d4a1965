package io.holdfast.server.input;

import io.holdfast.formats.exporting.Writers;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The leader's delivery progress for a webhook. Messages are ordered by their revision, and then by
 * their subject, a text that distinguishes the messages of one revision. Each one up to {@code
 * revision} and {@code subject} is delivered, waits for a retry, or was dropped.
 *
 * @param error why the last delivery failed; empty if it succeeded
 * @param since when deliveries began to fail, or to succeed again
 */
public record WebhookProgress(
    long revision, String subject, String error, Instant since, Failures failures) {
  private static final String FORMAT = "1";
  private static final Pattern RETRY = Pattern.compile("(\\d+) (\\w+) (\\d+) (\\d+) (\\d+)");

  /**
   * The state left by failed deliveries. A stored position has these fields only after a failure.
   *
   * @param waiting the pending retries, in the order of the messages
   * @param pausedUntilMillis until when the receiver gets no request
   * @param dropped how many messages were given up
   * @param cause the cause of the latest failure, even if later messages were accepted
   */
  public record Failures(
      List<Retry> waiting, long pausedUntilMillis, boolean disabled, long dropped, String cause) {
    public static final Failures NONE = new Failures(List.of(), 0, false, 0, "");
  }

  /**
   * A message that waits for its next attempt.
   *
   * @param digest a hash that distinguishes it from the other messages of its revision
   * @param firstMillis when it first failed
   */
  public record Retry(
      long revision, String digest, int attempts, long firstMillis, long dueMillis) {
    private String encode() {
      return revision + " " + digest + " " + attempts + " " + firstMillis + " " + dueMillis;
    }

    private static Retry decode(String text) {
      Matcher fields = RETRY.matcher(text);
      if (!fields.matches()) {
        throw new IllegalArgumentException("invalid retry");
      }
      return new Retry(
          Long.parseLong(fields.group(1)),
          fields.group(2),
          Integer.parseInt(fields.group(3)),
          Long.parseLong(fields.group(4)),
          Long.parseLong(fields.group(5)));
    }
  }

  public String encode() {
    Map<String, String> fields = new TreeMap<>();
    fields.put("format", FORMAT);
    fields.put("revision", Long.toString(revision));
    fields.put("subject", subject);
    fields.put("error", error);
    fields.put("since", Long.toString(since.toEpochMilli()));
    if (!failures.equals(Failures.NONE)) {
      fields.put(
          "waiting",
          failures.waiting().stream().map(Retry::encode).collect(Collectors.joining(",")));
      fields.put("paused-until", Long.toString(failures.pausedUntilMillis()));
      fields.put("disabled", Boolean.toString(failures.disabled()));
      fields.put("dropped", Long.toString(failures.dropped()));
      fields.put("cause", failures.cause());
    }
    return Writers.properties(fields);
  }

  /** Decodes stored progress; empty if it is in another format. */
  public static Optional<WebhookProgress> decode(String text) {
    return Webhook.read(
        text,
        List.of(FORMAT),
        field ->
            new WebhookProgress(
                Long.parseLong(field.apply("revision")),
                field.apply("subject"),
                field.apply("error"),
                Instant.ofEpochMilli(Long.parseLong(field.apply("since"))),
                field.apply("dropped").isEmpty() ? Failures.NONE : failures(field)));
  }

  private static Failures failures(UnaryOperator<String> field) {
    return new Failures(
        CommaList.of(field.apply("waiting")).stream().map(Retry::decode).toList(),
        Long.parseLong(field.apply("paused-until")),
        Boolean.parseBoolean(field.apply("disabled")),
        Long.parseLong(field.apply("dropped")),
        field.apply("cause"));
  }
}
