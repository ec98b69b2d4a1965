package io.holdfast.config.internal.rollout;

import io.holdfast.config.core.rollout.ReadinessCheck;
import io.holdfast.config.internal.ModuleContexts;
import jakarta.enterprise.context.spi.CreationalContext;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanContainer;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Liveness;
import org.eclipse.microprofile.health.Readiness;
import org.eclipse.microprofile.health.Startup;

/**
 * Finds the health checks of a container. Liveness and startup checks count too: when they are
 * down, Kubernetes stops the instance with the same signal as in a scale-down. Loaded only with
 * MicroProfile Health.
 */
public final class HealthBeans {
  /** The driver's check of the store: a leader change must not roll back. */
  private static final String CONNECTION_CHECK = "holdfast-connections";

  /** This library's own bean is not even called: it throws without an implementation of Health. */
  private static final String OWN_PACKAGE = "io.holdfast.config.inject";

  private static final String ASYNC_CHECK = "io.smallrye.health.api.AsyncHealthCheck";

  private final BeanContainer container;
  private final Set<Bean<?>> all;
  private final ModuleContexts contexts;
  private final Config config;

  private HealthBeans(
      BeanContainer container, Set<Bean<?>> all, ModuleContexts contexts, Config config) {
    this.container = container;
    this.all = all;
    this.contexts = contexts;
    this.config = config;
  }

  /** The enabled checks, synchronous and asynchronous; each is called in its module's context. */
  public static List<ReadinessCheck> readinessChecks(
      BeanContainer container, Set<Bean<?>> all, ModuleContexts contexts, Config config) {
    HealthBeans beans = new HealthBeans(container, all, contexts, config);
    List<ReadinessCheck> checks = new ArrayList<>(beans.ofType(HealthCheck.class));
    asyncType().ifPresent(type -> checks.addAll(beans.ofType(type)));
    checks.sort(Comparator.comparing(ReadinessCheck::title));
    return checks;
  }

  private static Optional<Class<?>> asyncType() {
    try {
      return Optional.of(Class.forName(ASYNC_CHECK, false, HealthBeans.class.getClassLoader()));
    } catch (ClassNotFoundException withoutSmallRyeHealth) {
      return Optional.empty();
    }
  }

  private List<ReadinessCheck> ofType(Class<?> type) {
    Map<Bean<?>, String> kinds = new LinkedHashMap<>();
    for (Bean<?> bean : all) {
      if (bean.getTypes().contains(type)) {
        Stream.of(Readiness.class, Liveness.class, Startup.class)
            .filter(kind -> bean.getQualifiers().stream().anyMatch(kind::isInstance))
            .findFirst()
            .ifPresent(kind -> kinds.put(bean, kind.getSimpleName().toLowerCase(Locale.ROOT)));
      }
    }
    return kinds.keySet().stream()
        .filter(bean -> !bean.getBeanClass().getPackageName().equals(OWN_PACKAGE))
        .filter(bean -> isEnabled(bean.getBeanClass().getName()))
        .map(
            bean ->
                new ReadinessCheck(
                    kinds.get(bean),
                    bean.getBeanClass().getName(),
                    contexts.noteOnMissingContext(),
                    () -> callInContext(bean, type)))
        .toList();
  }

  /** By the settings of Quarkus and of SmallRye Health. */
  private boolean isEnabled(String className) {
    return Stream.of(
            "quarkus.smallrye-health.check.\"" + className + "\".enabled",
            "io.smallrye.health.check." + className + ".enabled")
        .allMatch(name -> config.getOptionalValue(name, Boolean.class).orElse(true));
  }

  private ReadinessCheck.Response callInContext(Bean<?> bean, Class<?> type) throws Exception {
    FutureTask<ReadinessCheck.Response> task = new FutureTask<>(() -> call(bean, type));
    contexts.run(bean.getBeanClass(), task);
    try {
      return task.get();
    } catch (ExecutionException wrapped) {
      if (wrapped.getCause() instanceof Error error) {
        throw error;
      }
      throw wrapped.getCause() instanceof Exception ofCheck ? ofCheck : wrapped;
    }
  }

  private ReadinessCheck.Response call(Bean<?> bean, Class<?> type) throws Exception {
    CreationalContext<?> dependents = container.createCreationalContext(bean);
    try {
      Object check = container.getReference(bean, type, dependents);
      HealthCheckResponse response =
          type == HealthCheck.class ? ((HealthCheck) check).call() : await(type, check);
      return new ReadinessCheck.Response(
          response.getName(),
          response.getStatus() == HealthCheckResponse.Status.UP
              || CONNECTION_CHECK.equals(response.getName()));
    } finally {
      dependents.release();
    }
  }

  /** By reflection, since the library depends on neither SmallRye Health nor Mutiny. */
  private static HealthCheckResponse await(Class<?> type, Object check) throws Exception {
    try {
      Method call = type.getMethod("call");
      Object stage =
          call.getReturnType().getMethod("subscribeAsCompletionStage").invoke(call.invoke(check));
      return (HealthCheckResponse) ((CompletionStage<?>) stage).toCompletableFuture().join();
    } catch (InvocationTargetException | CompletionException wrapped) {
      throw wrapped.getCause() instanceof Exception ofCheck ? ofCheck : wrapped;
    }
  }
}
