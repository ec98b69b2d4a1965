package io.holdfast.server.configuration.change.usecase;

import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.layers.Layer;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.machine.Findings;
import io.holdfast.server.configuration.change.machine.Instance;
import io.holdfast.server.configuration.change.machine.Names;
import io.holdfast.server.configuration.change.machine.Progression;
import io.holdfast.server.configuration.change.machine.Step;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Finds the keys of a draft that belong to a profile which no selected instance runs. The
 * instances' reports cannot show those, because an instance reports only on its own properties.
 */
final class UntriedProfiles {
  /**
   * The instances that a key applies to: those that read its layer and, if the key's path names
   * profiles, run with one of them.
   */
  private record Audience(String layer, List<String> profiles) {
    static Audience of(String key, String layer) {
      String path = key.substring(layer.length());
      return new Audience(
          layer,
          ProfileNames.inPath(path)
              .map(ProfileNames.Prefix::profiles)
              .orElse(StoredDocument.profileOf(path).stream().toList()));
    }

    boolean includes(Instance instance) {
      return instance.prefixes().contains(layer)
          && (profiles.isEmpty() || profiles.stream().anyMatch(one -> runs(instance, one)));
    }

    private static boolean runs(Instance instance, String profile) {
      return instance.prefixes().stream().anyMatch(own -> Layer.hasProfile(own, profile));
    }
  }

  private UntriedProfiles() {}

  /**
   * Checks a rollout that has passed its stages for changed keys that no selected instance reads.
   * Returns a rollback if an unselected instance reads one, or with {@code --require-tried}.
   * Otherwise the rollout completes, and lists those keys as unread.
   */
  static Step check(
      Step.Promote promote,
      Rollout rollout,
      List<Change> changes,
      Supplier<Participants> participants) {
    Map<Audience, List<String>> keys = new LinkedHashMap<>();
    for (Change change : changes) {
      String key = change.key().toString();
      keys.computeIfAbsent(Audience.of(key, rollout.layerOf(key)), any -> new ArrayList<>())
          .add(key);
    }
    // With a single entry, all changed keys are read by the same instances. The stages have passed,
    // which requires that one of those instances ran with the change, so no key is left untested.
    if (keys.size() == 1) {
      return promote;
    }
    Participants all = participants.get();
    List<Instance> chosen = all.chosen();
    List<String> unread = new ArrayList<>();
    for (Map.Entry<Audience, List<String>> one : keys.entrySet()) {
      if (chosen.stream().anyMatch(one.getKey()::includes)) {
        continue;
      }
      boolean runs = all.eligible().stream().anyMatch(one.getKey()::includes);
      if (runs || rollout.run().options().requireTried()) {
        return new Step.RollBack(
                Progression.UNTRIED
                    + ": no selected instance reads "
                    + one.getValue().get(0)
                    + (runs
                        ? "; end with a stage that has an instance of its profile, such as 100%"
                        : "; start an instance of its profile, or omit --require-tried"),
                promote.findings())
            .quoting(Findings.Quote.PROPERTIES, Progression.UNTRIED);
      }
      unread.addAll(one.getValue());
    }
    Findings found = promote.findings();
    int count = found.unread().count() + unread.size();
    unread.addAll(found.unread().first());
    Names names = new Names(count, Names.of(unread, Findings.STORED_MAX).first());
    return new Step.Promote(
        new Findings(
            found.evidence(), names, found.withoutEvidence(), found.layers(), found.failure()));
  }
}
