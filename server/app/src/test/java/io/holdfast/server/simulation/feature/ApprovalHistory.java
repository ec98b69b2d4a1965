package io.holdfast.server.simulation.feature;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.simulation.SimulationFailure;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks every revision of a run against what the approvers saw. */
final class ApprovalHistory {
  static final String AS_APPROVED = "an instance gets a draft only with its approved effect";
  static final String ONLY_DRAFTS = "no direct write changes what prod reads, in any layer";
  static final String SECOND_PERSON = "a draft that changes what prod reads needs approval";
  static final String STAYS_VALID = "a change of something else leaves an approval valid";

  /** A draft, and what became of it. */
  static final class Proposal {
    final String name;
    final String id;
    final Map<String, Optional<String>> changes;
    final boolean needsApproval;

    /** The revisions that were reviewed for an approval that was not refused. */
    final List<Long> reviewed = new ArrayList<>();

    boolean endedByOtherChanges;

    Proposal(String name, String id, Map<String, Optional<String>> changes, boolean needsApproval) {
      this.name = name;
      this.id = id;
      this.changes = changes;
      this.needsApproval = needsApproval;
    }
  }

  /** The layers, and the IDs of the drafts that the instance has or that have been written. */
  private record Revision(
      Map<String, String> layers, Set<String> assigned, Set<String> completed) {}

  private final List<Revision> revisions = new ArrayList<>();
  private final Map<String, Proposal> proposals;

  ApprovalHistory(List<Proposal> all) {
    proposals = all.stream().collect(Collectors.toMap(one -> one.id, one -> one));
  }

  /** Takes all keys of the next revision, beginning with revision 1. */
  void add(List<KeyValue> pairs) {
    Revision revision = new Revision(new HashMap<>(), new HashSet<>(), new HashSet<>());
    for (KeyValue pair : pairs) {
      String key = new String(pair.key(), StandardCharsets.UTF_8);
      String value = new String(pair.value(), StandardCharsets.UTF_8);
      if (key.startsWith("config/")) {
        revision.layers.put(key, value);
        if (pair.leaseId() != 0) {
          revision.layers.put(key + LayerModel.LEASE, "");
        }
      } else if (key.startsWith(RolloutKeys.DATA) && key.endsWith("/completed")) {
        revision.completed.add(key.substring(RolloutKeys.DATA.length(), key.lastIndexOf('/')));
      }
      Assignment.parse(key, value).ifPresent(one -> revision.assigned.add(one.draft()));
    }
    revisions.add(revision);
  }

  /** Returns how many protected drafts were written since the rules were set. */
  int check(long rulesRevision) {
    int written = 0;
    for (int index = (int) rulesRevision; index < revisions.size(); index++) {
      Revision before = revisions.get(index - 1);
      Revision now = revisions.get(index);
      checkDirectWrite(before, now, index + 1);
      for (String id : now.assigned) {
        check(proposals.get(id), now, index + 1);
      }
      for (String id : Sets.difference(now.completed, before.completed)) {
        check(proposals.get(id), before, index + 1);
        written += proposals.get(id).needsApproval ? 1 : 0;
      }
    }
    proposals.values().stream().filter(one -> one.endedByOtherChanges).forEach(this::checkEnd);
    return written;
  }

  private static void checkDirectWrite(Revision before, Revision now, long number) {
    boolean expiry =
        Sets.difference(before.layers.keySet(), now.layers.keySet()).stream()
            .anyMatch(key -> key.endsWith(LayerModel.LEASE));
    if (!expiry
        && now.completed.equals(before.completed)
        && !LayerModel.values(before.layers).equals(LayerModel.values(now.layers))) {
      throw new SimulationFailure(
          ONLY_DRAFTS, "at revision %s, %s became %s".formatted(number, before.layers, now.layers));
    }
  }

  /** An instance can be ahead with one of its assignments, so each combination counts. */
  private void check(Proposal draft, Revision state, long number) {
    if (!draft.needsApproval) {
      if (!LayerModel.effect(state.layers, draft.changes).isEmpty()) {
        throw new SimulationFailure(
            SECOND_PERSON, "at revision %s, %s %s".formatted(number, draft.name, draft.changes));
      }
      return;
    }
    List<Map<String, String>> approved =
        draft.reviewed.stream().map(seen -> effectAt(seen, draft)).toList();
    for (Set<String> others : Sets.powerSet(Sets.difference(state.assigned, Set.of(draft.id)))) {
      Map<String, String> layers = state.layers;
      for (String other : others) {
        layers = LayerModel.with(layers, proposals.get(other).changes);
      }
      Map<String, String> effect = LayerModel.effect(layers, draft.changes);
      if (!approved.contains(effect)) {
        throw new SimulationFailure(
            AS_APPROVED,
            "at revision %s, %s %s has the effect %s instead of %s"
                .formatted(number, draft.name, draft.changes, effect, approved));
      }
    }
  }

  private void checkEnd(Proposal draft) {
    Set<List<Map<String, String>>> effects = new HashSet<>();
    boolean shared = draft.changes.keySet().stream().noneMatch(ApprovalHistory::isOfShop);
    for (long number = draft.reviewed.get(0); number <= revisions.size(); number++) {
      // A draft of a shared layer is also approved for that layer alone, and for kafka.
      Map<String, String> layers = revisions.get((int) number - 1).layers;
      Map<String, String> others = Maps.filterKeys(layers, key -> !shared || !isOfShop(key));
      Map<String, String> ofAll =
          Maps.filterKeys(others, key -> !shared || key.startsWith("config/application"));
      effects.add(
          List.of(
              effectAt(number, draft),
              LayerModel.effect(others, draft.changes),
              LayerModel.effect(ofAll, draft.changes)));
    }
    // With a lease, the values behind it count too.
    if (effects.size() == 1 && !effects.toString().contains(LayerModel.LEASE)) {
      throw new SimulationFailure(STAYS_VALID, draft.name + " " + draft.changes);
    }
  }

  private static boolean isOfShop(String key) {
    return key.startsWith("config/shop");
  }

  private Map<String, String> effectAt(long number, Proposal draft) {
    return LayerModel.effect(revisions.get((int) number - 1).layers, draft.changes);
  }
}
