package io.holdfast.config.core.keys;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.rollout.SharedLayerList;
import io.holdfast.formats.saved.SavedFile;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Which keys concern an application, and which of them win.
 *
 * <p>From the strongest to the weakest, for an application {@code shop} and a profile {@code prod}:
 *
 * <pre>
 * config/shop,prod/
 * config/shop/
 * config/application,prod/
 * config/application/
 * </pre>
 *
 * <p>Named shared layers rank between the second and the third. All are watched as one, so that a
 * revision that changes several layers is seen as a whole.
 *
 * @param prefixes what the keys of each layer begin with, the strongest first
 * @param profiles those that select layers and documents, the strongest first
 * @param runtimeProfiles those that select names such as {@code %prod.greeting}, the strongest
 *     first
 */
public record Layers(
    List<Bytes> prefixes, List<String> profiles, List<String> runtimeProfiles, Dialect dialect) {
  public static final String SHARED = Layer.SHARED;

  /** Where a key belongs: a smaller layer wins over a larger one; the path is what follows it. */
  record Place(int layer, Bytes path) {}

  /** The layers below a root. Both lists of profiles have the strongest first. */
  public static Layers of(
      String root,
      Optional<String> application,
      List<String> profiles,
      List<String> runtimeProfiles) {
    return of(new ApplicationKeys(root, application.orElse(SHARED)), profiles, runtimeProfiles);
  }

  /** The same for an application that may use named shared layers. */
  public static Layers of(
      ApplicationKeys application, List<String> profiles, List<String> runtimeProfiles) {
    List<Bytes> prefixes = application.layers(profiles).stream().map(Bytes::utf8).toList();
    return new Layers(
        prefixes, List.copyOf(profiles), List.copyOf(runtimeProfiles), Dialect.SMALLRYE);
  }

  /** The same layers for an application that reads them by other rules. */
  public Layers readAs(Dialect other) {
    return new Layers(prefixes, profiles, runtimeProfiles, other);
  }

  /** The application, with the named shared layers that it reads. */
  public ApplicationKeys application() {
    return ApplicationKeys.ofLayers(prefixes.stream().map(Bytes::asUtf8).toList()).orElseThrow();
  }

  /** The same layers with another list of named shared layers. */
  public Layers using(List<String> names) {
    return of(application().using(names), profiles, runtimeProfiles).readAs(dialect);
  }

  /** The key in which the store has the application's list of named shared layers. */
  public Bytes listKey() {
    return Bytes.utf8(SharedLayerList.keyOf(application()));
  }

  /** Returns the layers for a value of {@link #listKey}; these if it is absent or invalid. */
  public Layers listed(Optional<Bytes> list) {
    return list.flatMap(value -> SharedLayerList.applied(application(), value.asUtf8()))
        .map(listed -> using(listed.uses()))
        .orElse(this);
  }

  /** Returns the layers for the list among some keys; these if there is none. */
  public Layers listedIn(SourceKeys source) {
    return listed(source.find(listKey()).map(KeyValue::value));
  }

  /**
   * Returns {@link #listedIn} for keys that change. It is called for each change, so it parses the
   * list only if that has changed. Thread-safe.
   */
  public Supplier<Layers> following(Supplier<SourceKeys> source) {
    record Parsed(Optional<Bytes> list, Layers layers) {}
    Bytes listKey = listKey();
    AtomicReference<Parsed> last = new AtomicReference<>(new Parsed(Optional.empty(), this));
    return () -> {
      Optional<Bytes> list = source.get().find(listKey).map(KeyValue::value);
      return last.updateAndGet(
              known -> known.list.equals(list) ? known : new Parsed(list, listed(list)))
          .layers;
    };
  }

  /** The range of each layer. */
  public List<KeyRange> ranges() {
    return prefixes.stream().distinct().map(KeyRange::prefix).toList();
  }

  /** The key that names the store. It is in the shared layer, which every instance may read. */
  public Bytes storeNameKey() {
    return prefixes.get(prefixes.size() - 1).concat(Bytes.utf8(SavedFile.STORE_NAME));
  }

  /** What to do when reading a layer is denied. */
  public String grantAdvice() {
    return "Grant the user's role read permission on the prefixes "
        + String.join(" ", prefixes.stream().map(Bytes::toString).toList())
        + ", for example with "
        + grantCommand()
        + (profiles.size() > 1
            ? ". For a group of profiles, `holdfast application create` takes --profiles MAIN+OTHER"
            : "");
  }

  /** The commands that grant all that an instance needs. */
  public String grantCommand() {
    ApplicationKeys own = application();
    String prefix = own.root().equals(Layer.DEFAULT_ROOT) ? "" : " --prefix '" + own.root() + "'";
    return "`holdfast role grant-application ROLE "
        + own.application()
        + " --as instance"
        + String.join("", profiles.stream().map(profile -> " --profile " + profile).toList())
        + prefix
        + "`"
        + String.join(
            "",
            own.uses().stream()
                .map(
                    name ->
                        " and `holdfast application share "
                            + name
                            + " "
                            + own.application()
                            + prefix
                            + "`")
                .toList());
  }

  /** Whether the key is one of this application's. */
  public boolean contains(Bytes key) {
    return place(key).isPresent();
  }

  /** Where a key belongs, if it is one of this application's. */
  Optional<Place> place(Bytes key) {
    for (int layer = 0; layer < prefixes.size(); layer++) {
      Bytes prefix = prefixes.get(layer);
      if (key.startsWith(prefix) && key.length() > prefix.length()) {
        return Optional.of(new Place(layer, key.dropFirst(prefix.length())));
      }
    }
    return Optional.empty();
  }

  @Override
  public String toString() {
    return String.join(" > ", prefixes.stream().map(Bytes::toString).toList());
  }
}
