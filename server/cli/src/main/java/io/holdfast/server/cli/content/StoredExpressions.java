package io.holdfast.server.cli.content;

import io.holdfast.formats.keys.SpelText;
import io.holdfast.formats.layers.Layer;
import java.util.function.Consumer;

/** Tells the writer of a SpEL expression that Spring applications refuse it. */
public final class StoredExpressions {
  private StoredExpressions() {}

  /** Warns if a value in an application's layer has an expression. It never quotes the value. */
  public static void check(String key, String value, boolean literal, Consumer<String> notes) {
    // A document can have several values, each of which may be the harmless null.
    String checked = literal ? value : value.replace(SpelText.NULL, "");
    if (!checked.contains("#{") || Layer.of(key).isEmpty()) {
      return;
    }
    notes.accept(
        "warning: "
            + key
            + (literal
                ? " contains #{, so Spring's Config Server client does not start unless the property is in its "
                    + SpelText.CLIENT_SETTING
                : " contains #{, and Spring Boot rejects a stored expression; to have it run, "
                    + SpelText.ALLOW_IT));
  }
}
