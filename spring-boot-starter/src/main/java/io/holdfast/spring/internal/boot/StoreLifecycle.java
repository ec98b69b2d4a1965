package io.holdfast.spring.internal.boot;

import io.holdfast.config.core.schema.SchemaOutput;
import io.holdfast.config.core.schema.SchemaTarget;
import io.holdfast.formats.schema.ApplicationSchema;
import io.holdfast.spring.internal.live.BeanTracker;
import io.holdfast.spring.internal.live.ExpressionGuard;
import io.holdfast.spring.internal.live.Provenance;
import io.holdfast.spring.internal.live.Updater;
import io.holdfast.spring.internal.schema.SpringSchema;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.event.ApplicationContextInitializedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.boot.context.event.ApplicationStartingEvent;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/** Takes the store through the life of one {@code SpringApplication}. */
public final class StoreLifecycle implements ApplicationListener<ApplicationEvent> {
  private static final System.Logger LOG = System.getLogger(StoreLifecycle.class.getName());

  private record Run(
      Updater updater,
      Optional<SpringStore> store,
      Optional<SchemaOutput> schemaFile,
      boolean follows) {}

  private volatile boolean mayOpen;
  private volatile Optional<Run> run = Optional.empty();
  private volatile Optional<BeanTracker> beans = Optional.empty();

  /** Does nothing for Spring Cloud's refresh and its bootstrap context, or in an AOT build. */
  void open(ConfigurableEnvironment environment) {
    MutablePropertySources sources = environment.getPropertySources();
    List<StoreImport.Marker> markers =
        sources.stream()
            .filter(StoreImport.Marker.class::isInstance)
            .map(StoreImport.Marker.class::cast)
            .toList();
    if (mayOpen && !sources.contains("bootstrap") && !Boolean.getBoolean("spring.aot.processing")) {
      mayOpen = false;
      Optional<StoreImport.Location> strongest =
          markers.stream().findFirst().map(marker -> marker.location);
      SpringSettings settings =
          new SpringSettings(
              environment,
              strongest.map(one -> one.url),
              strongest.filter(one -> one.optional).isPresent());
      if (markers.stream()
          .anyMatch(marker -> !strongest.orElseThrow().url.startsWith(marker.location.url))) {
        LOG.log(
            System.Logger.Level.INFO,
            "several stores are imported; using the one with the highest precedence");
      }
      Updater updater = new Updater(environment);
      updater.source().provenance().allow(settings.allowedExpressions());
      Optional<SchemaOutput> schemaFile = settings.schemaFile();
      boolean follows = settings.follows();
      Optional<SpringStore> store = settings.open(updater);
      run = Optional.of(new Run(updater, store, schemaFile, follows));
      if (store.isPresent()) {
        sources.stream()
            .filter(StoreLifecycle::isBelowStore)
            .findFirst()
            .ifPresentOrElse(
                first -> sources.addBefore(first.getName(), updater.source()),
                () -> sources.addLast(updater.source()));
      }
    }
    markers.forEach(marker -> sources.remove(marker.getName()));
  }

  /** Whichever file has the import, the store overrides all files. */
  private static boolean isBelowStore(PropertySource<?> source) {
    return source instanceof StoreImport.Marker
        || source.getName().startsWith("Config resource ")
        || source.getName().equals("defaultProperties");
  }

  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }

  @Override
  public void onApplicationEvent(ApplicationEvent event) {
    if (!isOwn(event.getSource())) {
      return;
    }
    if (event instanceof ApplicationStartingEvent) {
      mayOpen = true;
      return;
    }
    run.ifPresent(one -> advance(one, event));
    if (event instanceof ApplicationContextInitializedEvent initialized
        && run.flatMap(Run::store).isEmpty()) {
      ExpressionGuard.installInChild(initialized.getApplicationContext());
    }
  }

  /** The events of child contexts arrive here too. */
  private boolean isOwn(Object source) {
    return source instanceof SpringApplication application
        ? application.getListeners().contains(this)
        : beans.filter(one -> one.context().equals(source)).isPresent();
  }

  private void advance(Run current, ApplicationEvent event) {
    if (event instanceof ApplicationContextInitializedEvent initialized) {
      prepare(current, initialized.getApplicationContext(), initialized.getSpringApplication());
    } else if (event instanceof ApplicationStartedEvent) {
      started(current, beans.orElseThrow());
    } else if (event instanceof AvailabilityChangeEvent<?> change
        && change.getState() == ReadinessState.ACCEPTING_TRAFFIC) {
      current.updater.startupEnded();
      current.store.ifPresent(SpringStore::ready);
    } else if (event instanceof ApplicationFailedEvent || event instanceof ContextClosedEvent) {
      current.store.ifPresent(store -> store.stop(event instanceof ContextClosedEvent));
    }
  }

  private void prepare(
      Run current, ConfigurableApplicationContext context, SpringApplication application) {
    BeanTracker tracker =
        current.updater.attach(context, application.getAllSources(), current.follows);
    beans = Optional.of(tracker);
    if (current.store.isPresent() || current.schemaFile.isPresent()) {
      tracker.install();
    }
    current.store.ifPresent(
        store -> {
          ExpressionGuard.install(context, current.updater.source());
          context.getBeanFactory().registerSingleton("holdfastConfig", store);
        });
  }

  private static void started(Run current, BeanTracker tracker) {
    ConfigurableApplicationContext context = tracker.context();
    Provenance provenance = current.updater.source().provenance();
    Function<SchemaTarget, ApplicationSchema> schema =
        target ->
            current
                .updater
                .source()
                .unrecorded(
                    () -> SpringSchema.build(context, target, tracker.declarations(), provenance));
    current.schemaFile.ifPresent(
        file ->
            file.write(
                current
                    .updater
                    .source()
                    .unrecorded(
                        () ->
                            SpringSchema.buildForFile(
                                context, file.target(), tracker.declarations(), provenance))));
    current.store.ifPresent(
        store -> store.started(context, () -> Readiness.checks(context), schema::apply));
  }
}
