package io.holdfast.testing;

/**
 * A store for the whole JVM. It sets system properties, so that every application that starts later
 * reads its configuration from it.
 */
public final class StoreOfJvm implements AutoCloseable {
  private static final String URL = "holdfast.config.url";

  private final StoreServer server;

  private StoreOfJvm(StoreServer server) {
    this.server = server;
  }

  /** Starts a store and waits until it is ready. */
  public static StoreOfJvm start() {
    StoreServer server = StoreServer.start();
    System.setProperty(TestStore.PROPERTY, server.store().endpoint());
    System.setProperty(URL, server.url());
    return new StoreOfJvm(server);
  }

  /** Returns the connection URL. */
  public String url() {
    return server.url();
  }

  @Override
  public void close() {
    System.clearProperty(URL);
    System.clearProperty(TestStore.PROPERTY);
    server.close();
  }
}
