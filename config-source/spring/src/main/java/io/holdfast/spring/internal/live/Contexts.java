package io.holdfast.spring.internal.live;

import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.ApplicationEventMulticaster;
import org.springframework.context.support.AbstractApplicationContext;

/** The application contexts that share one store. Thread-safe. */
public final class Contexts implements ApplicationEventPublisher {
  /** The tracker of each context, held weakly because not every library closes its contexts. */
  private final List<Reference<BeanTracker>> trackers = new CopyOnWriteArrayList<>();

  Contexts() {}

  /** Returns a context and its ancestors, the root last. */
  public static List<ApplicationContext> lineOf(ApplicationContext context) {
    return Stream.iterate(context, Objects::nonNull, ApplicationContext::getParent).toList();
  }

  void add(BeanTracker tracker) {
    trackers.removeIf(one -> one.get() == null);
    trackers.add(new WeakReference<>(tracker));
  }

  /** Returns the trackers of the active contexts, parents before their children. */
  Stream<BeanTracker> active() {
    return trackers.stream()
        .map(Reference::get)
        .filter(one -> one != null && one.context().isActive());
  }

  List<Target> targets() {
    return active().flatMap(one -> one.targets().stream()).toList();
  }

  /** Returns the contexts that have finished their refresh. */
  public List<BeanTracker> refreshed() {
    return active().filter(BeanTracker::isRefreshed).toList();
  }

  /**
   * Returns the active Spring contexts that have finished their refresh, and all their ancestors.
   * An ancestor is included even if it does not read the store.
   */
  public List<ApplicationContext> withAncestors() {
    return refreshed().stream()
        .flatMap(one -> lineOf(one.context()).stream())
        .distinct()
        .filter(
            one -> !(one instanceof ConfigurableApplicationContext context) || context.isActive())
        .toList();
  }

  /**
   * Notifies each listener exactly once. Publishing through a context would also pass the event to
   * its parent.
   */
  @Override
  public void publishEvent(Object event) {
    withAncestors()
        .forEach(
            context ->
                context
                    .getBean(
                        AbstractApplicationContext.APPLICATION_EVENT_MULTICASTER_BEAN_NAME,
                        ApplicationEventMulticaster.class)
                    .multicastEvent(
                        event instanceof ApplicationEvent plain
                            ? plain
                            : new PayloadApplicationEvent<>(context, event)));
  }
}
