package io.holdfast.formats.layers;

import io.holdfast.formats.keys.LayerNames;
import io.holdfast.formats.keys.ProfileLayers;
import java.util.Optional;

/**
 * One folder that applications read, such as {@code config/shop,prod/}.
 *
 * @param root what precedes the application's name, with its slash
 */
public record Layer(String root, String application, Optional<String> profile) {
  public static final String DEFAULT_ROOT = "config/";

  /** The layer of a key or folder under {@code config/}, which may follow a tenant's prefix. */
  public static Optional<Layer> of(String key) {
    int start = ("/" + key).indexOf("/" + DEFAULT_ROOT);
    return start < 0 ? Optional.empty() : of(key, key.substring(0, start) + DEFAULT_ROOT);
  }

  /** The layer of a key or folder under a given root. */
  public static Optional<Layer> of(String key, String root) {
    String folder = ProfileLayers.asFolder(root);
    int slash = key.startsWith(folder) ? key.indexOf('/', folder.length()) : -1;
    if (slash < 0) {
      return Optional.empty();
    }
    String[] parts = key.substring(folder.length(), slash).split(",", 2);
    Optional<String> profile = parts.length == 1 ? Optional.empty() : Optional.of(parts[1]);
    return parts[0].isEmpty() || profile.filter(String::isEmpty).isPresent()
        ? Optional.empty()
        : Optional.of(new Layer(folder, parts[0], profile));
  }

  /** What its keys start with. */
  public String prefix() {
    return root + application + profile.map(name -> "," + name).orElse("") + "/";
  }

  /** Whether all applications under the root read it. */
  public boolean isShared() {
    return application.equals(LayerNames.SHARED);
  }
}
