package io.holdfast.server.configuration.api.configserver;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.service.KeyValueService;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Finds the layers that have no properties. It checks no permission, and reads no value. */
final class EmptyLayers {
  private final KeyValueService keyValues;

  EmptyLayers(KeyValueService keyValues) {
    this.keyValues = keyValues.as(Caller.CLUSTER);
  }

  /**
   * Returns the given layers without those that are empty at a revision. This member must already
   * have applied that revision.
   */
  CompletionStage<List<String>> removeFrom(List<String> layers, long revision) {
    CompletionStage<List<String>> kept = CompletableFuture.completedStage(new ArrayList<>());
    for (String layer : layers) {
      kept =
          kept.thenCombine(
              keyValues.range(keysOf(layer, revision), true),
              (found, response) -> {
                if (response.body().count() > 0) {
                  found.add(layer);
                }
                return found;
              });
    }
    return kept;
  }

  /**
   * Returns a query that counts the keys under a layer's folder, such as {@code config/shop/}. It
   * skips the key {@code config/shop/} itself and the key with its content type, which are not
   * properties.
   */
  private static RangeQuery keysOf(String layer, long revision) {
    byte[] first = (layer + '\u0001').getBytes(StandardCharsets.UTF_8);
    return RangeQuery.builder(KeyRange.of(first, KeyRange.prefix(layer).rangeEnd()))
        .revision(revision)
        .countOnly(true)
        .build();
  }
}
