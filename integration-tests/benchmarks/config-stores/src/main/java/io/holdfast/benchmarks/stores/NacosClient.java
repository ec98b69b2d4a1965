package io.holdfast.benchmarks.stores;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.client.config.utils.SnapShotSwitch;
import java.util.Map;
import java.util.function.Consumer;

/** The Java client of Nacos. An application's properties are one document. */
final class NacosClient implements StoreClient {
  private static final String GROUP = "DEFAULT_GROUP";
  private static final long TIMEOUT_MILLIS = 60_000;

  private final String address;
  private final ConfigService service;

  private NacosClient(int port) throws NacosException {
    address = "127.0.0.1:" + port;
    service = NacosFactory.createConfigService(address);
  }

  public static void main(String[] arguments) {
    // The client's rate limit, in requests per second.
    System.setProperty("limitTime", "1000000000");
    System.setProperty("JM.LOG.PATH", ".");
    System.setProperty("JM.SNAPSHOT.PATH", ".");
    SnapShotSwitch.setIsSnapShot(false);
    ClientProcess.run(NacosClient::new);
  }

  @Override
  public void create(String application, Map<String, String> properties) throws NacosException {
    if (!service.publishConfig(application, GROUP, Documents.format(properties))) {
      throw new IllegalStateException("Nacos rejected a write to " + application);
    }
  }

  @Override
  public Map<String, String> load(String application) throws NacosException {
    return Documents.parse(service.getConfig(application, GROUP, TIMEOUT_MILLIS));
  }

  @Override
  public void put(String application, String name, Map<String, String> properties)
      throws NacosException {
    create(application, properties);
  }

  @Override
  public AutoCloseable listen(String application, String name, Consumer<String> listener)
      throws NacosException {
    ConfigService own = NacosFactory.createConfigService(address);
    own.getConfigAndSignListener(
        application,
        GROUP,
        TIMEOUT_MILLIS,
        new AbstractListener() {
          @Override
          public void receiveConfigInfo(String document) {
            listener.accept(Documents.parse(document).get(name));
          }
        });
    return own::shutDown;
  }

  @Override
  public void close() throws NacosException {
    service.shutDown();
  }
}
