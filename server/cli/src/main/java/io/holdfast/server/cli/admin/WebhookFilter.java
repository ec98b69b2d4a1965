package io.holdfast.server.cli.admin;

import io.holdfast.formats.layers.Layer;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.input.CommaList;
import io.holdfast.server.input.Webhook;
import io.holdfast.server.input.Webhook.TextFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that choose a webhook's messages and their markup. */
final class WebhookFilter {
  @Option(
      names = "--events",
      paramLabel = "event,...",
      defaultValue = "changed,approval,completed,rolled-back",
      description =
          "What to send (default: ${DEFAULT-VALUE}). There are also approved and approval-skipped,"
              + " and restart-failed and restore-failed, which rolled-back includes.")
  private String events;

  @Option(
      names = "--profile",
      paramLabel = "name,...",
      description = "Send only what concerns these profiles or a base layer (default: all).")
  private List<String> profiles = new ArrayList<>();

  @Option(
      names = "--text-format",
      paramLabel = "format",
      description = "markdown or slack (default: slack for a URL of Slack, otherwise markdown).")
  private String textFormat;

  List<String> events() {
    List<String> wanted = CommaList.of(events);
    if (wanted.isEmpty() || !Webhook.EVENTS.containsAll(wanted)) {
      throw CommandFailure.usage(
          "invalid --events", "Choose from " + String.join(", ", Webhook.EVENTS) + ".");
    }
    return wanted;
  }

  List<String> profiles() {
    List<String> names = CommaList.of(String.join(",", profiles));
    if (names.isEmpty() != profiles.isEmpty()
        || names.stream().anyMatch(name -> !Layer.isName(name) || name.matches(".*[*+].*"))) {
      throw CommandFailure.usage(
          "invalid --profile", "Separate names with commas, or omit the option for all profiles.");
    }
    return names.stream().distinct().toList();
  }

  Optional<TextFormat> textFormat() {
    try {
      return Optional.ofNullable(textFormat)
          .map(name -> TextFormat.valueOf(name.toUpperCase(Locale.ROOT)));
    } catch (IllegalArgumentException unknown) {
      throw CommandFailure.usage("invalid --text-format", "Choose markdown or slack.");
    }
  }
}
