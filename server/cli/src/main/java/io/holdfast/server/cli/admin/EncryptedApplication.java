package io.holdfast.server.cli.admin;

import io.holdfast.driver.Connection;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.layers.Layers;
import io.holdfast.server.cli.content.Folder;
import io.holdfast.server.reserved.RecordKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An application as the encryption commands see it: two key prefixes, such as {@code config/shop/}
 * for its base layer and {@code config/shop,} for its profiles.
 */
record EncryptedApplication(ApplicationKeys keys) {
  /**
   * Returns the application that all keys under a prefix belong to, such as {@code shop} for {@code
   * config/shop/db/}. Applications normally live under one root prefix, {@code config/} by default.
   * A prefix elsewhere, such as {@code settings/shop/}, counts as an application only if it has
   * profiles, such as {@code settings/shop,prod/}.
   */
  static Optional<EncryptedApplication> around(String prefix, Layers layers, Connection store) {
    String folder = prefix.endsWith(",") ? prefix.substring(0, prefix.length() - 1) + "/" : prefix;
    Optional<String> layer = layers.prefixOf(Layer.hasProfile(folder) ? folder + "/" : folder);
    return layer.isPresent()
        ? ofFolder(layer.get())
        : ofFolder(folder).filter(one -> prefix.endsWith(",") || one.hasProfiles(store));
  }

  /**
   * Reads the last segment of a key prefix as a layer name, and returns that layer's application.
   * For example, {@code settings/shop,prod/} gives {@code shop}.
   */
  private static Optional<EncryptedApplication> ofFolder(String folder) {
    String parent = folder.substring(0, folder.lastIndexOf('/', folder.length() - 2) + 1);
    return Layer.of(folder, parent).map(layer -> new EncryptedApplication(layer.owner()));
  }

  private boolean hasProfiles(Connection store) {
    return Folder.startingWith(keys.profilesPrefix()).hasKeys(store, 0);
  }

  /**
   * Returns the application's own key prefixes, plus the prefixes under which Holdfast may keep its
   * schemas, rollouts and other records. For an application under {@code config/}, the latter are
   * {@code holdfast/} and {@code config/holdfast/}.
   */
  List<String> prefixesWithRecords() {
    String root = keys.root();
    List<String> all = new ArrayList<>(keys.ownPrefixes());
    all.add(RecordKeys.FOLDER);
    for (int slash = root.indexOf('/'); slash >= 0; slash = root.indexOf('/', slash + 1)) {
      all.add(root.substring(0, slash + 1) + RecordKeys.FOLDER);
    }
    return all;
  }

  /** Returns the application's prefixes that the encrypted prefixes do not cover completely. */
  List<String> leftOut(List<String> encrypted) {
    return keys.ownPrefixes().stream()
        .filter(own -> encrypted.stream().noneMatch(own::startsWith))
        .toList();
  }

  /** Returns those of the encrypted prefixes that cover any key of this application. */
  List<String> overlapping(List<String> encrypted) {
    return encrypted.stream()
        .filter(
            one ->
                keys.ownPrefixes().stream()
                    .anyMatch(own -> own.startsWith(one) || one.startsWith(own)))
        .toList();
  }

  /**
   * Returns a warning if the encrypted prefixes cover only part of this application, with the
   * command that encrypts all of it.
   */
  Optional<String> warning(List<String> encrypted) {
    String root = keys.root();
    List<String> leftOut = leftOut(encrypted);
    if (leftOut.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "warning: application "
            + keys.application()
            + " is only partly encrypted. Other values under "
            + String.join(
                " and ",
                leftOut.stream()
                    .map(
                        one ->
                            one
                                + (one.equals(keys.target())
                                    ? " (its base layer)"
                                    : " (its profiles)"))
                    .toList())
            + " are stored unencrypted. To encrypt all of it, with its existing values, run:"
            + " holdfast encryption add --application "
            + keys.application()
            + (root.equals(Layer.DEFAULT_ROOT)
                ? ""
                : " --prefix " + (root.isEmpty() ? "\"\"" : root)));
  }
}
