package io.holdfast.server.configuration.change.approval;

import com.google.common.collect.Sets;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.configuration.check.EffectModel;
import io.holdfast.server.configuration.check.EffectModel.State;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The combinations of active profiles that approval rules protect in one application, the layers
 * that they read, and the keys in those layers.
 */
record ProfileReading(Set<List<String>> lists, Set<KeyRange> layers, List<State> states) {

  /**
   * Reads the layers of the profiles that are under an approval rule. A key can name a combination
   * of profiles, as in {@code %eu.%prod.host}, which may need more layers. So the read is repeated
   * until no new layer turns up.
   *
   * @param changes changes that are not stored yet, whose keys can name profiles too
   */
  static ProfileReading of(
      EffectModel model,
      StoreView view,
      ProtectedProfiles one,
      Set<List<String>> known,
      Optional<Operation> write,
      Map<Octets, Optional<StoredValue>> changes) {
    Set<List<String>> lists = new HashSet<>(known);
    lists.addAll(one.ownLists());
    lists.addAll(model.profilesInUse(view, one.place()));
    lists.removeIf(list -> !one.includes(list));
    while (true) {
      Set<KeyRange> layers = one.layersOf(lists.stream());
      List<State> states = model.read(view, one.place(), layers, write);
      for (State state : states) {
        Sets.union(
                state.keys().profiles(key -> true),
                state.with(changes).keys().profiles(changes::containsKey))
            .stream()
            .filter(one::includes)
            .forEach(lists::add);
      }
      if (layers.equals(one.layersOf(lists.stream()))) {
        return new ProfileReading(lists, layers, states);
      }
    }
  }
}
