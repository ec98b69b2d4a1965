package io.holdfast.driver.cdi.internal;

import io.holdfast.driver.InvalidUrlException;
import io.holdfast.driver.coordination.Coordination;
import io.holdfast.driver.lock.Locks;
import io.holdfast.driver.shared.internal.RunMode;
import io.holdfast.driver.shared.internal.SharedSettings;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Optional;

/**
 * Owns the application's {@link Coordination}. It has a connection of its own, because the
 * application's default {@code Connection} bean may point to a different store.
 */
@ApplicationScoped
public class ApplicationCoordination {
  private static final System.Logger LOG =
      System.getLogger(ApplicationCoordination.class.getName());

  @Inject ApplicationConnections connections;
  private Optional<Coordination> opened = Optional.empty();

  /**
   * Returns the application's locks, elections and services, creating them on the first call. Does
   * not contact the store.
   */
  public synchronized Coordination open() {
    if (opened.isEmpty()) {
      SharedSettings settings =
          connections
              .settings("")
              .forCoordination()
              .orElseThrow(
                  () ->
                      new InvalidUrlException(
                          "to inject locks, elections or services, set holdfast.url, or "
                              + ConnectionSettings.ENABLE_SOURCE,
                          null));
      String profile = settings.checkedProfile();
      if (settings.application().equals(ConnectionSettings.UNNAMED) && !settings.test()) {
        LOG.log(
            System.Logger.Level.WARNING,
            "this application shares its locks, elections and services with all others that have no"
                + " name; set holdfast.config.application");
      }
      Coordination coordination =
          Coordination.of(
              settings.connectToOneMember(), settings.root(), settings.application(), profile);
      connections.settings("").shareCacheWith(coordination.connection());
      opened = Optional.of(settings.readOnly() ? coordination.asReadOnly() : coordination);
    }
    return opened.orElseThrow();
  }

  /** Returns whether the locks are in memory, because this is a test without a store. */
  public boolean hasLocksInMemory() {
    return connections.settings("").forCoordination().isEmpty()
        && RunMode.current(List.of()) == RunMode.TEST;
  }

  /** Creates the bean for the application's locks. */
  public Locks locks() {
    if (!hasLocksInMemory()) {
      return open().locks();
    }
    LOG.log(System.Logger.Level.INFO, "this test has no store, so its locks are in memory");
    return Locks.inMemory();
  }

  @PreDestroy
  synchronized void close() {
    opened.ifPresent(
        coordination -> {
          coordination.close();
          coordination.connection().close();
        });
  }
}
