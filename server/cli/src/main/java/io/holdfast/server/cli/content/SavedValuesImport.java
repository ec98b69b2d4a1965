package io.holdfast.server.cli.content;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.KeyValue;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.KeyUpdate;
import io.holdfast.formats.layers.Layers;
import io.holdfast.formats.saved.SavedFile;
import io.holdfast.formats.saved.SavedFile.UnusableException;
import io.holdfast.formats.saved.SavedValuesEnvelope;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.Reasons;
import io.holdfast.server.cli.rpc.KeyContent;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * {@code holdfast import --saved-values}: restores keys to the store from an application's local
 * cache file.
 */
final class SavedValuesImport {
  private static final String KEY_VARIABLE = "HOLDFAST_CONFIG_SAVED_VALUES_KEY";

  private final SavedFile saved;
  private final SortedMap<Bytes, KeyContent> wanted = new TreeMap<>();

  /** Reads those keys of a file that are in the folder. */
  SavedValuesImport(String file, Folder folder) {
    saved = read(file);
    Stream<KeyValue> keys =
        saved.keys().stream()
            .filter(key -> key.name().startsWith(folder.path()))
            .map(
                key ->
                    new KeyValue(
                        Bytes.utf8(key.name()),
                        Bytes.of(key.value().toByteArray()),
                        key.createRevision(),
                        key.modRevision(),
                        1,
                        key.leaseId()));
    folder.contents(keys).forEach((name, content) -> wanted.put(folder.key(name), content));
    if (wanted.isEmpty()) {
      throw CommandFailure.failed(
          ImportedFile.label(file)
              + " has no keys under "
              + folder.path()
              + "; nothing was changed",
          saved.keys().isEmpty()
              ? "The values from before an accident are in the file that ends with .previous."
              : "Its layers are " + saved.layers() + ".");
    }
  }

  private static SavedFile read(String file) {
    Optional<String> passphrase =
        Optional.ofNullable(System.getenv(KEY_VARIABLE))
            .map(String::strip)
            .filter(text -> !text.isEmpty());
    String label = ImportedFile.label(file) + ": ";
    try {
      return SavedFile.read(
          new ByteArrayInputStream(ImportedFile.content(file)),
          new SavedValuesEnvelope(passphrase));
    } catch (IOException unreadable) {
      throw CommandFailure.usage(label + Reasons.of(unreadable), "");
    } catch (UnusableException | IllegalArgumentException unusable) {
      throw CommandFailure.usage(
          label + unusable.getMessage(),
          "Use the file of an instance's local cache, and set "
              + KEY_VARIABLE
              + " only if it is encrypted: to its passphrase, or else the instance's password, or"
              + " else the SHA-256 hash of its key file.");
    }
  }

  /** Returns the layers that the import writes keys to. */
  List<Folder> targets() {
    return saved.prefixes().stream()
        .distinct()
        .map(Folder::of)
        .filter(layer -> wanted.keySet().stream().anyMatch(layer.range()::contains))
        .toList();
  }

  /** What the import changes in the store as it is now. */
  Changes changes(Connection store, Consumer<String> notes) {
    notes.accept("the file was saved at " + saved.at() + ", at revision " + saved.revision());
    if (saved.clusterId() == 0) {
      notes.accept(
          "warning: an earlier release saved this file without overridden keys;"
              + " other applications and profiles may need those");
    }
    List<String> prefixes = saved.prefixes();
    Layers layers = key -> prefixes.stream().filter(key::startsWith).findFirst();
    StoredFolders now = new StoredFolders();
    targets().forEach(layer -> now.read(store, layer, 0));
    List<Change> spared = now.spareLeased(wanted);
    Map<Octets, StoredValue> stored = now.values();
    Map<Octets, StoredValue> source = StoredFolders.values(wanted);
    Octets nameKey = Octets.utf8(prefixes.get(prefixes.size() - 1) + SavedFile.STORE_NAME);
    if (stored.containsKey(nameKey)
        && source.containsKey(nameKey)
        && !stored.get(nameKey).plainText().equals(source.get(nameKey).plainText())) {
      throw CommandFailure.failed(
          "the file comes from a store with another name in " + nameKey + "; nothing was changed",
          "Check --endpoints, or import only the application's own layers.");
    }
    return now.changes(KeyUpdate.merging(stored, source, layers)).sparing(spared);
  }
}
