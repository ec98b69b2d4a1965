package io.holdfast.config.internal;

import java.util.UUID;
import org.jboss.msc.Service;
import org.jboss.msc.service.ServiceActivator;
import org.jboss.msc.service.ServiceActivatorContext;
import org.jboss.msc.service.ServiceName;
import org.jboss.msc.service.StartContext;
import org.jboss.msc.service.StopContext;

/**
 * Closes an application's store connections when WildFly removes its deployment without a CDI
 * event, as after a failed deployment. This is a WildFly service, which WildFly stops early enough
 * that the classes for closing a connection can still be loaded. Only WildFly loads this class, and
 * only if this library is packaged in the application.
 */
public final class WildFlyRemoval implements ServiceActivator, Service {
  private final Deployment deployment = Deployment.of(WildFlyRemoval.class.getClassLoader());

  /** Called by WildFly. */
  public WildFlyRemoval() {}

  @Override
  public void activate(ServiceActivatorContext context) {
    ServiceName name = ServiceName.of("holdfast", "config", UUID.randomUUID().toString());
    context.getServiceTarget().addService(name).setInstance(this).install();
  }

  @Override
  public void start(StartContext context) {
    // Nothing to do: only the stop of this service matters.
  }

  @Override
  public void stop(StopContext context) {
    deployment.endUnlessStarted();
  }
}
