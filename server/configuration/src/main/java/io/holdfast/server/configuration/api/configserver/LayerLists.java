package io.holdfast.server.configuration.api.configserver;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.service.KeyValueService;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reads the lists of shared layers that applications use. It checks no permission. */
final class LayerLists {
  private final KeyValueService keyValues;

  LayerLists(KeyValueService keyValues) {
    this.keyValues = keyValues.as(Caller.CLUSTER);
  }

  /** Returns the key that holds an application's list. */
  static KeyRange keyOf(String name) {
    return KeyRange.single(NamedLayers.keyOf(new ApplicationKeys(Layer.DEFAULT_ROOT, name)));
  }

  /**
   * Returns the list of each of these applications that has one at a revision. This member must
   * already have applied that revision.
   */
  CompletionStage<Map<String, List<String>>> of(List<String> names, long revision) {
    CompletionStage<Map<String, List<String>>> lists =
        CompletableFuture.completedStage(new HashMap<>());
    for (String name : names) {
      ApplicationKeys application = new ApplicationKeys(Layer.DEFAULT_ROOT, name);
      lists =
          lists.thenCombine(
              keyValues.range(RangeQuery.builder(keyOf(name)).revision(revision).build(), true),
              (found, response) -> {
                response.body().keyValues().stream()
                    .map(pair -> NamedLayers.recordOf(application, pair).uses())
                    .filter(uses -> !uses.isEmpty())
                    .forEach(uses -> found.put(name, uses));
                return found;
              });
    }
    return lists;
  }
}
