package io.holdfast.server.cli.plan;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.ErrorReason;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.admin.Preview;
import io.holdfast.driver.admin.SchemaFinding;
import io.holdfast.driver.admin.Schemas;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.KeyDiff;
import io.holdfast.driver.rollout.Value;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.layers.Layers;
import io.holdfast.server.reserved.CompanionKey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Asks the store what changes would do, without writing them. If the member has no preview API or
 * the user is unauthenticated, the preview is assembled from the older plan and schema check calls.
 * An etcd server has neither.
 */
public final class Previewer {
  private static final int DEFAULT_REQUEST_BYTES = 1536 << 10;

  private final Connection store;
  private final Schemas schemas;
  private final List<List<KeyChange>> revisions;
  private final Preview.Options options;
  private final List<String> notes = new ArrayList<>();

  private Previewer(Connection store, List<List<KeyChange>> revisions, Preview.Options options) {
    this.store = store;
    this.schemas = Administration.of(store).schemas();
    this.revisions = revisions;
    this.options = options;
  }

  /** Previews writes in the given order. Each inner list is written in one revision. */
  public static Preview of(
      Connection store, List<List<KeyChange>> revisions, Preview.Options options) {
    Previewer previewer = new Previewer(store, revisions, options);
    try {
      return Plans.ifAvailable(
              () -> Administration.of(store).previews().preview(revisions, options))
          .orElseGet(previewer::fallback);
    } catch (HoldfastException failed) {
      if (!isTooLarge(failed)) {
        throw failed;
      }
      return revisions.size() > 1 ? previewer.inHalves() : previewer.fallback();
    }
  }

  /**
   * Returns the preview of publishing a stored draft.
   *
   * @param keys the draft's changes, which are used only if the member has no preview API
   */
  public static Preview ofDraft(
      Connection store, String name, List<KeyDiff> keys, Plan.Options options) {
    Administration administration = Administration.of(store);
    List<KeyChange> changes =
        keys.stream()
            .map(one -> new KeyChange(one.key(), one.after(), OptionalLong.empty()))
            .toList();
    return Plans.ifAvailable(() -> administration.previews().ofDraft(name, options))
        .orElseGet(
            () ->
                new Previewer(store, List.of(changes), Preview.Options.DEFAULT.withPlan(options))
                    .of(
                        Plans.ifAvailable(() -> administration.rollouts().plan(name, options)),
                        List.of()));
  }

  /**
   * Returns whether a preview includes the effect on application properties, which etcd cannot
   * compute.
   */
  public static boolean hasPlan(Preview preview) {
    return preview.plan().revision() > 0 || !preview.plan().notes().isEmpty();
  }

  private static boolean isTooLarge(HoldfastException failed) {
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

  private Preview fallback() {
    List<List<KeyChange>> all =
        Stream.concat(options.assumed().stream(), revisions.stream()).toList();
    Optional<Plan> plan = plan(all);
    List<Preview.Finding> findings = revisions.isEmpty() ? List.of() : findings(all);
    return of(plan, Stream.concat(findings.stream(), largeValues().stream()).toList());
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

  private Preview of(Optional<Plan> plan, List<Preview.Finding> findings) {
    return new Preview(
        plan.map(Plan::revision).orElse(0L),
        writes(plan),
        new Plan(
            plan.map(Plan::revision).orElse(0L),
            plan.map(Plan::applications).orElse(List.of()),
            Stream.concat(plan.stream().flatMap(one -> one.notes().stream()), notes.stream())
                .toList()),
        findings,
        Bytes.EMPTY);
  }

  private Optional<Plan> plan(List<List<KeyChange>> all) {
    try {
      return Plans.ifAvailable(() -> schemas.planSteps(all, options.plan()));
    } catch (HoldfastException failed) {
      if (!isTooLarge(failed)) {
        throw failed;
      }
      return Optional.of(
          new Plan(0, List.of(), List.of("the changes are too large for this member's plan")));
    }
  }

  /** Checks each revision's writes against the schemas, together with all writes before it. */
  private List<Preview.Finding> findings(List<List<KeyChange>> all) {
    List<Preview.Finding> findings = new ArrayList<>();
    Set<SchemaFinding> seen = new HashSet<>();
    int assumed = options.assumed().size();
    for (int end = Math.max(1, assumed); end <= all.size(); end++) {
      Optional<Schemas.Verdict> verdict = check(all.subList(0, end));
      if (verdict.isEmpty()) {
        break;
      }
      for (SchemaFinding one : verdict.get().findings()) {
        if (seen.add(one) && end > assumed) {
          boolean refusal = one.violation() && !options.schemaOverride();
          findings.add(
              new Preview.Finding(
                  Preview.Kind.SCHEMA,
                  refusal,
                  end - assumed - 1,
                  one.key(),
                  one.property(),
                  one.message()));
        }
      }
    }
    return findings;
  }

  private Optional<Schemas.Verdict> check(List<List<KeyChange>> written) {
    Map<Bytes, KeyChange> last = new LinkedHashMap<>();
    written.forEach(revision -> revision.forEach(change -> last.put(change.key(), change)));
    try {
      return Optional.of(
          schemas.check(last.values().stream().flatMap(Previewer::operations).toList()));
    } catch (HoldfastException failed) {
      if (isTooLarge(failed)) {
        notes.add("the changes are too large for this member to check them against schemas");
      } else if (failed.errorState() != ErrorState.NOT_SUPPORTED) {
        throw failed;
      }
      return Optional.empty();
    }
  }

  private static Stream<Operation> operations(KeyChange change) {
    if (change.value().isEmpty()) {
      return Stream.of(DeleteRequest.of(KeyRange.single(change.key())));
    }
    Bytes typeKey = change.key().concat(Bytes.of(CompanionKey.suffix()));
    return Stream.concat(
        Stream.of(PutRequest.of(change.key(), change.value().get().bytes())),
        change.value().get().contentType().stream().map(type -> PutRequest.of(typeKey, type)));
  }

  /**
   * Builds the preview's list of writes for a store without the preview API. Such a store says
   * whether a value is secret only for properties whose effective value changes. It says nothing
   * about a key that another key overrides, or about a whole document, so those are masked to be
   * safe.
   */
  private List<Preview.Write> writes(Optional<Plan> plan) {
    Set<String> secret = plan.map(one -> SecretKeys.in(one, true)).orElse(Set.of());
    Set<String> plain = plan.map(one -> SecretKeys.in(one, false)).orElse(Set.of());
    Predicate<Bytes> encrypted = SecretKeys.encrypted(store);
    Layers layers = Layers.of(options.plan().prefix());
    List<Preview.Write> writes = new ArrayList<>();
    for (int revision = 0; revision < revisions.size(); revision++) {
      for (KeyChange change : revisions.get(revision)) {
        String key = change.key().asUtf8();
        Optional<String> type = change.value().flatMap(one -> one.contentType().map(Bytes::asUtf8));
        boolean unknown =
            plan.isPresent()
                && layers.prefixOf(key).isPresent()
                && (!plain.contains(key) || StoredDocument.of(key, type).isPresent());
        boolean masked =
            unknown
                || secret.contains(key)
                || encrypted.test(change.key())
                || SecretKeys.looksSecret(
                    layers, change.key(), change.value().stream().map(Value::bytes));
        writes.add(new Preview.Write(revision, change.key(), Preview.Action.UNKNOWN, masked));
      }
    }
    return writes;
  }
}
