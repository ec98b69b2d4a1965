package io.holdfast.config.inject;

import io.holdfast.config.ConfigWatch;
import io.holdfast.config.core.status.ApplicationStatus;
import io.holdfast.config.core.status.Outcome;
import io.holdfast.config.core.status.StoreMetrics;
import io.holdfast.config.core.status.StoreStatus;
import io.holdfast.config.internal.FollowedStores;
import io.holdfast.config.internal.ModuleContexts;
import io.holdfast.config.internal.framework.ArcInstances;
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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * Starts and stops the live updates of a CDI container's beans from the Holdfast sources of its
 * Config. Until the application has started, it only collects the beans, because Quarkus creates
 * some with a temporary Config that it then replaces. Thread-safe.
 *
 * <p>If the Config has no store, nothing is updated and no beans are retained.
 */
public class Following implements ApplicationStatus {
  /**
   * How long the old instance of a {@code RefreshScoped} bean is kept after a configuration change
   * has replaced it. Threads outside a request may still be using it.
   */
  private static final Duration DESTROYED_AFTER = Duration.ofSeconds(30);

  private final ModuleContexts contexts = new ModuleContexts();
  private final LiveValues values = new LiveValues();
  private final LiveBeans beans = new LiveBeans(values, contexts);
  private final RefreshedBeans refreshed =
      new RefreshedBeans(this::inputsOf, DESTROYED_AFTER, contexts);

  private volatile Optional<FollowedStores> stores = Optional.empty();
  private volatile Optional<DataSources> dataSources = Optional.empty();
  private volatile Runnable removeMetrics = () -> {};

  /** False once it is known that fields and setters are not updated live. */
  private volatile boolean collectsBeans = true;

  /**
   * The class loaders of the application's modules, as in an EAR; empty if there is only one
   * module.
   */
  private volatile List<ClassLoader> modules = List.of();

  /**
   * The number of CDI startup events whose observers have not all run yet. An application server
   * also fires one for each module.
   */
  private final AtomicInteger startups = new AtomicInteger(1);

  /**
   * The suppliers passed to {@link #reportPartialUse}, kept until startup, when the stores are
   * known.
   */
  private final Map<String, Supplier<Optional<String>>> partialUses = new ConcurrentHashMap<>();

  private final AtomicBoolean stopped = new AtomicBoolean();

  ModuleContexts contexts() {
    return contexts;
  }

  /**
   * Records the class loaders of the application's modules, such as the WARs in an EAR. The server
   * fires a startup event for each, so one more call of {@link #startupEnded} is expected for each.
   */
  void deployedAs(List<ClassLoader> loaders) {
    modules = loaders.size() > 1 ? loaders : List.of();
    startups.addAndGet(loaders.size());
  }

  private Set<ValuePoint> inputsOf(Bean<?> bean) {
    Set<ValuePoint> inputs = LiveClass.of(bean.getBeanClass()).inputsOf(bean);
    inputs.forEach(point -> values.add(point, bean.getBeanClass()));
    return inputs;
  }

  RefreshedBeans refreshed() {
    return refreshed;
  }

  /** Registers a bean that the container has created and injected. */
  void created(Object bean, Class<?> beanClass) {
    if (collectsBeans) {
      beans.created(bean, beanClass);
    }
  }

  /** Registers a bean that Quarkus has created, together with its interceptors and decorators. */
  void createdByQuarkus(Object bean) {
    if (collectsBeans) {
      ArcInstances.forEach(bean, beans::created);
    }
  }

  /**
   * Call this before a bean's {@code @PostConstruct} methods, and run the result after them. It
   * detects the injected fields that they overwrite, which then get no live updates.
   */
  Runnable beforePostConstruct(Object bean, Class<?> beanClass) {
    return collectsBeans ? beans.watchFields(bean, beanClass) : () -> {};
  }

  /** Creates a {@code Live} holder for a value. Without a store, its value never changes. */
  LiveValue holder(ValuePoint point, Class<?> owner) {
    return beans.holder(point, owner);
  }

