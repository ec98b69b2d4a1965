package io.holdfast.server.rollout.usecase;

import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.member.usecase.ApplicationDirectory;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.rollout.ApprovalRule;
import io.holdfast.server.rollout.Change;
import io.holdfast.server.rollout.Rollout;
import io.holdfast.server.rollout.RolloutKeys;
import io.holdfast.server.rollout.RolloutReader;
import io.holdfast.server.rollout.RolloutReader.Stored;
import io.holdfast.server.rollout.Summary;
import io.holdfast.server.rollout.Texts;
import io.holdfast.server.rollout.approval.ApprovalRules;
import io.holdfast.server.rollout.machine.Instance;
import io.holdfast.server.rollout.machine.Names;
import io.holdfast.server.rollout.machine.Progression;
import io.holdfast.server.rollout.machine.Restarts;
import io.holdfast.server.rollout.usecase.RolloutUseCases.Diff;
import io.holdfast.server.rollout.usecase.RolloutUseCases.KeyDiff;
import io.holdfast.server.rollout.usecase.RolloutUseCases.Name;
import io.holdfast.server.rollout.usecase.RolloutUseCases.Overlay;
import io.holdfast.server.rollout.usecase.RolloutUseCases.Status;
import io.holdfast.server.service.Plan;
import io.holdfast.server.service.PlanService;
import io.holdfast.server.service.SecretService;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Answers queries about drafts and rollouts, limited to what one caller may see. */
record Queries(StepRunner steps, RolloutReader reader, Permissions permissions) {
  private static final int LISTED_MAX = 1_000;
  private static final int EVIDENCE_MAX = 100;
  private static final int NAMES_MAX = 100;

  Status get(Name name) {
    Rollout found = steps.lookup(reader, permissions).find(name, any -> true).rollout();
    Rollout rollout = found.state() == Rollout.State.DRAFT ? reader.withUsers(found) : found;
    List<Change> changes = rollout.canStart() ? reader.changes(rollout.draft()) : List.of();
    List<Key> conflicts =
        reader.conflicts(changes.stream().filter(one -> permissions.mayRead(one.key())).toList());
    boolean manages = permissions.mayWriteLayers(rollout);
    List<Instance> reporting = reader.instances(rollout);
    Set<String> users = InstancesOfUsers.applicationsOf(rollout);
    Predicate<Instance> known =
        one ->
            permissions.mayReadReports(one.application())
                || (manages && !users.contains(one.application()));
    List<Instance> instances =
        reporting.stream()
            .filter(one -> manages || known.test(one))
            .map(one -> known.test(one) ? one : one.anonymous())
            .toList();
    Participants all = Participants.of(reporting, reader.assignments(rollout));
    boolean active = rollout.isActive();
    boolean named = reporting.stream().allMatch(known);
    List<String> candidates =
        active
            ? Progression.restartCandidates(rollout.run(), all.eligible(), all.assigned()).stream()
                .map(Instance::name)
                .toList()
            : List.of();
    Approval approval = approvalOf(changes);
    Status review =
        review(active ? rollout.with(all.findings(rollout, EVIDENCE_MAX)) : rollout, approval);
    return new Status(
        review.rollout(),
        // A caller who may approve gets the ID to send with the approval: the draft's ID, possibly
        // followed by a digest of its property changes. For an ended rollout that needs no
        // approval, return the plain draft ID. A client that waits for the rollout to end compares
        // this ID with the one it got at the start.
        review.mayApprove() && (review.needsApproval() || !rollout.hasEnded())
            ? approval.effects().reviewId(rollout, approval, permissions)
            : review.draftId(),
        review.needsApproval(),
        review.mayApprove(),
        instances,
        all.assigned().keySet(),
        conflicts,
        waitingFor(rollout, all, named),
        Names.of(stillRunning(rollout, all), named ? NAMES_MAX : 0),
        Names.of(candidates, named ? NAMES_MAX : 0),
        0,
        Reverts.inEffect(steps.index(), reader, rollout)
            .filter(permissions::maySee)
            .map(Rollout::title)
            .orElse(""));
  }

