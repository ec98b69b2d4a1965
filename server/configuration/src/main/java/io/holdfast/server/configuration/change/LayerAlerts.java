package io.holdfast.server.configuration.change;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Reach;
import io.holdfast.server.configuration.model.StoredJson;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The firing monitoring alerts that one user has reported for an application or one of its
 * profiles. They are stored as JSON in one key, so renaming a record component changes the stored
 * format.
 *
 * @param layer the prefix of the layer that the alerts are about, such as {@code config/shop/}
 * @param onlyLayers the layers whose rollouts the user may abort, or empty if the user is not
 *     restricted. The alerts block only the rollouts that the user may abort.
 */
public record LayerAlerts(String layer, String user, List<String> onlyLayers, List<Alert> alerts) {
  public static final String PREFIX = RolloutKeys.PREFIX + "alerts/";

  private static final int BYTES_MAX = 32 << 10;

  /**
   * One firing alert. Its times are by the clock of the member that received it.
   *
   * @param ignoredBy the run IDs of the rollouts that were started despite this alert
   */
  public record Alert(
      String fingerprint,
      String name,
      String summary,
      long sinceMillis,
      long expiresMillis,
      List<String> ignoredBy) {

    public Alert ignoredBy(List<String> runs) {
      return new Alert(fingerprint, name, summary, sinceMillis, expiresMillis, runs);
    }
  }

  public static Key key(String layer, String user) {
    return Key.of(PREFIX + layer + suffixOf(user));
  }

  /**
   * Returns how the store keys with one user's alerts end: {@code @} and a digest of the user name.
   */
  public static String suffixOf(String user) {
    return "@" + Texts.digest(user);
  }

  /** Returns the layer that an alerts key belongs to, such as {@code config/shop/}. */
  public static String layerOf(String key) {
    return key.substring(PREFIX.length(), Math.max(PREFIX.length(), key.lastIndexOf('@')));
  }

  /**
   * Returns the key ranges with the alerts that concern some layers of an application. Alerts on
   * its base layer always do, and if the layers include the base layer, so do the alerts on every
   * profile.
   */
  public static List<KeyRange> concerning(ApplicationKeys application, List<String> layers) {
    List<String> starts = new ArrayList<>(List.of(application.target() + "@"));
    if (layers.contains(application.target())) {
      starts.add(application.ownPrefixes().get(0));
    } else {
      layers.forEach(layer -> starts.add(layer + "@"));
    }
    return starts.stream().map(start -> KeyRange.prefix(PREFIX + start)).toList();
  }

  /**
   * Parses the alerts stored in a key, and drops those that have expired. Returns empty if the
   * value is not the JSON that {@link #value} writes, or belongs under another key.
   */
  public static Optional<LayerAlerts> read(KeyValue pair, long nowMillis) {
    return StoredJson.read(pair.value(), LayerAlerts.class)
        .or(() -> RolloutJson.unreadable(Key.of(pair.key())))
        .filter(all -> all.key().equals(Key.of(pair.key())))
        .map(
            all ->
                all.with(
                    all.alerts.stream().filter(one -> one.expiresMillis > nowMillis).toList()));
  }

  public Key key() {
    return key(layer, user);
  }

  /** Returns the value to store, or empty if there are no alerts and the key is to be deleted. */
  public Optional<byte[]> value() {
    return alerts.isEmpty() ? Optional.empty() : Optional.of(StoredJson.write(this));
  }

  public LayerAlerts with(List<Alert> others) {
    return new LayerAlerts(layer, user, onlyLayers, others);
  }

  /** Returns a copy with only as many of the first alerts as fit into 32 KiB of JSON. */
  public LayerAlerts limited() {
    int bytes = 0;
    for (int count = 0; count < alerts.size(); count++) {
      bytes += StoredJson.write(alerts.get(count)).length;
      if (bytes > BYTES_MAX) {
        return with(alerts.subList(0, count));
      }
    }
    return this;
  }

  /**
   * Whether these alerts prevent a rollout from starting. They do if the rollout affects the
   * application or profile that they are about, and the user who reported them may abort it.
   */
  public boolean blocks(Rollout rollout) {
    ApplicationKeys owner = Reach.ownerOf(layer);
    return rollout.meets(List.of(layer))
        && (onlyLayers.isEmpty()
            || rollout.reach().layers().stream()
                .filter(owner::isOwn)
                .allMatch(onlyLayers::contains));
  }
}
