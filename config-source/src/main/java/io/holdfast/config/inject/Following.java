package io.holdfast.config.inject;

import io.holdfast.config.ConfigChanged;
import io.holdfast.config.ConfigRejected;
import io.holdfast.config.ConfigWatch;
import jakarta.enterprise.inject.spi.BeanContainer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * How one application follows its configuration: what is told, put into beans or made anew, and in
 * which order. Thread-safe.
 *
 * <p>Where the Config has no store, nothing is followed and nothing is kept.
 */
public class Following {
  private static final System.Logger LOG = System.getLogger(Following.class.getName());

  /** For the sake of threads that use a replaced instance outside of a request. */
  private static final Duration DESTROYED_AFTER = Duration.ofSeconds(30);

  private final RefreshedBeans refreshed = new RefreshedBeans(this::followGroups, DESTROYED_AFTER);
  private final Notices notices = new Notices();

  /**
   * What follows a store.
   *
   * @param watch notes changes from the first bean on, so that none is missed during the start
   */
  private record Followed(LiveBeans beans, ConfigWatch watch) {}

  /** Null until the first bean is made: only then there is a Config. */
  private final AtomicReference<Optional<Followed>> followed = new AtomicReference<>();

  private volatile Optional<Rejections> rejections = Optional.empty();
  private volatile Runnable removeMetrics = () -> {};

  /** Whether the application lets what it was injected with be set again. */
  private volatile boolean setsBeans;

  private Optional<Followed> followed() {
    if (followed.get() == null) {
      Config config = ConfigProvider.getConfig();
      setsBeans = config.getOptionalValue(ConfigWatch.FOLLOW, Boolean.class).orElse(true);
      Optional<Followed> first =
          ConfigWatch.isPossible(config)
              ? Optional.of(
                  new Followed(new LiveBeans(ValueReader.of(config)), ConfigWatch.forLater(config)))
              : Optional.empty();
      if (!followed.compareAndSet(null, first)) {
        first.ifPresent(late -> late.watch().close());
      }
    }
    return followed.get();
  }

  private Optional<LiveBeans> beans() {
    return followed().map(Followed::beans);
  }

  private Set<ValuePoint> followGroups(Class<?> beanClass) {
    return beans().map(live -> live.followGroups(beanClass)).orElse(Set.of());
  }

  RefreshedBeans refreshed() {
    return refreshed;
  }

  /** The container has made and injected a bean. */
  void created(Object bean, Class<?> beanClass) {
    beans().filter(live -> setsBeans).ifPresent(live -> live.created(bean, beanClass));
  }

  /** A holder of the value; where there is no store, it stays as it is. */
  LiveValue holder(ValuePoint point) {
    return beans()
        .map(live -> live.holder(point))
        .orElseGet(() -> new LiveValue(ValueReader.of(ConfigProvider.getConfig()).read(point)));
  }

  /**
   * The application is up.
   *
   * @param injected the classes whose beans are injected with configuration
   * @param requests stands for that of whichever request asks it
   */
  void start(BeanContainer container, List<Class<?>> injected, RequestInstances requests) {
    refreshed.keepFor(requests);
    followed().ifPresent(present -> start(present, container, injected));
  }

  private void start(Followed present, BeanContainer container, List<Class<?>> injected) {
    if (setsBeans) {
      present.beans().follow(injected);
      warnOfFixed(injected);
    }
    Rejections told =
        new Rejections(
            rejected ->
                notices.add(
                    rejected.target(),
                    () -> container.getEvent().select(ConfigRejected.class).fire(rejected)));
    rejections = Optional.of(told);
    if (OptionalParts.hasMicrometer()) {
      removeMetrics = StoreMetrics.add(ConfigProvider.getConfig(), this);
    }
    present
        .watch()
        .follow(
            changed -> takeOver(changed, present.beans(), container, told),
            changed -> {
              notices.tellAll();
              container.getEvent().select(ConfigChanged.class).fire(changed);
            });
  }

  /** Answers whether everything is up to date. */
  private boolean takeOver(
      ConfigChanged changed, LiveBeans live, BeanContainer container, Rejections told) {
    told.during(changed);
    Set<ValuePoint> renewed = live.refresh(changed, told, notices);
    refreshed.refresh(changed, renewed, container::createCreationalContext, told);
    return told.standing().isEmpty();
  }

  private static void warnOfFixed(List<Class<?>> injected) {
    List<String> fixed = new ArrayList<>();
    injected.forEach(type -> fixed.addAll(LiveClass.of(type).fixed()));
    if (!fixed.isEmpty()) {
      LOG.log(
          System.Logger.Level.WARNING,
          "these keep the configuration that they are made with: {0}. To follow changes, inject a"
              + " field that is not final, a Provider or a Live, or make the bean @RefreshScoped",
          String.join(", ", fixed));
    }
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
    return rejections.map(Rejections::standing).orElse(Map.of());
  }

  /** How long ago the values in force were last known to be the store's. */
  Duration age() {
    return followed().map(present -> present.watch().age()).orElse(Duration.ZERO);
  }

  /** For how long a change has been on its way from the lookups into the beans. */
  Duration lag() {
    return followed().map(present -> present.watch().lag()).orElse(Duration.ZERO);
  }

  /** The application ends. */
  void stop() {
    Optional<Followed> present = followed.get();
    if (present != null) {
      present
          .map(Followed::watch)
          .ifPresent(isDeployed() ? ConfigWatch::closeWithStores : ConfigWatch::close);
    }
    removeMetrics.run();
    refreshed.destroyAll();
  }
}
