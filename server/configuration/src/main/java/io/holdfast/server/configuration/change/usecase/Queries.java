package io.holdfast.server.configuration.change.usecase;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.configuration.change.ApprovalRule;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Purpose;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.RolloutReader.Stored;
import io.holdfast.server.configuration.change.Summary;
import io.holdfast.server.configuration.change.approval.ApprovalRules;
import io.holdfast.server.configuration.change.machine.Findings;
import io.holdfast.server.configuration.change.machine.Instance;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.Diff;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.KeyDiff;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.Name;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.Overlay;
import io.holdfast.server.configuration.model.ApplicationDirectory;
import io.holdfast.server.mvcc.Key;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Answers queries about drafts and rollouts, limited to what one caller may see. */
record Queries(StepRunner steps, RolloutReader reader, Permissions permissions) {
  private static final int LISTED_MAX = 1_000;
  private static final int EVIDENCE_MAX = 100;

  Status get(Name name) {
    Rollout found = steps.lookup(reader, permissions).find(name, any -> true).rollout();
    Rollout rollout = found.state() == Rollout.State.DRAFT ? reader.withUsers(found) : found;
    Uptakes uptakes = new Uptakes(steps, reader, permissions);
    Uptake uptake = uptakes.of(rollout);
    if (rollout.isActive()) {
      List<Instance> chosen =
          uptakes.reporting(rollout).stream()
              .filter(one -> uptake.chosen().contains(one.id()))
              .toList();
      rollout = rollout.with(Findings.of(rollout.run(), chosen, EVIDENCE_MAX));
    }
    Status status = statusOf(rollout, uptake);
    if (rollout.canStart()) {
      Approval approval = approvalOf(reader.changes(rollout.draft()));
      Status.Review review = review(rollout, approval);
      // A client that waits for a rollout to end compares the ID with the one that it got at the
      // start.
      boolean reviews = review.mayApprove() && (review.needsApproval() || !rollout.hasEnded());
      status =
          status
              .with(review)
              .withId(
                  reviews
                      ? approval.effects().reviewId(rollout, approval, permissions)
                      : status.draftId());
    }
    return status.with(Actions.of(steps, reader, permissions.caller(), status));
  }

  /** Returns a rollout's status without a review of its draft, and without actions. */
  Status statusOf(Rollout rollout, Uptake uptake) {
    String revertedBy = new Reverts(steps, reader).inEffect(rollout).orElse("");
    String asker =
        rollout.draft().deadline().isPending() && revertedBy.isEmpty()
            ? new DeadlineSteps(steps, reader)
                .requestToKeep(rollout)
                .filter(one -> !one.isRejected())
                .map(one -> one.draft().author())
                .orElse("")
            : "";
    return new Status(
        permissions.shown(rollout),
        rollout.draft().id(),
        Status.Review.of(rollout.timeline().approversOfRun(), false),
        uptake,
        revertedBy,
        asker,
        Map.of());
  }

  /**
   * Returns the approval rules that apply to the changes. Normally only values that the caller may
   * read are examined. For a possible reviewer, who may write at least one of the keys, all values
   * are examined, so that the result matches the check that runs when they approve.
   */
  Approval approvalOf(List<Change> changes) {
    boolean reviewer = isReviewer(changes);
    return steps.approval(reader, changes, key -> reviewer || permissions.mayRead(key));
  }

  private boolean isReviewer(List<Change> changes) {
    return changes.stream().anyMatch(one -> permissions.mayChange(List.of(one)));
  }

  /** Finds what a draft still needs, and whether it waits for the caller. */
  Status.Review review(Rollout draft, Approval approval) {
    Publication publication = new Publication(steps, reader);
    List<Key> conflicts =
        publication.conflicts(
            draft,
            approval.changes().stream().filter(one -> permissions.mayRead(one.key())).toList());
    String outdated = publication.whyOutdated(draft).orElse("");
    boolean possible = conflicts.isEmpty() && outdated.isEmpty();
    boolean altered = approval.isOutdated(draft);
    boolean needsApproval =
        altered || draft.isRejected() || approval.lacksApprover(permissions.auth(), draft);
    List<String> approvers = altered ? List.of() : approval.approvers(permissions.auth(), draft);
    boolean mayApprove =
        possible
            && (approval.hasImpliedRule() || isReviewer(approval.changes()))
            && approval.objection(permissions, draft).isEmpty();
    boolean waits = possible && needsApproval && !draft.isRejected();
    boolean inInbox =
        permissions.is(draft.draft().writtenBy())
            ? !waits
            : waits && mayApprove && !approvers.contains(permissions.user());
    return new Status.Review(
        approvers.isEmpty() && !(altered && possible) && draft.hasEnded()
            ? draft.timeline().approversOfRun()
            : approvers,
        needsApproval,
        mayApprove,
        conflicts,
        outdated,
        inInbox && !draft.hasEnded());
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
    List<Rollout> listed =
        known.stream()
            .filter(one -> turns.get(one.name()) <= LISTED_MAX)
            .sorted(Comparator.comparing(one -> turns.get(one.name())))
            .flatMap(reader::recordOf)
            .filter(one -> permissions.maySee(one.rollout()) && wanted.test(one.rollout()))
            .limit(limit)
            .sorted(
                Comparator.comparingLong(Stored::modRevision)
                    .thenComparingLong(one -> one.rollout().draft().createdMillis())
                    .reversed())
            .map(Stored::rollout)
            .toList();
    Status[] statuses = new Status[listed.size()];
    for (List<Integer> environment :
        IntStream.range(0, listed.size())
            .boxed()
            .collect(Collectors.groupingBy(at -> listed.get(at).scope()))
            .values()) {
      Uptakes uptakes = new Uptakes(steps, reader, permissions);
      environment.forEach(
          at -> statuses[at] = WorkMeter.part(() -> listed(listed.get(at), uptakes, review)));
    }
    return List.of(statuses);
  }

  private Status listed(Rollout one, Uptakes uptakes, boolean review) {
    Status status = statusOf(one, uptakes.briefly(one));
    return one.canStart() && (review || !one.timeline().approvals().isEmpty())
        ? status.with(review(one, approvalOf(reader.changes(one.draft()))))
        : status;
  }

  /** Finds a rollout by name, preferring a draft to an ended rollout of the same name. */
  Rollout find(Name name) {
    return steps.lookup(reader, permissions).find(name, Rollout::canStart).rollout();
  }

  Diff diff(Name name, int part) {
    Rollout rollout = find(name);
    checkPart(part, rollout.draft().parts());
    boolean completed = rollout.state() == Rollout.State.COMPLETED || rollout.is(Purpose.Kind.KEEP);
    List<Change> changes = readable(rollout.draft().id(), part);
    Set<String> masked =
        MaskedKeys.among(
            steps.secrets(), permissions.caller(), Optional.of(rollout.root()), changes);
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
      throw Change.invalid("expected the ID of a draft");
    }
    long published = reader.publicationOf(draftId);
    int parts = reader.count(RolloutKeys.parts(draftId));
    if (published > 0 || parts == 0) {
      return new Overlay(0, List.of(), published);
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
      throw Change.invalid("the draft has the parts 0 to " + (parts - 1));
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
