package io.holdfast.server.cli.content;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.KeyUpdate;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.layers.Layers;
import io.holdfast.formats.layers.ProfileLayers;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.access.Denial;
import io.holdfast.server.cli.rpc.KeyContent;
import io.holdfast.server.cli.text.Notes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast rollback}: restores a key or a folder to an earlier revision. */
@Command(
    name = "rollback",
    description = "Roll back a key or a folder to an earlier revision.",
    footer = {
      "",
      "Examples:",
      "  holdfast rollback config/shop/greeting 120000",
      "  holdfast rollback config/shop/ 120000 --dry-run     # a trailing slash"
          + " selects the folder",
      "",
      "`history` lists the revisions of a key. Revisions before the last compaction"
          + " are not available."
    })
public final class RollbackCommand implements Comparison {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private ApplyOptions undertaking;
  @Mixin private StepsOption inSteps;

  @Parameters(
      index = "0",
      paramLabel = "KEY",
      description = "The key, or a folder if it ends in a slash.")
  private String key;

  @Parameters(index = "1", paramLabel = "REVISION", description = "The revision to roll back to.")
  private long revision;

  @Override
  public ApplyOptions undertaking() {
    return undertaking;
  }

  @Override
  public Integer call() {
    if (revision < 1) {
      throw new ParameterException(spec.commandLine(), "REVISION must be at least 1");
    }
    Folder folder = Folder.orKey(key);
    return undertaking.runInSteps(
        inSteps,
        connection.access(),
        folder.action("roll back", "readwrite"),
        store -> changes(store, folder));
  }

  private Changes changes(Connection store, Folder folder) {
    Layers layers = undertaking.layers();
    StoredFolders now = new StoredFolders().readWithLayer(store, folder, layers, 0);
    StoredFolders then = new StoredFolders().readWithLayer(store, folder, layers, revision);
    SortedMap<Bytes, KeyContent> wanted = then.within(folder, folder);
    Map<Octets, StoredValue> stored = now.values();
    if (wanted.isEmpty() && stored.keySet().stream().noneMatch(folder::contains)) {
      throw CommandFailure.failed(nothingThere(store, folder), "");
    }
    List<Change> spared = now.spareLeased(wanted);
    Map<Octets, StoredValue> promised = new HashMap<>(stored);
    promised.keySet().removeIf(folder::contains);
    // Of two keys that set the same property, the newer wins. So model the restored keys as newer
    // than all other keys, in their original order. The exception is a key that was overridden at
    // the target revision by a key outside the restored range. That key, and any older one, keeps
    // its old revision, so that it loses again.
    Map<Octets, StoredValue> past = then.values();
    long lost =
        layers.overlaps(past).stream()
            .filter(one -> folder.contains(one.loser()) && !folder.contains(one.winner()))
            .mapToLong(one -> past.get(one.loser()).modRevision())
            .max()
            .orElse(0);
    long newest = promised.values().stream().mapToLong(StoredValue::modRevision).max().orElse(0);
    StoredFolders.values(wanted)
        .forEach(
            (name, held) ->
                promised.put(
                    name,
                    held.modRevision() <= lost ? held : held.at(newest + held.modRevision())));
    if (!folder.range().isSingle()) {
      KeyUpdate.warningIfLayer(stored, promised, layers, folder.path())
          .ifPresent(note -> Notes.print(spec, note));
      noteProfileLayers(store, folder);
    }
    return now.changes(KeyUpdate.replacing(stored, promised, layers)).sparing(spared);
  }

  private void noteProfileLayers(Connection store, Folder folder) {
    String path = folder.path();
    Optional<Folder> profiles =
        ProfileLayers.of(path, undertaking.layers().prefixOf(path).filter(path::equals))
            .map(one -> Folder.startingWith(one.prefix()));
    if (profiles.isEmpty()) {
      return;
    }
    String root = path.substring(0, path.lastIndexOf('/', path.length() - 2) + 1);
    String remedy =
        "; to roll back the whole application, run: holdfast config rollback "
            + path.substring(root.length(), path.length() - 1)
            + " "
            + revision
            + (root.equals(Layer.DEFAULT_ROOT) ? "" : " --prefix '" + root + "'");
    StoredFolders now = new StoredFolders();
    if (!now.readIfPermitted(store, profiles.get(), 0)) {
      if (undertaking.layers().prefixOf(path).isPresent()) {
        Notes.print(
            spec, "any profile layers, which this user may not list, stay as they are" + remedy);
      }
      return;
    }
    Layers layers = Layers.under(root);
    Map<Octets, StoredValue> then =
        new StoredFolders().read(store, profiles.get(), revision).values();
    List<String> left =
        KeyUpdate.mirroring(now.values(), then, layers).changes().keySet().stream()
            .flatMap(name -> layers.prefixOf(name.toString()).stream())
            .distinct()
            .toList();
    if (!left.isEmpty()) {
      Notes.print(
          spec,
          "warning: these profile layers differ from revision "
              + revision
              + " and stay as they are: "
              + String.join(" and ", left)
              + remedy);
    }
  }

  private String nothingThere(Connection store, Folder folder) {
    String when = ", now or at revision " + revision;
    if (!folder.range().isSingle()) {
      return "there are no keys under " + key + when;
    }
    Folder below = Folder.of(key);
    String remedy = "; to roll it back, add the slash: " + key + "/";
    String hint =
        Denial.toEmpty(() -> below.hasKeys(store, 0) || below.hasKeys(store, revision))
            .map(isFolder -> isFolder ? ", but a folder of that name" + remedy : "")
            .orElse(". If it is a folder" + remedy);
    return "there is no key " + key + when + hint;
  }
}
