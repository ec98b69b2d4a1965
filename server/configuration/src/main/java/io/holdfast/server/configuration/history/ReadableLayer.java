package io.holdfast.server.configuration.history;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Reach;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.reserved.RecordKeys;
import io.holdfast.server.undo.UndoTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A layer in the undo log whose history the caller may read.
 *
 * @param declarations whether this is the application's schema folder, whose keys declare which
 *     properties are secret
 */
record ReadableLayer(
    String prefix, ApplicationKeys owner, boolean declarations, UndoTable.Overview overview) {
  private static final long LAYER_STEPS = 500;
  private static final long LAYER_BYTES = 300;

  /** Returns all layers that the caller may read, the most recently written first. */
  static List<ReadableLayer> all(HistoryReader reader) {
    List<ReadableLayer> layers = new ArrayList<>();
    reader
        .table()
        .forEachLayer(
            overview -> {
              WorkMeter.spend(LAYER_STEPS);
              String prefix = overview.layer().toString();
              boolean declarations = prefix.startsWith(SchemaKey.PREFIX);
              String layer = declarations ? prefix.substring(SchemaKey.PREFIX.length()) : prefix;
              if (layer.isEmpty() || !reader.mayRead(layer)) {
                return;
              }
              ApplicationKeys owner = Reach.ownerOf(layer);
              if (!RecordKeys.contains(Key.of(owner.root()).bytes())
                  && (!declarations || layer.equals(owner.target()))) {
                WorkMeter.hold(LAYER_BYTES + 3L * prefix.length());
                layers.add(new ReadableLayer(prefix, owner, declarations, overview));
              }
            });
    layers.sort(Comparator.comparingLong(one -> -one.overview.lastRevision()));
    return layers;
  }
}
