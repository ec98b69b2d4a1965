package io.holdfast.formats.keys;

import io.holdfast.formats.flags.FlagTexts;
import io.holdfast.formats.text.WorkMeter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Recognizes secrets by their names and by the form of values. */
public final class Secrets {
  /** A pattern for the separator and the start of the value that follow a name in a document. */
  private static final String VALUE = "[\"']?[ \\t]{0,20}[:=][ \\t]{0,20}[^\\s{]";

  /**
   * A pattern for {@code key} as a name's last word. It excludes names that are not secrets, such
   * as {@code public-key} and {@code cache-key}.
   */
  private static final String KEY =
      "key(?<=[\\w./-]key)(?<!(?:public|publishable|cache|partition|routing|primary|foreign|sort"
          + "|range|shard|sharding|idempotency|message|record|group|object|project|lookup|unique"
          + "|business|correlation|attribute|label|header|metric|index|property|topology"
          + "|(?:^|[^a-z])(?:pub|site|lock|map|row|tag|my|hot))[._/-]?key)"
          + "(?<!monkey|turkey|donkey|hockey|jockey|whiskey)"
          + "(?:s(?=\\[\\d)|[._/-]?(?:base64|b64|hex|pem))?";

  /**
   * A pattern for {@code auth} as a name's last word. It excludes names that only enable or select
   * authentication, such as {@code smtp.auth} and {@code oauth}.
   */
  private static final String AUTH =
      "auth(?<!(?:smtp|smtps|client|require|enable|preemptive|(?:^|[^a-z])(?:o|no|use))[._/-]?auth)";

  /** A pattern for the words that mark a name as secret wherever they occur in it. */
  private static final String WORDS =
      "password|passwd|passphrase|pwd|secret|token(?![._/-]?(?:uri|url|endpoint)(?![a-z]))"
          + "|credential|auth[._/-]?user[._/-]?info(?![._/-]?[a-z])|api.?key|private.?key|access.?key"
          + "|(?:sign|signing|encrypt|encryption|decrypt|account).?key|embedded\\.users\\."
          + "|(?:^|[._/-])pass(?![a-z])|authorization(?![\\w.-])";

  /**
   * A pattern for the words that mark a name as secret only at its end, optionally before an index.
   */
  private static final String LAST_WORDS =
      "(?:%s|%s|bindpw|storepass|keypass|salt|pepper|dsn|hmac|mnemonic|webhook(?:[._/-]?ur[li])?|(?:^|[._/-])(?:pw|psk|creds))"
              .formatted(KEY, AUTH)
          + "(?:\\[\\d{1,9}])?";

  private static final Pattern NAME =
      Pattern.compile(WORDS + "|" + LAST_WORDS + "(?=$|" + VALUE + ")");

  /**
   * A pattern for what follows a word such as {@code password} in a boolean setting, such as {@code
   * -required=true} in {@code password-required=true}. A boolean value is never a secret.
   */
  private static final String SWITCH =
      "[\\w.-]{0,100}+[\"']?[ \\t]{0,20}+[:=>][ \\t]{0,20}+[\"']?(?:true|false)[\"']?[ \\t]{0,20}+"
          + "(?![^\\r\\n,;&}<])";

  /**
   * Matches a word that names a secret, such as {@code password}, in the text of a file. The bare
   * name {@code key} matches only if its value has at least 16 characters.
   */
  private static final Pattern IN_TEXT =
      Pattern.compile(
          ("(?:" + WORDS)
              + ("|(?:" + LAST_WORDS + "|(?<![a-z\\d])(?:pass|pw|psk|creds))(?=" + VALUE + ")")
              + "|key(?<![\\w./-]key)(?=[\"']?[ \\t]{0,20}[:=][ \\t\"']{0,20}[^\\s\"']{16})"
              + (")(?!" + SWITCH + ")"));

