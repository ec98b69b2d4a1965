package io.holdfast.benchmarks.stores;

import io.holdfast.config.ConfigWatch;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.RangeRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.spi.ConfigProviderResolver;

/** Holdfast's driver, and a {@link ConfigWatch} for each listener. A property is a key. */
final class HoldfastClient implements StoreClient {
  private final String url;
  private final Connection connection;

  private HoldfastClient(int port) {
    url = "etcd://127.0.0.1:" + port;
    connection = Drivers.connect(url + "?requestTimeout=60s");
  }

  public static void main(String[] arguments) {
    Logger.getLogger("").setLevel(Level.WARNING);
    ClientProcess.run(HoldfastClient::new);
  }

  private static String layer(String application) {
    return "config/" + application + "/";
  }

  @Override
  public void create(String application, Map<String, String> properties) {
    properties.keySet().forEach(name -> put(application, name, properties));
  }

  @Override
  public Map<String, String> load(String application) {
    String layer = layer(application);
    Map<String, String> properties = new HashMap<>();
    for (KeyValue key : connection.range(RangeRequest.of(KeyRange.prefix(layer))).keyValues()) {
      properties.put(key.key().asUtf8().substring(layer.length()), key.value().asUtf8());
    }
    return properties;
  }

  @Override
  public void put(String application, String name, Map<String, String> properties) {
    connection.put(layer(application) + name, properties.get(name));
  }

  @Override
  public AutoCloseable listen(String application, String name, Consumer<String> listener) {
    System.setProperty("holdfast.config.url", url);
    System.setProperty("holdfast.config.application", application);
    // Another class loader is another application, which has its own connection and report.
    ClassLoader loader = new ClassLoader(HoldfastClient.class.getClassLoader()) {};
    System.setProperty("holdfast.config.instance", "listener-" + loader.hashCode());
    Config config = ConfigProviderResolver.instance().getConfig(loader);
    ConfigWatch watch =
        ConfigWatch.open(config, changed -> listener.accept(config.getValue(name, String.class)));
    // An application uses its properties. Unread ones are examined again for each report.
    Documents.properties().keySet().forEach(used -> config.getValue(used, String.class));
    return () -> {
      watch.closeWithStores();
      ConfigProviderResolver.instance().releaseConfig(config);
    };
  }

  @Override
  public void close() {
    connection.close();
  }
}
