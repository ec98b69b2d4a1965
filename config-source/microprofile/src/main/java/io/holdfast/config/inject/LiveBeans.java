package io.holdfast.config.inject;

import io.holdfast.config.internal.ModuleContexts;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Tracks the beans and holders that were injected with configuration, and injects new values into
 * them. They are held weakly.
 *
 * <p>Thread-safe. A thread that creates a bean holds a container lock, which a setter called from
 * here may need, so creation and updating share no lock.
 */
final class LiveBeans {
  private static final System.Logger LOG = System.getLogger(LiveBeans.class.getName());

  /**
   * A bean class, with its fields and setters that get live updates, and its instances.
   *
   * @param recreated whether instances are short-lived or replaced, and so are not tracked
   */
  private record Known(
      Class<?> type, List<LiveMember> members, boolean recreated, Set<Reference<?>> instances) {}

  /** A weak reference that compares by the identity of its referent. */
  private static final class Instance extends WeakReference<Object> {
    private final Set<Reference<?>> siblings;
    private final int hash;

    Instance(Object bean, Set<Reference<?>> siblings, ReferenceQueue<Object> gone) {
      super(bean, gone);
      this.siblings = siblings;
      this.hash = System.identityHashCode(bean);
    }

    @Override
    public boolean equals(Object other) {
      Object bean = get();
      return other instanceof Instance that && (bean == null ? this == that : that.refersTo(bean));
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }

  private final LiveValues values;
  private final ModuleContexts contexts;
  private final Map<Class<?>, Known> classes = new ConcurrentHashMap<>();
  private final Map<ValuePoint, Set<Reference<?>>> holders = new ConcurrentHashMap<>();
  private final ReferenceQueue<Object> gone = new ReferenceQueue<>();

  /**
   * Injected fields that a bean overwrites in {@code @PostConstruct}. They get no live updates,
   * which would undo that assignment.
   */
  private final Set<LiveMember> rewritten = ConcurrentHashMap.newKeySet();

  /**
   * Counts the configuration changes injected so far, so that a thread that registers a bean can
   * detect a concurrent change.
   */
  private final AtomicLong changes = new AtomicLong();

  /**
   * Records that a setter has thrown an exception for new configuration values, which are therefore
   * rejected. Other instances then get their previous values back at once. An instance whose setter
   * threw gets them only when the rejected values are gone from the store. That is because it may
   * have kept the new values to retry them, as with a password that is not active yet.
   *
   * @param names the rejected properties
   * @param beans the instances whose setter has thrown
   */
  private record Refusal(Set<String> names, Set<Object> beans) {}

  /**
   * The setters that have thrown an exception for new values. Each key is a list of the bean class
   * and the setter. Used only by the thread that injects changes into the beans.
   */
  private final Map<List<Object>, Refusal> refusals = new HashMap<>();

  LiveBeans(LiveValues values, ModuleContexts contexts) {
    this.contexts = contexts;
    this.values = values;
  }

  private Known known(Class<?> beanClass) {
    return classes.computeIfAbsent(
        beanClass,
        type -> {
          List<LiveMember> members = LiveClass.of(type).membersToSet(type);
          members.forEach(member -> member.points().forEach(point -> values.add(point, type)));
          return new Known(
              type, members, LiveClass.declaresRecreated(type), ConcurrentHashMap.newKeySet());
        });
  }

  /**
   * Registers a bean that the container has created and injected. Repeated calls have no effect.
   */
  void created(Object bean, Class<?> beanClass) {
    forgetWhatIsGone();
    Known known = known(beanClass);
    if (known.members().isEmpty()
        || (!known.recreated()
            && !known.instances().add(new Instance(bean, known.instances(), gone)))) {
      return;
    }
    // A change may have arrived since the bean was injected, or may arrive now, so catch up in a
    // loop.
    long seen;
    do {
      seen = changes.get();
      for (LiveMember member : known.members()) {
        if (member.points().stream().anyMatch(point -> values.needsInjection(point, beanClass))) {
          put(beanClass, member, List.of(bean), Runnable::run)
              .values()
              .forEach(
                  // Log only the exception's class: its message may quote the value, which may be a
                  // secret.
                  failure ->
                      LOG.log(
                          System.Logger.Level.WARNING,
                          "cannot inject a new value into {0}: {1}",
                          member,
                          failure.getClass().getName()));
        }
      }
    } while (seen != changes.get());
  }

  /**
   * Records the bean's field values, and returns a task that detects those that it has assigned
   * since.
   */
  Runnable watchFields(Object bean, Class<?> beanClass) {
    Known known = known(beanClass);
    Map<LiveMember.OfField, Object> before = new HashMap<>();
    for (LiveMember member : known.members()) {
      if (member instanceof LiveMember.OfField field && !known.recreated()) {
        before.put(field, field.get(bean));
      }
    }
    long seen = changes.get();
    return () ->
        before.forEach(
            (field, former) -> {
              Object present = field.get(bean);
              // A field whose value differs was overwritten by the bean itself, unless this library
              // has set it in the meantime to apply a configuration change.
              if (!Objects.equals(former, present)
                  && !values.isRenewedTo(field.point(), present)
                  && seen == changes.get()) {
                rewritten.add(field);
              }
            });
  }

