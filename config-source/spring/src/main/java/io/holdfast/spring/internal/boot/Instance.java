package io.holdfast.spring.internal.boot;

import io.holdfast.config.core.log.Loggers;
import io.holdfast.config.core.schema.SchemaOutput;
import io.holdfast.config.core.settings.SourceSettings;
import io.holdfast.spring.internal.live.BeanTracker;
import io.holdfast.spring.internal.live.Contexts;
import io.holdfast.spring.internal.live.ExpressionGuard;
import io.holdfast.spring.internal.live.StorePropertySource;
import io.holdfast.spring.internal.live.Updater;
import io.holdfast.spring.internal.schema.SpringSchema;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * One running instance of an application: the Spring contexts of one hierarchy that read the same
 * keys. They share a connection to the store, a status report and a schema. Thread-safe.
 */
final class Instance {
  static final String BEAN_NAME = "holdfastConfig";
  private static final System.Logger LOG = Loggers.named("Instance");
  private static final List<Instance> OPEN = new CopyOnWriteArrayList<>();

  /** How far the start of a context has come. */
  enum Phase {
    REFRESHING,
    REFRESHED,
    READY
  }

  final Updater updater;
  final Optional<SpringStore> store;
  private final Optional<SourceSettings> settings;
  private final Optional<SchemaOutput> schemaFile;
  private final List<String> allowedExpressions;

  /**
   * The startup phase of each context that a {@code SpringApplication} created. Contexts that
   * libraries create are not included.
   */
  private final Map<ApplicationContext, Phase> contexts = new ConcurrentHashMap<>();

  private final AtomicBoolean described = new AtomicBoolean();
  private final AtomicBoolean ready = new AtomicBoolean();

  /** Connects to the store, if one is configured, and waits for its values. */
  private Instance(ConfigurableEnvironment environment, SpringSettings given) {
    updater = new Updater(environment);
    allowedExpressions = given.allowedExpressions();
    updater.source().provenance().allow(allowedExpressions);
    schemaFile = given.schemaFile();
    settings = given.store();
    given.explain();
    settings.ifPresent(one -> given.check());
    store = settings.map(one -> SpringStore.opened(one, updater));
  }

  /**
   * Returns the {@code Instance} for a Spring context that is starting. If a context in the
   * hierarchy of {@code parent} already has one for these settings, it is shared. Otherwise a new
   * one is created.
   *
   * @param isLast whether no further context is known to start after this one
   */
  static Instance of(
      ConfigurableEnvironment environment,
      SpringSettings given,
      Optional<ApplicationContext> parent,
      boolean isLast) {
    if (isLast && OPEN.stream().allMatch(other -> other.store.isEmpty())) {
      given.requireUrl();
    }
    return parent.stream()
        .flatMap(Instance::relatedTo)
        .filter(one -> one.serves(given))
        .findFirst()
        .orElseGet(() -> new Instance(environment, given));
  }

  /**
   * Returns the open {@code Instance}s that own a Spring context in the same parent-child hierarchy
   * as the given one.
   */
  static Stream<Instance> relatedTo(ApplicationContext context) {
    List<ApplicationContext> line = Contexts.lineOf(context);
    return OPEN.stream()
        .filter(
            one ->
                one.contexts.keySet().stream()
                    .anyMatch(own -> !Collections.disjoint(line, Contexts.lineOf(own))));
  }

  /**
   * Returns the {@code Instance} with a store that owns this Spring context or, failing that, the
   * closest of its ancestors. A child context inherits that store with its parent's environment.
   */
  static Optional<Instance> inheritedBy(ApplicationContext context) {
    return Contexts.lineOf(context).stream()
        .flatMap(
            ancestor ->
                OPEN.stream()
                    .filter(one -> one.store.isPresent() && one.contexts.containsKey(ancestor)))
        .findFirst();
  }

