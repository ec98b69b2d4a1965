package io.holdfast.spring.internal.cloud;

import io.holdfast.spring.internal.live.Refresh;
import io.holdfast.spring.internal.live.ScopedBean;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;

/** Spring Cloud's refresh scope, which also records what each bean is made from. Thread-safe. */
public final class RecordingScope extends RefreshScope implements ScopedBean.Cache {
  private final Refresh refresh;
  private volatile Optional<Function<String, ScopedBean>> beans = Optional.empty();

  RecordingScope(Refresh refresh) {
    this.refresh = refresh;
  }

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory factory) {
    super.postProcessBeanFactory(factory);
    beans =
        refresh.enable(
            factory, this, Set.of(EnvironmentChangeEvent.class, RefreshScopeRefreshedEvent.class));
  }

  @Override
  public Object get(String name, ObjectFactory<?> factory) {
    if (beans.isEmpty()) {
      return super.get(name, factory);
    }
    ScopedBean bean = beans.orElseThrow().apply(name);
    return bean.get(
        () ->
            locked(
                name, ReadWriteLock::readLock, () -> super.get(name, () -> bean.create(factory))));
  }

  @Override
  public void registerDestructionCallback(String name, Runnable callback) {
    beans.ifPresent(all -> all.apply(name).destroyedBy(callback));
    super.registerDestructionCallback(name, callback);
  }

  @Override
  public void destroyExclusively(String name) {
    locked(name, ReadWriteLock::writeLock, () -> destroy(name));
  }

  @Override
  public void forgetError(String name) {
    getErrors().remove(name);
  }

  /** A bean has no lock before its first creation. */
  private Object locked(String name, Function<ReadWriteLock, Lock> kind, Supplier<Object> action) {
    Optional<Lock> lock = Optional.ofNullable(getLock(name)).map(kind);
    lock.ifPresent(Lock::lock);
    try {
      return action.get();
    } finally {
      lock.ifPresent(Lock::unlock);
    }
  }
}
