package io.holdfast.config.inject;

import io.holdfast.config.ConfigWatch;
import io.holdfast.config.core.status.ApplicationStatus;
import io.holdfast.config.core.status.Outcome;
import io.holdfast.config.core.status.StoreMetrics;
import io.holdfast.config.core.status.StoreStatus;
import io.holdfast.config.internal.FollowedStores;
import io.holdfast.config.internal.rollout.HealthBeans;
import io.holdfast.config.internal.schema.Application;
import io.holdfast.config.internal.schema.SchemaFile;
import io.holdfast.formats.rollout.Evidence;
import jakarta.enterprise.context.control.RequestContextController;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanContainer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * Connects a container to the stores of its Config. Until the application has started it only
 * collects beans: Quarkus creates some under a Config that it then replaces. Thread-safe.
 *
 * <p>Where the Config has no store, nothing is followed and nothing is kept.
 */
public class Following implements ApplicationStatus {
  /** For the sake of threads that use a replaced instance outside of a request. */
  private static final Duration DESTROYED_AFTER = Duration.ofSeconds(30);

  private final LiveValues values = new LiveValues();
  private final LiveBeans beans = new LiveBeans(values);
  private final RefreshedBeans refreshed = new RefreshedBeans(this::inputsOf, DESTROYED_AFTER);

  private volatile Optional<FollowedStores> stores = Optional.empty();
  private volatile Runnable removeMetrics = () -> {};

  /** False once it is known that fields and setters are not to follow. */
  private volatile boolean collectsBeans = true;

  private Set<ValuePoint> inputsOf(Bean<?> bean) {
    Set<ValuePoint> inputs = LiveClass.of(bean.getBeanClass()).inputsOf(bean);
    inputs.forEach(values::add);
    return inputs;
  }

  RefreshedBeans refreshed() {
    return refreshed;
  }

  /** The container has made and injected a bean. */
  void created(Object bean, Class<?> beanClass) {
    if (collectsBeans) {
      beans.created(bean, beanClass);
    }
  }

  /** The same for an instance of Quarkus, with its interceptors and decorators. */
  void createdByQuarkus(Object bean) {
    if (collectsBeans) {
      ArcInstances.forEach(bean, beans::created);
    }
  }

  /** Returns what to run after the bean's {@code @PostConstruct} methods. */
  Runnable beforePostConstruct(Object bean, Class<?> beanClass) {
    return collectsBeans ? beans.watchFields(bean, beanClass) : () -> {};
  }

  /** A holder of the value; where there is no store, it stays as it is. */
  LiveValue holder(ValuePoint point) {
    return beans.holder(point);
  }

  /**
   * The application is up.
   *
   * @param requests stands for that of whichever request asks it
   * @param contexts activate a request context for the readiness checks
   */
  void start(
      BeanContainer container,
      InjectedClasses injected,
      RequestInstances requests,
      Instance<RequestContextController> contexts) {
    refreshed.keepFor(requests);
    Config config = ConfigProvider.getConfig();
    if (values.readFrom(config)) {
      beans.reloadHolders();
    }
    stores = FollowedStores.of(config);
    collectsBeans = stores.isPresent() && follows(config);
    if (!collectsBeans) {
      beans.forgetBeans();
    }
    SchemaFile.of(config)
        .ifPresent(
            file -> file.write(describe(new BeanCatalog(container, injected, follows(config)))));
    if (stores.isEmpty()) {
      return;
    }
    BeanCatalog catalog = new BeanCatalog(container, injected, collectsBeans);
    stores
        .get()
        .follow(
            new BeanUpdater(
                container,
                catalog,
                values,
                beans,
                refreshed,
                this::createdByQuarkus,
                stores.get()));
    stores.get().publishSchema(() -> describe(catalog));
    stores
        .get()
        .joinRollouts(
            () ->
                OptionalDependencies.hasHealth()
                    ? HealthBeans.readinessChecks(container, contexts, config)
                    : List.of());
    if (OptionalDependencies.hasMicrometer()) {
      removeMetrics = StoreMetrics.add(this);
    }
  }

  /** The last startup observer has run. */
  void startupEnded() {
    stores.ifPresent(FollowedStores::startupEnded);
  }

  /** The latest changes outside rollouts that were not applied. */
  @Override
  public List<Evidence> evidence() {
    return stores.map(FollowedStores::evidence).orElse(List.of());
  }

  private static boolean follows(Config config) {
    return config.getOptionalValue(ConfigWatch.FOLLOW, Boolean.class).orElse(true);
  }

  private Application describe(BeanCatalog catalog) {
    ValueReader reader = values.reader();
    return new Application(
        reader.config(),
        !(reader instanceof SpecifiedValues),
        catalog.usages(reader),
        reader::isDeclaredSecret,
        IgnoredProperties.isValidated(reader.config()));
  }

  /**
   * Whether a server has loaded this library with an application: nobody uses its Config after it.
   * In a JVM of its own, a program may have a use for it that the container does not know.
   */
  private static boolean isDeployed() {
    return Following.class.getClassLoader() != ClassLoader.getSystemClassLoader();
  }

  /** What keeps a former value at present, each with the reason. */
  public Map<String, String> rejections() {
    return outcome().rejected();
  }

  /** The result of the last change that was applied. */
  @Override
  public Outcome outcome() {
    return stores.map(FollowedStores::outcome).orElse(Outcome.APPLIED);
  }

  /** The same; empty before the start, and while a change is being applied. */
  @Override
  public Optional<Outcome> settled() {
    return stores.flatMap(FollowedStores::settled);
  }

  /** How long ago the values in force were last known to be the store's. */
  @Override
  public Duration age() {
    return stores.map(FollowedStores::age).orElse(Duration.ZERO);
  }

  /** For how long a change has been on its way from the lookups into the beans. */
  @Override
  public Duration lag() {
    return stores.map(FollowedStores::lag).orElse(Duration.ZERO);
  }

  @Override
  public List<StoreStatus> connections() {
    return stores
        .or(() -> FollowedStores.of(ConfigProvider.getConfig()))
        .map(FollowedStores::connections)
        .orElse(List.of());
  }

  /** The application ends. */
  void stop() {
    stores.ifPresent(followed -> followed.close(isDeployed()));
    removeMetrics.run();
    refreshed.destroyAll();
  }
}