  private String waitingFor(Rollout rollout, Participants all, boolean named) {
    Optional<Restarts.Inputs> inputs =
        new AutomaticRestarts(steps, reader).inputs(rollout, all.eligible());
    if (inputs.isPresent()) {
      return new Restarts(
              rollout.run(), all.eligible(), all.assigned(), inputs.get(), Progression.Elapsed.NONE)
          .waitingFor(named);
    }
    return rollout.isActive()
        ? Progression.waitingFor(rollout.run(), all.eligible(), all.assigned(), named)
        : "";
  }

  /**
   * Returns the names of the instances that still run with the changes of a run that was rolled
   * back.
   */
  private List<String> stillRunning(Rollout rollout, Participants all) {
    Set<String> started = reader.startedWith(rollout.draft());
    return all.eligible().stream()
        .filter(one -> started.contains(one.id()) && !all.assigned().containsKey(one.id()))
        .filter(one -> !one.stopping())
        .map(Instance::name)
        .toList();
  }

  /**
   * Returns the approval rules that apply to the changes. Normally only values that the caller may
   * read are examined. For a possible reviewer, who may write at least one of the keys, all values
   * are examined, so that the result matches the check that runs when they approve.
   */
  private Approval approvalOf(List<Change> changes) {
    boolean reviewer = isReviewer(changes);
    return steps.approval(reader, changes, key -> reviewer || permissions.mayRead(key));
  }

  private boolean isReviewer(List<Change> changes) {
    return changes.stream().anyMatch(one -> permissions.mayChange(List.of(one)));
  }

  /**
   * Returns a rollout's status, including whether it needs approval and whether the caller may give
   * it. A draft whose approval no longer counts is shown as not approved.
   *
   * @param approval the approval rules that cover the draft's changes; for a rollout that cannot be
   *     started, pass one that was computed for an empty list of changes
   */
  private Status review(Rollout rollout, Approval approval) {
    Rollout current = approval.withValidApproval(permissions.auth(), rollout);
    boolean lostApproval = !current.draft().approver().equals(rollout.draft().approver());
    return new Status(
        permissions.shown(current),
        lostApproval
            || rollout.draft().isRejected()
            || approval.lacksApprover(permissions.auth(), rollout),
        mayApprove(rollout, approval));
  }

  private boolean mayApprove(Rollout rollout, Approval approval) {
    return (approval.hasImpliedRule() || isReviewer(approval.changes()))
        && approval.objection(permissions, rollout).isEmpty();
  }

  /**
   * Lists the rollouts of a target prefix such as {@code config/shop/}, or all rollouts if {@code
   * target} is empty. The list's size is limited. So rollouts are grouped by the layers that they
   * change and picked round-robin, and many drafts for {@code dev} cannot crowd out those for
   * {@code prod}.
   *
   * @param review whether to also find out which need approval, and which the caller may approve
   */
  List<Status> list(String target, boolean review) {
    return target.isEmpty()
        ? list(steps.index().under(reader, ""), LISTED_MAX, any -> true, review)
        : list(steps.index().of(reader, target), Long.MAX_VALUE, any -> true, review);
  }

  List<Status> listReaching(ApplicationKeys application, boolean review) {
    ApplicationDirectory directory = steps.directory(reader, permissions.caller());
    ApplicationKeys resolved = directory.resolve(application);
    return list(
        resolved.owners().stream()
            .flatMap(owner -> steps.index().changing(reader, owner))
            .distinct(),
        Long.MAX_VALUE,
        one -> !directory.layersReaching(resolved, one.reach()).isEmpty(),
        review);
  }

