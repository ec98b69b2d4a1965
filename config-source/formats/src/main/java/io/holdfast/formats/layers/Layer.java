package io.holdfast.formats.layers;

import java.util.Optional;

/**
 * One folder that applications read, such as {@code config/shop,prod/}.
 *
 * @param root the key prefix before the application's name, with its trailing slash
 */
public record Layer(String root, String application, Optional<String> profile) {
  public static final String DEFAULT_ROOT = "config/";

  /** The name of the pseudo-application whose layers all applications read. */
  public static final String SHARED = "application";

  /** Whether an application or a profile can have this name. */
  public static boolean isName(String name) {
    return !name.isEmpty() && name.indexOf('/') < 0 && name.indexOf(',') < 0;
  }

  /**
   * Returns whether a folder is in a profile's layer, such as {@code config/shop,prod/}, under any
   * key prefix.
   */
  public static boolean hasProfile(String folder) {
    return folder.contains(",");
  }

  /** Returns whether a folder is in the layer of the given profile, under any key prefix. */
  public static boolean hasProfile(String folder, String profile) {
    return folder.contains("," + profile + "/");
  }

  /**
   * Returns the layer of a key or folder under {@code config/}. A tenant's prefix may come first,
   * as in {@code team/config/shop/port}.
   */
  public static Optional<Layer> of(String key) {
    int start = ("/" + key).indexOf("/" + DEFAULT_ROOT);
    return start < 0 ? Optional.empty() : of(key, key.substring(0, start) + DEFAULT_ROOT);
  }

  /** Returns a key's layer under the given root if it is there, or else under the default root. */
  public static Optional<Layer> of(String key, Optional<String> root) {
    return root.flatMap(given -> of(key, given)).or(() -> of(key));
  }

  /** The layer of a key or folder under a given root. */
  public static Optional<Layer> of(String key, String root) {
    String folder = ProfileLayers.asFolder(root);
    int slash = key.startsWith(folder) ? key.indexOf('/', folder.length()) : -1;
    if (slash < 0) {
      return Optional.empty();
    }
    String name = key.substring(folder.length(), slash);
    int comma = name.indexOf(',');
    if (name.isEmpty() || comma == 0 || comma == name.length() - 1) {
      return Optional.empty();
    }
    return Optional.of(
        comma < 0
            ? new Layer(folder, name, Optional.empty())
            : new Layer(folder, name.substring(0, comma), Optional.of(name.substring(comma + 1))));
  }

  /**
   * Returns the application's base folder for a layer: {@code config/shop,prod/} gives {@code
   * config/shop/}. The result is empty for the global shared layer.
   */
  public static Optional<String> baseOf(String layer) {
    return of(layer, layer.substring(0, layer.lastIndexOf('/', layer.length() - 2) + 1))
        .filter(one -> !one.isShared())
        .map(one -> one.owner().target());
  }

  /** Returns the key prefix of this layer. */
  public String prefix() {
    return owner().layer(profile.orElse(""));
  }

  public ApplicationKeys owner() {
    return new ApplicationKeys(root, application);
  }

  /** Returns whether all applications under the root read this layer. */
  public boolean isShared() {
    return application.equals(SHARED);
  }
}
