package io.holdfast.spring.internal.boot;

import io.holdfast.config.core.rollout.RequestedExit;
import io.holdfast.driver.shared.internal.PostponedMetrics;
import io.holdfast.spring.internal.live.ExpressionGuard;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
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

/** Passes the events of one {@code SpringApplication} on to its {@link Instance}. */
public final class StoreLifecycle implements ApplicationListener<ApplicationEvent> {
  private static final System.Logger LOG = System.getLogger(StoreLifecycle.class.getName());

  /**
   * Without a web server, a runner that lasts longer than this is taken to be the application's
   * main work.
   */
  private static final long RUNNER_SECONDS = 10;

  private final CompletableFuture<Boolean> isWorker = new CompletableFuture<>();
  private final Runnable onRestart = this::refuseTraffic;
  private volatile boolean mayOpen;
  private volatile boolean starting;
  private volatile boolean follows;

  /**
   * Whether this is the last context that its {@code SpringApplicationBuilder} starts. The
   * application has started only when the last one has.
   */
  private volatile boolean isLast;

  /** Records the driver's metrics of the startup, once Spring Boot has its meter registry. */
  private volatile Runnable recordMetrics = () -> {};

  private volatile Optional<Instance> instance = Optional.empty();
  private volatile Optional<ConfigurableApplicationContext> context = Optional.empty();

  /**
   * Opens the store, except for Spring Cloud's refresh and bootstrap contexts, and in an AOT build.
   */
  void open(ConfigurableEnvironment environment, SpringApplication application) {
    MutablePropertySources sources = environment.getPropertySources();
    List<StoreImport.Marker> markers =
        sources.stream()
            .filter(StoreImport.Marker.class::isInstance)
            .map(StoreImport.Marker.class::cast)
            .toList();
    if (mayOpen && !sources.contains("bootstrap") && !AheadOfTime.isProcessing()) {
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
      follows = settings.follows();
      recordMetrics = PostponedMetrics.begin();
      Instance opened = Instance.of(environment, settings, Hierarchy.parentOf(application), isLast);
      instance = Optional.of(opened);
      if (opened.store.isPresent()) {
        Precedence.insert(opened.updater.source(), sources);
      }
    }
    markers.forEach(marker -> sources.remove(marker.getName()));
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
      starting = true;
      isLast = !Hierarchy.hasNextContext();
    } else if (event instanceof ApplicationContextInitializedEvent initialized) {
      prepare(initialized.getApplicationContext(), initialized.getSpringApplication());
    } else if (event instanceof ApplicationStartedEvent started) {
      recordMetrics.run();
      if (instance.flatMap(one -> one.store).isPresent()) {
        RequestedExit.addListener(onRestart);
      }
      reach(Instance.Phase.REFRESHED);
      if (started.getSpringApplication().getWebApplicationType() == WebApplicationType.NONE) {
        watchRunners();
      }
    } else if (event instanceof AvailabilityChangeEvent<?> change
        && change.getState() == ReadinessState.ACCEPTING_TRAFFIC) {
      isWorker.complete(false);
      ready();
    } else if (event instanceof ApplicationFailedEvent failed) {
      end(false);
      Hierarchy.parentOf(failed.getSpringApplication()).stream()
          .flatMap(Instance::relatedTo)
          .forEach(Instance::nextContextFailed);
    } else if (event instanceof ContextClosedEvent) {
      end(true);
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The future is ignored, because nothing waits for
  // the runners.
  private void watchRunners() {
    isWorker
        .completeOnTimeout(true, RUNNER_SECONDS, TimeUnit.SECONDS)
        .thenAccept(
            working -> {
              if (working) {
                ready();
              }
            });
  }

  private void refuseTraffic() {
    context.ifPresent(own -> AvailabilityChangeEvent.publish(own, ReadinessState.REFUSING_TRAFFIC));
  }

  private void ready() {
    starting = false;
    reach(Instance.Phase.READY);
  }

  /** Returns whether an event comes from this application, and not from a child context. */
  private boolean isOwn(Object source) {
    return source instanceof SpringApplication application
        ? application.getListeners().contains(this)
        : context.filter(source::equals).isPresent();
  }

  private void reach(Instance.Phase phase) {
    ConfigurableApplicationContext own = context.orElseThrow();
    instance.ifPresent(one -> one.reached(own, phase));
    if (isLast) {
      // This is the last context to start, so notify every Instance in the hierarchy: each may have
      // been waiting for it.
      Stream.concat(instance.stream(), Instance.relatedTo(own)).forEach(Instance::advance);
    }
  }

  private void prepare(ConfigurableApplicationContext own, SpringApplication application) {
    context = Optional.of(own);
    if (instance.filter(one -> one.store.isEmpty()).isPresent()
        && own.getParent() instanceof ConfigurableApplicationContext parent) {
      Instance.inheritedBy(own)
          .ifPresent(
              inherited -> {
                instance = Optional.of(inherited);
                Precedence.inherit(
                    inherited.updater.source(),
                    parent.getEnvironment().getPropertySources(),
                    own.getEnvironment().getPropertySources());
              });
    }
    instance.ifPresent(
        one -> {
          one.updater.source().startingWhile(() -> starting);
          one.add(own, application.getAllSources(), follows);
        });
    if (instance.flatMap(one -> one.store).isEmpty()) {
      ExpressionGuard.installInChild(own);
      AheadOfTime.prepare(own.getBeanFactory());
    }
  }

  private void end(boolean requested) {
    recordMetrics.run();
    RequestedExit.removeListener(onRestart);
    isWorker.complete(false);
    starting = false;
    instance.ifPresent(one -> one.remove(context, requested));
  }
}
