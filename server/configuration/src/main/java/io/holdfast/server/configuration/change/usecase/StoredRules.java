package io.holdfast.server.configuration.change.usecase;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.configuration.change.ApprovalRule;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.approval.ApprovalRules;
import io.holdfast.server.configuration.model.LayerRecord;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The approval rules and the lists of shared layers at one revision. A later revision is derived by
 * reading only the keys that have changed. Immutable.
 *
 * @param byPrefix the rules, in the order of their keys
 * @param records empty if there is no rule
 */
record StoredRules(
    ApprovalRules index,
    SortedMap<Key, ApprovalRule> byPrefix,
    Map<ApplicationKeys, LayerRecord> records) {
  private static final KeyRange RULES = KeyRange.prefix(RolloutKeys.APPROVAL);

  static StoredRules read(PinnedView view) {
    SortedMap<Key, ApprovalRule> rules = new TreeMap<>();
    new RolloutReader(view).rules().forEach(rule -> rules.put(Key.of(rule.prefix()), rule));
    Map<ApplicationKeys, LayerRecord> records =
        rules.isEmpty() ? Map.of() : new NamedLayers(view).all();
    return new StoredRules(
        new ApprovalRules(List.copyOf(rules.values()), records, view.revision()), rules, records);
  }

  /** Returns the rules of a later view; this object if nothing has changed. */
  StoredRules at(PinnedView view) {
    List<Key> ofRules = new ArrayList<>();
    List<Key> ofRecords = new ArrayList<>();
    view.forEachChanged(RULES, index.revision(), key -> ofRules.add(Key.of(key)));
    view.forEachChanged(NamedLayers.RECORDS, index.revision(), key -> ofRecords.add(Key.of(key)));
    // A compaction hides which keys were deleted.
    if (byPrefix.isEmpty() || index.revision() < view.compactRevision()) {
      return read(view);
    }
    if (ofRules.isEmpty() && ofRecords.isEmpty()) {
      return this;
    }
    SortedMap<Key, ApprovalRule> rules = rulesAfter(ofRules, new RolloutReader(view));
    Map<ApplicationKeys, LayerRecord> lists =
        rules.isEmpty() ? Map.of() : recordsAfter(ofRecords, view);
    return new StoredRules(
        ofRules.isEmpty()
            ? index.withRecords(lists, view.revision())
            : new ApprovalRules(List.copyOf(rules.values()), lists, view.revision()),
        rules,
        lists);
  }

  private SortedMap<Key, ApprovalRule> rulesAfter(List<Key> changed, RolloutReader reader) {
    SortedMap<Key, ApprovalRule> rules = new TreeMap<>(byPrefix);
    for (Key key : changed) {
      // The key of a rule ends with a slash, and that of its policy continues it.
      String text = key.toString();
      String prefix = text.substring(RolloutKeys.APPROVAL.length(), text.lastIndexOf('/') + 1);
      rules.remove(Key.of(prefix));
      reader
          .rules(KeyRange.single(RolloutKeys.approval(prefix)))
          .forEach(rule -> rules.put(Key.of(prefix), rule));
    }
    return rules;
  }

  private Map<ApplicationKeys, LayerRecord> recordsAfter(List<Key> changed, PinnedView view) {
    Map<ApplicationKeys, LayerRecord> lists = new HashMap<>(records);
    for (Key key : changed) {
      NamedLayers.applicationOf(key.bytes())
          .ifPresent(
              application -> {
                lists.remove(application);
                view.forEach(
                    KeyRange.single(NamedLayers.keyOf(application)),
                    true,
                    pair -> lists.put(application, NamedLayers.recordOf(application, pair)));
              });
    }
    return lists;
  }
}
