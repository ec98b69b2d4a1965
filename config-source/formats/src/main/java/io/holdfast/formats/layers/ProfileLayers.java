package io.holdfast.formats.layers;

import io.holdfast.formats.text.Remedy.Option;
import io.holdfast.formats.text.UnusableFileException;
import java.util.Optional;

/**
 * Maps an application's key prefix (its folder) to the counterpart for a profile, such as {@code
 * config/shop/} to {@code config/shop,dev/}.
 *
 * @param application the application's prefix without its trailing slash, such as {@code
 *     config/shop}
 * @param rest the rest of the prefix, such as {@code db/} in {@code config/shop/db/}; usually empty
 */
public record ProfileLayers(String application, String rest) {

  /** Adds a trailing slash to a key prefix, unless it has one or is empty. */
  public static String asFolder(String name) {
    return name.isEmpty() || name.endsWith("/") ? name : name + "/";
  }

  /**
   * Returns an object that gives the profile-specific counterparts of a key prefix, such as {@code
   * config/shop,dev/db/} for {@code config/shop/db/}.
   *
   * @param folder the key prefix
   * @param layer the part of it that belongs to the application, such as {@code config/shop/}, if
   *     the user has named it
   * @return empty if {@code folder} is empty, already belongs to a profile, or is {@linkplain
   *     #isAmbiguous ambiguous}
   * @throws IllegalArgumentException if {@code folder} does not start with {@code layer}
   */
  public static Optional<ProfileLayers> of(String folder, Optional<String> layer) {
    String application = layer.map(ProfileLayers::asFolder).orElse(folder);
    if (!folder.startsWith(application)) {
      throw new UnusableFileException(
          "the folder " + folder + " is not within " + application,
          Option.LAYER.to("name the application's folder"));
    }
    if (!application.endsWith("/")
        || Layer.hasProfile(application)
        || (layer.isEmpty() && isAmbiguous(folder))) {
      return Optional.empty();
    }
    return Optional.of(
        new ProfileLayers(
            application.substring(0, application.length() - 1),
            folder.substring(application.length())));
  }

  /**
   * Returns whether it is unclear which application a key prefix belongs to, because it has more
   * than one segment after {@code config/}. For example, {@code config/shop/db/} may hold the
   * database keys of the application shop, or all keys of an application db of the team shop.
   */
  public static boolean isAmbiguous(String folder) {
    return folder.startsWith(Layer.DEFAULT_ROOT)
        && !Layer.hasProfile(folder)
        && folder.indexOf('/', Layer.DEFAULT_ROOT.length()) < folder.length() - 1
        && !folder.equals(Layer.DEFAULT_ROOT);
  }

  /**
   * Returns the key prefix that all profiles of the application share, such as {@code
   * config/shop,}.
   */
  public String prefix() {
    return ApplicationKeys.of(application + "/").profilesPrefix();
  }

  public String folder(String profile) {
    return prefix() + profile + "/" + rest;
  }
}
