package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.zaxxer.hikari.HikariDataSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;

/** The ways to define a HikariCP pool, and what a change does to each. */
@Tag("process")
@Tag("spring-features")
@Tag("contract")
class PoolsIT extends WithPools {
  private final String url = "jdbc:h2:mem:" + name;

  @BeforeEach
  void createDatabase() {
    new JdbcTemplate(new DriverManagerDataSource(url + ";DB_CLOSE_DELAY=-1", "sa", ""))
        .execute(
            "create user blue password 'b'; create user green password 'g'; create user odd password '${a}#{b}'");
    for (String prefix : List.of("spring.datasource.", "app.second.", "app.inner.")) {
      settings.putAll(
          Map.of(prefix + "url", url, prefix + "username", "blue", prefix + "password", "b"));
    }
    settings.put(HIKARI + "minimum-idle", "0");
  }

  private void assertRotates(String bean, String prefix) {
    change(prefix + "username=green", prefix + "password=g");
    assertApplied();
    await(() -> userOfNewConnection(pool(bean)).equals("green"));
    change(prefix + "username", prefix + "password");
    assertApplied();
    await(() -> userOfNewConnection(pool(bean)).equals("blue"));
  }

  @Test
  void credentialsAreUpdatedUnderBothPrefixesBesideSpringCloud() {
    start(Complete.class);
    assertRotates("dataSource", "spring.datasource.");
    bean(ContextRefresher.class).refresh();
    assertRotates("dataSource", HIKARI);
    change(PASSWORD + "=wrong");
    bean(ContextRefresher.class).refresh();
    assertRejected("SQL state 28000");
    assertEquals("b", pool().getPassword());
  }

  @Test
  void credentialsAreUpdatedThroughPlaceholders() {
    settings.putAll(Map.of(USER, "${db.username:blue}", PASSWORD, "${db.password:b}"));
    startWithPool();
    assertRotates("dataSource", "db.");
  }

  @Test
  void aUserWaitsForItsPassword() {
    startWithPool();
    change(USER + "=odd");
    assertRejected("SQL state 28000");
    assertEquals("blue", pool().getUsername());
    putLiteral(PASSWORD, "${a}#{b}");
    change("unrelated=1");
    assertApplied();
    assertEquals("odd", userOf(pool()));
  }

  @Test
  void deletingTheValuesOfTheStartRestoresTheDefaults() {
    settings.keySet().removeAll(Set.of(USER, PASSWORD, HIKARI + "minimum-idle"));
    change(
        USER + "=green",
        PASSWORD + "=g",
        HIKARI + "maximum-pool-size=3",
        HIKARI + "minimum-idle=0");
    startWithPool();
    assertEquals("green", userOf(pool()));
    change(USER, PASSWORD, HIKARI + "maximum-pool-size", HIKARI + "minimum-idle");
    assertApplied();
    await(() -> userOfNewConnection(pool()).equals("sa"));
    assertEquals(List.of(10, 10), List.of(pool().getMaximumPoolSize(), pool().getMinimumIdle()));
  }

  @Test
  void aPoolGrowsAndShrinks() throws SQLException {
    settings.put(HIKARI + "maximum-pool-size", "1");
    startWithPool();
    try (Connection first = pool().getConnection()) {
      change(HIKARI + "maximumPoolSize=2");
      assertApplied();
      assertEquals("blue", userOf(pool()));
      change(HIKARI + "maximumPoolSize");
      await(() -> pool().getHikariPoolMXBean().getTotalConnections() == 1);
      assertTrue(first.isValid(0));
    }
    change(HIKARI + "maximum-pool-size=0");
    assertRejected("setMaximumPoolSize");
    assertEquals(1, pool().getMaximumPoolSize());
  }

  /** The definitions of Boot's manual. The class of the properties depends on Boot's version. */
  static class MorePools {
    @Bean(defaultCandidate = false)
    @ConfigurationProperties("app.second")
    Object secondProperties() {
      return BeanUtils.instantiateClass(ofBoot("DataSourceProperties"));
    }

    @Bean(defaultCandidate = false)
    @ConfigurationProperties("app.second.configuration")
    HikariDataSource second(@Qualifier("secondProperties") Object properties)
        throws ReflectiveOperationException {
      return build(properties);
    }

