package io.holdfast.driver.internal;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Driver;
import io.holdfast.driver.DriverProperty;
import io.holdfast.driver.internal.channel.OkHttpChannels;
import io.holdfast.driver.internal.settings.ConnectionUrl;
import io.holdfast.driver.internal.settings.Settings;
import io.holdfast.driver.internal.settings.Version;
import java.util.List;
import java.util.Properties;

/** The driver for {@code etcd://} and {@code etcd+srv://} URLs. */
public final class EtcdDriver implements Driver {
  /** Made by the service loader. */
  public EtcdDriver() {}

  @Override
  public boolean acceptsUrl(String url) {
    return ConnectionUrl.isAccepted(url);
  }

  @Override
  public Connection connect(String url, Properties properties) {
    Settings settings = ConnectionUrl.parse(url, properties);
    return new StoreConnection(settings, new OkHttpChannels(settings));
  }

  @Override
  public List<DriverProperty> properties() {
    return List.of(DriverProperty.values());
  }

  @Override
  public String version() {
    return Version.TEXT;
  }
}
