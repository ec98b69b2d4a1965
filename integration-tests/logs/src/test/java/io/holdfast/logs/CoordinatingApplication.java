package io.holdfast.logs;

import io.holdfast.driver.Connection;
import io.holdfast.driver.CredentialsProvider;
import io.holdfast.driver.coordination.Coordination;
import io.holdfast.driver.discovery.ServiceInstance;
import io.holdfast.driver.discovery.Services;
import io.holdfast.driver.election.Elections;
import io.holdfast.driver.lock.Locks;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.se.SeContainerInitializer;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Readiness;

/** A CDI application that takes a lock, leads and registers, and then prints its readiness. */
@Singleton
public class CoordinatingApplication {
  private static final Duration LONG = Duration.ofMinutes(10);

  @Inject Connection connection;
  @Inject Coordination coordination;
  @Inject Locks locks;
  @Inject Elections elections;
  @Inject Services services;
  @Inject @Readiness Instance<HealthCheck> checks;

  /** Reads the password of {@code application create}. */
  public static final class Vault implements CredentialsProvider {
    @Override
    public String password(String user) throws IOException {
      return Files.readString(Path.of(user + ".password")).strip();
    }
  }

  /** Takes the place of an implementation of MicroProfile Health. */
  private static final class StatusOnly extends HealthCheckResponseBuilder {
    private boolean up;

    @Override
    public HealthCheckResponseBuilder name(String name) {
      return this;
    }

    @Override
    public HealthCheckResponseBuilder withData(String key, String value) {
      return this;
    }

    @Override
    public HealthCheckResponseBuilder withData(String key, long value) {
      return this;
    }

    @Override
    public HealthCheckResponseBuilder withData(String key, boolean value) {
      return this;
    }

    @Override
    public HealthCheckResponseBuilder up() {
      return status(true);
    }

    @Override
    public HealthCheckResponseBuilder down() {
      return status(false);
    }

    @Override
    public HealthCheckResponseBuilder status(boolean up) {
      this.up = up;
      return this;
    }

    @Override
    public HealthCheckResponse build() {
      return new HealthCheckResponse(
          "check",
          up ? HealthCheckResponse.Status.UP : HealthCheckResponse.Status.DOWN,
          Optional.empty());
    }
  }

  public static void main(String[] arguments) throws InterruptedException {
    HealthCheckResponse.setResponseProvider(StatusOnly::new);
    SeContainerInitializer.newInstance()
        .addBeanClasses(CoordinatingApplication.class)
        .initialize()
        .select(CoordinatingApplication.class)
        .get()
        .run();
  }

  private void run() throws InterruptedException {
    locks.lock("report").acquire();
    elections.election("sender").withTtl(LONG).campaign("me");
    services
        .withTtl(LONG)
        .register("shop", ServiceInstance.of("one", "127.0.0.1", 80))
        .awaitListed(LONG);
    Locks.of(connection, LONG).lock(coordination.prefix() + "data/own").acquire();
    System.out.println("coordinating");
    while (!Files.exists(Path.of("outage"))) {
      TimeUnit.MILLISECONDS.sleep(50);
    }
    System.out.println(
        "readiness " + checks.stream().map(check -> check.call().getStatus()).distinct().toList());
    Thread.currentThread().join();
  }
}
