package io.holdfast.rollouts;

import io.holdfast.config.ConfigChanged;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.RequestScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.enterprise.inject.se.SeContainerInitializer;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;

/**
 * An application that is not ready while its {@code mode} starts with {@code bad}. It prints each
 * mode that it has, and takes over one that ends with {@code held} only when a file of that name
 * appears in its working directory. It exits for the mode {@code fatal}, and does not start unless
 * {@code workers} is a number. It ends with its standard input.
 */
public final class Shop {
  static final String MODE_LINE = "the mode is ";
  static final String WORKERS_LINE = "started with workers: ";

  /** It does not finish starting while this file is in its working directory. */
  static final String HOLD_FILE = "hold";

  private Shop() {}

  @Singleton
  static class Workers {
    private final String count;

    @Inject
    Workers(@ConfigProperty(name = "workers", defaultValue = "4") String count) {
      this.count = count;
    }

    void start(@Observes Startup started) throws InterruptedException {
      while (Files.exists(Path.of(HOLD_FILE))) {
        TimeUnit.MILLISECONDS.sleep(20);
      }
      System.out.println(WORKERS_LINE + Integer.parseInt(count));
    }
  }

  @Singleton
  static class Mode {
    @Inject
    @ConfigProperty(name = "mode")
    volatile String name;

    void changed(@Observes ConfigChanged changed) throws InterruptedException {
      String mode = changed.changes().get("mode").after().orElseThrow();
      System.out.println(MODE_LINE + mode);
      if (mode.equals("fatal")) {
        System.exit(1);
      }
      while (mode.endsWith("held") && !Files.exists(Path.of(mode))) {
        TimeUnit.MILLISECONDS.sleep(20);
      }
    }
  }

  @Readiness
  @RequestScoped
  static class ModeCheck implements HealthCheck {
    @Inject Mode mode;

    @Override
    public HealthCheckResponse call() {
      return response("mode", !mode.name.startsWith("bad"));
    }
  }

  /** Stands for the driver's check of the store, which is down during an election. */
  @Readiness
  @ApplicationScoped
  static class ConnectionCheck implements HealthCheck {
    @Inject Mode mode;

    @Override
    public HealthCheckResponse call() {
      return response("holdfast-connections", !mode.name.endsWith("held"));
    }
  }

  static HealthCheckResponse response(String name, boolean up) {
    return new HealthCheckResponse(
        name,
        up ? HealthCheckResponse.Status.UP : HealthCheckResponse.Status.DOWN,
        Optional.empty());
  }

  /** Takes its settings from the environment. */
  public static void main(String[] arguments) throws IOException {
    try (SeContainer container =
        SeContainerInitializer.newInstance()
            .addBeanClasses(Workers.class, Mode.class, ModeCheck.class, ConnectionCheck.class)
            .initialize()) {
      System.out.println(MODE_LINE + container.select(Mode.class).get().name);
      System.in.transferTo(OutputStream.nullOutputStream());
    }
  }
}
