package io.holdfast.server.configuration.change.usecase;

import com.google.common.collect.Lists;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.apply.Precondition;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.configuration.change.ApprovalRule;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.Summary;
import io.holdfast.server.configuration.change.approval.ApprovalRules;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.ops.MetricFamilies;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Counts, for each approval rule, the drafts that wait for approval.
 *
 * <p>Counting reads each draft's changes, so it runs in the background. A draft is read again only
 * if the draft, a rule or a permission has changed, or a layer on which its approval depends. For
 * an approved draft of a shared layer, that takes time in proportion to the layer's readers. A
 * change of their layers is therefore noticed after a pause of the same proportion.
 */
public final class WaitingDrafts {
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long READER_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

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
   * @param layers a condition that is true until one of the layers that it changes is written
   * @param effect the layers on which its approved effect depends, if it has an approval
   */
  private record Result(
      Inputs inputs, List<ApprovalRule> rules, Precondition layers, Optional<Watched> effect) {}

  /** Some layers that are compared with the store at most once in each pause. */
  private final class Watched {
    private final Precondition unchanged;
    private final long pauseNanos;
    private volatile long dueNanos;

    Watched(List<String> prefixes, long revision, int readers) {
      unchanged = Precondition.unchanged(Lists.transform(prefixes, KeyRange::prefix), revision);
      pauseNanos = readers * READER_PAUSE_NANOS;
      dueNanos = tickNanos + pauseNanos;
    }

    boolean haveChanged() {
      long nowNanos = tickNanos;
      if (nowNanos - dueNanos < 0) {
        return false;
      }
      boolean changed = !unchanged.holdsIn(steps.member().store());
      if (!changed) {
        dueNanos = nowNanos + pauseNanos;
      }
      return changed;
    }
  }

  private final StepRunner steps;
  private final Worker worker;

  /** The latest result for each draft, by its name. The map is replaced as a whole. */
  private volatile Map<String, Result> results = Map.of();

  private Inputs counted = new Inputs(0, 0, 0);
  private boolean counting;
  private long notBeforeNanos;
  private volatile long tickNanos;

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
    tickNanos = nowNanos;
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
    return !result.layers().holdsIn(steps.member().store())
        || result.effect().filter(Watched::haveChanged).isPresent();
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
    if (draft == null || draft.isRejected()) {
      return new Result(inputs, List.of(), Precondition.NONE, Optional.empty());
    }
    Approval approval = steps.approval(reader, reader.changes(draft.draft()));
    Publication publication = new Publication(steps, reader);
    List<KeyRange> read =
        new ArrayList<>(Lists.transform(draft.draft().layers(), KeyRange::prefix));
    read.add(KeyRange.single(NamedLayers.listOf(draft.place())));
    publication
        .originalOf(draft)
        .ifPresent(one -> read.add(KeyRange.single(RolloutKeys.record(one.rollout().name()))));
    return new Result(
        inputs,
        approval.isMissing(auth(), draft) && publication.isPossible(draft, approval.changes())
            ? approval.rules()
            : List.of(),
        Precondition.unchanged(read, reader.revision()),
        draft.timeline().approvals().isEmpty()
            ? Optional.empty()
            : Optional.of(inputsOfEffect(reader, draft)));
  }

  private Watched inputsOfEffect(RolloutReader reader, Rollout draft) {
    ApprovalRules rules = steps.gate().rules();
    ApplicationKeys place = rules.resolve(draft.place());
    if (!place.used() || draft.isWide()) {
      int readers = place.isReadByOthers() ? rules.all().size() : 0;
      return new Watched(ApprovedEffects.inputsOf(rules, place), reader.revision(), readers);
    }
    List<ApplicationKeys> users = new NamedLayers(reader.view()).users(place);
    List<String> prefixes =
        Stream.concat(Stream.of(place), users.stream().map(rules::resolve))
            .flatMap(one -> one.prefixes().stream())
            .distinct()
            .toList();
    return new Watched(prefixes, reader.revision(), users.size());
  }
}
