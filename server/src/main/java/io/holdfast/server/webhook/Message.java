package io.holdfast.server.webhook;

import com.google.common.base.Ascii;
import com.google.common.hash.Hashing;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Reach;
import io.holdfast.server.input.Webhook;
import io.holdfast.server.member.usecase.Notice;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The JSON of a notice. It has no field {@code type}, which Mattermost takes for the type of a
 * post.
 */
final class Message {
  private static final int NAMES_MAX = 100;
  private static final int NAMES_IN_TEXT_MAX = 10;
  private static final int NAME_CHARS_MAX = 200;
  private static final int TEXT_CHARS_MAX = 500;
  private static final int ID_HASH_CHARS = 16;

  private Message() {}

  /** Is the same for each attempt, on any member. */
  static String id(long clusterId, Notice.Candidate of) {
    return "msg_"
        + of.revision()
        + "_"
        + Hashing.sha256()
            .hashString(clusterId + " " + of.subject(), StandardCharsets.UTF_8)
            .toString()
            .substring(0, ID_HASH_CHARS);
  }

  static String body(Notice notice, long revision, URI console) {
    ApplicationKeys application = notice.application();
    List<String> profiles =
        notice.layers().stream()
            .limit(NAMES_MAX)
            .map(layer -> Reach.profileOf(layer).orElse(""))
            .distinct()
            .toList();
    String link =
        console
            + "#/"
            + URLEncoder.encode(notice.page(), StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("*", "%2A")
                .replace("%2F", "/");
    return JsonText.of(
        JsonText.object(
            "text",
            text(notice, profiles) + "\n" + link,
            "event",
            notice.event(),
            "timestamp",
            Instant.ofEpochMilli(notice.timeMillis()),
            "data",
            JsonText.object(
                "application",
                application.application(),
                "prefix",
                application.root(),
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
                link)));
  }

  private static String text(Notice notice, List<String> profiles) {
    String where =
        quoted(notice.application().application())
            + " in "
            + (profiles.contains("") ? "all profiles" : quoted(String.join(", ", profiles)));
    String draft = quoted(notice.draft()) + " for " + where;
    String headline =
        switch (notice.event()) {
          case Webhook.APPROVAL -> "The draft " + draft + " needs approval.";
          case Webhook.COMPLETED -> "The rollout " + draft + " has completed.";
          case Webhook.ROLLED_BACK -> "The rollout " + draft + " was rolled back.";
          default -> "The configuration of " + where + " has changed.";
        };
    int more = notice.properties().size() - NAMES_IN_TEXT_MAX;
    return headline
        + line(
            "Shared layers",
            notice.layers().stream()
                .filter(layer -> !notice.application().isOwn(layer))
                .collect(Collectors.joining(", ")))
        + line("Author", notice.author())
        + line(
            "Properties",
            notice.properties().stream().limit(NAMES_IN_TEXT_MAX).collect(Collectors.joining(", ")))
        + (more > 0 ? " and " + more + " more" : "")
        + line("Reason", notice.reason())
        + line("Detail", notice.detail());
  }

  private static String line(String label, String text) {
    return text.isBlank() ? "" : "\n" + label + ": " + quoted(text);
  }

  /** Returns a code span, in which a user's text is neither markup nor a mention. */
  private static String quoted(String text) {
    return "`"
        + Ascii.truncate(text, TEXT_CHARS_MAX, "...")
            .replaceAll("[\\p{C}\\p{Z}]", " ")
            .replace('`', '\'')
            .replace("&", "&amp;")
            .replace("<", "&lt;")
            .replace(">", "&gt;")
            .replace("@", "@\u200b")
        + "`";
  }
}
