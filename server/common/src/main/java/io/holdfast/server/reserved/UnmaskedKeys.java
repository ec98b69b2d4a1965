package io.holdfast.server.reserved;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** The empty keys which say that encryption alone does not mask values (docs/adr/0043). */
public final class UnmaskedKeys {
  public static final String PREFIX = RecordKeys.FOLDER + "unmasked/";

  /** Applies to the whole store. */
  public static final String ALL = PREFIX + "all";

  private static final int TARGET_CHARS_MAX = 500;

  private UnmaskedKeys() {}

  /**
   * Returns the key for an application. Its prefix is encoded, or the key would look like a layer.
   */
  public static String of(String target) {
    return PREFIX + URLEncoder.encode(target, StandardCharsets.UTF_8);
  }

  /** Whether any of these keys applies to a key. Records quote secrets, so none applies to them. */
  public static boolean cover(String key, Predicate<String> exists) {
    if (RecordKeys.contains(key.getBytes(StandardCharsets.UTF_8))) {
      return false;
    }
    return exists.test(ALL)
        || IntStream.range(0, Math.min(key.length(), TARGET_CHARS_MAX))
            .filter(at -> key.charAt(at) == '/' || key.charAt(at) == ',')
            .anyMatch(at -> exists.test(of(key.substring(0, at) + "/")));
  }

  /** Returns the prefix that a key names, which is empty text for the whole store. */
  public static Optional<String> targetOf(String key) {
    if (key.equals(ALL)) {
      return Optional.of("");
    }
    try {
      return Optional.of(URLDecoder.decode(key.substring(PREFIX.length()), StandardCharsets.UTF_8))
          .filter(target -> target.endsWith("/") && of(target).equals(key));
    } catch (IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }
}
