package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.harness.Postgres;
import io.holdfast.harness.fault.Needs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;

/** Rotates the credentials of a real PostgreSQL, in each order. */
@Tag("process")
@Tag("spring-features")
@ExtendWith(OutputCaptureExtension.class)
class PasswordRotationIT extends WithPools {
  private static final Plan STAGES = new Plan("1,100%", Duration.ofSeconds(1), TIMEOUT);
  private static Postgres database;

  private final Rollouts rollouts = Administration.of(STORE).rollouts();
  private final List<HikariDataSource> pools = new ArrayList<>();
  private final AtomicLong requests = new AtomicLong();
  private final Queue<RuntimeException> failures = new ConcurrentLinkedQueue<>();
  private final Set<String> credentialsSeen = ConcurrentHashMap.newKeySet();
  private int drafts;

  @BeforeAll
  static void startDatabase(@TempDir Path directory) throws IOException {
    assumeTrue(Postgres.programs().isPresent() || Needs.lacking("PostgreSQL"));
    database = new Postgres(directory);
  }

  @AfterAll
  static void stopDatabase() {
    if (database != null) {
      database.close();
    }
  }

  @BeforeEach
  void createRole() {
    database.execute("create user " + name + " password 'hush-1'");
    settings.putAll(
        Map.of(
            "spring.datasource.url",
            database.url(),
            HIKARI + "maximum-pool-size",
            "2",
            HIKARI + "connection-timeout",
            "120000",
            "holdfast.config.report",
            "true"));
    change(USER + "=" + name, PASSWORD + "=hush-1");
  }

  private void startInstance() {
    startWithPool();
    pools.add(pool());
    assertEquals(name, userOf(pool()));
    await(() -> report().split("\"id\":", -1).length > pools.size());
    // A connection that is opened later could meet the next password.
    await(() -> pool().getHikariPoolMXBean().getTotalConnections() == 2);
  }

  private void setPassword(String password) {
    database.execute("alter user " + name + " password '" + password + "'");
  }

  private void roll(Plan plan, Map<String, String> properties) {
    String prefix = "config/" + name + "/";
    drafts++;
    rollouts.create(
        Draft.of(
            name + "-" + drafts,
            prefix,
            "",
            properties.entrySet().stream()
                .map(one -> KeyChange.put(prefix + one.getKey(), one.getValue()))
                .toArray(KeyChange[]::new)));
    rollouts.start(name + "-" + drafts, plan);
  }

  private Rollout rollout() {
    return rollouts.get(name + "-" + drafts).orElseThrow();
  }

  private Rollout awaitEnd(Rollout.State expected) {
    await(
        () -> {
          assertFalse(report().contains("hush-"));
          return !rollout().state().isActive();
        });
    Rollout ended = rollout();
    assertEquals(expected, ended.state(), () -> ended.run().orElseThrow().reason().toString());
    return ended;
  }

  private void assertCompletes(Map<String, String> properties) {
    roll(STAGES, properties);
    assertEquals(
        properties.keySet().stream().map(one -> one + " applied").collect(Collectors.toSet()),
        awaitEnd(Rollout.State.COMPLETED).findings().evidence().stream()
            .map(one -> one.property() + " " + one.state())
            .collect(Collectors.toSet()));
  }

  private void assertRolledBack(String cause) {
    String reason = awaitEnd(Rollout.State.ROLLED_BACK).run().orElseThrow().reason().orElseThrow();
    assertTrue(reason.contains(cause) && !reason.contains("hush-"), reason);
  }

  /** Some requests retire the connections, as their maximum lifetime would. */
  private void request(HikariDataSource pool) {
    Credentials credentials = pool.getCredentials();
    credentialsSeen.add(credentials.getUsername() + " " + credentials.getPassword());
    try {
      new JdbcTemplate(pool).execute("select pg_sleep(0.005)");
      if (requests.incrementAndGet() % 200 == 0) {
        pool.getHikariPoolMXBean().softEvictConnections();
      }
    } catch (RuntimeException failure) {
      failures.add(failure);
    }
  }

  @Test
  void stagedRotationsFailNoRequest(CapturedOutput log) throws InterruptedException {
    for (int instance = 0; instance < 2; instance++) {
      startInstance();
    }
    ExecutorService clients = Executors.newCachedThreadPool();
    for (int client = 0; client < 8; client++) {
      HikariDataSource pool = pools.get(client % pools.size());
      clients.execute(
          () -> {
            while (!clients.isShutdown()) {
              request(pool);
            }
          });
    }
    String second = name + "b";
    try {
      roll(STAGES, Map.of(PASSWORD, "hush-wrong"));
      assertRolledBack("SQL state 28P01");
      assertServedAs(name, "a wrong password");

      setPassword("hush-2");
      assertCompletes(Map.of(PASSWORD, "hush-2"));
      assertServedAs(name, "a new password");

      database.execute("create user " + second + " password 'hush-3'");
      assertCompletes(Map.of(USER, second, PASSWORD, "hush-3"));
      database.execute("alter user " + name + " nologin");
      assertServedAs(second, "a new user");
    } finally {
      clients.shutdown();
    }
    assertTrue(clients.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    assertEquals(List.of(), List.copyOf(failures));
    assertEquals(Set.of(name + " hush-1", name + " hush-2", second + " hush-3"), credentialsSeen);
    assertFalse(log.getAll().contains("hush-"));
  }

  private void assertServedAs(String user, String step) {
    pools.forEach(pool -> await(() -> userOfNewConnection(pool).equals(user)));
    long before = requests.get();
    await(() -> requests.get() > before + 500);
    System.out.printf("After %s: %d requests, %d failed%n", step, requests.get(), failures.size());
  }

  @Test
  void aStoredPasswordIsAppliedOnceTheDatabaseHasIt() {
    startInstance();
    change(PASSWORD + "=hush-2");
    assertRejected("SQL state 28P01");
    assertEquals(name, userOfNewConnection(pool()));
    setPassword("hush-2");
    assertEquals(name, userOfNewConnection(pool()));
    await(() -> config().rejected().isEmpty());
    assertEquals("hush-2", property(PASSWORD));
    assertApplied();

    change(PASSWORD + "=hush-1");
    assertRejected("SQL state 28P01");
    assertEquals(name, userOfNewConnection(pool()), "a revert keeps the password that works");
  }

  @Test
  void aChangeDuringAnOutageIsAppliedAfterIt() {
    startInstance();
    setPassword("hush-2");
    database.close();
    try {
      change(PASSWORD + "=hush-2");
      assertRejected("SQL state 08001");
    } finally {
      database.start();
    }
    await(() -> config().rejected().isEmpty());
    assertEquals(name, userOfNewConnection(pool()));
  }

  @Test
  void anInstanceDoesNotStartWithAStagedWrongPassword() {
    startInstance();
    roll(STAGES.withRestart(TIMEOUT), Map.of(PASSWORD, "hush-wrong"));
    await(
        () ->
            rollout()
                .findings()
                .waitingFor()
                .filter(what -> what.contains("to start"))
                .isPresent());
    assertThrows(BeanCreationException.class, this::startWithPool);
    assertRolledBack("failed to start");
  }
}