  /**
   * Substrings for a fast first check: every name that the secret patterns match contains at least
   * one of them.
   */
  private static final List<String> STEMS =
      List.of(
          "pass pw psk secret token cred key embedded auth salt pepper dsn hmac mnemonic hook"
              .split(" ", -1));

  /**
   * Matches a secret's name and its separator, as in {@code "password": "..."} and {@code
   * ?token=...}.
   */
  private static final Pattern ENTRY =
      Pattern.compile("(?:" + IN_TEXT.pattern() + ")[\\w.\\[\\]\"' \\t-]{0,100}[:=]");

  /**
   * Matches the credentials before the {@code @} in a URL, even in a malformed one whose password
   * has spaces or slashes. Also matches them in {@code jdbc:oracle:thin:user/password@host} and
   * {@code user:password@host}.
   */
  private static final Pattern USER_INFO =
      Pattern.compile(
          "://[^/:@\\s]{0,500}+(?::[^@\\n]{0,500}+)?@"
              + "|jdbc:\\w{1,30}:\\w{1,30}:[^@/\\s]{1,200}+/[^@\\n]{1,500}+@"
              + "|^(?!mailto:)[\\w.-]{1,200}+:[^@\\s/][^@\\s]{0,500}+@");

  /** Matches webhook URLs, signed URLs, and the tokens and keys that have a recognizable prefix. */
  private static final Pattern TOKEN =
      Pattern.compile(
          "://(?:hooks\\.slack\\.com/\\w{1,20}/|hooks\\.zapier\\.com/|api\\.telegram\\.org/bot\\d"
              + "|(?:(?!hook)(?:[\\w./-]|:\\d)){0,200}hook(?:[\\w./?&=%@-]|:\\d){0,200}?[/=]"
              + "(?:[a-z\\d]{20}|(?=[a-z_-]{0,15}\\d)[\\w-]{16}))"
              + "|[?&-](?:sig|signature|code)=[^&\\s]{16}"
              + "|\\b(?:[sr]k_(?:live|test)_|whsec_|gh[pousr]_|github_pat_|glpat-|xox[abprs]-)[\\w-]{8}"
              + "|(?<![\\w-])eyj[\\w-]{10,2000}+\\.eyj|-----begin [a-z ]{0,30}private key");

  /**
   * Substrings for a fast first check: every match of {@link #TOKEN} contains at least one of them.
   */
  private static final List<String> TOKEN_STEMS =
      List.of("hook telegram sig= signature= code= _ glpat- xox eyj -----".split(" ", -1));

  private static final Pattern BEYOND_ASCII = Pattern.compile("\\P{ASCII}++");

  private static final Pattern PRIVATE_MEMBER = Pattern.compile(SecretForms.PRIVATE_MEMBER);

  private Secrets() {}

  /** Whether the text contains a word that names a secret. */
  public static boolean isName(String text) {
    return inAnyForm(text, Secrets::hasName);
  }

  private static boolean hasName(String lowercase) {
    return containsAny(lowercase, STEMS) && NAME.matcher(lowercase).find();
  }

