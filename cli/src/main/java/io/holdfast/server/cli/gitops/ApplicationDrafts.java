package io.holdfast.server.cli.gitops;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.KeyDiff;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.server.cli.content.Change;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The drafts of {@code apply --draft}: one of this name for each application that changes. */
record ApplicationDrafts(Rollouts rollouts, String root, String name, String message) {
  /** Creates the draft unless an identical one exists, and returns the line that says so. */
  String create(Comparison one) {
    List<Rollout> old = namesakes(one);
    Optional<Rollout> same = old.stream().filter(other -> isSame(other, one)).findFirst();
    if (same.isPresent()) {
      return describe("kept", rollouts.get(withId(same.get())).orElse(same.get()));
    }
    List<KeyChange> changes = one.changes().all().stream().map(Change::conditional).toList();
    Rollout created =
        rollouts.create(new Draft(name, one.stored().prefix(""), message, changes, true));
    return describe(old.size() == 1 ? "replaced" : "created", created);
  }

  /** Those that change one of the same layers; the base layer is part of every environment. */
  private List<Rollout> namesakes(Comparison one) {
    String base = one.stored().prefix("");
    Set<String> layers =
        one.changes().all().stream()
            .map(change -> Layer.of(change.key().asUtf8(), root).orElseThrow().prefix())
            .collect(Collectors.toSet());
    return rollouts.list(base).stream()
        .filter(other -> other.name().equals(name) && other.draft().target().equals(base))
        .filter(
            other ->
                layers.contains(base)
                    || other.draft().layers().contains(base)
                    || !Collections.disjoint(layers, other.draft().layers()))
        .toList();
  }

  private boolean isSame(Rollout old, Comparison one) {
    if (old.state() == Rollout.State.COMPLETED
        || old.draft().keys() != one.changes().all().size()) {
      return false;
    }
    Map<Bytes, KeyChange> wanted =
        one.changes().all().stream().collect(Collectors.toMap(Change::key, Change::conditional));
    List<KeyDiff> keys = rollouts.diff(withId(old), true);
    return keys.size() == wanted.size()
        && keys.stream()
            .allMatch(
                key ->
                    !key.conflict()
                        && wanted.containsKey(key.key())
                        && wanted.get(key.key()).value().equals(key.after()));
  }

  private static String withId(Rollout rollout) {
    return rollout.name() + "@" + rollout.draft().id();
  }

  private static String reference(Rollout rollout) {
    return rollout.name()
        + "@"
        + ApplicationKeys.of(rollout.draft().target()).environmentOf(rollout.draft().layers());
  }

  private static String describe(String verb, Rollout rollout) {
    Rollout.Content draft = rollout.draft();
    String state =
        rollout.state() == Rollout.State.DRAFT
            ? ""
            : ", " + rollout.state().name().toLowerCase(Locale.ROOT).replace('_', ' ');
    return "%s the draft %s (ID %s)%s%s%s"
        .formatted(
            verb,
            reference(rollout),
            draft.id(),
            state,
            draft.approver().map(user -> ", approved by " + user).orElse(""),
            draft.needsApproval() ? ", needs approval" : "");
  }
}