  /**
   * Returns the names of the fields that were injected with this value, but get no live updates
   * because their bean overwrites them in {@code @PostConstruct}.
   */
  List<String> rewrittenFields(ValuePoint point) {
    return rewritten.stream()
        .filter(member -> member.points().contains(point))
        .map(member -> member + " (assigned in @PostConstruct)")
        .toList();
  }

  /** Forgets all beans, once it is known that fields and setters are not updated live. */
  void forgetBeans() {
    classes.clear();
  }

  /** Creates and registers a {@code Live} holder for a value. */
  LiveValue holder(ValuePoint point, Class<?> owner) {
    forgetWhatIsGone();
    values.addHeld(point, owner);
    long seen = changes.get();
    LiveValue holder = new LiveValue(values.present(point, owner), owner, contexts);
    Set<Reference<?>> siblings =
        holders.computeIfAbsent(point, key -> ConcurrentHashMap.newKeySet());
    siblings.add(new Instance(holder, siblings, gone));
    // A configuration change that arrived before the holder was registered has not updated it. So
    // read the value again until no change has happened in between.
    while (seen != changes.get()) {
      seen = changes.get();
      holder.catchUp(values.present(point, owner));
    }
    return holder;
  }

  /**
   * Reloads the existing holders, which were filled from a Config that the runtime has since
   * replaced.
   */
  void reloadHolders() {
    holders.forEach(
        (point, references) ->
            present(references).stream()
                .map(LiveValue.class::cast)
                .forEach(holder -> holder.catchUp(values.present(point, holder.owner()))));
  }

  private void forgetWhatIsGone() {
    for (Reference<?> one = gone.poll(); one != null; one = gone.poll()) {
      ((Instance) one).siblings.remove(one);
    }
  }

  /**
   * Schedules a notification for the listeners of every {@code Live} that was injected with this
   * value. Called once the configuration change can no longer be undone.
   */
  void announce(ValuePoint point, PendingNotifications notices) {
    for (Object holder : present(holders.getOrDefault(point, Set.of()))) {
      ((LiveValue) holder).announce(notices);
    }
  }

  /**
   * Injects the changed values into every bean and {@code Live} holder that uses them.
   *
   * @param renewed the injection points that have a new value
   * @param inputs returns the names of the properties that an injection point depends on, both
   *     before and after the change
   * @param failures collects the exceptions from setting the fields and calling the setters
   */
  void refresh(
      Set<ValuePoint> renewed,
      long revision,
      Function<ValuePoint, Set<String>> inputs,
      TargetFailures failures) {
    if (renewed.isEmpty() && refusals.isEmpty()) {
      return;
    }
    changes.incrementAndGet();
    for (Known known : classes.values()) {
      for (LiveMember member : known.members()) {
        boolean concerned = !Collections.disjoint(member.points(), renewed);
        if ((concerned || !refusals.isEmpty()) && !rewritten.contains(member)) {
          update(known, member, concerned, inputs, failures);
        }
      }
    }
    for (ValuePoint point : renewed) {
      for (Object holder : present(holders.getOrDefault(point, Set.of()))) {
        LiveValue live = (LiveValue) holder;
        live.renew(values.present(point, live.owner()), revision);
      }
    }
  }

  private void update(
      Known known,
      LiveMember member,
      boolean concerned,
      Function<ValuePoint, Set<String>> inputs,
      TargetFailures failures) {
    List<Object> key = List.of(known.type(), member);
    Refusal refusal = refusals.get(key);
    boolean ended = refusal != null && refusal.names().stream().noneMatch(failures::holdsBack);
    if (!concerned && !ended) {
      return;
    }
    List<Object> beans = new ArrayList<>(present(known.instances()));
    if (ended) {
      refusals.remove(key);
    } else if (refusal != null) {
      beans.removeIf(refusal.beans()::contains);
      refusal.beans().clear();
    }
    Executor context =
        member instanceof LiveMember.OfMethod
            ? setter -> contexts.run(known.type(), setter)
            : Runnable::run;
    IdentityHashMap<Object, Throwable> failed = put(known.type(), member, beans, context);
    if (!failed.isEmpty()) {
      Set<String> madeFrom = new HashSet<>();
      member.points().forEach(point -> madeFrom.addAll(inputs.apply(point)));
      Set<String> names =
          failures.report(member.toString(), madeFrom, failed.values().iterator().next());
      if (!names.isEmpty()) {
        refusals.put(key, new Refusal(names, failed.keySet()));
      }
    }
  }

  private static List<?> present(Set<Reference<?>> references) {
    return references.stream().map(Reference::get).filter(Objects::nonNull).toList();
  }

  /**
   * Sets one field, or calls one setter, with the current configuration values on each of the
   * beans. Returns the exception for each bean on which that failed; one failure does not affect
   * the other beans.
   */
  private IdentityHashMap<Object, Throwable> put(
      Class<?> type, LiveMember member, List<?> beans, Executor context) {
    IdentityHashMap<Object, Throwable> failed = new IdentityHashMap<>();
    for (Object bean : beans) {
      try {
        List<Object> present = new ArrayList<>();
        member.points().forEach(point -> present.add(values.toInject(point, type)));
        context.execute(() -> member.set(bean, present));
      } catch (RuntimeException refused) {
        failed.put(bean, Objects.requireNonNullElse(refused.getCause(), refused));
      }
    }
    return failed;
  }
}