  private List<Status> list(
      Stream<Summary> candidates, long limit, Predicate<Rollout> wanted, boolean review) {
    List<Summary> known =
        candidates
            .filter(permissions::mayKnow)
            .sorted(
                Comparator.comparing(Summary::isActive)
                    .reversed()
                    .thenComparing(Summary.NEWEST_FIRST))
            .toList();
    Map<String, Integer> counts = new HashMap<>();
    Map<String, Integer> turns = new HashMap<>();
    known.forEach(one -> turns.put(one.name(), counts.merge(one.scope(), 1, Integer::sum)));
    return known.stream()
        .filter(one -> turns.get(one.name()) <= LISTED_MAX)
        .sorted(Comparator.comparing(one -> turns.get(one.name())))
        .flatMap(one -> reader.find(one.name()).stream())
        .filter(one -> permissions.maySee(one.rollout()) && wanted.test(one.rollout()))
        .limit(limit)
        .sorted(Comparator.comparingLong(Stored::modRevision).reversed())
        .map(Stored::rollout)
        .map(
            one ->
                review && one.canStart()
                    ? WorkMeter.part(() -> review(one, approvalOf(reader.changes(one.draft()))))
                    : Status.of(permissions.shown(WorkMeter.part(() -> withCurrentApproval(one)))))
        .toList();
  }

  List<RolloutUseCases.ListRequest> listRequests() {
    return WaitingList.all(steps, reader, one -> permissions.mayReadSome(one.ownPrefixes()))
        .stream()
        .limit(LISTED_MAX)
        .map(
            one ->
                new RolloutUseCases.ListRequest(
                    one.application(), one.proposal(), one.objection(permissions).isEmpty()))
        .toList();
  }

  private Rollout withCurrentApproval(Rollout one) {
    return one.canStart() && !one.draft().approver().isEmpty()
        ? approvalOf(reader.changes(one.draft())).withValidApproval(permissions.auth(), one)
        : one;
  }

  /** Finds a rollout by name, preferring a draft to an ended rollout of the same name. */
  Rollout find(Name name) {
    return steps.lookup(reader, permissions).find(name, Rollout::canStart).rollout();
  }

  /**
   * A draft's property changes. If the draft awaits the caller's approval, it also has the ID with
   * which to approve exactly these changes.
   */
  record DraftPlan(Plan plan, Optional<String> idToApprove) {}

  /**
   * Returns the property changes of a draft, with notes for an approver. A client gets the draft's
   * ID and these changes in separate requests, so a note warns if the changes have been altered
   * since that ID was issued.
   */
  DraftPlan plan(Name name, Rollout rollout, PlanService plans, PlanService.Options options) {
    Plan plan = plan(rollout, plans, options).withNotes(noteOf(rollout));
    if (!rollout.canStart()) {
      return new DraftPlan(plan, Optional.empty());
    }
    Approval approval = approvalOf(reader.changes(rollout.draft()));
    List<String> notes = new ArrayList<>(TemporaryChanges.notesOn(rollout));
    Set<String> expiring = approval.effects().effectFor(permissions, rollout, approval).expiring();
    if (!expiring.isEmpty()) {
      notes.add(
          "the new value of "
              + Texts.keys(expiring.stream().map(Key::of).toList())
              + " depends on a key with a lease; when that ends, another stored value takes effect without approval");
    }
    Optional<String> idToApprove =
        mayApprove(rollout, approval) && review(rollout, approval).needsApproval()
            ? Optional.of(approval.effects().reviewId(rollout, approval, permissions))
            : Optional.empty();
    name.reviewedId(rollout)
        .flatMap(given -> idToApprove.filter(current -> !current.equals(given)))
        .ifPresent(
            current ->
                notes.add(
                    "other changes have altered the effect; to approve this plan, use the ID "
                        + current));
    return new DraftPlan(plan.withNotes(notes), idToApprove);
  }

  /**
   * Returns the note stored with a draft, as a list of at most one text. The note can name keys of
   * the changed layers, so it is left out unless the caller may read all of those layers.
   */
  private List<String> noteOf(Rollout rollout) {
    boolean readable =
        rollout.draft().layers().stream()
            .allMatch(layer -> permissions.may(KeyRange.prefix(layer), AccessKind.READ));
    return reader.pair(RolloutKeys.note(rollout.draft().id())).stream()
        .filter(any -> readable)
        .map(pair -> Key.of(pair.value()).toString())
        .toList();
  }

