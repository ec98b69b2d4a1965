package io.holdfast.config.inject;

import io.holdfast.config.Live;
import io.holdfast.config.internal.ModuleContexts;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * The implementation of {@link Live}, which {@link LiveBeans} keeps current. Its value has the type
 * of its injection point.
 */
final class LiveValue implements Live<Object> {
  private static final System.Logger LOG = System.getLogger(LiveValue.class.getName());

  /** The current value, and the revision that set it. */
  private record Present(Object value, long revision) {}

  private final List<Consumer<Object>> observers = new CopyOnWriteArrayList<>();
  private volatile Present present;
  private final Class<?> owner;
  private final ModuleContexts contexts;

  LiveValue(Object value, Class<?> owner, ModuleContexts contexts) {
    this.owner = owner;
    this.contexts = contexts;
    present = new Present(value, 0);
  }

  /** Returns the class of the bean that this holder was injected into. */
  Class<?> owner() {
    return owner;
  }

  @Override
  public Object get() {
    return present.value();
  }

  @Override
  public long revision() {
    return present.revision();
  }

  @Override
  public void onChange(Consumer<Object> observer) {
    observers.add(observer);
  }

  /**
   * Replaces the value of this {@code Live} without changing its revision or notifying listeners.
   * Used if the configuration changes while this object is being created, and at startup if the
   * runtime has replaced the Config that the value came from.
   */
  void catchUp(Object value) {
    present = new Present(value, present.revision());
  }

  void renew(Object value, long revision) {
    present = new Present(value, revision);
  }

  /** Schedules the notification of the listeners with the current value. */
  void announce(PendingNotifications notices) {
    Object value = get();
    notices.add(this, () -> tell(value));
  }

  private void tell(Object value) {
    for (Consumer<Object> observer : observers) {
      try {
        contexts.run(observer.getClass(), () -> observer.accept(value));
      } catch (RuntimeException ofObserver) {
        LOG.log(
            System.Logger.Level.WARNING,
            "a listener of a Live value threw an exception",
            ofObserver);
      }
    }
  }
}
