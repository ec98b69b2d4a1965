package io.holdfast.driver.rollout;

import java.time.Instant;
import java.util.List;

/**
 * The firing alerts that block staged rollouts. On etcd, every call fails with state {@code 0A000}.
 *
 * <p>The methods select alerts by a key prefix, the layer. An application's prefix, such as {@code
 * config/shop/}, selects all alerts of the application. A profile's prefix, such as {@code
 * config/shop,prod/}, selects the alerts of that profile and those that apply to all profiles.
 */
public interface Alerts {
  /**
   * A firing alert that Prometheus Alertmanager has reported to the store.
   *
   * @param layer the key prefix of the application or profile that the alert concerns, such as
   *     {@code config/shop/}
   * @param user who reported it; empty without authentication
   * @param expires when it expires, unless it is reported again
   * @param ignored whether the rollouts in progress were started although it was firing
   */
  record Alert(
      String layer,
      String name,
      String summary,
      String fingerprint,
      String user,
      Instant since,
      Instant expires,
      boolean ignored) {}

  /**
   * Returns up to 1,000 alerts that the user may see.
   *
   * @param layer the prefix of an application or one of its profiles, such as {@code config/shop/};
   *     empty for all applications
   */
  List<Alert> list(String layer);

  /**
   * Removes the alerts of an application or profile, given by a prefix such as {@code
   * config/shop/}, and returns them. Alerts for keys that the user may not write are kept.
   * Idempotent.
   *
   * @param name the name of the alerts to remove; empty for all
   */
  List<Alert> clear(String layer, String name);
}
