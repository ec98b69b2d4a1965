package io.holdfast.server.cli.gitops;

import io.holdfast.driver.Connection;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.admin.Preview;
import io.holdfast.driver.admin.Preview.Finding;
import io.holdfast.driver.admin.Preview.Kind;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.server.cli.content.Change;
import io.holdfast.server.cli.content.Changes;
import io.holdfast.server.cli.plan.Findings;
import io.holdfast.server.cli.plan.Plans;
import io.holdfast.server.cli.plan.Previewer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Asks the store to preview the changes of a configuration folder, a few applications per request
 * and in the order in which {@code apply} writes them. Passes the results to the {@link
 * PlanReport}.
 */
final class FolderPreview {
  /**
   * Everything that is reported about one application, apart from the store's preview.
   *
   * @param one the comparison of its files with its stored keys
   * @param notes messages about its files
   * @param ofCommits refusals and warnings about overwriting a newer Git commit
   * @param drafts the drafts to create, replace or withdraw
   */
  record Entry(
      Comparison one,
      List<String> notes,
      List<Finding> ofCommits,
      ApplicationDrafts.Update drafts) {}

  private final Connection store;
  private final WriteOptions write;
  private final PlanReport report;
  private final Plan.Options covered;
  private final List<Entry> batch = new ArrayList<>();

  /**
   * The options of the next preview request. They tell the store to assume that the shared layers'
   * changes are written, and that the applications previewed so far have used part of the quota.
   */
  private Preview.Options options;

  private final Set<String> joined = new HashSet<>();

  /** The findings for each shared layer that changes, in the order of their revisions. */
  private final Map<String, List<Finding>> sharedFindings = new LinkedHashMap<>();

  /**
   * Whether the store can write more changes in one revision than fit in an ordinary transaction;
   * null until first needed.
   */
  private Boolean largeRevisions;

  FolderPreview(Connection store, WriteOptions write, PlanReport report) {
    this.store = store;
    this.write = write;
    this.report = report;
    covered = report.options();
    options =
        Preview.Options.DEFAULT
            .withSchemaOverride(write.override().isGiven())
            .withEmergency(write.override().isEmergency());
    write
        .draft()
        .map(name -> new Preview.Draft(name, "", write.override().message(), true))
        .ifPresent(draft -> options = options.withDraft(draft));
  }

  /**
   * Previews the changes to a shared layer, which are written before those of the applications.
   *
   * @param first the changes of that revision: the layer's own, and those of {@code joining}
   * @param joining the applications that are written in the same revision as the layer
   */
  void begin(String layer, Changes first, Set<String> joining) {
    joined.addAll(joining);
    List<List<KeyChange>> revisions = revisionsOf(first);
    Preview preview = request(revisions, covered.withApplications(List.of(layer)));
    sharedFindings.put(layer, findings(preview, first, 0, revisions.size()));
    accept(preview, revisions);
    options =
        options.withAssumed(Stream.concat(options.assumed().stream(), revisions.stream()).toList());
  }

  /** Adds an application other than a shared layer to the current batch. Call it in write order. */
  void add(Entry entry) {
    List<Change> together = new ArrayList<>(entry.one.changes().all());
    batch.forEach(other -> together.addAll(other.one.changes().all()));
    if (!batch.isEmpty()
        && (batch.get(0).one.merged().dialect() != entry.one.merged().dialect()
            || !new Changes(together, List.of()).fitsOneRevision())) {
      flush();
    }
    batch.add(entry);
    if (batch.size() == Lookahead.PENDING_MAX) {
      flush();
    }
  }

  /** Previews and reports the applications that have been added since the last request. */
  void flush() {
    preview(List.copyOf(batch));
    batch.clear();
  }

  /**
   * Reports the changes to a shared layer. The report of the last changed shared layer also shows
   * the effect on applications that have no changes of their own.
   */
  void addShared(Entry shared, Optional<Dialect> given, Set<String> changed) {
    String name = shared.one.name();
    Plan.Options all = covered.withDialect(given.map(Dialect::toString).orElse(""));
    Plan.Options others =
        List.copyOf(sharedFindings.keySet()).indexOf(name) == sharedFindings.size() - 1
            ? all.withExcluded(changed.stream().filter(one -> !one.equals(name)).toList())
            : all.withApplications(List.of(name));
    Optional<Plan> plan =
        Optional.of(shared.one)
            .filter(one -> !one.changes().isEmpty())
            .map(one -> request(List.of(), others))
            .filter(Previewer::hasPlan)
            .map(Preview::plan);
    report.add(shared, plan, sharedFindings.getOrDefault(name, List.of()));
  }

