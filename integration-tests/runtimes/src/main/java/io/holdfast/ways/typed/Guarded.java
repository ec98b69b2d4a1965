package io.holdfast.ways.typed;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Named;
import org.eclipse.microprofile.faulttolerance.Retry;
import org.eclipse.microprofile.faulttolerance.Timeout;

/** Its annotations can be overridden by properties. */
@Named("guarded")
@ApplicationScoped
@Retry
public class Guarded {
  @Timeout
  public void call() {}
}
