package io.holdfast.adapters;

import io.holdfast.config.ConfigChanged;
import io.holdfast.config.ConfigStatus;
import io.holdfast.config.ConfigWatch;
import io.holdfast.config.inject.Following;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.SmallRyeConfig;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.enterprise.inject.se.SeContainerInitializer;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.config.spi.ConfigProviderResolver;

/** The application on Weld and SmallRye Config. */
final class CdiShop implements Shop {
  @ConfigMapping(prefix = "net")
  interface Net {
    List<Integer> ports();
  }

  @Singleton
  static class Counter extends State {
    @Inject
    @ConfigProperty(name = "size")
    volatile int size;

    @Inject
    @ConfigProperty(name = "limit")
    Provider<Integer> limit;

    @Inject
    @ConfigProperty(name = "net.ports")
    Provider<List<Integer>> ports;

    @Inject volatile Net net;
    final int workers;

    @Inject
    Counter(@ConfigProperty(name = "workers") int workers) {
      this.workers = workers;
    }

    @Inject
    void setMode(@ConfigProperty(name = "mode") String next) {
      enter(next);
    }

    void changed(@Observes ConfigChanged event) {
      events.addAll(event.names());
    }
  }

  @Dependent
  static class Visit {
    @Inject
    @ConfigProperty(name = "size")
    int size;
  }

  final SmallRyeConfig config;
  private final SeContainer container;
  private final Counter counter;
  private final Map<String, String> settings;

  CdiShop(String url) {
    settings =
        Map.of(
            "holdfast.config.url",
            url,
            "holdfast.config.application",
            "shop",
            "holdfast.config.startup-timeout",
            "2m");
    settings.forEach(System::setProperty);
    container =
        SeContainerInitializer.newInstance()
            .addBeanClasses(Net.class, Counter.class, Visit.class)
            .initialize();
    config = ConfigProvider.getConfig().unwrap(SmallRyeConfig.class);
    counter = container.select(Counter.class).get();
  }

  @Override
  public State state() {
    return counter;
  }

  @Override
  public int sizeOfSingleton() {
    return counter.size;
  }

  @Override
  public int sizeOfNewBean() {
    return container.select(Visit.class).get().size;
  }

  @Override
  public int limitFromProvider() {
    return counter.limit.get();
  }

  @Override
  public List<List<Integer>> ports() {
    return List.of(
        counter.net.ports(),
        counter.ports.get(),
        config.getValues("net.ports", Integer.class),
        config.getOptionalValues("net.ports", Integer.class).orElseThrow(),
        List.of(config.getValue("net.ports", Integer[].class)));
  }

  @Override
  public String lookUp(String name) {
    return config.getConfigValue(name).getValue();
  }

  @Override
  public boolean hasApplied(long revision) {
    return ConfigStatus.of(config).get(0).revision() >= revision && ConfigWatch.isQuiet(config);
  }

  @Override
  public String health() {
    return Shop.healthOf(container.select(Following.class).get());
  }

  @Override
  public void close() {
    container.close();
    ConfigWatch.forLater(config).closeWithStores();
    ConfigProviderResolver.instance().releaseConfig(config);
    settings.keySet().forEach(System::clearProperty);
  }
}
