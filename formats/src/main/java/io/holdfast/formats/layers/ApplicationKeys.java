package io.holdfast.formats.layers;

import io.holdfast.formats.keys.ProfileLayers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Where an application's keys are: under {@code config/shop/}, under the layers of its profiles,
 * such as {@code config/shop,prod/}, and in the shared layers.
 *
 * @param root such as {@code config/}
 */
public record ApplicationKeys(String root, String application) {
  public ApplicationKeys {
    root = ProfileLayers.asFolder(root);
  }

  /** For a folder, with its slash, which is named after its application. */
  public static ApplicationKeys of(String target) {
    int name = target.lastIndexOf('/', target.length() - 2) + 1;
    return new ApplicationKeys(
        target.substring(0, name), target.substring(name, target.length() - 1));
  }

  /** For a schema's target; empty unless that is a folder. */
  public static Optional<ApplicationKeys> ofTarget(String target) {
    return target.endsWith("/") ? Optional.of(of(target)) : Optional.empty();
  }

  /** The application, if this was made of the layer of a profile. */
  public ApplicationKeys withoutProfile() {
    int comma = application.indexOf(',');
    return comma < 0 ? this : new ApplicationKeys(root, application.substring(0, comma));
  }

  /** The layers that all applications with this root read. */
  public ApplicationKeys shared() {
    return new ApplicationKeys(root, Layer.SHARED);
  }

  public boolean isShared() {
    return application.equals(Layer.SHARED);
  }

  /** Those whose layers the application reads, the strongest first. */
  public List<ApplicationKeys> owners() {
    return isShared() ? List.of(this) : List.of(this, shared());
  }

  /** The application's own layer without a profile. */
  public String target() {
    return root + application + "/";
  }

  /** What the layers of its profiles start with. */
  public String profilesPrefix() {
    return root + application + ",";
  }

  /** The layer of a profile; the {@link #target} for an empty one. */
  public String layer(String profile) {
    return profile.isEmpty() ? target() : profilesPrefix() + profile + "/";
  }

  /** What the keys of its own layers start with. */
  public List<String> ownPrefixes() {
    return List.of(profilesPrefix(), target());
  }

  /** What the keys of all layers start with. */
  public List<String> prefixes() {
    return owners().stream().flatMap(owner -> owner.ownPrefixes().stream()).toList();
  }

  /** The layers under these profiles; both lists have the strongest first. */
  public List<String> layers(List<String> profiles) {
    List<String> layers = new ArrayList<>();
    for (ApplicationKeys owner : owners()) {
      profiles.forEach(profile -> layers.add(owner.layer(profile)));
      layers.add(owner.target());
    }
    return layers;
  }

  /** The layer of a key; empty if the application does not read it under any profile. */
  public Optional<String> layerOf(String key) {
    ApplicationKeys owner = isOwn(key) ? this : shared();
    int slash = key.indexOf('/', root.length() + owner.application.length());
    return slash >= 0 && owner.isOwn(key)
        ? Optional.of(key.substring(0, slash + 1))
        : Optional.empty();
  }

  /** The same for its own layers only, and not for the key of the folder itself. */
  public Optional<String> ownLayerOf(String key) {
    return layerOf(key).filter(layer -> isOwn(key) && layer.length() < key.length());
  }

  /** Whether no other application reads the key. */
  public boolean isOwn(String key) {
    int end = root.length() + application.length();
    return key.length() > end
        && (key.charAt(end) == '/' || key.charAt(end) == ',')
        && key.startsWith(root)
        && key.startsWith(application, root.length());
  }

  /** The profile in the name of one of the application's own layers. */
  public Optional<String> profileOf(String key) {
    return layerOf(key)
        .filter(layer -> isOwn(key) && layer.length() > target().length())
        .map(layer -> layer.substring(target().length(), layer.length() - 1));
  }

  /** Names some of its layers without their root, such as {@code shop+shop,prod}. */
  public String environmentOf(List<String> layers) {
    return layers.stream()
        .map(layer -> layer.substring(root.length(), layer.length() - 1))
        .sorted()
        .collect(Collectors.joining("+"));
  }

  /** What follows the prefixes of its instances' reports and assignments. */
  public String readers() {
    return isShared() ? "" : application + "/";
  }
}
