package io.holdfast.adapters;

import io.holdfast.spring.ConfigChangedEvent;
import io.holdfast.spring.HoldfastAutoConfiguration;
import io.holdfast.spring.HoldfastConfig;
import java.util.List;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Scope;
import org.springframework.context.event.EventListener;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** The application on Spring Boot. */
final class SpringShop implements Shop {
  @Configuration(proxyBeanMethods = false)
  @EnableConfigurationProperties(Net.class)
  @ImportAutoConfiguration({
    PropertyPlaceholderAutoConfiguration.class,
    HoldfastAutoConfiguration.class
  })
  static class Setup {}

  @ConfigurationProperties("net")
  public static class Net {
    private volatile List<Integer> ports = List.of();

    public List<Integer> getPorts() {
      return ports;
    }

    public void setPorts(List<Integer> ports) {
      this.ports = ports;
    }
  }

  static class Counter extends State {
    @Value("${size}")
    volatile int size;

    final int workers;

    Counter(@Value("${workers}") int workers) {
      this.workers = workers;
    }

    @Value("${mode}")
    void setMode(String next) {
      enter(next);
    }

    @EventListener
    void changed(ConfigChangedEvent event) {
      events.addAll(event.names());
    }
  }

  @Scope("prototype")
  static class Visit {
    @Value("${size}")
    int size;

    @Value("${limit}")
    int limit;
  }

  private final ConfigurableApplicationContext context;

  SpringShop(String url) {
    context =
        new SpringApplicationBuilder(Setup.class, Counter.class, Visit.class)
            .properties(
                "spring.application.name=shop",
                "spring.config.import=holdfast:" + url,
                "holdfast.config.in-tests=enabled",
                "holdfast.config.startup-timeout=2m",
                "spring.main.banner-mode=off")
            .run();
  }

  @Override
  public Counter state() {
    return context.getBean(Counter.class);
  }

  @Override
  public int sizeOfSingleton() {
    return state().size;
  }

  @Override
  public int sizeOfNewBean() {
    return context.getBean(Visit.class).size;
  }

  @Override
  public int limitFromProvider() {
    return context.getBeanProvider(Visit.class).getObject().limit;
  }

  @Override
  public List<List<Integer>> ports() {
    return List.of(List.copyOf(context.getBean(Net.class).getPorts()));
  }

  @Override
  public String lookUp(String name) {
    return context.getEnvironment().getProperty(name);
  }

  @Override
  public boolean hasApplied(long revision) {
    HoldfastConfig config = context.getBean(HoldfastConfig.class);
    return config.revision() >= revision && config.isIdle();
  }

  @Override
  public String health() {
    Object store = context.getBean(HoldfastConfig.class);
    return Shop.healthOf(
        ReflectionUtils.invokeMethod(
            ClassUtils.getMethod(store.getClass(), "applicationStatus"), store));
  }

  @Override
  public void close() {
    context.close();
  }
}
