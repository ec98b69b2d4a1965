package io.holdfast.spring.internal.live;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.config.core.pool.Login;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * A {@code DataSourceProperties} bean. It is used by reflection, since Boot 4 has moved the class.
 */
final class DataSourceSettings {
  final String prefix;
  private final Object bean;

  /** The bean's property values before it was bound. */
  private final Map<String, Object> defaults = new HashMap<>();

  DataSourceSettings(String prefix, Object bean) {
    this.prefix = prefix;
    this.bean = bean;
    BeanWrapper properties = new BeanWrapperImpl(bean);
    Stream.of(Pool.USER, Pool.PASSWORD)
        .forEach(name -> defaults.put(name, properties.getPropertyValue(name)));
  }

  /**
   * Whether a pool has this bean's JDBC URL and credentials, which suggests that it was created
   * from this bean. Call it before the pool's own properties are bound.
   */
  boolean describes(HikariDataSource pool) {
    try {
      return Objects.equals(pool.getJdbcUrl(), call(bean, "determineUrl"))
          && HikariLogins.of(pool).equals(loginOf(bean));
    } catch (BeanCreationException hasNoUrlOrDriver) {
      return false;
    }
  }

  /**
   * Returns the database user and password that Boot's {@code DataSourceProperties} would
   * determine, including its defaults for embedded databases. The bean is not changed.
   *
   * @param properties looks up a property's value by its name
   */
  Login login(Function<String, Optional<String>> properties) {
    Object copy = BeanUtils.instantiateClass(bean.getClass());
    ReflectionUtils.shallowCopyFieldState(bean, copy);
    new BeanWrapperImpl(copy).setPropertyValues(read(properties));
    return loginOf(copy);
  }

  /**
   * Returns an action that sets the user and password on the {@code DataSourceProperties} bean. The
   * bean must stay current, because a lazy connection pool may still be created from it.
   *
   * @param properties looks up a property's new value by its name
   */
  Runnable prepare(Function<String, Optional<String>> properties) {
    Map<String, Object> values = read(properties);
    return () -> new BeanWrapperImpl(bean).setPropertyValues(values);
  }

  private Map<String, Object> read(Function<String, Optional<String>> properties) {
    Map<String, Object> values = new HashMap<>(defaults);
    defaults
        .keySet()
        .forEach(
            name ->
                properties
                    .apply(Pool.join(prefix, name))
                    .ifPresent(value -> values.put(name, value)));
    return values;
  }

  private static Login loginOf(Object properties) {
    return new Login(call(properties, "determineUsername"), call(properties, "determinePassword"));
  }

  private static String call(Object properties, String method) {
    return (String)
        ReflectionUtils.invokeMethod(
            ClassUtils.getMethod(properties.getClass(), method), properties);
  }
}
