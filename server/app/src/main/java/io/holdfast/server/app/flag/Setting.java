package io.holdfast.server.app.flag;

import java.util.regex.Pattern;

/**
 * A value that somebody gave for a flag.
 *
 * @param written where it stands, as its author would look for it: {@code --name}, {@code
 *     ETCD_NAME}, or a file and the key in it
 */
record Setting(String written, String value) {
  private static final String QUOTES = "\"'";

  /** Blanks before and behind a value, among them those that web pages have. */
  private static final Pattern AROUND = Pattern.compile("^[\\s\\h]+|(?<![\\s\\h])[\\s\\h]+$");

  /** Docker's env files and lists of arguments in YAML keep the quotes that a shell takes away. */
  static Setting unquoted(String written, String value) {
    String text = bare(value);
    int last = text.length() - 1;
    boolean quoted =
        last > 0 && text.charAt(0) == text.charAt(last) && QUOTES.indexOf(text.charAt(0)) >= 0;
    return new Setting(written, quoted ? bare(text.substring(1, last)) : text);
  }

  private static String bare(String value) {
    return AROUND.matcher(value).replaceAll("");
  }

  UsageException unusable(String why) {
    return new UsageException(written + "=" + value + ": " + why);
  }
}
