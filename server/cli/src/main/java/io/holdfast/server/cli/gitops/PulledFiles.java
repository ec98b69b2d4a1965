package io.holdfast.server.cli.gitops;

import io.holdfast.formats.exporting.Export;
import io.holdfast.formats.importing.ApplicationFile;
import io.holdfast.formats.importing.ApplicationFile.Source;
import io.holdfast.formats.importing.ApplicationFiles;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.content.Change;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Converts an application's stored layers to files, and parses the files again to verify that they
 * give the same properties.
 *
 * @param dialect the dialect; if empty, it is inferred from the keys for writing, and from the
 *     files for reading
 */
record PulledFiles(
    StoredApplication stored,
    FolderOptions options,
    Unmanaged unmanaged,
    Optional<Dialect> dialect,
    SpringPrecedence spring) {
  /**
   * Returns whether the files match the stored application exactly: {@code holdfast apply} would
   * change nothing, even with {@code --prune}.
   */
  boolean areGivenBy(List<ApplicationFile> files) {
    ApplicationUpdate update = update(files);
    return update.changes().isEmpty() && !update.leavesEntries();
  }

  private ApplicationUpdate update(List<ApplicationFile> files) {
    try {
      ApplicationFiles merged =
          spring.merge(stored.name(), ApplicationFile.inOneDialect(files, dialect));
      return new ApplicationUpdate(
          merged, stored, options, unmanaged, true, (profile, revision) -> false, key -> false);
    } catch (CommandFailure unfit) {
      throw new IllegalArgumentException(unfit.getMessage(), unfit);
    }
  }

  /**
   * Converts the stored layers to files in the preferred syntax, or to {@code .properties} files if
   * that syntax cannot express them.
   *
   * @param kept the application's existing files that are not replaced
   * @throws IllegalArgumentException if no files would yield the stored properties
   */
  List<ApplicationFile> files(Syntax preferred, List<ApplicationFile> kept) {
    try {
      return verified(preferred, kept);
    } catch (IllegalArgumentException unfit) {
      if (preferred == Syntax.PROPERTIES) {
        throw unfit;
      }
      return verified(Syntax.PROPERTIES, kept);
    }
  }

  private List<ApplicationFile> verified(Syntax syntax, List<ApplicationFile> kept) {
    List<ApplicationFile> files = new ArrayList<>();
    Application model = stored.model();
    stored.layers().values().forEach(layer -> add(files, model, layer, syntax));
    List<ApplicationFile> all = new ArrayList<>(kept);
    all.addAll(files);
    Optional<Change> change = update(all).changes().all().stream().findFirst();
    if (change.isPresent()) {
      throw new IllegalArgumentException("no file stands for " + change.get().key().asUtf8());
    }
    return files;
  }

  private void add(
      List<ApplicationFile> files, Application model, StoredLayer layer, Syntax syntax) {
    String profile = layer.profile();
    Octets prefix = Octets.utf8(layer.prefix());
    SortedMap<Octets, StoredValue> keys = new TreeMap<>(model.valuesOf(layer.prefix()));
    Optional<StoredKey> document = layer.wholeDocument();
    Syntax own = syntax;
    String stem = "application";
    if (document.isPresent()) {
      Syntax ofDocument = document.get().document().orElseThrow().syntax();
      files.add(file(stem, profile, ofDocument, layer.textOf(document.get())));
      keys.remove(prefix.concat(document.get().key()));
      // The layer has a stored document, such as application.yaml, and its other keys override that
      // document. To keep this precedence, write those keys to a .properties file. If the document
      // is one too, name the new file after the application.
      own = Syntax.PROPERTIES;
      stem = ofDocument == own ? stored.name() : stem;
    }
    if (!keys.isEmpty() || document.isEmpty()) {
      Export export =
          new Export(stored.prefix(profile), Export.Style.APPLICATION, own, false)
              .withDialect(dialect.or(model::signs));
      files.add(file(stem, profile, own, export.write(keys)));
    }
    if (files.stream().map(ApplicationFile::source).distinct().count() < files.size()) {
      throw new IllegalArgumentException("keys override a document in " + prefix);
    }
  }

  private ApplicationFile file(String stem, String profile, Syntax syntax, String text) {
    String name = stem + (profile.isEmpty() ? "" : "-" + profile) + "." + syntax;
    Source source = ConfigurationFolder.inFolder(stored.name(), name).orElseThrow();
    return new ApplicationFile(source, text.getBytes(StandardCharsets.UTF_8), dialect);
  }
}
