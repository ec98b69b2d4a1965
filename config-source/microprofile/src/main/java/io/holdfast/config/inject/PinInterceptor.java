package io.holdfast.config.inject;

import io.holdfast.config.ConfigPin;
import io.holdfast.config.PinnedConfig;
import jakarta.annotation.Priority;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InvocationContext;

/** Implements {@code @PinnedConfig}: pins all lookups to one revision during a method call. */
@PinnedConfig
@Interceptor
@Priority(Interceptor.Priority.LIBRARY_BEFORE)
class PinInterceptor {
  @AroundInvoke
  Object pin(InvocationContext call) throws Exception {
    try (ConfigPin pin = ConfigPin.take()) {
      return call.proceed();
    }
  }
}
