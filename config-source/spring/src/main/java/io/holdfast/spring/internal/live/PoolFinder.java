package io.holdfast.spring.internal.live;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.util.ClassUtils;

/**
 * Finds the HikariCP pools, and the properties that each is made from. It sees a bean before its
 * binding, and again before other post-processors wrap it. Thread-safe.
 */
final class PoolFinder implements BeanPostProcessor {
  private static final String ROUTER =
      "org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource";

  private final BeanTracker beans;

  // These collections are all keyed by bean name.
  private final Map<String, DataSourceSettings> settings = new ConcurrentHashMap<>();
  private final Map<String, Pool> pools = new ConcurrentHashMap<>();
  private final Set<String> connectionDetails = ConcurrentHashMap.newKeySet();

  private PoolFinder(BeanTracker beans) {
    this.beans = beans;
  }

  /**
   * Installs the finder. Returns a function from a bean's name to those of its properties that a
   * pool applies live.
   */
  static Function<String, Set<String>> install(BeanTracker beans) {
    PoolFinder finder = new PoolFinder(beans);
    beans.factory.addBeanPostProcessor(finder);
    return finder::updatedOf;
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    if (isOfBoot(bean, "DataSourceProperties") && isNewSingleton(name)) {
      prefixOf(bean, name)
          .ifPresent(prefix -> settings.put(name, new DataSourceSettings(prefix, bean)));
    } else if (isOfBoot(bean, "PropertiesJdbcConnectionDetails")) {
      connectionDetails.add(name);
    } else if (bean instanceof DataSource source && isNewSingleton(name)) {
      List<DataSourceSettings> used =
          settings.keySet().stream()
              .filter(one -> usersOf(one).anyMatch(user -> isOrCreates(user, name)))
              .map(settings::get)
              .toList();
      if (source instanceof HikariDataSource pool) {
        add(name, pool, prefixOf(bean, name), used);
      } else if (!used.isEmpty()) {
        unwrap(source).ifPresent(pool -> add(name, pool, Optional.empty(), used));
      }
    }
    return bean;
  }

  private void add(
      String name,
      HikariDataSource source,
      Optional<String> prefix,
      List<DataSourceSettings> used) {
    List<DataSourceSettings> matching = used.stream().filter(one -> one.describes(source)).toList();
    Optional<DataSourceSettings> origin =
        matching.size() == 1 ? Optional.of(matching.get(0)) : Optional.empty();
    if ((prefix.isPresent() || origin.isPresent())
        && pools.values().stream().noneMatch(known -> known.source.equals(source))) {
      pools.put(name, new Pool(beans, name, source, prefix, origin));
    }
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (bean instanceof DataSource && isNewSingleton(name) && pools.containsKey(name)) {
      Pool pool = pools.get(name);
      PoolCredentials credentials = new PoolCredentials(beans, pool);
      credentials.checkStagedStart();
      // Credentials and sizes are updated separately, so that a failed login does not block a
      // change of size.
      for (Target target : List.<Target>of(credentials, new PoolSizes(pool))) {
        beans.updater.created(beans.target(target, Target.class, () -> target), pool.createdWith);
      }
    }
    return bean;
  }

  /**
   * Returns whether a singleton is being created for the first time. Spring Cloud initializes
   * existing beans again, and recreates those of its own scope.
   */
  private boolean isNewSingleton(String name) {
    return name != null
        && beans.factory.containsBeanDefinition(name)
        && beans.factory.getMergedBeanDefinition(name).isSingleton()
        && !beans.factory.containsSingleton(name);
  }

  /**
   * Matches a Boot class by its simple name, because its package differs between versions of Boot.
   */
  private static boolean isOfBoot(Object bean, String simpleName) {
    String name = bean.getClass().getName();
    return name.startsWith("org.springframework.boot.") && name.endsWith("." + simpleName);
  }

  private Optional<String> prefixOf(Object bean, String name) {
    return Optional.ofNullable(ConfigurationPropertiesBean.get(beans.context(), bean, name))
        .map(ConfigurationPropertiesBean::getAnnotation)
        .filter(one -> !one.ignoreInvalidFields())
        .map(one -> one.prefix());
  }

  /**
   * Returns the HikariCP pool inside a wrapper. A routing data source is skipped, because it would
   * reveal only one of its pools.
   */
  private static Optional<HikariDataSource> unwrap(DataSource wrapper) {
    ClassLoader loader = PoolFinder.class.getClassLoader();
    try {
      boolean routes =
          ClassUtils.isPresent(ROUTER, loader)
              && wrapper.isWrapperFor(ClassUtils.resolveClassName(ROUTER, loader));
      return !routes && wrapper.isWrapperFor(HikariDataSource.class)
          ? Optional.of(wrapper.unwrap(HikariDataSource.class))
          : Optional.empty();
    } catch (SQLException | RuntimeException failure) {
      System.getLogger(PoolFinder.class.getName())
          .log(
              System.Logger.Level.DEBUG,
              "cannot unwrap {0}, so its properties require a restart: {1}",
              wrapper.getClass(),
              failure.getClass());
      return Optional.empty();
    }
  }

  /**
   * Returns the beans that depend on this one, directly or through Boot's {@code
   * JdbcConnectionDetails}.
   */
  private Stream<String> usersOf(String bean) {
    return Stream.of(beans.factory.getDependentBeans(bean))
        .flatMap(user -> connectionDetails.contains(user) ? usersOf(user) : Stream.of(user));
  }

  private boolean isOrCreates(String bean, String other) {
    return bean.equals(other)
        || bean.equals(beans.factory.getMergedBeanDefinition(other).getFactoryBeanName());
  }

  private Set<String> updatedOf(String bean) {
    if (pools.containsKey(bean)) {
      return Pool.names(
          pools.get(bean).prefix.stream(), Pool.USER, Pool.PASSWORD, Pool.MAXIMUM, Pool.MINIMUM);
    }
    if (!settings.containsKey(bean)) {
      return Set.of();
    }
    DataSourceSettings origin = settings.get(bean);
    List<String> users = usersOf(bean).toList();
    // New credentials need no restart only if every bean that uses these DataSourceProperties is a
    // pool created from them. Any other bean may have copied the old credentials.
    boolean onlyPools =
        !users.isEmpty()
            && users.stream()
                .allMatch(
                    user ->
                        pools.containsKey(user)
                            && pools.get(user).origin.equals(Optional.of(origin)));
    return onlyPools ? Pool.names(Stream.of(origin.prefix), Pool.USER, Pool.PASSWORD) : Set.of();
  }
}
