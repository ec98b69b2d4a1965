package io.holdfast.server.token;

import io.holdfast.server.logging.SparseLog;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/**
 * Logs each kind of rejection at most once a second, so that a client that keeps sending an expired
 * token does not hide why another token was rejected. Thread-safe.
 */
final class RejectionLog implements BiConsumer<Level, String> {
  /** What a line takes from a token is quoted or a time, so the text before it is one of a few. */
  private static final Pattern DETAILS = Pattern.compile("[\"\\d]");

  private final Logger logger = System.getLogger(OpenIdTokens.class.getName());
  private final Map<String, SparseLog> kinds = new ConcurrentHashMap<>();

  @Override
  public void accept(Level level, String line) {
    kinds
        .computeIfAbsent(
            DETAILS.split(line, 2)[0], kind -> new SparseLog(text -> logger.log(level, text)))
        .say(() -> line);
  }
}
