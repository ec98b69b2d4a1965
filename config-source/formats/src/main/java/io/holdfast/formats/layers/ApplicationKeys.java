package io.holdfast.formats.layers;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Where an application's keys are: under {@code config/shop/}, under the layers of its profiles,
 * such as {@code config/shop,prod/}, and in the shared layers.
 *
 * <p>Only {@code root} and {@code application} identify the application. {@link #equals} ignores
 * {@code uses} and {@code used}, which come from the store or from an instance's settings.
 *
 * @param root the key prefix of all layers, such as {@code config/}
 * @param uses the names of the shared layers that it reads, such as {@code db} for {@code
 *     config/db/}; later ones win
 * @param used whether it is itself a named shared layer of another application
 */
public record ApplicationKeys(String root, String application, List<String> uses, boolean used) {
  /** The maximum number of named shared layers that an application can use. */
  public static final int USES_MAX = 8;

  /**
   * The configuration property in which an application lists the named shared layers that it reads.
   */
  public static final String USES_SETTING = "holdfast.config.shared-layers";

  public ApplicationKeys {
    root = ProfileLayers.asFolder(root);
    uses = List.copyOf(uses);
  }

  /**
   * Identifies an application without listing shared layers for it, because it uses none or they do
   * not matter to the caller.
   */
  public ApplicationKeys(String root, String application) {
    this(root, application, List.of(), false);
  }

  /**
   * Identifies an application, and the shared layers that it uses, from the folders that one of its
   * instances reads. The folders are given highest priority first.
   */
  public static Optional<ApplicationKeys> ofLayers(List<String> layers) {
    List<ApplicationKeys> owners =
        layers.stream()
            .flatMap(layer -> ofTarget(layer).stream())
            .map(ApplicationKeys::withoutProfile)
            .distinct()
            .toList();
    List<String> uses = new ArrayList<>();
    owners.stream()
        .skip(1)
        .filter(one -> !one.isShared())
        .forEach(one -> uses.add(0, one.application));
    return owners.stream().findFirst().map(own -> own.using(uses));
  }

  /** Returns a copy with this list of named shared layers. */
  public ApplicationKeys using(List<String> names) {
    return new ApplicationKeys(root, application, names, used);
  }

  /**
   * Returns why the application's list of shared layers ({@code uses}) is invalid, for example
   * because it has a name twice; empty if it is valid. It does not check that the layers exist.
   */
  public Optional<String> problemWithUses() {
    if (uses.isEmpty()) {
      return Optional.empty();
    } else if (isShared()) {
      return Optional.of("only an application with a name of its own can use shared layers");
    } else if (uses.size() > USES_MAX) {
      return Optional.of("an application can use up to " + USES_MAX + " shared layers");
    } else if (!uses.stream().allMatch(Layer::isName)) {
      return Optional.of(
          "the name of a shared layer cannot be empty, or contain a slash or a comma");
    } else if (uses.contains(application) || uses.contains(Layer.SHARED)) {
      return Optional.of(
          "the list must name neither the application itself nor "
              + Layer.SHARED
              + ", which are always read");
    }
    return Optional.of("the list names a shared layer twice")
        .filter(any -> Set.copyOf(uses).size() < uses.size());
  }

  /**
   * Returns the application that owns a folder such as {@code config/shop/}. The folder must end
   * with a slash.
   */
  public static ApplicationKeys of(String target) {
    int name = target.lastIndexOf('/', target.length() - 2) + 1;
    return new ApplicationKeys(
        target.substring(0, name), target.substring(name, target.length() - 1));
  }

  /**
   * Returns the application that owns a folder such as {@code config/shop/}; empty if the name does
   * not end with a slash.
   */
  public static Optional<ApplicationKeys> ofTarget(String target) {
    return target.endsWith("/") ? Optional.of(of(target)) : Optional.empty();
  }

  /** Removes a profile suffix from the application's name: {@code shop,prod} gives {@code shop}. */
  public ApplicationKeys withoutProfile() {
    int comma = application.indexOf(',');
    return comma < 0 ? this : new ApplicationKeys(root, application.substring(0, comma));
  }

  /**
   * Returns the pseudo-application whose layers, such as {@code config/application/}, all
   * applications under this root read.
   */
  public ApplicationKeys shared() {
    return new ApplicationKeys(root, Layer.SHARED);
  }

  public boolean isShared() {
    return application.equals(Layer.SHARED);
  }

  /**
   * Returns whether other applications read this application's layers. They do if it is the
   * pseudo-application whose layers, such as {@code config/application/}, all applications read, or
   * if another application lists it as a shared layer.
   */
  public boolean isReadByOthers() {
    return used || isShared();
  }

  /** Returns the named shared layers that the application uses, highest priority first. */
  public List<ApplicationKeys> named() {
    List<ApplicationKeys> named = new ArrayList<>(uses.size());
    uses.forEach(name -> named.add(0, new ApplicationKeys(root, name, List.of(), true)));
    return named;
  }

  /**
   * Returns the owners of all layers that the application reads, highest priority first: the
   * application itself, the shared layers that it lists by name, and the global shared layer.
   */
  public List<ApplicationKeys> owners() {
    if (isShared()) {
      return List.of(this);
    }
    List<ApplicationKeys> owners = new ArrayList<>(uses.size() + 2);
    owners.add(this);
    owners.addAll(named());
    owners.add(shared());
    return owners;
  }

  /**
   * Returns whose layer a key is in: this application's, or that of one of its named shared layers.
   * For any other key it returns {@link #shared}, the owner of the layers that all applications
   * read.
   */
  public ApplicationKeys ownerOf(String key) {
    if (isOwn(key)) {
      return this;
    }
    return uses.isEmpty()
        ? shared()
        : named().stream().filter(one -> one.isOwn(key)).findFirst().orElseGet(this::shared);
  }

  /**
   * Returns the application's base folder, such as {@code config/shop/}, which applies under all
   * profiles.
   */
  public String target() {
    return root + application + "/";
  }

  /** Returns the key prefix that the layers of the application's profiles share. */
  public String profilesPrefix() {
    return root + application + ",";
  }

  /**
   * Returns a profile's folder, such as {@code config/shop,prod/}, or the base folder {@code
   * config/shop/} if the profile is empty.
   */
  public String layer(String profile) {
    return profile.isEmpty() ? target() : profilesPrefix() + profile + "/";
  }

  /** Returns the key prefixes of the application's own layers. */
  public List<String> ownPrefixes() {
    return List.of(profilesPrefix(), target());
  }

  /** Returns the key prefixes of all layers that the application reads. */
  public List<String> prefixes() {
    return owners().stream().flatMap(owner -> owner.ownPrefixes().stream()).toList();
  }

  /**
   * Returns the folders that the application reads with these active profiles, such as {@code
   * config/shop,prod/} and {@code config/shop/}. The profiles and the result are ordered highest
   * priority first.
   */
  public List<String> layers(List<String> profiles) {
    List<String> layers = new ArrayList<>();
    for (ApplicationKeys owner : owners()) {
      profiles.forEach(profile -> layers.add(owner.layer(profile)));
      layers.add(owner.target());
    }
    return layers;
  }

  /**
   * Returns the layer's folder that contains a key, such as {@code config/shop,prod/}; empty if the
   * application does not read the key under any profile.
   */
  public Optional<String> layerOf(String key) {
    ApplicationKeys owner = ownerOf(key);
    int slash = key.indexOf('/', root.length() + owner.application.length());
    return slash >= 0 && owner.isOwn(key)
        ? Optional.of(key.substring(0, slash + 1))
        : Optional.empty();
  }

  /**
   * Returns the folder of the application's own layer that contains a key. The result is empty for
   * other keys, and for a key that is the folder's name itself.
   */
  public Optional<String> ownLayerOf(String key) {
    return layerOf(key).filter(layer -> isOwn(key) && layer.length() < key.length());
  }

  /** Returns whether the key is in one of the application's own layers. */
  public boolean isOwn(String key) {
    int end = root.length() + application.length();
    return key.length() > end
        && (key.charAt(end) == '/' || key.charAt(end) == ',')
        && key.startsWith(root)
        && key.startsWith(application, root.length());
  }

  /**
   * Returns the profile of the layer that contains a key, such as {@code prod} for {@code
   * config/shop,prod/port}; empty for the base layer and for other applications' keys.
   */
  public Optional<String> profileOf(String key) {
    return layerOf(key)
        .filter(layer -> isOwn(key) && layer.length() > target().length())
        .map(layer -> layer.substring(target().length(), layer.length() - 1));
  }

  /**
   * Returns a name for a combination of layers: {@code config/shop/} and {@code config/shop,prod/}
   * give {@code shop+shop,prod}.
   */
  public String environmentOf(List<String> layers) {
    return layers.stream()
        .map(layer -> layer.substring(root.length(), layer.length() - 1))
        .sorted()
        .collect(Collectors.joining("+"));
  }

  /**
   * Returns the key segment, such as {@code shop/}, under which this application's instances have
   * their status reports and rollout assignments. For the global shared layer ({@code
   * config/application/}), which the instances of all applications read, it returns an empty
   * string.
   */
  public String readers() {
    return isShared() ? "" : application + "/";
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ApplicationKeys keys
        && root.equals(keys.root)
        && application.equals(keys.application);
  }

  @Override
  public int hashCode() {
    return 31 * root.hashCode() + application.hashCode();
  }
}
