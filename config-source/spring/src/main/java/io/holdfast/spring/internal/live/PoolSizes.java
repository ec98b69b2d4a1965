package io.holdfast.spring.internal.live;

import com.zaxxer.hikari.HikariPoolMXBean;
import io.holdfast.spring.internal.Declaration;
import java.util.List;
import java.util.Set;

/** Updates a pool's maximum size and its minimum number of idle connections. Not thread-safe. */
final class PoolSizes implements Target {
  private final Pool pool;
  private final Set<String> names;

  /** The stored values that were last applied to the pool. */
  private Values applied;

  private Pool.Sizes expected;

  PoolSizes(Pool pool) {
    this.pool = pool;
    names = Pool.names(pool.prefix.stream(), Pool.MAXIMUM, Pool.MINIMUM);
    applied = pool.createdWith;
    expected = pool.with(applied, pool::sizes);
  }

  @Override
  public String title() {
    return pool.title;
  }

  @Override
  public List<Declaration> declarations() {
    return List.of();
  }

  @Override
  public boolean reads(String name) {
    return names.contains(name);
  }

  @Override
  public void prepare(Update update) {
    Pool.Sizes next = update.withNewValues(pool::sizes);
    if (Pool.Sizes.of(pool.source).equals(expected)) {
      update.actions.add(() -> apply(next, update.change.after));
    } else {
      // Other code has set the pool sizes, so report that the change needs a restart.
      update.keptBy(List.of(new StartupRead(title(), applied)), update.effects);
    }
  }

  private void apply(Pool.Sizes next, Values values) {
    pool.source.setMaximumPoolSize(next.maximum());
    pool.source.setMinimumIdle(next.minimum());
    expected = next;
    applied = values;
    // HikariCP keeps surplus connections until they expire, so evict them, but only if the pool can
    // still log in to open new ones.
    pool.running()
        .filter(running -> running.getTotalConnections() > next.maximum())
        .filter(running -> pool.check.failureOf(HikariLogins.of(pool.source)).isEmpty())
        .ifPresent(HikariPoolMXBean::softEvictConnections);
  }
}
