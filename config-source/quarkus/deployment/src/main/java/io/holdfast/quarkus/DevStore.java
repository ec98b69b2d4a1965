package io.holdfast.quarkus;

import io.holdfast.testing.StoreOfJvm;
import io.quarkus.deployment.builditem.Startable;

/** The store that Dev Services start and stop. It survives restarts of the application. */
final class DevStore implements Startable {
  private StoreOfJvm store;

  @Override
  public void start() {
    store = StoreOfJvm.start();
  }

  @Override
  public String getConnectionInfo() {
    return store.url();
  }

  /** Returns null, because the store runs as a process, not in a container. */
  @Override
  public String getContainerId() {
    return null;
  }

  @Override
  public void close() {
    store.close();
  }
}
