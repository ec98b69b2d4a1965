package io.holdfast.server.schema.application;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.LayerNames;
import io.holdfast.formats.keys.ProfileLayers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Where an application's keys are, under any profile.
 *
 * @param root such as {@code config/}
 */
public record ApplicationKeys(String root, String application) {
  public ApplicationKeys {
    root = ProfileLayers.asFolder(root);
  }

  /** For a schema's target; empty unless that is a folder, which is named after its application. */
  public static Optional<ApplicationKeys> ofTarget(String target) {
    int name = target.lastIndexOf('/', target.length() - 2) + 1;
    return target.endsWith("/")
        ? Optional.of(
                new ApplicationKeys(
                    target.substring(0, name), target.substring(name, target.length() - 1)))
            .filter(keys -> keys.target().equals(target))
        : Optional.empty();
  }

  /** The layer that all applications with this root read. */
  public String sharedLayer() {
    return root + LayerNames.SHARED + "/";
  }

  /** The application's own layer without a profile. */
  public String target() {
    return root + application + "/";
  }

  /** What the keys of all layers start with. */
  public List<String> prefixes() {
    List<String> prefixes = new ArrayList<>();
    for (String name : LayerNames.owners(application)) {
      prefixes.addAll(List.of(root + name + "/", root + name + ","));
    }
    return prefixes;
  }

  /** The profiles in effect: without an active one, Spring has the profile {@code default}. */
  public static List<String> profilesInEffect(List<String> active, Dialect dialect) {
    return active.isEmpty() && dialect == Dialect.SPRING ? List.of("default") : active;
  }

  /** The layers under these profiles; both lists have the strongest first. */
  public List<String> layers(List<String> profiles) {
    return LayerNames.of(root, application, profiles);
  }

  /** The layer of a key under one of the {@link #prefixes}. */
  public Optional<String> layerOf(String key) {
    String name = isOwn(key) ? application : LayerNames.SHARED;
    int slash = key.indexOf('/', root.length() + name.length());
    return slash < 0 ? Optional.empty() : Optional.of(key.substring(0, slash + 1));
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
}
