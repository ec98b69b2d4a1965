package io.holdfast.server.rollout;

import com.google.common.base.CharMatcher;
import com.google.common.hash.Hashing;
import io.holdfast.server.mvcc.Key;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/** Truncates users' text in messages, which must fit in a gRPC status. */
public final class Texts {
  private static final int CHARS_MAX = 120;
  private static final int KEYS_MAX = 3;
  private static final CharMatcher CONTROL = CharMatcher.javaIsoControl();

  private Texts() {}

  public static String shortened(String text) {
    return shortened(text, CHARS_MAX);
  }

  /**
   * Truncates a text and replaces its control characters, since it goes into logs and terminals.
   */
  public static String shortened(String text, int charsMax) {
    if (text.length() <= charsMax && CONTROL.matchesNoneOf(text)) {
      return text;
    }
    StringBuilder kept = new StringBuilder();
    text.codePoints()
        .limit(charsMax)
        .forEach(one -> kept.appendCodePoint(Character.isISOControl(one) ? ' ' : one));
    return kept.length() < text.length() ? kept + "..." : kept.toString();
  }

  /** Lists the first few keys, and the number of the others. */
  public static String keys(List<Key> keys) {
    String first =
        keys.stream()
            .limit(KEYS_MAX)
            .map(key -> shortened(key.toString()))
            .collect(Collectors.joining(", "));
    return keys.size() > KEYS_MAX ? first + " and " + (keys.size() - KEYS_MAX) + " more" : first;
  }

  /** Returns a digest of a text, as 24 hexadecimal digits. */
  public static String digest(String text) {
    return Hashing.sha256().hashString(text, StandardCharsets.UTF_8).toString().substring(0, 24);
  }
}
