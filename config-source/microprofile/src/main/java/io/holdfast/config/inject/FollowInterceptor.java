package io.holdfast.config.inject;

import io.holdfast.config.internal.framework.ArcInstances;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.Priority;
import jakarta.enterprise.inject.CreationException;
import jakarta.inject.Inject;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InvocationContext;

/**
 * Registers each bean for live updates as soon as it is injected, in containers that use {@link
 * LiteFollowing}.
 */
@FollowsConfig
@Interceptor
@Priority(Interceptor.Priority.LIBRARY_BEFORE)
class FollowInterceptor {
  private final Following following;

  @Inject
  FollowInterceptor(Following following) {
    this.following = following;
  }

  @PostConstruct
  void follow(InvocationContext call) {
    following.createdByQuarkus(call.getTarget());
    Runnable comparison =
        following.beforePostConstruct(
            call.getTarget(), ArcInstances.declaredClass(call.getTarget()));
    try {
      call.proceed();
    } catch (RuntimeException unchecked) {
      throw unchecked;
    } catch (Exception checked) {
      // Wrap the checked exception, as the container does for a bean without interceptors.
      throw new CreationException(checked);
    }
    comparison.run();
  }
}