  private static boolean containsAny(String text, List<String> parts) {
    for (String part : parts) {
      if (text.contains(part)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns whether a value contains a secret, such as {@code password=x}, a URL with credentials
   * or an access token. In a flagd document of feature flags, a flag's name alone does not count,
   * even if it has a word such as {@code password}.
   */
  public static boolean isIn(String value) {
    return isInText(value)
        && WorkMeter.part(
            () ->
                FlagTexts.of(value)
                    .map(parts -> parts.stream().anyMatch(Secrets::isInText))
                    .orElse(true));
  }

  private static boolean isInText(String value) {
    return inAnyForm(value, Secrets::hasSecret)
        || SecretForms.start(value, SecretForms.hasWebKey(value)) >= 0;
  }

  /**
   * Returns whether a value is {@code true} or {@code false}, which is never a secret, whatever its
   * name.
   */
  public static boolean isSwitch(String value) {
    String word = value.strip();
    return word.equalsIgnoreCase("true") || word.equalsIgnoreCase("false");
  }

  /**
   * Returns whether a sibling property shows that a property holds a secret. {@code env[0].value}
   * does if {@code env[0].name} is a name such as {@code DB_PASSWORD}. A private member of a JSON
   * Web Key, such as {@code jwk.d}, does if {@code jwk.kty} is set.
   *
   * @param valuesOf returns the values of the property with a given name; none if it is not set
   */
  public static boolean isLabeled(String name, Function<String, List<String>> valuesOf) {
    String group = name.substring(0, name.lastIndexOf('.') + 1);
    String member = name.substring(group.length());
    return member.equals("value")
        ? valuesOf.apply(group + "name").stream().anyMatch(Secrets::isName)
        : PRIVATE_MEMBER.matcher(member).matches() && !valuesOf.apply(group + "kty").isEmpty();
  }

  static boolean hasEntry(String lowercase) {
    return containsAny(lowercase, STEMS) && ENTRY.matcher(lowercase).find();
  }

  static Optional<MatchResult> firstName(String lowercase) {
    return containsAny(lowercase, STEMS)
        ? IN_TEXT.matcher(lowercase).results().findFirst()
        : Optional.empty();
  }

  static Optional<MatchResult> firstToken(String lowercase) {
    return containsAny(lowercase, TOKEN_STEMS)
        ? TOKEN.matcher(lowercase).results().findFirst()
        : Optional.empty();
  }

  static List<MatchResult> userInfos(String lowercase) {
    return lowercase.indexOf('@') < 0 ? List.of() : USER_INFO.matcher(lowercase).results().toList();
  }

  private static boolean hasSecret(String text) {
    // In multi-line text, a word such as "password" marks a secret even if no colon or equals sign
    // follows it.
    boolean document = text.indexOf('\n') >= 0;
    return ((document || text.indexOf(':') >= 0 || text.indexOf('=') >= 0)
            && containsAny(text, STEMS)
            && (document ? IN_TEXT : ENTRY).matcher(text).find())
        || text.startsWith("bearer ")
        || hasUserInfo(text)
        || (containsAny(text, TOKEN_STEMS) && TOKEN.matcher(text).find());
  }

  private static boolean hasUserInfo(String text) {
    if (text.indexOf('@') < 0) {
      return false;
    }
    // Without a URL, only the beginning can match, which saves searching a long document.
    Matcher matcher = USER_INFO.matcher(text);
    return text.contains("://") || text.contains("jdbc:") ? matcher.find() : matcher.lookingAt();
  }

  /**
   * Returns whether a store key holds a secret, judging by its name and its values. A name such as
   * {@code password} does not count if all values are {@code true} or {@code false}.
   *
   * @param path the key relative to its layer, such as {@code db/password} for {@code
   *     config/shop/db/password}
   */
  public static boolean isKey(String path, Stream<String> values) {
    List<String> all = values.toList();
    boolean switches = !all.isEmpty() && all.stream().allMatch(Secrets::isSwitch);
    return (isName(path) && !switches) || all.stream().anyMatch(Secrets::isIn);
  }

  /**
   * Returns whether the lower-cased text passes a test, either as it is or with its non-ASCII
   * characters removed. Spring ignores such characters in a property name, so one in the middle of
   * {@code password} must not keep that word from being recognized.
   */
  private static boolean inAnyForm(String text, Predicate<String> test) {
    String lowercase = text.toLowerCase(Locale.ROOT);
    return test.test(lowercase)
        || (!isAscii(lowercase) && test.test(BEYOND_ASCII.matcher(lowercase).replaceAll("")));
  }

  private static boolean isAscii(String text) {
    for (int index = 0; index < text.length(); index++) {
      if (text.charAt(index) > Byte.MAX_VALUE) {
        return false;
      }
    }
    return true;
  }
}
