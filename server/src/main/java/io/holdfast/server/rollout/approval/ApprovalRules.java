package io.holdfast.server.rollout.approval;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.PrefixIndex;
import io.holdfast.server.reserved.CompanionKey;
import io.holdfast.server.rollout.ApprovalRule;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** All approval rules, indexed so that a key is compared only with its application's. Immutable. */
public final class ApprovalRules {
  private final List<ApprovalRule> all;
  private final long revision;
  private final PrefixIndex<ApprovalRule> byKey;
  private final PrefixIndex<ProtectedProperties> byApplication;

  public ApprovalRules(List<ApprovalRule> all, long revision) {
    this.all = all;
    this.revision = revision;
    this.byKey = new PrefixIndex<>(all, rule -> ApplicationKeys.of(rule.prefix()).ownPrefixes());
    this.byApplication =
        new PrefixIndex<>(
            all.stream().flatMap(rule -> ProtectedProperties.of(rule).stream()).toList(),
            one -> one.application().ownPrefixes());
  }

  public List<ApprovalRule> all() {
    return all;
  }

  /** The base layers in which a rule can refuse a write. */
  public static Stream<KeyRange> baseLayersOf(ApprovalRule rule) {
    return ProtectedProperties.of(rule).stream()
        .map(one -> KeyRange.prefix(one.application().target()));
  }

  /** The revision at which they were read. */
  public long revision() {
    return revision;
  }

  /** The rules that cover a key, or a range as a whole, whatever it holds. Parses nothing. */
  public List<ApprovalRule> coveringName(KeyRange keys) {
    List<ApprovalRule> found = new ArrayList<>(byKey.overlapping(keys));
    if (keys.isSingle()) {
      Key key = ownerOf(keys.start());
      for (ProtectedProperties one : near(KeyRange.single(key))) {
        if (one.placeOf(key).filter(one::covers).isPresent()) {
          found.add(one.rule());
        }
      }
    }
    return found;
  }

  /** Whether a change of these keys could be subject to a rule. */
  public boolean concerns(KeyRange keys) {
    return !byKey.overlapping(keys).isEmpty() || !near(keys).isEmpty();
  }

  List<ProtectedProperties> near(KeyRange keys) {
    return byApplication.overlapping(keys);
  }

  /** The protected properties that a document under this key could set. */
  List<ProtectedProperties> reachableFrom(Key key) {
    return near(KeyRange.single(key)).stream()
        .filter(one -> one.placeOf(key).filter(one::isReachableFrom).isPresent())
        .toList();
  }

  /** Whether a protected profile could read the key's own property from the base layer. */
  boolean isInheritable(Key key) {
    return near(KeyRange.single(key)).stream()
        .anyMatch(one -> one.placeOf(key).flatMap(one::inheritable).isPresent());
  }

  static Key ownerOf(byte[] key) {
    return Key.of(CompanionKey.owner(key).orElse(key));
  }
}
