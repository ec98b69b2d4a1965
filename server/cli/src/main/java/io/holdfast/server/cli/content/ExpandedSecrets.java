package io.holdfast.server.cli.content;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.formats.keys.Literals;
import io.holdfast.formats.keys.StoredDocument;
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
    if (!Literals.isExpanded(value.asUtf8())
        || StoredDocument.of(key, Optional.empty()).isPresent()) {
      return;
    }
    List<KeyChange> written = List.of(KeyChange.put(key, value.asUtf8()));
    if (SecretKeys.among(store, List.of(written), Optional.empty(), notes).contains(key)) {
      notes.accept(
          "warning: "
              + key
              + " looks like a secret, and applications treat the $ or # in its value as a"
              + " reference, an escape or an expression; to give them exactly this text, use "
              + option);
    }
  }
}
