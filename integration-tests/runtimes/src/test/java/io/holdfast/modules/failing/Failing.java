package io.holdfast.modules.failing;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;

/** Fails the start of its module. */
@ApplicationScoped
public class Failing {
  void started(@Observes Startup started) {
    throw new IllegalStateException("this module cannot start");
  }
}
