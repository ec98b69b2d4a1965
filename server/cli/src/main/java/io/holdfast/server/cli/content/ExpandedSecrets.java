package io.holdfast.server.cli.content;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.formats.keys.Literals;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.layers.Layer;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.plan.SecretKeys;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Warns if a secret contains {@code $} or {@code #} that an application would interpret, for
 * example as a {@code ${...}} reference.
 */
public final class ExpandedSecrets {
  private ExpandedSecrets() {}

  /**
   * Warns if a value looks like a secret and applications would expand it. The warning never
   * contains the value.
   *
   * @param option the command-line option that prevents the expansion, for the warning
   */
  public static void check(
      Connection store, String key, Bytes value, String option, Consumer<String> notes) {
    if (isExpandedSecret(store, key, value.asUtf8(), notes)) {
      notes.accept(
          "warning: "
              + key
              + " looks like a secret, and applications treat the $ or # in its value as a"
              + " reference, an escape or an expression; to give them exactly this text, use "
              + option);
    }
  }

  /**
   * Refuses a secret of an application whose only special syntax is an escape, as in {@code
   * pa$$word}. Without a reference, no value needs one. Call it before the write.
   */
  public static void refuseEscapes(
      Connection store, String key, Bytes value, String option, Consumer<String> notes) {
    String text = value.asUtf8();
    if (Layer.of(key).isPresent()
        && !text.contains("${")
        && !text.contains("#{")
        && isExpandedSecret(store, key, text, notes)) {
      throw CommandFailure.usage(
          key + " looks like a secret, and SmallRye Config would drop a character next to its $",
          "To give applications exactly this text, use " + option + ".");
    }
  }

  private static boolean isExpandedSecret(
      Connection store, String key, String text, Consumer<String> notes) {
    if (!Literals.isExpanded(text) || StoredDocument.of(key, Optional.empty()).isPresent()) {
      return false;
    }
    List<KeyChange> written = List.of(KeyChange.put(key, text));
    return SecretKeys.among(store, List.of(written), Optional.empty(), notes).contains(key);
  }
}
