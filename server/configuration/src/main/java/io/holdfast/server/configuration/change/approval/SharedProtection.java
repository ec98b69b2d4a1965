package io.holdfast.server.configuration.change.approval;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.server.configuration.model.LayerRecord;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.PrefixIndex;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The properties of shared layers that the approval rules of their readers protect. Applications
 * that protect the same properties and profiles share one entry, so the time to check a key that
 * they do not read is independent of their number. Immutable.
 */
final class SharedProtection {
  private record Group(ApplicationKeys layer, Set<String> profiles, String scope) {}

  private final Map<ProtectedProperties, List<ProtectedProperties>> readers = new LinkedHashMap<>();
  private final PrefixIndex<ProtectedProperties> byLayer;

  SharedProtection(List<ProtectedProperties> all, Map<ApplicationKeys, LayerRecord> records) {
    Map<Group, ProtectedProperties> groups = new HashMap<>();
    for (ProtectedProperties one : all.stream().filter(SharedProtection::isOfReader).toList()) {
      LayerRecord record = records.getOrDefault(one.application(), LayerRecord.NONE);
      for (ApplicationKeys layer : layersOf(one.application(), record)) {
        ProtectedProperties inLayer =
            groups.computeIfAbsent(
                new Group(layer, one.profiles(), one.scope().toString()),
                first -> one.inShared(layer));
        readers.computeIfAbsent(inLayer, first -> new ArrayList<>()).add(one);
      }
    }
    byLayer = new PrefixIndex<>(readers.keySet(), one -> one.application().ownPrefixes());
  }

  /**
   * Whether the properties belong to an application that reads shared layers. A rule on {@code
   * config/shop/mail/} is not taken for one on an application {@code mail}, whose shared layer
   * would be the properties {@code application.*} of {@code shop}.
   */
  private static boolean isOfReader(ProtectedProperties one) {
    return !one.application().isShared()
        && Layer.of(one.rule().prefix())
            .map(layer -> layer.owner().equals(one.application()))
            .orElse(true);
  }

  /**
   * Returns the shared layers that an application's instances can read. The stored list is not
   * enough: an instance names its own layers, so it can read one before that enters the list, and
   * after it has left.
   */
  private static Set<ApplicationKeys> layersOf(ApplicationKeys application, LayerRecord record) {
    Set<ApplicationKeys> layers = new LinkedHashSet<>(Set.of(application.shared()));
    layers.addAll(application.using(record.uses()).named());
    layers.addAll(application.using(record.granted()).named());

    return layers;
  }

  List<ProtectedProperties> near(KeyRange keys) {
    return byLayer.overlapping(keys);
  }

  /**
   * Returns the same properties in each application that protects them, for a result of {@link
   * #near}.
   */
  List<ProtectedProperties> readersOf(ProtectedProperties properties) {
    return readers.get(properties);
  }
}
