package io.holdfast.formats.keys;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** Recognizes secrets by their names and by the form of values. */
public final class Secrets {
  private static final Pattern NAME =
      Pattern.compile(
          "password|passwd|passphrase|pwd|secret|token(?![._/-]?(?:uri|url|endpoint)(?![a-z]))"
              + "|credential|auth[._/-]?user[._/-]?info(?![._/-]?[a-z])|api.?key|private.?key|access.?key"
              + "|(?:sign|signing|encrypt|encryption|decrypt|account).?key|embedded\\.users\\."
              + "|(?:^|[._/-])pass(?![a-z])|authorization(?![\\w.-])");

  /** Each match of {@link #NAME} contains one of these, which are much faster to look for. */
  private static final List<String> STEMS =
      List.of("pass", "pwd", "secret", "token", "credential", "key", "embedded", "auth");

  /** As in {@code "password": "..."} and {@code ?token=...}. */
  private static final Pattern ENTRY =
      Pattern.compile("(?:" + NAME.pattern() + ")[\\w.\\[\\]\"' \\t-]{0,100}[:=]");

  /**
   * The user information of a URL, also of a malformed one whose password has blanks or slashes;
   * the forms {@code jdbc:oracle:thin:user/password@host} and {@code user:password@host}.
   */
  private static final Pattern USER_INFO =
      Pattern.compile(
          "://[^/:@\\s]{0,500}+(?::[^@\\n]{0,500}+)?@"
              + "|jdbc:\\w{1,30}:\\w{1,30}:[^@/\\s]{1,200}+/[^@\\n]{1,500}+@"
              + "|^(?!mailto:)[\\w.-]{1,200}+:[^@\\s/][^@\\s]{0,500}+@");

  private Secrets() {}

  /**
   * The regular expressions for lowercase text, by name, for the web console. They must be valid in
   * JavaScript and match the same there, apart from possessive quantifiers.
   */
  public static Map<String, String> patterns() {
    return Map.of(
        "name", NAME.pattern(), "entry", ENTRY.pattern(), "userInfo", USER_INFO.pattern());
  }

  /** Whether the text contains a word that names a secret. */
  public static boolean isName(String text) {
    String lowercase = text.toLowerCase(Locale.ROOT);
    for (String stem : STEMS) {
      if (lowercase.contains(stem)) {
        return NAME.matcher(lowercase).find();
      }
    }
    return false;
  }

  /** Whether a value contains a named secret, or a URL with credentials. */
  public static boolean isIn(String value) {
    String text = value.toLowerCase(Locale.ROOT);
    // In a document a blank is enough between a name and its value.
    return (text.indexOf('\n') >= 0
            ? NAME.matcher(text).find()
            : (text.indexOf(':') >= 0 || text.indexOf('=') >= 0) && ENTRY.matcher(text).find())
        || text.startsWith("bearer ")
        || (text.indexOf('@') >= 0 && USER_INFO.matcher(text).find());
  }
}