    @Bean(defaultCandidate = false)
    @ConfigurationProperties("app.third")
    DataSource third() {
      return DataSourceBuilder.create().username("blue").password("b").build();
    }

    @Bean(defaultCandidate = false)
    @ConfigurationProperties("app.inner")
    Object innerProperties() {
      return BeanUtils.instantiateClass(ofBoot("DataSourceProperties"));
    }

    @Bean(defaultCandidate = false)
    DataSource wrapper(@Qualifier("innerProperties") Object properties)
        throws ReflectiveOperationException {
      return new LazyConnectionDataSourceProxy(build(properties));
    }

    private static HikariDataSource build(Object properties) throws ReflectiveOperationException {
      Object builder =
          properties.getClass().getMethod("initializeDataSourceBuilder").invoke(properties);
      return ((DataSourceBuilder<?>) builder).type(HikariDataSource.class).build();
    }
  }

  static class Proxies implements BeanPostProcessor {
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
      return bean instanceof DataSource source
          ? new ProxyFactory(new LazyConnectionDataSourceProxy(source)).getProxy()
          : bean;
    }
  }

  @Test
  void eachPoolHasItsOwnPropertiesBehindWrappersAndProxies() {
    settings.put("app.third.jdbc-url", url);
    startWithPool(MorePools.class, Proxies.class);
    assertRotates("dataSource", "spring.datasource.");
    assertRotates("second", "app.second.");
    assertRotates("third", "app.third.");
    assertRotates("wrapper", "app.inner.");
    pool("wrapper").close();
    change(
        "app.second.username=green",
        "app.second.password=g",
        "app.second.configuration.maximum-pool-size=2");
    assertApplied();
    assertEquals(2, pool("second").getMaximumPoolSize());
    assertEquals("blue", pool().getUsername());
  }

  record Copier(@Qualifier("jdbcConnectionDetails") Object details) {}

  @Test
  void anotherUserOfTheCredentialsRequiresARestart() {
    start(Complete.class, Copier.class);
    change(USER + "=green", PASSWORD + "=g");
    assertEquals(Set.of(USER, PASSWORD), config().restartRequired());
    assertEquals("blue", userOf(pool()));
  }

  @Test
  void whatThePoolCannotChangeRequiresARestart() {
    start(Complete.class);
    change("spring.datasource.url=" + url + "-other", PASSWORD + "=other");
    assertEquals(Set.of("spring.datasource.url", PASSWORD), config().restartRequired());
    assertEquals("b", pool().getPassword());
    change("spring.datasource.url", PASSWORD);
    assertApplied();
    pool().setPassword("a token from other code");
    change(USER + "=green", PASSWORD + "=g");
    assertEquals(Set.of(USER, PASSWORD), config().restartRequired());
    assertEquals("blue", pool().getUsername());
  }

  @Test
  void theSchemaSaysWhatIsUpdated(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("schema.json");
    settings.put("holdfast.config.schema-file", file.toString());
    startWithPool();
    String schema = Files.readString(file);
    // A tilde marks a setting that needs no restart.
    for (String setting :
        List.of(
            "minimumidle=int~", "password=string?~", "poolname=string? ", "username=string?~")) {
      assertTrue(schema.contains(setting), () -> setting + " is not in " + schema);
    }
  }

  @Test
  void aLoginThatHangsIsRejectedAndRetried() {
    CompletableFuture<Void> responds = new CompletableFuture<>();
    settings.put(HIKARI + "connection-timeout", "1000");
    startWithPool();
    pool()
        .setDataSource(
            new DriverManagerDataSource(url) {
              @Override
              public Connection getConnection(String user, String password) throws SQLException {
                responds.join();
                return super.getConnection(user, password);
              }
            });
    change(USER + "=green", PASSWORD + "=g", HIKARI + "maximum-pool-size=2");
    assertRejected("no response within 1000 ms");
    assertEquals(2, pool().getMaximumPoolSize());
    responds.complete(null);
    await(() -> config().rejected().isEmpty());
    assertEquals("green", pool().getUsername());
  }
}