  private boolean serves(SpringSettings given) {
    Optional<SourceSettings> wanted = given.store();
    boolean sameFile = given.schemaFile().isEmpty() || given.schemaFile().equals(schemaFile);
    if (settings.isEmpty() || wanted.isEmpty()) {
      return settings.isEmpty() && wanted.isEmpty() && sameFile;
    }
    SourceSettings own = settings.get();
    SourceSettings other = wanted.get();
    boolean same =
        sameFile
            && own.url().equals(other.url())
            && own.driverProperties().equals(other.driverProperties())
            && own.layers().equals(other.layers())
            && own.documents() == other.documents()
            && allowedExpressions.equals(given.allowedExpressions())
            && (own.report().isPresent() || other.report().isEmpty())
            && (own.schema().isPresent() || other.schema().isEmpty());
    if (!same) {
      LOG.log(
          System.Logger.Level.INFO,
          "this context does not share an instance with another one of its hierarchy; for that, both need the same application name, profiles and holdfast.config settings");
    }
    return same;
  }

  /**
   * Adds a Spring context to this application instance. Call it before the context is refreshed.
   *
   * @param sources the sources of the {@code SpringApplication}, such as its main class
   * @param follows whether the context's beans are updated when stored values change
   */
  void add(ConfigurableApplicationContext context, Set<Object> sources, boolean follows) {
    BeanTracker tracker = updater.attach(context, sources, follows);
    if (store.isEmpty() && schemaFile.isEmpty()) {
      return;
    }
    if (contexts.isEmpty()) {
      OPEN.add(this);
    }
    contexts.put(context, Phase.REFRESHING);
    described.set(false);
    tracker.install();
    store.ifPresent(
        one -> {
          ExpressionGuard.install(context, updater.source());
          context.getBeanFactory().registerSingleton(BEAN_NAME, one);
        });
  }

  void reached(ApplicationContext context, Phase phase) {
    contexts.computeIfPresent(context, (same, former) -> former == Phase.READY ? former : phase);
  }

  /**
   * Starts applying changes once all contexts are refreshed, and reports readiness once all are
   * ready. Called when no further context is expected.
   */
  void advance() {
    if (!contexts.containsValue(Phase.REFRESHING) && !described.getAndSet(true)) {
      started();
    }
    if (areAllReady() && !ready.getAndSet(true)) {
      updater.startupEnded();
      store.ifPresent(SpringStore::ready);
    }
  }

  private boolean areAllReady() {
    return contexts.values().stream().allMatch(Phase.READY::equals);
  }

  private void started() {
    List<BeanTracker> beans = updater.contexts().refreshed();
    StorePropertySource source = updater.source();
    if (store.isPresent()) {
      contexts.keySet().stream()
          .map(one -> (ConfigurableEnvironment) one.getEnvironment())
          .distinct()
          .forEach(
              one ->
                  source
                      .unrecorded(
                          () -> Precedence.warningsOfFilesAbove(source, one.getPropertySources()))
                      .forEach(line -> LOG.log(System.Logger.Level.WARNING, line)));
    }
    schemaFile.ifPresent(
        file ->
            file.write(
                source.unrecorded(
                    () -> SpringSchema.buildForFile(beans, file.target(), source.provenance()))));
    store.ifPresent(
        one ->
            one.started(
                updater.contexts(),
                () -> Readiness.checks(updater.contexts()),
                target ->
                    source.unrecorded(
                        () -> SpringSchema.build(beans, target, source.provenance()))));
  }

  /**
   * Called when another context of the hierarchy fails to start. If all of this instance's own
   * contexts are ready and it was only waiting for the failed one, the instance stops and its start
   * counts as failed.
   */
  void nextContextFailed() {
    if (!ready.get() && areAllReady()) {
      stop(false);
    }
  }

  /**
   * Removes a Spring context that has closed or failed, and stops this instance if none is left.
   *
   * @param context empty if startup has failed before the context was created
   * @param requested true if the context was closed normally, false if its startup has failed
   */
  void remove(Optional<ConfigurableApplicationContext> context, boolean requested) {
    context.ifPresent(contexts::remove);
    if (contexts.isEmpty()) {
      stop(requested);
    }
  }

  private void stop(boolean requested) {
    OPEN.remove(this);
    store.ifPresent(one -> one.stop(requested));
  }
}
