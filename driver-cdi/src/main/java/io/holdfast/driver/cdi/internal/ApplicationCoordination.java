package io.holdfast.driver.cdi.internal;

import io.holdfast.driver.InvalidUrlException;
import io.holdfast.driver.coordination.Coordination;
import io.holdfast.driver.shared.internal.SharedSettings;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.Optional;

/**
 * Owns the application's {@link Coordination}. It has a connection of its own, because the injected
 * one may lead to another store.
 */
@ApplicationScoped
public class ApplicationCoordination {
  @Inject ApplicationConnections connections;
  private Optional<Coordination> opened = Optional.empty();

  /** Returns the same one each time, and sends no request. */
  public synchronized Coordination open() {
    if (opened.isEmpty()) {
      SharedSettings settings =
          connections
              .settings("")
              .shared()
              .orElseThrow(
                  () ->
                      new InvalidUrlException(
                          "to inject locks, elections or services, "
                              + ConnectionSettings.ENABLE_SOURCE,
                          null));
      String profile = settings.checkedProfile();
      Coordination coordination =
          Coordination.of(
              settings.connectToOneMember(), settings.root(), settings.application(), profile);
      connections.settings("").shareCacheWith(coordination.connection());
      opened = Optional.of(settings.readOnly() ? coordination.asReadOnly() : coordination);
    }
    return opened.orElseThrow();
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
