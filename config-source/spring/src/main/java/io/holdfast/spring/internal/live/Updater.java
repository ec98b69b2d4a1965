package io.holdfast.spring.internal.live;

import io.holdfast.config.core.apply.Adapter;
import io.holdfast.config.core.apply.Findings;
import io.holdfast.config.core.apply.Rejection;
import io.holdfast.config.core.apply.Round;
import io.holdfast.config.core.apply.Snapshots;
import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.core.status.Outcome;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * The Spring-specific part of applying a configuration change: updates the {@code Environment} and
 * the beans. The framework-independent {@code ChangeLoop} decides when, and with which values.
 */
public final class Updater implements Adapter {
  private static final System.Logger LOG = System.getLogger(Updater.class.getName());

  /**
   * A bean or field that may have missed a configuration change, because it was created during one
   * or from outdated values. It is brought up to date afterwards.
   *
   * @param values the stored values that it was created with
   */
  private record Late(Target target, Values values) {}

  private final StorePropertySource source;
  private final Findings findings = new Findings();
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

  // Only the thread that applies changes uses these fields.

  private Values previous;
  private Values announced;
  private Commit pending;

  public Updater(ConfigurableEnvironment environment) {
    source = new StorePropertySource(environment);

    sources = new Sources(List.of(environment), source);
    code = new StartupCode(source.lookups);
    evidence = new PropertyEvidence(source, () -> sources, findings, listeners);
  }

  public StorePropertySource source() {
    return source;
  }

  public PropertyEvidence evidence() {
    return evidence;
  }

  /** Returns the properties that would need a restart if they changed. */
  public Set<String> readOnce() {
    return evidence.readOnce(
        contexts.refreshed().stream()
            .flatMap(context -> context.targets().stream())
            .flatMap(target -> target.keptNames().stream())
            .collect(Collectors.toSet()));
  }

  public Findings findings() {
    return findings;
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

  /** Returns the normalized names that the placeholders of a text look up in the store. */
  public Set<String> referencesOf(String text) {
    return sources.referencesOf(text);
  }

  /** Sets the initial values. {@code requestApply} wakes the thread that applies changes. */
  public void startWith(ConfigSnapshot first, Runnable requestApply) {
    wake = requestApply;
    source.publish(new Values(first, NameOrder.of(sources.environment().getPropertySources())));
    evidence.startWith(first);
  }

  /**
   * Starts tracking the beans of a Spring context. The environment is taken from the context,
   * because Boot may have replaced the one that it had when the store was opened.
   *
   * @param applicationSources the sources of the {@code SpringApplication}, such as its main class
   * @param follows whether the context's beans are updated when stored values change
   */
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
    evidence.startupEnded();
  }

  /**
   * Records that a bean was built from these values. If they are outdated, or a change is being
   * applied, the bean is updated afterwards.
   */
  void created(Target target, Values values) {
    if (!values.isMarker() && (applying || !values.equals(source.current()))) {
      late.add(new Late(target, values));
      wake.run();
    }
  }

  void requestApply() {
    wake.run();
  }

  @Override
  public void inContext(Runnable steps) {
    previous = source.current();
    announced = previous;
    try {
      refresh.progress.applying(true);
      // Called only for its side effect: it analyzes the bytecode of new beans. Do that now,
      // because it must not happen later in the change, while beanLock is held.
      contexts.targets();
      steps.run();
    } finally {
      applying = false;
      refresh.progress.idle();
    }
  }

  @Override
  public void exclusively(Runnable steps) {
    synchronized (beanLock) {
      steps.run();
    }
  }

  /**
   * Returns false: the next change cannot be validated while the previous one is still being
   * applied to the beans. Validation compares a newly bound {@code @ConfigurationProperties} object
   * with the one that the previous change leaves behind.
   */
  @Override
  public boolean preparesDuringCommit() {
    return false;
  }

  private Values valuesOf(Snapshots snapshots) {
    return source.current().changedTo(snapshots.byStore().values().iterator().next());
  }

