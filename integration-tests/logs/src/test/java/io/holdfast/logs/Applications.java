package io.holdfast.logs;

import io.grpc.ManagedChannel;
import io.grpc.okhttp.OkHttpChannelBuilder;
import io.holdfast.api.etcdserverpb.AuthGrpc;
import io.holdfast.api.etcdserverpb.AuthenticateRequest;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.enterprise.inject.se.SeContainerInitializer;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import org.eclipse.microprofile.config.ConfigProvider;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationContext;

/** A main class for each library. */
final class Applications {
  private Applications() {}

  static final class Driver {
    private Driver() {}

    public static void main(String[] arguments) throws Exception {
      try (Connection connection = Drivers.connect(System.getProperty("holdfast.url"))) {
        Follower.follow(() -> copy(connection));
      }
    }

    /** The value travels in both directions. */
    static String copy(Connection connection) {
      String value = connection.get(Follower.KEY).orElseThrow().value().asUtf8();
      connection.put("copy", value);
      return value;
    }
  }

  /** Has a gRPC channel of its own beside the driver's. */
  static final class OwnChannel {
    static final String USER = "user-of-own-channel";

    private OwnChannel() {}

    public static void main(String[] arguments) throws Exception {
      try (Connection connection = Drivers.connect(System.getProperty("holdfast.url"))) {
        Driver.copy(connection);
        ManagedChannel own =
            OkHttpChannelBuilder.forTarget(System.getProperty("endpoint")).usePlaintext().build();
        AuthGrpc.newBlockingStub(own)
            .authenticate(AuthenticateRequest.newBuilder().setName(USER).setPassword(USER).build());
        Follower.follow(() -> Driver.copy(connection));
      }
    }
  }

  static final class Jdbc {
    private Jdbc() {}

    public static void main(String[] arguments) throws Exception {
      try (var connection =
              DriverManager.getConnection("jdbc:" + System.getProperty("holdfast.url"));
          Statement statement = connection.createStatement()) {
        Follower.follow(
            () -> {
              try (ResultSet rows =
                  statement.executeQuery(
                      "SELECT value FROM kv WHERE key = '" + Follower.KEY + "'")) {
                rows.next();
                return rows.getString(1);
              }
            });
      }
    }
  }

  /** Uses the ConfigSource and the injected connection. */
  static final class Cdi {
    private Cdi() {}

    public static void main(String[] arguments) throws Exception {
      try (SeContainer container = SeContainerInitializer.newInstance().initialize()) {
        Driver.copy(container.select(Connection.class).get());
        Follower.follow(() -> ConfigProvider.getConfig().getValue("greeting", String.class));
      }
    }
  }

  @EnableAutoConfiguration
  static final class Spring {
    @Value("${greeting}")
    volatile String greeting;

    public static void main(String[] arguments) throws Exception {
      ApplicationContext context = SpringApplication.run(Spring.class);
      LoggingSystem logging = context.getBean(LoggingSystem.class);
      Spring bean = context.getBean(Spring.class);
      Follower.follow(
          () -> bean.greeting,
          () -> logging.setLogLevel(LoggingSystem.ROOT_LOGGER_NAME, LogLevel.TRACE));
    }
  }
}
