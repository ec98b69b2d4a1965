package io.holdfast.spring.internal.live;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.core.status.Outcome;
import io.holdfast.formats.keys.StoredProperty;
import io.holdfast.formats.rollout.Evidence;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Applies a revision in two steps. First each target that it concerns converts and validates the
 * new values. The properties that one rejects keep their previous values everywhere; then the
 * others take effect.
 */
public final class Updater {
  private static final System.Logger LOG = System.getLogger(Updater.class.getName());

  /** A target that may have missed the changes since these values. */
  private record Late(Target target, Values values) {}

  private final StorePropertySource source;
  private final PropertyEvidence evidence;
  private final StartupCode code;
  private final Contexts contexts = new Contexts();
  private final Queue<Late> late = new ConcurrentLinkedQueue<>();
  final Listeners listeners = new Listeners();
  private final Refresh refresh = new Refresh(this);

  /** Held while values are bound or set, by a change or by Spring Cloud's own refresh. */
  final Object beanLock = new Object();

  private volatile Sources sources;

  private volatile Runnable wake = () -> {};
  private volatile boolean applying;

  // Those of the thread that applies changes.
  private final List<Rejection> rejections = new ArrayList<>();
  private Values offered;

  public Updater(ConfigurableEnvironment environment) {
    source = new StorePropertySource(environment);
    offered = source.current();
    sources = new Sources(List.of(environment), source);
    code = new StartupCode(source.lookups);
    evidence = new PropertyEvidence(source, () -> sources);
  }

  public StorePropertySource source() {
    return source;
  }

  public PropertyEvidence evidence() {
    return evidence;
  }

  public Contexts contexts() {
    return contexts;
  }

  public Refresh refresh() {
    return refresh;
  }

  Sources sources() {
    return sources;
  }

  /** The uniform names that the placeholders of a text look up in the store. */
  public Set<String> referencesOf(String text) {
    return sources.referencesOf(text);
  }

  /** Sets the first values. {@code requestApply} has {@link #apply} called again. */
  public void startWith(ConfigSnapshot first, Runnable requestApply) {
    wake = requestApply;
    offered = new Values(first, NameOrder.of(sources.environment().getPropertySources()));
    source.publish(offered);
    evidence.startWith(first);
  }

  /** Connects a context, whose environment may be a converted one. */
  public BeanTracker attach(
      ConfigurableApplicationContext context, Set<Object> applicationSources, boolean follows) {
    sources =
        new Sources(
            Stream.concat(
                    contexts.active().filter(one -> !one.isAdopted()).map(BeanTracker::context),
                    Stream.of(context))
                .map(ConfigurableApplicationContext::getEnvironment)
                .distinct()
                .toList(),
            source);
    source.provenance().attach(sources.environment());
    code.addSources(applicationSources);
    return BeanTracker.attach(context, this, code, follows, Optional.empty());
  }

  public void startupEnded() {
    sources
        .ignoredIn(source.current().snapshot)
        .forEach(
            name ->
                LOG.log(
                    System.Logger.Level.WARNING,
                    "{0} is ignored in the store; set it in a file or in the environment",
                    name));
    source.lookups.startupEnded();
  }

  /** A target has an object that was made from these values, perhaps while a change was applied. */
  void created(Target target, Values values) {
    if (!values.isMarker() && (applying || !values.equals(source.current()))) {
      late.add(new Late(target, values));
      wake.run();
    }
  }

  void requestApply() {
    wake.run();
  }

  /** Applies what is valid of a snapshot. Called by one thread at a time. */
  public Outcome apply(ConfigSnapshot snapshot) {
    Values before = source.current();
    List<Rejection> known = List.copyOf(rejections);
    Set<String> required = evidence.restartRequired();
    boolean retries = known.stream().anyMatch(one -> one.target().mayAcceptNow());
    if (retries) {
      rejections.clear();
    }
    applying =
        retries
            || snapshot.revision() != offered.snapshot.revision()
            || !snapshot.differences(offered.snapshot).isEmpty();
    try {
      refresh.progress.applying(true);
      List<Target> all = contexts.targets();
      if (applying) {
        offer(offered.changedTo(snapshot), all);
      }
      applying = false;
      catchUp();
    } finally {
      applying = false;
      refresh.progress.idle();
    }
    evidence.conclude(rejections, snapshot);
    listeners.applied(before, source.current());
    Map<String, String> reasons = listeners.failures();
    for (Rejection rejection : rejections) {
      reasons.put(rejection.title(), rejection.reason());
      if (!known.contains(rejection)) {
        LOG.log(
            System.Logger.Level.WARNING,
            "{0} rejected the change of {1}: {2}",
            rejection.target().title(),
            String.join(", ", rejection.names()),
            rejection.reason());
      }
    }
    evidence.restartRequired().stream()
        .filter(name -> !required.contains(name))
        .forEach(
            name ->
                LOG.log(
                    System.Logger.Level.WARNING,
                    "restart required for {0}: it was read at startup by {1}. For live updates,"
                        + " inject a Live<T>. "
                        + Evidence.RESTART_SETTINGS,
                    name,
                    evidence.of(name).detail()));
    return new Outcome(reasons, evidence.restartRequired(), reasons.isEmpty(), reasons.isEmpty());
  }