  private Plan plan(Rollout rollout, PlanService plans, PlanService.Options options) {
    List<Change> all = reader.changes(rollout.draft());
    // For a draft of several applications, remove the keys that the caller may not read. Otherwise
    // the plan would get a note about those keys that names other applications' layers.
    List<Change> changes =
        rollout.isWide()
            ? all.stream().filter(one -> permissions.mayRead(one.key())).toList()
            : all;
    return plan(rollout, Change.asWrites(changes), plans, options)
        .withNotes(
            changes.size() == all.size()
                ? List.of()
                : List.of("changes to keys that you may not read are left out"));
  }

  /**
   * Computes the plan of a rollout's writes. A completed rollout is compared with the revision
   * before the one that wrote it.
   */
  private Plan plan(
      Rollout rollout,
      Map<Octets, Optional<StoredValue>> writes,
      PlanService plans,
      PlanService.Options options) {
    long revision = reader.revision();
    if (rollout.state() == Rollout.State.COMPLETED) {
      revision =
          reader
                  .pair(RolloutKeys.completed(rollout.draft().id()))
                  .map(KeyValue::createRevision)
                  .orElse(0L)
              - 1;
      if (revision < Math.max(1, steps.member().store().compactRevision())) {
        String note =
            "the properties that it changed are no longer known: its revision was compacted";
        Set<String> keys =
            writes.keySet().stream().map(Octets::toString).collect(Collectors.toSet());
        return new Plan(
            List.of(),
            List.of(note),
            Optional.empty(),
            false,
            false,
            new Plan.SecretKeys(Set.of(), keys));
      }
    }
    return plans.ofChanges(
        permissions.caller(), revision, List.of(writes), options.withPrefix(rollout.root()));
  }

  Diff diff(Name name, int part, SecretService secrets) {
    Rollout rollout = find(name);
    checkPart(part, rollout.draft().parts());
    boolean completed = rollout.state() == Rollout.State.COMPLETED;
    List<Change> changes = readable(rollout.draft().id(), part);
    Set<String> masked =
        MaskedKeys.among(secrets, permissions.caller(), Optional.of(rollout.root()), changes);
    List<KeyDiff> keys =
        changes.stream()
            .map(
                one ->
                    new KeyDiff(
                        one,
                        !completed && reader.conflicts(one),
                        masked.contains(one.key().toString())))
            .toList();
    return new Diff(rollout.draft().id(), rollout.draft().parts(), keys);
  }

  /**
   * Returns one piece of a draft's changes for a selected instance to apply; large drafts are
   * stored in several. It does not parse the rollout's record, because all selected instances ask
   * at the same moment.
   */
  Overlay overlay(String draftId, int part) {
    if (!Assignment.ID.matcher(draftId).matches()) {
      throw StepRunner.invalid("expected the ID of a draft");
    }
    Optional<KeyValue> completed = reader.pair(RolloutKeys.completed(draftId));
    int parts = reader.count(RolloutKeys.parts(draftId));
    if (completed.isPresent() || parts == 0) {
      return new Overlay(0, List.of(), completed.map(KeyValue::createRevision).orElse(0L));
    }
    checkPart(part, parts);
    return new Overlay(parts, readable(draftId, part), 0);
  }

  private List<Change> readable(String draftId, int part) {
    return reader.part(draftId, part).stream()
        .filter(change -> permissions.mayRead(change.key()))
        .toList();
  }

  private static void checkPart(int part, int parts) {
    if (part < 0 || part >= parts) {
      throw StepRunner.invalid("the draft has the parts 0 to " + (parts - 1));
    }
  }

  List<ApprovalRule> rules() {
    return reader.rules().stream().filter(rule -> maySee(permissions, rule)).toList();
  }

  static boolean maySee(Permissions permissions, ApprovalRule rule) {
    return permissions.mayReadSome(ApplicationKeys.of(rule.prefix()).ownPrefixes())
        || ApprovalRules.baseLayersOf(rule)
            .anyMatch(layer -> permissions.may(layer, AccessKind.READ));
  }
}