  private void preview(List<Entry> entries) {
    List<Comparison> changing =
        entries.stream().map(Entry::one).filter(one -> !one.changes().isEmpty()).toList();
    if (changing.isEmpty()) {
      entries.forEach(entry -> report.add(entry, Optional.empty(), List.of()));
      return;
    }
    List<List<KeyChange>> revisions = new ArrayList<>();
    List<Integer> starts = new ArrayList<>(List.of(0));
    for (Entry entry : entries) {
      revisions.addAll(revisionsOf(ownChanges(entry.one)));
      starts.add(revisions.size());
    }
    List<String> names = changing.stream().map(Comparison::name).toList();
    Preview preview = request(revisions, inDialectOf(changing.get(0)).withApplications(names));
    if (names.size() > 1 && !preview.plan().notes().isEmpty()) {
      // Preview each application separately, because the notes of a combined preview do not say
      // which application they are about.
      entries.forEach(entry -> preview(List.of(entry)));
      return;
    }
    accept(preview, revisions);
    for (int index = 0; index < entries.size(); index++) {
      Comparison one = entries.get(index).one;
      report.add(
          entries.get(index),
          names.contains(one.name()) ? planOf(one.name(), preview) : Optional.empty(),
          findings(preview, ownChanges(one), starts.get(index), starts.get(index + 1)));
    }
  }

  private Preview request(List<List<KeyChange>> revisions, Plan.Options plan) {
    return Previewer.of(store, revisions, options.withPlan(plan));
  }

  /**
   * Counts a preview's schema violations, including those that {@code --override-schema} has turned
   * into warnings, and carries its quota usage over to the next request.
   */
  private void accept(Preview preview, List<List<KeyChange>> revisions) {
    boolean overridden =
        options.schemaOverride()
            && preview.findings().stream().anyMatch(one -> one.kind() == Kind.SCHEMA);
    Preview strict =
        overridden
            ? Previewer.of(store, revisions, options.withSchemaOverride(false).withPlan(covered))
            : preview;
    report.addViolations(
        strict.refusals().stream().filter(one -> one.kind() == Kind.SCHEMA).count());
    options = options.after(preview);
  }

  private Plan.Options inDialectOf(Comparison one) {
    return covered.withDialect(one.merged().dialect().toString());
  }

  private Changes ownChanges(Comparison one) {
    return joined.contains(one.name()) ? new Changes(List.of(), List.of()) : one.changes();
  }

  private static Optional<Plan> planOf(String name, Preview preview) {
    Plan all = preview.plan();
    List<Plan.Application> own =
        all.applications().stream().filter(one -> one.application().equals(name)).toList();
    return Optional.of(new Plan(all.revision(), own, all.notes()))
        .filter(any -> Previewer.hasPlan(preview));
  }

  /**
   * Returns the findings of a preview for some of its revisions: those with an index from {@code
   * start} (inclusive) to {@code end} (exclusive). Adds a refusal if {@code changes} must be
   * written in one revision but are too large for that, because etcd does not report it.
   */
  private List<Finding> findings(Preview preview, Changes changes, int start, int end) {
    List<Finding> findings = new ArrayList<>(preview.findings());
    findings.removeIf(one -> one.revision() < start || one.revision() >= end);
    if (!write.allowsSteps()
        && findings.stream().noneMatch(Findings::needsSteps)
        && exceedsOneRevision(changes)) {
      String message = "the changes of " + changes.all().size() + " keys exceed one revision";
      findings.add(new Finding(Kind.SIZE, true, start, "", "", message));
    }
    return findings;
  }

  private List<List<KeyChange>> revisionsOf(Changes changes) {
    List<List<Change>> revisions =
        write.allowsSteps() && exceedsOneRevision(changes)
            ? changes.steps()
            : List.of(changes.all());
    return revisions.stream()
        .filter(all -> !all.isEmpty())
        .map(all -> all.stream().map(Change::conditional).toList())
        .toList();
  }

  private boolean exceedsOneRevision(Changes changes) {
    if (largeRevisions == null && changes.steps().size() > 1) {
      largeRevisions =
          Plans.ifAvailable(Administration.of(store).rollouts()::approvalRules).isPresent();
    }
    return Boolean.FALSE.equals(largeRevisions)
        ? changes.steps().size() > 1
        : !changes.fitsOneRevision();
  }
}
