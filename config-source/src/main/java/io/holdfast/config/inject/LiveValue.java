package io.holdfast.config.inject;

import io.holdfast.config.Live;
import io.holdfast.config.internal.ModuleContexts;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** A holder that {@link LiveBeans} keeps current; of which type, its injection point knows. */
final class LiveValue implements Live<Object> {
  private static final System.Logger LOG = System.getLogger(LiveValue.class.getName());

  /** What is in force, and since when. */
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

  /** The class of the bean that it was injected into. */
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

  /** Takes the value that is in force, before anybody has seen another. */
  void catchUp(Object value) {
    present = new Present(value, present.revision());
  }

  void renew(Object value, long revision) {
    present = new Present(value, revision);
  }

  /** Has the observers notified of the present value. */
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
