package io.holdfast.benchmarks.spring;

import io.holdfast.driver.Connection;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;

/**
 * The application of measure-spring.sh. Prints its start time and, with {@code --changes}, the
 * median and the first time from a write until its bean has the value, all in milliseconds.
 */
@SpringBootApplication
@EnableConfigurationProperties(Measured.Shop.class)
public class Measured {
  /** The bean that changes. */
  @ConfigurationProperties("shop")
  public static class Shop {
    private volatile String greeting = "";

    public void setGreeting(String greeting) {
      this.greeting = greeting;
    }
  }

  private interface Writer {
    void write(String value) throws IOException;
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    try (ConfigurableApplicationContext context =
        SpringApplication.run(Measured.class, arguments)) {
      System.out.println("start " + ManagementFactory.getRuntimeMXBean().getUptime());
      Environment settings = context.getEnvironment();
      int changes = settings.getProperty("changes", Integer.class, 0);
      if (changes > 0) {
        measure(
            context.getBean(Shop.class),
            settings.containsProperty("served-file")
                ? toConfigServer(settings)
                : ToHoldfast.writer(context),
            changes);
      }
    }
  }

  /** Loaded only with the starter. */
  private static final class ToHoldfast {
    static Writer writer(ApplicationContext context) {
      Connection store = context.getBean(Connection.class);
      store.get("connect");
      return value -> store.put("config/application/shop.greeting", value);
    }
  }

  /** Does not wait for the response: the time ends when the bean has the value. */
  private static Writer toConfigServer(Environment settings)
      throws IOException, InterruptedException {
    HttpClient http = HttpClient.newHttpClient();
    String actuator = "http://127.0.0.1:" + settings.getProperty("local.server.port") + "/actuator";
    http.send(
        HttpRequest.newBuilder(URI.create(actuator)).build(),
        HttpResponse.BodyHandlers.discarding());
    HttpRequest refresh =
        HttpRequest.newBuilder(URI.create(actuator + "/refresh"))
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    Path file = Path.of(settings.getRequiredProperty("served-file"));
    return value -> {
      Files.writeString(file, "shop.greeting=" + value);
      http.sendAsync(refresh, HttpResponse.BodyHandlers.discarding());
    };
  }

  private static void measure(Shop shop, Writer writer, int changes)
      throws IOException, InterruptedException {
    double[] millis = new double[changes];
    for (int change = 0; change < changes; change++) {
      Thread.sleep(500);
      String value = "value-" + change;
      long began = System.nanoTime();
      writer.write(value);
      while (!value.equals(shop.greeting)) {
        if (System.nanoTime() - began > TimeUnit.MINUTES.toNanos(1)) {
          throw new IllegalStateException("the change has not arrived within a minute");
        }
        LockSupport.parkNanos(200_000);
      }
      millis[change] = (System.nanoTime() - began) / 1e6;
    }
    System.out.println("first " + millis[0]);
    Arrays.sort(millis);
    System.out.println("change " + millis[changes / 2]);
  }
}
