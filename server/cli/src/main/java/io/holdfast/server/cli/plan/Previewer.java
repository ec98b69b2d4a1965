package io.holdfast.server.cli.plan;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorReason;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.admin.Preview;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Value;
import io.holdfast.formats.layers.Layers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Asks the store what changes would do, without writing them. For etcd, and for a revision that is
 * too large for the store to check, the preview only lists the writes.
 */
public final class Previewer {
  private static final int DEFAULT_REQUEST_BYTES = 1536 << 10;

  private final Connection store;
  private final List<List<KeyChange>> revisions;
  private final Preview.Options options;

  private Previewer(Connection store, List<List<KeyChange>> revisions, Preview.Options options) {
    this.store = store;
    this.revisions = revisions;
    this.options = options;
  }

  /** Returns the default options for the layers under {@code root}, if the user has named it. */
  public static Preview.Options optionsUnder(Optional<String> root) {
    return Preview.Options.DEFAULT.withPlan(
        root.map(Plan.Options.DEFAULT::withPrefix).orElse(Plan.Options.DEFAULT));
  }

  /** Previews writes in the given order. Each inner list is written in one revision. */
  public static Preview of(
      Connection store, List<List<KeyChange>> revisions, Preview.Options options) {
    Previewer previewer = new Previewer(store, revisions, options);
    try {
      return Administration.of(store).previews().preview(revisions, options);
    } catch (HoldfastException failed) {
      if (isTooLarge(failed)) {
        return revisions.size() > 1 ? previewer.inHalves() : previewer.unchecked(true);
      }
      // A guest gets no preview, which matters only if there is something to write.
      if (failed.errorState() == ErrorState.NOT_SUPPORTED
          || (failed.errorState() == ErrorState.INVALID_AUTHORISATION && revisions.isEmpty())) {
        return previewer.unchecked(false);
      }
      throw failed;
    }
  }

  /**
   * Returns whether a preview includes the effect on application properties, which etcd cannot
   * compute.
   */
  public static boolean hasPlan(Preview preview) {
    return preview.plan().revision() > 0 || !preview.plan().notes().isEmpty();
  }

  /** Returns whether a call has failed because its changes are too large for the store to check. */
  public static boolean isTooLarge(HoldfastException failed) {
    return failed.errorState() == ErrorState.MESSAGE_TOO_LARGE
        || failed.reason() == ErrorReason.TOO_LARGE_TO_CHECK;
  }

  private Preview inHalves() {
    int middle = revisions.size() / 2;
    Preview first = of(store, revisions.subList(0, middle), options);
    Preview second = of(store, revisions.subList(middle, revisions.size()), options.after(first));
    Stream<Preview.Write> writes =
        second.writes().stream()
            .map(
                one ->
                    new Preview.Write(
                        middle + one.revision(), one.key(), one.action(), one.secret()));
    Stream<Preview.Finding> findings =
        second.findings().stream()
            .map(
                one ->
                    new Preview.Finding(
                        one.kind(),
                        one.refusal(),
                        middle + one.revision(),
                        one.key(),
                        one.property(),
                        one.message()));
    List<String> notes = new ArrayList<>();
    notes.add("the changes are previewed in parts, each without the effect of the others");
    notes.addAll(first.plan().notes());
    notes.addAll(second.plan().notes());
    return new Preview(
        first.revision(),
        Stream.concat(first.writes().stream(), writes).toList(),
        new Plan(
            first.plan().revision(),
            Stream.of(first, second).flatMap(one -> one.plan().applications().stream()).toList(),
            notes.stream().distinct().toList()),
        Stream.concat(first.findings().stream(), findings).toList(),
        second.usage());
  }

  private Preview unchecked(boolean tooLarge) {
    List<String> notes =
        tooLarge ? List.of("the changes are too large for this member to preview them") : List.of();
    return new Preview(
        0, writes(tooLarge), new Plan(0, List.of(), notes), largeValues(), Bytes.EMPTY);
  }

  /**
   * Returns a warning for each value above the default request size limit. It is not an error,
   * because the store's actual limit is unknown and may be higher.
   */
  private List<Preview.Finding> largeValues() {
    String cause = "the store refuses a value above 1.5 MiB, unless --max-request-bytes is raised";
    List<Preview.Finding> warnings = new ArrayList<>();
    for (int revision = 0; revision < revisions.size(); revision++) {
      for (KeyChange change : revisions.get(revision)) {
        if (change
            .value()
            .filter(value -> value.bytes().length() > DEFAULT_REQUEST_BYTES)
            .isPresent()) {
          warnings.add(
              new Preview.Finding(
                  Preview.Kind.SIZE, false, revision, change.key().asUtf8(), "", cause));
        }
      }
    }
    return warnings;
  }

  /**
   * Lists the writes without asking the store which of them are secrets.
   *
   * @param maskLayers whether to mask every key of a layer, because a schema that was not consulted
   *     may declare it a secret
   */
  private List<Preview.Write> writes(boolean maskLayers) {
    Predicate<Bytes> encrypted = SecretKeys.encrypted(store);
    Layers layers = Layers.of(options.plan().prefix());
    List<Preview.Write> writes = new ArrayList<>();
    for (int revision = 0; revision < revisions.size(); revision++) {
      for (KeyChange change : revisions.get(revision)) {
        boolean masked =
            (maskLayers && layers.prefixOf(change.key().asUtf8()).isPresent())
                || encrypted.test(change.key())
                || SecretKeys.looksSecret(
                    layers, change.key(), change.value().stream().map(Value::bytes));
        writes.add(new Preview.Write(revision, change.key(), Preview.Action.UNKNOWN, masked));
      }
    }
    return writes;
  }
}
