package io.holdfast.server.webhook;

import com.google.common.base.Ascii;
import com.google.common.hash.Hashing;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.layers.Reach;
import io.holdfast.server.configuration.extension.Notice;
import io.holdfast.server.configuration.model.SkippedApproval;
import io.holdfast.server.input.Webhook;
import io.holdfast.server.input.Webhook.TextFormat;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Builds the JSON body of a webhook message. It has no field {@code type}, because Mattermost would
 * read that as the type of a post.
 */
final class Message {
  private static final int NAMES_MAX = 100;
  private static final int NAMES_IN_TEXT_MAX = 10;
  private static final int NAME_CHARS_MAX = 200;
  private static final int TEXT_CHARS_MAX = 500;
  private static final int ID_HASH_CHARS = 16;

  /** Identifies a webhook message. {@code timeMillis} is the time of its event, or 0 if unknown. */
  record Reference(long revision, String digest, long timeMillis) {}

  private final Notice notice;
  private final TextFormat format;
  private final List<String> profiles;

  private Message(Notice notice, TextFormat format) {
    this.notice = notice;
    this.format = format;
    this.profiles =
        notice.layers().stream()
            .limit(NAMES_MAX)
            .map(layer -> Reach.profileOf(layer).orElse(""))
            .distinct()
            .toList();
  }

  /**
   * Returns an ID that distinguishes a message from the others of its revision, and is the same in
   * each attempt and on any member.
   */
  static String digest(long clusterId, Notice.Candidate of) {
    return Hashing.sha256()
        .hashString(clusterId + " " + of.subject(), StandardCharsets.UTF_8)
        .toString()
        .substring(0, ID_HASH_CHARS);
  }

  static String body(Notice notice, long revision, Webhook hook, Instant now) {
    Message message = new Message(notice, hook.effectiveTextFormat());
    String link =
        hook.console()
            + "#/"
            + URLEncoder.encode(notice.page(), StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("*", "%2A")
                .replace("%2F", "/");
    return JsonText.of(
        JsonText.object(
            "text",
            message.text() + "\n" + link,
            "event",
            notice.event(),
            "timestamp",
            notice.timeMillis() == 0 ? now : Instant.ofEpochMilli(notice.timeMillis()),
            "data",
            message.data(revision, link)));
  }

  private Map<String, Object> data(long revision, String link) {
    Map<String, Object> data =
        JsonText.object(
            "application",
            notice.application().application(),
            "prefix",
            notice.application().root(),
            "profiles",
            profiles,
            "layers",
            notice.layers().stream().limit(NAMES_MAX).toList(),
            "draft",
            notice.draft(),
            "author",
            notice.author(),
            "properties",
            notice.properties().stream()
                .limit(NAMES_MAX)
                .map(name -> Ascii.truncate(name, NAME_CHARS_MAX, "..."))
                .toList(),
            "propertyCount",
            notice.properties().size(),
            "reason",
            notice.reason(),
            "detail",
            notice.detail(),
            "revision",
            revision,
            "link",
            link);
    if (!notice.approver().isEmpty()) {
      data.put("approver", notice.approver());
    }
    if (notice.restarts() != Notice.Restarts.NONE) {
      data.put("restarts", Ascii.toLowerCase(notice.restarts().name()));
    }
    notice
        .skipped()
        .map(skip -> JsonText.object("user", skip.user(), "reason", skip.reason()))
        .ifPresent(skip -> data.put("approvalSkipped", skip));
    return data;
  }

  private String text() {
    String where =
        quoted(notice.application().application())
            + " in "
            + (profiles.contains("") ? "all profiles" : quoted(String.join(", ", profiles)));
    String draft = quoted(notice.draft()) + " for " + where;

    String headline =
        switch (notice.event()) {
          case Webhook.APPROVAL -> "The draft " + draft + " needs approval.";
          case Webhook.APPROVED -> "The draft " + draft + " was approved.";
          case Webhook.APPROVAL_SKIPPED ->
              (notice.draft().isEmpty() ? "A change of " + where : "The rollout " + draft)
                  + " has skipped its approval.";
          case Webhook.COMPLETED -> "The rollout " + draft + completion();
          case Webhook.RESTART_FAILED ->
              "The restarts of "
                  + draft
                  + " have stopped. Instances may still run without the stored values.";
          case Webhook.RESTORE_FAILED ->
              "The temporary change "
                  + draft
                  + " is past its deadline, but its values cannot be restored.";
          case Webhook.ROLLED_BACK -> "The rollout " + draft + " was rolled back.";
          default -> "The configuration of " + where + " has changed.";
        };
    int more = notice.properties().size() - NAMES_IN_TEXT_MAX;
    boolean detailIsMark =
        notice.skipped().filter(skip -> skip.mark("").equals(notice.detail())).isPresent();
    return headline
        + line(
            "Shared layers",
            notice.layers().stream()
                .filter(layer -> !notice.application().isOwn(layer))
                .collect(Collectors.joining(", ")))
        + line("Author", notice.author())
        + line("Approver", notice.approver())
        + line(
            "Properties",
            notice.properties().stream().limit(NAMES_IN_TEXT_MAX).collect(Collectors.joining(", ")))
        + (more > 0 ? " and " + more + " more" : "")
        + line("Reason", notice.reason())
        + notice.skipped().map(this::lineOf).orElse("")
        + line("Detail", detailIsMark ? "" : notice.detail());
  }

  private String completion() {
    return switch (notice.restarts()) {
      case NONE -> " has completed.";
      case RUNNING -> " has stored its values, and instances are still being restarted.";
      case REQUIRED -> " has stored its values, but instances wait for a restart.";
      case UNKNOWN ->
          " has completed. Instances that read its values only at startup still need a restart.";
    };
  }

  private String lineOf(SkippedApproval skip) {
    return "\nApproval skipped"
        + (skip.user().isEmpty() ? "" : " by " + quoted(skip.user()))
        + (skip.reason().isBlank() || skip.reason().equals(notice.reason())
            ? ""
            : ": " + quoted(skip.reason()));
  }

  private String line(String label, String text) {
    return text.isBlank() ? "" : "\n" + label + ": " + quoted(text);
  }

  /**
   * Quotes a user's text as a code span, so that a chat treats it as neither markup nor a mention.
   *
   * <p>Slack's format escapes ampersands and angle brackets as HTML entities. Markdown would show
   * entities literally, so there a zero-width space is inserted into Slack's mention syntax
   * instead. That is needed because other chats accept this syntax too, and a relay may forward the
   * message to Slack.
   */
  private String quoted(String text) {
    String plain =
        Ascii.truncate(text, TEXT_CHARS_MAX, "...")
            .replaceAll("[\\p{C}\\p{Z}]", " ")
            .replace('`', '\'')
            .replace("@", "@\u200b");
    return "`"
        + switch (format) {
          case SLACK -> plain.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
          case MARKDOWN -> plain.replaceAll("<(?=[!#@]|[^<>]*\\|)", "<\u200b");
        }
        + "`";
  }
}
