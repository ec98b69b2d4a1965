package io.holdfast.server.configuration.check;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.layers.ProfileLayers;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.model.ApplicationDirectory;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.undo.UndoEntry;
import io.holdfast.server.undo.UndoTable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Lists the layers that one caller can see, with their last changes. Each object is used once,
 * inside {@code ClientWork}.
 */
public final class LayerList {
  private static final long ITEM_BYTES = 500;

  /** One page of layers, with the cursor for the next one. */
  public record LayerPage(long revision, List<ListedLayer> layers, String after) {}

  /** A layer that has keys or a history. {@code LayersResource} describes the fields. */
  public record ListedLayer(
      String layer,
      String prefix,
      String application,
      String profile,
      boolean empty,
      String encryption,
      List<LayerChange> changes) {}

  /**
   * One revision that changed a layer. Its author and time are null if the layer's history does not
   * record them, or the caller may not see them.
   */
  public record LayerChange(long revision, String by, String at) {}

  /** Creates the {@link LayerList} of a caller, for other server features. */
  public interface Source {
    LayerList open(StoreView store, Caller caller);
  }

  private final MemberContext member;
  private final StoreView store;
  private final Viewer viewer;
  private final Caller caller;
  private final UndoTable history;
  private final ApplicationDirectory known;

  public LayerList(
      MemberContext member, StoreView store, Caller caller, ApplicationDirectory known) {
    this.known = known;
    this.member = member;
    this.store = store;
    this.caller = caller;
    this.viewer = new Viewer(member.applier().auth(), caller);
    this.history = member.applier().undo().table();
  }

  /**
   * Lists layers in the order of their names.
   *
   * @param root the prefix of the layers; if empty, {@code config/} and the other known root
   *     prefixes are searched
   * @param application if present, only this application's layers and the shared layers that it
   *     reads are listed
   */
  public LayerPage page(
      Optional<String> root, Optional<String> application, String after, int limit) {
    NavigableMap<String, Layer> found = new TreeMap<>();
    Set<String> withKeys = new TreeSet<>();

    for (String one :
        root.map(ProfileLayers::asFolder)
            .map(List::of)
            .orElseGet(() -> known.usualRoots(member.applier().undo().layers().roots()))) {
      List<String> stored = known.layers(one);
      Optional<List<ApplicationKeys>> read =
          application.map(name -> known.resolve(new ApplicationKeys(one, name)).owners());
      withKeys.addAll(stored);
      Stream.concat(stored.stream(), emptiedLayers(one, withKeys))
          .flatMap(
              name -> Layer.of(name, one).filter(layer -> layer.prefix().equals(name)).stream())
          .filter(layer -> read.map(owners -> owners.contains(layer.owner())).orElse(true))
          .forEach(layer -> found.put(layer.prefix(), layer));
    }
    List<ListedLayer> layers = new ArrayList<>();
    for (Map.Entry<String, Layer> one : found.tailMap(after, false).entrySet()) {
      if (layers.size() == limit) {
        return new LayerPage(store.revision(), layers, layers.get(limit - 1).layer());
      }
      Layer layer = one.getValue();
      List<LayerChange> changes = changesOf(one.getKey(), application.isPresent());
      WorkMeter.hold(ITEM_BYTES * (1L + changes.size()));
      layers.add(
          new ListedLayer(
              one.getKey(),
              layer.root(),
              layer.application(),
              layer.profile().orElse(null),
              !withKeys.contains(one.getKey()),
              encryptionOf(layer),
              changes));
    }
    return new LayerPage(store.revision(), layers, null);
  }

  private Stream<String> emptiedLayers(String root, Set<String> withKeys) {
    return history.layersUnder(Key.of(root)).stream()
        .filter(layer -> !withKeys.contains(layer.toString()))
        .filter(layer -> viewer.mayRead(KeyRange.prefix(layer.bytes())))
        .filter(layer -> history.newestEntry(layer).isPresent())
        .map(Key::toString);
  }

  private List<LayerChange> changesOf(String layer, boolean ofPresentKeys) {
    if (!viewer.mayRead(KeyRange.prefix(layer))) {
      return List.of();
    }
    NavigableMap<Long, LayerChange> changes = new TreeMap<>();
    history
        .newestEntry(Key.of(layer))
        .ifPresent(entry -> changes.put(entry.lastRevision(), change(entry.lastRevision(), entry)));
    if (ofPresentKeys || changes.isEmpty()) {
      NavigableSet<Long> written = new TreeSet<>();
      store.forEach(KeyRange.prefix(layer), false, pair -> written.add(pair.modRevision()));
      history.forEachEntry(
          Key.of(layer),
          entry ->
              written
                  .subSet(entry.firstRevision(), true, entry.lastRevision(), true)
                  .forEach(revision -> changes.put(revision, change(revision, entry))));
      if (changes.isEmpty() && !written.isEmpty()) {
        return List.of(new LayerChange(written.last(), null, null));
      }
    }
    changes
        .headMap(history.hiddenUntil(Key.of(layer), member.applier().auth(), caller), true)
        .replaceAll((revision, change) -> new LayerChange(revision, null, null));
    return List.copyOf(changes.descendingMap().values());
  }

  private static LayerChange change(long revision, UndoEntry entry) {
    long millis = entry.annotation().timeMillis();
    return new LayerChange(
        revision,
        entry.user().isEmpty() ? null : entry.user(),
        millis == 0 ? null : Instant.ofEpochMilli(millis).toString());
  }

  private String encryptionOf(Layer layer) {
    List<KeyRange> ranges = member.config().encryption().rules().ranges();
    if (layer.owner().ownPrefixes().stream()
        .map(KeyRange::prefix)
        .allMatch(own -> ranges.stream().anyMatch(range -> range.containsAll(own)))) {
      return "application";
    }
    return ranges.stream().anyMatch(KeyRange.prefix(layer.prefix())::overlaps) ? "partial" : "none";
  }
}
