package io.holdfast.config.core;

import io.holdfast.config.core.settings.ConfigSetting;
import io.holdfast.config.core.settings.SourceSettings;
import io.holdfast.config.core.settings.StoreUse;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.InvalidUrlException;
import java.util.Properties;

/**
 * Opens an application's connection to its store, with driver defaults that suit a store with
 * thousands of clients.
 */
public final class SourceConnection {
  private SourceConnection() {}

  /**
   * Returns the driver properties that apply unless the application sets them.
   *
   * @param reports whether the instance sends status reports to the store, for which it keeps a
   *     lease alive
   */
  public static Properties defaults(boolean reports) {
    Properties properties = new Properties();
    // A short timeout, so that an application that starts while the store is unreachable reports
    // the reason soon. The connection URL can override it.
    properties.setProperty("requestTimeout", "2s");
    // One callback thread is enough, because the watch listeners never block.
    properties.setProperty("callbackThreads", "1");
    // Spread out the reconnects: thousands of applications may lose the store at the same moment,
    // and must not all reconnect at once.
    properties.setProperty("watchReturn", "3s");
    properties.setProperty("backoffMin", "1s");
    properties.setProperty("backoffMax", "10s");
    if (reports) {
      // Let the store process lease renewals in batches, because each instance renews a lease, and
      // there may be thousands of instances.
      properties.setProperty("batchRenewals", "true");
      properties.setProperty("stickyHost", "true");
      properties.setProperty("rebalanceTime", "5m");
      // Detect a frozen member quickly, so that the watches move to another one before a rollout
      // gives up on this instance's report. This adds few pings, because lease renewals keep the
      // connection busy.
      properties.setProperty("keepAliveTime", "10s");
      properties.setProperty("keepAliveTimeout", "5s");
    }
    return properties;
  }

  static Connection open(SourceSettings settings) {
    Properties properties = defaults(settings.report().isPresent());
    settings.driverProperties().forEach(properties::setProperty);
    try {
      return Drivers.connect(settings.url(), properties);
    } catch (InvalidUrlException unusable) {
      String ofDriver = unusable.nearestProperty().map(ConfigSetting::driverKey).orElse("");
      throw new IllegalArgumentException(
          "invalid "
              + ConfigSetting.URL.key()
              + ": "
              + unusable.getMessage()
              + (ofDriver.isEmpty() ? "" : " (as a setting: " + ofDriver + ")")
              + StoreUse.adviceForTests(),
          unusable);
    }
  }
}
