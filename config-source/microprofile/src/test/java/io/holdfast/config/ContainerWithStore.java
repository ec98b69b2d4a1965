package io.holdfast.config;

import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.enterprise.inject.se.SeContainerInitializer;
import java.util.Map;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.spi.ConfigProviderResolver;
import org.junit.jupiter.api.AfterEach;

/** An application in a CDI container. */
abstract class ContainerWithStore extends ApplicationWithStore {
  SeContainer container;

  void startContainer(Class<?>... beans) {
    container = SeContainerInitializer.newInstance().addBeanClasses(beans).initialize();
  }

  /** The next application is another one, with a connection of its own. */
  @AfterEach
  void endContainer() {
    if (container != null) {
      container.close();
      container = null;
    }
    Config config = ConfigProvider.getConfig();
    HoldfastConfigSource.among(config).forEach(HoldfastConfigSource::close);
    ConfigProviderResolver.instance().releaseConfig(config);
  }

  <T> T bean(Class<T> type) {
    return container.select(type).get();
  }

  /** Puts keys of the application at once, and waits until beans and observers have them. */
  void change(Map<String, String> values) throws InterruptedException {
    PutRequest[] puts =
        values.entrySet().stream()
            .map(entry -> PutRequest.of("config/demo/" + entry.getKey(), entry.getValue()))
            .toArray(PutRequest[]::new);
    awaitTold(connection.txn(TxnRequest.of(puts)).revision());
  }

  static void awaitTold(long revision) throws InterruptedException {
    Config config = ConfigProvider.getConfig();
    await(
        () -> ConfigStatus.of(config).get(0).revision() >= revision && ConfigWatch.isQuiet(config));
  }
}
