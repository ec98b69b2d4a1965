package io.holdfast.config.inject;

import io.holdfast.config.ConfigChanged;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * The beans and holders of an application that were injected with configuration, and how they get
 * it again when it changes. They are held weakly.
 *
 * <p>Thread-safe. Whoever makes a bean holds a lock of the container, and a setter that is called
 * here may want that lock: so no lock is shared between the two.
 */
final class LiveBeans {
  private static final System.Logger LOG = System.getLogger(LiveBeans.class.getName());

  /** A class of beans, and those there are of it. */
  private record Known(LiveClass type, Set<Reference<?>> instances) {}

  private static final class Instance extends WeakReference<Object> {
    private final Set<Reference<?>> siblings;

    Instance(Object bean, Set<Reference<?>> siblings, ReferenceQueue<Object> gone) {
      super(bean, gone);
      this.siblings = siblings;
      siblings.add(this);
    }
  }

  private final LiveValues values;
  private final Map<Class<?>, Known> classes = new ConcurrentHashMap<>();
  private final Map<ValuePoint, Set<Reference<?>>> holders = new ConcurrentHashMap<>();
  private final ReferenceQueue<Object> gone = new ReferenceQueue<>();

  /** How many changes have brought new values. */
  private final AtomicLong changes = new AtomicLong();

  LiveBeans(ValueReader reader) {
    this.values = new LiveValues(reader);
  }

  private Known known(Class<?> beanClass) {
    return classes.computeIfAbsent(
        beanClass, type -> new Known(LiveClass.of(type), ConcurrentHashMap.newKeySet()));
  }

  /** From now on the beans of these classes follow. */
  void follow(List<Class<?>> beanClasses) {
    for (Class<?> beanClass : beanClasses) {
      known(beanClass).type().points().forEach(values::add);
    }
  }

  /** From now on the runtime hands out current objects for the mappings that this class takes. */
  Set<ValuePoint> followGroups(Class<?> beanClass) {
    Set<ValuePoint> groups =
        known(beanClass).type().points().stream()
            .filter(ValuePoint.Group.class::isInstance)
            .collect(Collectors.toSet());
    groups.forEach(values::add);
    return groups;
  }

  /** The container has made and injected a bean. */
  void created(Object bean, Class<?> beanClass) {
    forgetWhatIsGone();
    Known known = known(beanClass);
    if (known.type().members().isEmpty()) {
      return;
    }
    new Instance(bean, known.instances(), gone);
    // It may have been injected before a change, and come here after it, or meanwhile.
    long seen;
    do {
      seen = changes.get();
      for (LiveMember member : known.type().members()) {
        if (member.points().stream().anyMatch(values::isRenewed)) {
          put(member, List.of(bean));
        }
      }
    } while (seen != changes.get());
  }

  /** A new holder of a value. */
  LiveValue holder(ValuePoint point) {
    forgetWhatIsGone();
    values.add(point);
    LiveValue holder = new LiveValue(values.present(point));
    new Instance(
        holder, holders.computeIfAbsent(point, key -> ConcurrentHashMap.newKeySet()), gone);
    // A change may have come before it was known.
    long seen;
    do {
      seen = changes.get();
      holder.catchUp(values.present(point));
    } while (seen != changes.get());
    return holder;
  }

  private void forgetWhatIsGone() {
    for (Reference<?> one = gone.poll(); one != null; one = gone.poll()) {
      ((Instance) one).siblings.remove(one);
    }
  }

  /** Puts what has changed into every bean that has it, and says what that was. */
  synchronized Set<ValuePoint> refresh(
      ConfigChanged changed, Rejections rejections, Notices notices) {
    Set<ValuePoint> renewed = values.refresh(changed.names(), rejections);
    changes.incrementAndGet();
    for (Known known : classes.values()) {
      for (LiveMember member : known.type().members()) {
        if (!Collections.disjoint(member.points(), renewed)) {
          put(member, present(known.instances()));
        }
      }
    }
    for (ValuePoint point : renewed) {
      for (Object holder : present(holders.getOrDefault(point, Set.of()))) {
        ((LiveValue) holder).renew(values.present(point), changed.revision(), notices);
      }
    }
    return renewed;
  }

  private static List<?> present(Set<Reference<?>> references) {
    return references.stream().map(Reference::get).filter(Objects::nonNull).toList();
  }

  private void put(LiveMember member, List<?> beans) {
    try {
      List<Object> present = new ArrayList<>();
      member.points().forEach(point -> present.add(values.present(point)));
      beans.forEach(bean -> member.set(bean, present));
    } catch (RuntimeException refused) {
      // Not its message: a setter may quote the value, and that may be a secret.
      LOG.log(
          System.Logger.Level.WARNING,
          "a new value cannot be put into {0}: {1}",
          member,
          (refused.getCause() == null ? refused : refused.getCause()).getClass().getName());
    }
  }
}