  /**
   * Starts live updates of the beans once the application is up.
   *
   * @param requests a CDI proxy that holds the refresh-scoped instances used by the current request
   * @param controllers used to activate a CDI request context while this library calls application
   *     code, such as an observer
   */
  void start(
      BeanContainer container,
      InjectedClasses injected,
      RequestInstances requests,
      Instance<RequestContextController> controllers) {
    refreshed.keepFor(requests);
    ModuleConfigs configs = ModuleConfigs.find(modules);
    contexts.start(configs.mainLoader(), configs.ofModules().keySet(), controllers);
    Config config = configs.main();
    if (values.readFrom(configs)) {
      beans.reloadHolders();
    }
    stores = FollowedStores.of(config);
    collectsBeans = stores.isPresent() && follows(config);
    if (!collectsBeans) {
      beans.forgetBeans();
    }
    SchemaFile.of(config)
        .ifPresent(
            file -> {
              // A schema describes the application as it runs with a store.
              boolean follows = follows(config);
              Predicate<ValuePoint> live = point -> follows && values.reader().canBeLive(point);
              file.write(describe(new BeanCatalog(container, injected, follows, live)));
            });
    if (stores.isEmpty()) {
      return;
    }
    if (!modules.isEmpty()) {
      injected
          .classes()
          .forEach(type -> LiveClass.of(type).points().forEach(point -> values.add(point, type)));
    }
    BeanCatalog catalog =
        new BeanCatalog(
            container, injected, collectsBeans, point -> values.live(point).isPresent());
    dataSources = Optional.of(new DataSources(container, config, stores.get(), collectsBeans));
    partialUses.forEach(stores.get()::reportPartialUse);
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
                dataSources.get(),
                stores.get()),
            List.copyOf(configs.ofModules().values()),
            contexts::run,
            observers -> contexts.run(Following.class, observers));
    stores.get().publishSchema(() -> describe(catalog));
    stores
        .get()
        .joinRollouts(
            () ->
                OptionalDependencies.hasHealth()
                    ? HealthBeans.readinessChecks(
                        container, injected.beans(container), contexts, config)
                    : List.of());
    if (OptionalDependencies.hasMicrometer()) {
      removeMetrics = StoreMetrics.add(this);
    }
  }

  /**
   * Reports a property as rejected while the application skips invalid parts of its value, such as
   * single feature flags. The supplier returns the reason, or empty if all of it is valid.
   */
  public void reportPartialUse(String property, Supplier<Optional<String>> problem) {
    partialUses.put(property, problem);
    stores.ifPresent(followed -> followed.reportPartialUse(property, problem));
  }

  /** Called when the last observer of a startup event has run. */
  void startupEnded() {
    if (startups.decrementAndGet() <= 0) {
      dataSources.ifPresent(DataSources::checkStagedStart);
      stores.ifPresent(FollowedStores::startupEnded);
    }
  }

  /**
   * Returns the state of each recently changed property that was not applied, such as an overridden
   * one. Changes of rollouts are not included.
   */
  @Override
  public List<Evidence> evidence() {
    return stores.map(FollowedStores::evidence).orElse(List.of());
  }

  private static boolean follows(Config config) {
    return config.getOptionalValue(ConfigWatch.FOLLOW, Boolean.class).orElse(true);
  }

  private List<Application> describe(BeanCatalog catalog) {
    return SchemaInputs.of(catalog, values);
  }

  /**
   * Returns whether an application server loaded this library with the application, so that its
   * Config is unused after shutdown. A standalone program may keep using its Config.
   */
  private static boolean isDeployed() {
    return Following.class.getClassLoader() != ClassLoader.getSystemClassLoader();
  }

  /**
   * Returns the fields, mappings and beans that currently keep a previous value, each with the
   * reason.
   */
  public Map<String, String> rejections() {
    return outcome().rejected();
  }

  /** The result of the last change that was applied. */
  @Override
  public Outcome outcome() {
    return stores.map(FollowedStores::outcome).orElse(Outcome.APPLIED);
  }

  /**
   * Returns the result of the last change; empty before startup, and while a change is being
   * applied.
   */
  @Override
  public Optional<Outcome> settled() {
    return stores.flatMap(FollowedStores::settled);
  }

  /** Returns the time since the current values were last known to match the store. */
  @Override
  public Duration age() {
    return stores.map(FollowedStores::age).orElse(Duration.ZERO);
  }

  /** Returns how long a change that lookups already see has been waiting to reach the beans. */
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

  /** Stops live updates when the application shuts down. Only the first call has an effect. */
  void stop() {
    if (stopped.getAndSet(true)) {
      return;
    }
    stores.ifPresent(followed -> followed.close(isDeployed()));
    dataSources.ifPresent(DataSources::stop);
    contexts.stop();
    removeMetrics.run();
    refreshed.destroyAll();
  }
}
