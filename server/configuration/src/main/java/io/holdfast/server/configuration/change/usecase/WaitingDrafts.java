package io.holdfast.server.rollout.usecase;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.apply.Precondition;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.member.usecase.NamedLayers;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.ops.MetricFamilies;
import io.holdfast.server.rollout.ApprovalRule;
import io.holdfast.server.rollout.Rollout;
import io.holdfast.server.rollout.RolloutReader;
import io.holdfast.server.rollout.Summary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Counts, for each approval rule, the drafts and the proposed lists of shared layers that wait for
 * approval.
 *
 * <p>Counting reads each draft's changes, so it runs in the background. A draft is read again only
 * if the draft, a rule or a permission has changed, or a layer on which its approval depends.
 */
public final class WaitingDrafts {
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /**
   * How many bytes of drafts one background run reads before it stops. The limit keeps it from
   * delaying large rollouts, which are written on the same thread.
   */
  private static final long PASS_BYTES = 4 << 20;

  /**
   * The revisions of the draft records, approval rules and permissions from which the waiting
   * drafts were computed. If one changes, the drafts are counted again.
   */
  private record Inputs(long records, long rules, long auth) {}

  /**
   * Whether one draft waits for approval.
   *
   * @param rules the approval rules under which it waits; empty if it does not wait
   * @param layers a condition that is true until one of the layers on which its approval depends
   *     changes
   */
  private record Result(Inputs inputs, List<ApprovalRule> rules, Precondition layers) {}

  private final StepRunner steps;
  private final Worker worker;

  /**
   * The latest result for each draft, by its name, and for each proposed list of shared layers, by
   * its key. The map is replaced as a whole.
   */
  private volatile Map<String, Result> results = Map.of();

  private Inputs counted = new Inputs(0, 0, 0);
  private boolean counting;
  private long notBeforeNanos;

  WaitingDrafts(StepRunner steps, Worker worker) {
    this.steps = steps;
    this.worker = worker;
    this.notBeforeNanos = steps.member().nanoTime();
  }

  /** Returns the number of waiting drafts for each rule that has any. */
  public Map<ApprovalRule, Long> byRule() {
    return results.values().stream()
        .flatMap(one -> one.rules().stream().flatMap(rule -> rule.stored().stream()).distinct())
        .collect(Collectors.groupingBy(rule -> rule, Collectors.counting()));
  }

  /**
   * Adds the gauge of waiting drafts, with one series per rule. Only root creates rules, so no
   * other user can add a series.
   */
  public void addTo(MetricFamilies families) {
    Map<ApprovalRule, Long> counts = byRule();
    families
        .by(
            List.of("prefix", "role"),
            counts.keySet(),
            rule -> List.of(rule.prefix(), rule.approverRole()))
        .gauge(
            "holdfast_drafts_awaiting_approval",
            "Number of drafts that wait for approval, by approval rule.",
            rule -> counts.get(rule).doubleValue());
  }

  synchronized void tick(long nowNanos) {
    long changes = steps.index().changes();
    if (counting || nowNanos - notBeforeNanos < 0) {
      return;
    }
    Inputs inputs = inputsAt(changes);
    if (steps.gate().rules().all().isEmpty()) {
      results = Map.of();
    } else if (!inputs.equals(counted) || hasOutdatedResult(nowNanos)) {
      counting = true;
      steps
          .read(worker, this::pass)
          .whenComplete((done, failure) -> passed(inputs, done != null && done.body()));
    }
  }

  private boolean hasOutdatedResult(long nowNanos) {
    notBeforeNanos = nowNanos + PAUSE_NANOS;
    return results.values().stream().anyMatch(this::hasOtherLayers);
  }

  private boolean hasOtherLayers(Result result) {
    return !result.layers().holdsIn(steps.member().store());
  }

  /**
   * Ends one background count. If it was incomplete or failed, for example because there is no
   * leader, it is repeated after a pause.
   */
  private synchronized void passed(Inputs inputs, boolean complete) {
    counting = false;
    counted = complete ? inputs : counted;
    notBeforeNanos = steps.member().nanoTime() + PAUSE_NANOS;
  }

  private Inputs inputsAt(long records) {
    return new Inputs(records, steps.gate().rules().revision(), auth().revision());
  }

  private AuthState auth() {
    return steps.member().applier().auth();
  }

  /**
   * Reads outdated drafts again, up to {@link #PASS_BYTES}, and returns whether all results are now
   * current.
   */
  private boolean pass(RolloutReader reader) {
    Map<String, Result> next = new HashMap<>();
    long bytes = 0;
    for (Summary draft : steps.index().under(reader, "").filter(this::mayWait).toList()) {
      Inputs inputs = inputsAt(draft.modRevision());
      Result result = results.get(draft.name());
      if ((result == null || !result.inputs().equals(inputs) || hasOtherLayers(result))
          && bytes < PASS_BYTES) {
        bytes += draft.bytes();
        result = WorkMeter.part(() -> examine(reader, draft.name(), inputs));
      }
      if (result != null) {
        next.put(draft.name(), result);
      }
    }
    for (WaitingList list : WaitingList.all(steps, reader, any -> true)) {
      next.put(
          NamedLayers.keyOf(list.application()).toString(),
          new Result(inputsAt(0), list.rules(), Precondition.NONE));
    }
    results = next;
    return bytes < PASS_BYTES;
  }

  private boolean mayWait(Summary record) {
    return record.state() == Rollout.State.DRAFT
        && ApplicationKeys.of(record.target()).ownPrefixes().stream()
            .map(KeyRange::prefix)
            .anyMatch(steps.gate().rules()::concerns);
  }

  private Result examine(RolloutReader reader, String name, Inputs inputs) {
    Rollout draft = reader.find(name).map(RolloutReader.Stored::rollout).orElse(null);
    if (draft == null || draft.draft().isRejected()) {
      return new Result(inputs, List.of(), Precondition.NONE);
    }
    Approval approval = steps.approval(reader, reader.changes(draft.draft()));
    List<String> layers =
        draft.draft().approver().isEmpty()
            ? List.of()
            : ApprovedEffects.inputsOf(steps.gate().rules(), draft.place());
    return new Result(
        inputs,
        approval.isMissing(auth(), draft) ? approval.rules() : List.of(),
        Precondition.unchanged(layers.stream().map(KeyRange::prefix).toList(), reader.revision()));
  }
}
