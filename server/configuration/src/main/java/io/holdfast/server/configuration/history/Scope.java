package io.holdfast.server.configuration.history;

import io.holdfast.formats.layers.ApplicationKeys;
import java.util.Optional;

/**
 * An application, or one of its profiles.
 *
 * @param root the prefix of its layers, ending with a slash
 */
public record Scope(String root, String application, Optional<String> profile) {
  ApplicationKeys keys() {
    return new ApplicationKeys(root, application);
  }

  /** Returns the profile's layer, or the base layer if there is no profile. */
  public String layer() {
    return keys().layer(profile.orElse(""));
  }

  Scope allProfiles() {
    return new Scope(root, application, Optional.empty());
  }
}
