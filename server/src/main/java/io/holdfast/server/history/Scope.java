package io.holdfast.server.history;

import io.holdfast.formats.keys.LayerNames;
import io.holdfast.formats.layers.Layer;
import java.util.Optional;

/**
 * An application, or one of its profiles.
 *
 * @param root what its layers start with, with its slash
 */
record Scope(String root, String application, Optional<String> profile) {
  /** The layer that all its profiles read. */
  String base() {
    return root + application + "/";
  }

  /** What the layers of its profiles start with. */
  String profiles() {
    return root + application + ",";
  }

  /** The layer of the profile, or else {@link #base}. */
  String layer() {
    return new Layer(root, application, profile).prefix();
  }

  /** Empty for the shared layers themselves. */
  Optional<Scope> shared() {
    return Optional.of(new Scope(root, LayerNames.SHARED, profile)).filter(one -> !equals(one));
  }

  Scope allProfiles() {
    return new Scope(root, application, Optional.empty());
  }

  boolean owns(String key) {
    return key.startsWith(base()) || key.startsWith(profiles());
  }
}