  @Override
  public Runnable prepare(Snapshots published, Snapshots candidate, Round round) {
    applying = true;
    Change change = new Change(sources, source.current(), valuesOf(candidate));
    for (String name : change.names) {
      change
          .after
          .find(name)
          .flatMap(value -> source.provenance().refusalWithoutGuard(name, value))
          .ifPresent(
              refusal ->
                  reject(
                      round,
                      new TargetFailure(
                          new Refresh.Step("the expression guard", any -> false),
                          new TreeSet<>(Set.of(name)),
                          refusal.getMessage())));
    }
    Prepared prepared = new Prepared(change, contexts.targets(), round);
    if (round.isFinal()) {
      evidence.findRestarts(change, prepared.updates, round);
    }
    return () -> {
      evidence.changing(change);
      refresh.progress.applying(false);
      source.publish(change.after);
      pending = prepared;
    };
  }

  @Override
  public Commit takeCommit(Snapshots committed, Snapshots published) {
    return pending;
  }

  /** A change with the validated updates of the beans and fields that it affects. */
  private final class Prepared implements Commit {
    private final Change change;
    private final List<Update> updates = new ArrayList<>();

    Prepared(Change change, List<Target> targets, Round round) {
      this.change = change;
      for (Target target : targets) {
        Update update = new Update(source, target, change);
        if (!update.effects.isEmpty() && succeeds(update, () -> target.prepare(update), round)) {
          updates.add(update);
        }
      }
    }

    @Override
    public void set(Round round) {
      run(round);
      requireRestarts(round);
      refresh.progress.applying(true);
    }

    void run(Round round) {
      // Fields need not be volatile, so a fence ensures that a thread that sees a new object sees
      // all of its state.
      VarHandle.releaseFence();
      updates.forEach(
          update -> succeeds(update, () -> update.actions.forEach(Runnable::run), round));
      evidence.add(updates);
      refresh.committed(change, updates);
      updates.clear();
    }

    @Override
    public void recreate(Round round) {
      refresh.recreate(failure -> reject(round, failure), round::stands);
      requireRestarts(round);
      if (round.stands() && refresh.isEnabled()) {
        refresh.announce(
            new Change(sources, announced, change.after), failure -> reject(round, failure));
        announced = change.after;
      }
    }

    /**
     * Has the properties undone that startup code turns out to keep. Whether it does can depend on
     * what an init method or a new refresh-scoped instance computes.
     */
    private void requireRestarts(Round round) {
      change.names.forEach(name -> round.requireRestart(name, evidence.missedBy(name)));
    }
  }

  /** Completes a change, and updates the beans that were created while it was applied. */
  @Override
  public Outcome conclude(Snapshots before, Snapshots after, Round round) {
    applying = false;
    Values current = source.current();
    for (Late one = late.poll(); one != null; one = late.poll()) {
      synchronized (beanLock) {
        new Prepared(new Change(sources, one.values, current), List.of(one.target), round)
            .run(round);
      }
    }
    refresh.recreate(failure -> reject(round, failure), () -> true);
    refresh.announce(new Change(sources, current, current), failure -> reject(round, failure));
    evidence.conclude(current.snapshot);
    listeners.applied(previous, current);
    Map<String, String> failures = listeners.failures();
    return new Outcome(failures, Set.of(), failures.isEmpty(), failures.isEmpty());
  }

  private boolean succeeds(Update update, Runnable step, Round round) {
    try {
      step.run();
      return true;
    } catch (RuntimeException failure) {
      reject(round, TargetFailure.of(update, failure));
      return false;
    }
  }

  private void reject(Round round, TargetFailure failure) {
    Target target = failure.target();
    Rejection.Inputs inputs =
        new Rejection.Inputs() {
          @Override
          public Set<String> changedBetween(Snapshots before, Snapshots after) {
            return new Change(sources, valuesOf(before), valuesOf(after))
                .effectsOn(target).stream()
                    .flatMap(effect -> effect.causes().stream())
                    .collect(Collectors.toSet());
          }

          @Override
          public boolean mayAcceptNow() {
            return target.mayAcceptNow();
          }
        };
    round.reject(
        new Rejection(
            failure.title(),
            target.title(),
            failure.names(),
            failure.reason(),
            failure.reason(),
            inputs));
  }

  /**
   * Notifies the application's listeners of what has changed since the last call.
   *
   * @param names includes the properties whose new stored value needs a restart
   */
  public void notifyListeners(ApplicationEventPublisher events, Set<String> names) {
    Map<String, String> failures = listeners.failures();
    listeners.announce(events, names, findings.restartRequired());
    if (!failures.equals(listeners.failures())) {
      wake.run();
    }
  }
}
