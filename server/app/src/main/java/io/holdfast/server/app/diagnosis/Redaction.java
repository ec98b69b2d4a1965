package io.holdfast.server.app.diagnosis;

import io.holdfast.server.app.flag.Flag;
import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.Flags;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Removes secrets, such as passwords, tokens and private keys, from the files of a support bundle.
 */
final class Redaction {
  private static final String MARK = "(withheld)";

  /**
   * The minimum length of a secret flag value that is also redacted wherever it occurs in other
   * text. Shorter values would match harmless words.
   */
  private static final int SOUGHT_LENGTH_MIN = 8;

  private static final Set<String> HARMLESS_TEXT = Set.of("name", "auto-compaction-retention");
  private static final Pattern SECRET_SHAPES =
      Pattern.compile(
          String.join(
              "|",
              "(?s:-----BEGIN [A-Z ]*PRIVATE KEY-----.*?(?:-----END [A-Z ]*-----|\\z))",
              "\\beyJ[\\w-]+\\.[\\w-]+\\.[\\w-]*", // a JSON Web Token
              "(?<=://)[^/\\s\"]+(?=@)", // user and password in a URL
              "(?<=_OPTIONS: ).+", // JAVA_TOOL_OPTIONS etc., which a starting JVM prints
              "(?<=Bearer )[^\\s\"]+",
              "(?<![\\w+/-])[\\w+/-]{43}=", // an encryption key in base64
              "\\b\\p{XDigit}{64}\\b")); // an encryption key in hexadecimal

  private final FlagValues values;

  Redaction(FlagValues values) {
    this.values = values;
  }

  /** Returns the flags that were given, one per line, with secret values redacted. */
  String settings() {
    return given()
        .map(
            flag -> "--" + flag.name() + "=" + (isWithheld(flag) ? MARK : values.text(flag)) + "\n")
        .collect(Collectors.joining());
  }

  String clean(String text) {
    String cleaned = text;
    for (String secret : given().filter(Redaction::isWithheld).map(values::text).toList()) {
      if (secret.length() >= SOUGHT_LENGTH_MIN) {
        String inJson = secret.replace("\\", "\\\\").replace("\"", "\\\"");
        cleaned = cleaned.replace(secret, MARK).replace(inJson, MARK);
      }
    }
    return SECRET_SHAPES.matcher(cleaned).replaceAll(MARK);
  }

  private Stream<Flag> given() {
    return Flags.all().stream().filter(values::isGiven);
  }

  /**
   * Returns whether a flag's value is redacted. A flag of the type "text" may contain a secret, so
   * it is redacted unless it is in {@code HARMLESS_TEXT}.
   */
  private static boolean isWithheld(Flag flag) {
    return flag.type().label().equals("text") && !HARMLESS_TEXT.contains(flag.name());
  }
}
