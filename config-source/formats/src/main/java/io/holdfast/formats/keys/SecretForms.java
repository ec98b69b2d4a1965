package io.holdfast.formats.keys;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Finds the secrets in XML, JSON Web Keys, HTTP Basic credentials and command lines. */
final class SecretForms {
  /** The members of a JSON Web Key that hold its private part (RFC 7518, section 6). */
  static final String PRIVATE_MEMBER = "(?:d|k|p|q|dp|dq|qi)";

  private static final String NO_SWITCH = "(?!(?:true|false)(?![^\\s<\"',\\]]))";

  /** Matches a start tag that is followed by text, or by the end of the line. */
  private static final Pattern ELEMENT =
      Pattern.compile(
          "<([\\w.:-]{1,100}+)([^<>]{0,300}+)(?<!/)>(?=\\s{0,100}+"
              + NO_SWITCH
              + "(?:<!\\[cdata\\[|[^<]|$))",
          Pattern.CASE_INSENSITIVE);

  private static final Pattern LABEL = Pattern.compile("\\b(?:name|key)=[\"']([^\"']++)");

  /**
   * Matches a command-line option with a value, as in {@code --password x} and {@code ["--token",
   * "x"]}.
   */
  private static final Pattern OPTION =
      Pattern.compile(
          "(?<![^\\s\"'\\[,])--?([a-z][\\w.-]{0,100}+)(?:[ \\t]{1,20}+|[\"'], ?(?=[\"']))"
              + ("(?=[\"']?+" + NO_SWITCH + "[^\\s-])"),
          Pattern.CASE_INSENSITIVE);

  /**
   * Matches a pair of name and value elements, as in Hadoop's {@code
   * <name>fs.password</name><value>x</value>}.
   */
  private static final Pattern NAMED_VALUE =
      Pattern.compile(
          "<(?:param-)?(?:name|key)>([^<>]{1,200}+)</[\\w-]{1,20}+>\\s{0,100}+<(?:param-)?(?:value|string)>(?="
              + NO_SWITCH
              + "(?:<!\\[cdata\\[|[^<]))",
          Pattern.CASE_INSENSITIVE);

  /**
   * Matches credentials on a command line, as in {@code curl -u name:password}. Only known tools
   * count, because {@code -u 1000:1000} names a user and a group.
   */
  private static final Pattern USER_OPTION =
      Pattern.compile(
          "\\b(?:curl|wget|etcdctl|holdfast)\\s(?:(?! && )[^\\n]){0,300}?(?<=\\s)"
              + "(?:(?:-[a-zA-Z]{0,8}u|--(?:proxy-)?user)[ =]{1,20}+|-u)[\"']?+[^\\s:]{1,200}+:(?=\\S)");

  private static final Pattern BASIC =
      Pattern.compile("\\bbasic {1,20}+(?=((?:[a-z\\d+/]{4}){1,200}+))", Pattern.CASE_INSENSITIVE);

  private static final Pattern USER_AND_PASSWORD =
      Pattern.compile("[^\\p{Cntrl}\\x{fffd}:]*+:[^\\p{Cntrl}]*+");
  private static final Pattern KEY_TYPE = Pattern.compile("\\bkty\\\\?[\"']?\\s{0,20}+:");
  private static final Pattern PRIVATE_PART =
      Pattern.compile("(?<![\\w.-])" + PRIVATE_MEMBER + "\\\\?[\"']?\\s{0,20}+:[ \\t]{0,20}+");

  private SecretForms() {}

  static boolean hasWebKey(String text) {
    return text.contains("kty") && KEY_TYPE.matcher(text).find();
  }

  /**
   * Returns the index at which the first secret value starts, or -1. It finds secrets in XML,
   * command lines, HTTP Basic credentials and JSON Web Keys.
   *
   * @param webKey whether the text, or the document that it is a line of, contains a JSON Web Key
   */
  static int start(String text, boolean webKey) {
    return IntStream.of(
            text.indexOf('<') < 0 ? -1 : end(ELEMENT, text, SecretForms::isSecretElement),
            text.indexOf('-') < 0 ? -1 : end(OPTION, text, one -> Secrets.isName(one.group(1))),
            text.indexOf('<') < 0
                ? -1
                : end(NAMED_VALUE, text, one -> Secrets.isName(one.group(1))),
            text.indexOf('-') < 0 ? -1 : end(USER_OPTION, text, one -> true),
            text.indexOf(' ') < 0 ? -1 : end(BASIC, text, one -> isCredentials(one.group(1))),
            webKey ? end(PRIVATE_PART, text, one -> true) : -1)
        .filter(at -> at >= 0)
        .min()
        .orElse(-1);
  }

  /**
   * Returns the index at which a secret starts in an XML {@code <value>} line, if the previous line
   * has a {@code <name>} such as {@code password}; otherwise -1.
   */
  static int startAfterName(String previous, String line) {
    if (!previous.contains("</") || line.indexOf('<') < 0) {
      return -1;
    }
    Predicate<MatchResult> wanted =
        one -> one.end() > previous.length() && Secrets.isName(one.group(1));
    return Math.max(-1, end(NAMED_VALUE, previous + line, wanted) - previous.length());
  }

  private static int end(Pattern pattern, String text, Predicate<MatchResult> wanted) {
    Matcher matcher = pattern.matcher(text);
    while (matcher.find()) {
      if (wanted.test(matcher)) {
        return matcher.end();
      }
    }
    return -1;
  }

  private static boolean isSecretElement(MatchResult tag) {
    return Secrets.isName(tag.group(1).replace(':', '.'))
        || LABEL.matcher(tag.group(2)).results().anyMatch(one -> Secrets.isName(one.group(1)));
  }

  /**
   * Returns whether base64 text decodes to {@code user:password}, as in {@code Basic dTpw} but not
   * {@code Basic plan}.
   */
  private static boolean isCredentials(String base64) {
    String decoded = new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
    return USER_AND_PASSWORD.matcher(decoded).matches();
  }
}
