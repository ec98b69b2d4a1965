package io.holdfast.spring.internal.live;

import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.springframework.util.ClassUtils;

/**
 * Tracks which data source properties the running connection pools apply without a restart. This
 * class loads without HikariCP. Thread-safe.
 */
final class Pools {
  /** Maps a bean's name to the normalized names of its properties that a pool applies live. */
  private volatile Function<String, Set<String>> updated = bean -> Set.of();

  void install(BeanTracker beans) {
    // Update pools only with HikariCP 6 or later, which this class indicates. Earlier versions
    // cannot replace the user and the password together.
    if (ClassUtils.isPresent("com.zaxxer.hikari.util.Credentials", Pools.class.getClassLoader())) {
      updated = PoolFinder.install(beans);
    }
  }

  /**
   * Returns the normalized names of the properties of a bean that a running connection pool applies
   * without a restart, such as the password. The argument is the bean's name.
   */
  Set<String> updatedOf(String bean) {
    return updated.apply(bean);
  }

  /** Returns the changes to this bean's properties that no connection pool applies. */
  List<Change.Effect> remaining(String bean, List<Change.Effect> effects) {
    Set<String> names = updatedOf(bean);
    return effects.stream().filter(effect -> !names.contains(effect.uniform())).toList();
  }
}
