package io.holdfast.config.core;

import io.holdfast.config.core.keys.Layers;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Chooses the layers that an instance watches. The named shared layers come from the list in the
 * store, or from the settings if the store has none or denies access to it. While a rollout tries
 * another list on the instance, the layers of both are watched. Only {@link #listed} is
 * thread-safe.
 */
final class LayerSelection {
  /** The list of one run of a rollout; the future completes once its layers have been read. */
  private record Tried(String run, Layers layers, CompletableFuture<Void> loaded) {}

  private final Layers configured;
  private final Bytes listKey;
  private volatile Layers listed;
  private Optional<Tried> tried = Optional.empty();
  private boolean listDenied;

  LayerSelection(Layers configured) {
    this.configured = configured;
    this.listKey = configured.listKey();
    this.listed = configured;
  }

  Bytes listKey() {
    return listKey;
  }

  /** Returns the layers of the latest list that is known. */
  Layers listed() {
    return listed;
  }

  /** Returns the layers to watch, in any order. */
  Layers watched() {
    return tried
        .map(
            one ->
                listed.using(
                    Stream.of(listed, one.layers())
                        .flatMap(layers -> layers.application().uses().stream())
                        .distinct()
                        .toList()))
        .orElse(listed);
  }

  /** Whether the list is watched in a range of its own. */
  boolean watchesList() {
    return !listDenied && !configured.application().isShared() && !configured.contains(listKey);
  }

  List<KeyRange> ranges() {
    List<KeyRange> ranges = new ArrayList<>(watched().ranges());
    if (watchesList()) {
      ranges.add(KeyRange.single(listKey));
    }
    return ranges;
  }

  void setListDenied(boolean denied) {
    listDenied = denied;
  }

  /** Takes over the stored list, or its absence, and returns whether the layers have changed. */
  boolean follow(Optional<KeyValue> list) {
    Layers former = listed;
    listed = configured.listed(list.map(KeyValue::value));
    tried = tried.filter(one -> !(one.loaded().isDone() && one.layers().equals(listed)));
    return !listed.equals(former);
  }

  CompletableFuture<Void> include(String run, Layers layers) {
    tried = Optional.of(new Tried(run, layers, new CompletableFuture<>()));
    return tried.get().loaded();
  }

  void exclude(String run) {
    tried = tried.filter(one -> !one.run().equals(run));
  }

  /** Records that the application has been given the keys of the watched layers. */
  void loaded() {
    tried.ifPresent(one -> one.loaded().complete(null));
  }

  /** Gives up a rollout's list whose layers have not been read yet; false if there is none. */
  boolean abandonTried(Throwable cause) {
    boolean abandoned = tried.filter(one -> one.loaded().completeExceptionally(cause)).isPresent();
    tried = tried.filter(one -> !abandoned);
    return abandoned;
  }
}
