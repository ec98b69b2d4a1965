package io.holdfast.server.configuration.change.usecase;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.Transaction;
import io.holdfast.server.configuration.model.InstanceReports;
import io.holdfast.server.configuration.model.KeySearch;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Requester;
import java.util.List;

/**
 * Handles "wide" drafts, whose target is a prefix above the applications, such as {@code config/}.
 * One such draft can change several applications.
 */
final class WideDrafts {
  /**
   * The limit on the total length of the layer names that a draft lists. They are stored in the
   * rollout's record, which is read and written each time the rollout advances.
   */
  private static final int LAYER_CHARS_MAX = 128 << 10;

  private WideDrafts() {}

  /**
   * Records in a draft which layers it changes, if its target is a prefix above the applications,
   * such as {@code config/}.
   */
  static Rollout withReach(
      RolloutReader reader, Requester who, Rollout draft, List<Change> changes) {
    if (draft.isWide() || Layer.of(draft.target()).isPresent()) {
      return draft;
    }
    List<String> layers =
        changes.stream()
            .flatMap(one -> Layer.of(one.key().toString()).stream())
            .map(Layer::prefix)
            .distinct()
            .toList();
    if (layers.isEmpty() || isApplication(reader, draft.place())) {
      return draft;
    }
    if (layers.stream().mapToLong(String::length).sum() > LAYER_CHARS_MAX) {
      who.notes()
          .accept(
              "accepted, but the draft has too many layers to appear in the inboxes and webhooks of their applications, or to have stages; split it");
      return draft;
    }
    return draft.with(draft.draft().reaching(layers));
  }

  /**
   * Whether a draft's target prefix is itself an application, because it has a schema or a running
   * instance. Key names alone can mislead: {@code shop/config/db/url} can be the property {@code
   * config.db.url} of {@code shop}, but looks like a key of the application {@code db}.
   */
  private static boolean isApplication(RolloutReader reader, ApplicationKeys target) {
    return KeySearch.hasKey(reader.view(), SchemaKey.prefixOf(target.target()) + "application/")
        || new InstanceReports(reader.view()).dialect(target).isPresent();
  }

  /**
   * Adds conditions to the transaction that starts a rollout, so that it fails if another rollout
   * starts meanwhile for a parent prefix of its target. If the target is above the applications,
   * like {@code config/}, it also fails if a rollout starts below it.
   */
  static void admit(RolloutReader reader, Rollout started, Transaction transaction) {
    String target = started.target();
    if (started.isWide()) {
      transaction.unlessWrittenSince(
          KeyRange.prefix(RolloutKeys.ACTIVE + target), reader.revision());
    }
    for (int end = target.indexOf('/');
        end < target.length() - 1;
        end = target.indexOf('/', end + 1)) {
      transaction.unlessChanged(RolloutKeys.active(target.substring(0, end + 1)));
    }
  }
}