  /** Updates the beans that were created during a change. */
  private void catchUp() {
    for (Late one = late.poll(); one != null; one = late.poll()) {
      synchronized (beanLock) {
        Change change = new Change(sources, one.values, source.current());
        commit(change, prepare(change, List.of(one.target)));
      }
    }
    refresh.recreate(rejections::add, () -> true);
    refresh.announce(new Change(sources, source.current(), source.current()), rejections::add);
  }

  private void offer(Values next, List<Target> all) {
    if (!rejections.isEmpty()) {
      Change news = new Change(sources, offered, next);
      // One rejection may be the result of another, so all are tried again together.
      if (rejections.stream()
          .anyMatch(
              one ->
                  !Collections.disjoint(one.names(), news.names)
                      || !news.effectsOn(one.target()).isEmpty())) {
        rejections.clear();
      }
    }
    offered = next;
    Values previous = source.current();
    // Each further round holds back more properties. One after a setter's failure restores the
    // other beans.
    Set<String> held;
    Values announced = previous;
    do {
      held = heldNames();
      Map<String, Optional<StoredProperty>> kept =
          held.stream().collect(Collectors.toMap(name -> name, previous.snapshot::property));
      Values candidate =
          held.isEmpty()
              ? next
              : next.changedTo(next.snapshot.with(next.snapshot.revision(), kept));
      if (takesEffect(new Change(sources, source.current(), candidate), all, held)
          && refresh.isEnabled()) {
        refresh.announce(new Change(sources, announced, candidate), rejections::add);
        announced = candidate;
      }
    } while (!held.equals(heldNames()));
  }

  /** Returns false if further properties have been rejected. */
  private boolean takesEffect(Change change, List<Target> all, Set<String> held) {
    synchronized (beanLock) {
      List<Update> updates = prepare(change, all);
      if (!held.equals(heldNames())) {
        return false;
      }
      evidence.changing(change);
      refresh.progress.applying(false);
      source.publish(change.after);
      commit(change, updates);
      refresh.progress.applying(true);
    }
    refresh.recreate(rejections::add, () -> held.equals(heldNames()));
    return held.equals(heldNames());
  }

  private Set<String> heldNames() {
    return rejections.stream().flatMap(one -> one.names().stream()).collect(Collectors.toSet());
  }

  private List<Update> prepare(Change change, List<Target> candidates) {
    List<Update> updates = new ArrayList<>();
    for (Target target : candidates) {
      Update update = new Update(source, target, change);
      if (!update.effects.isEmpty() && succeeds(update, () -> target.prepare(update))) {
        updates.add(update);
      }
    }
    return updates;
  }

  private void commit(Change change, List<Update> updates) {
    // Fields need not be volatile: a thread that sees a new object must see all of its state.
    VarHandle.releaseFence();
    updates.forEach(update -> succeeds(update, () -> update.actions.forEach(Runnable::run)));
    evidence.add(updates);
    refresh.committed(change, updates);
  }

  private boolean succeeds(Update update, Runnable step) {
    try {
      step.run();
      return true;
    } catch (RuntimeException failure) {
      rejections.add(Rejection.of(update, failure));
      return false;
    }
  }

  /** Notifies the application's listeners of what has changed since the last call. */
  public void notifyListeners(ApplicationEventPublisher events) {
    Map<String, String> failures = listeners.failures();
    listeners.announce(events, evidence.restartRequired());
    if (!failures.equals(listeners.failures())) {
      wake.run();
    }
  }
}
