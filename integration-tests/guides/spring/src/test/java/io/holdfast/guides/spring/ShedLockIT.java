package io.holdfast.guides.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.holdfast.driver.AsyncConnection;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.coordination.Coordination;
import io.holdfast.harness.Await;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.JavaProcess;
import io.holdfast.shedlock.HoldfastLockProvider;
import io.micrometer.core.instrument.Metrics;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** ShedLock's own provider tests, and failures of the store. */
@Tag("process")
@Tag("library-features")
class ShedLockIT extends AbstractExtensibleLockProviderIntegrationTest {
  private static Cluster cluster;
  private static Connection store;

  @BeforeAll
  static void start(@TempDir Path folder) {
    cluster = Cluster.start(Flavor.HOLDFAST, 1, folder);
    store = Drivers.connect("etcd://" + cluster.endpoints() + "?requestTimeout=1m");
    // The first write is slow, and must not count against the lock of a test.
    store.put("warm-up", "");
  }

  @AfterAll
  static void stop() {
    store.close();
    cluster.close();
  }

  /**
   * ShedLock's tests sleep for fixed times. With a clock that only they advance, a slow machine
   * cannot fail them.
   */
  @BeforeEach
  void stopTheClock(TestInfo test) {
    if (!test.getDisplayName().matches("(fuzzTest|shouldTimeout|shouldLockAtLeastFor).*")) {
      sleepFor(Duration.ZERO);
    }
  }

  @Override
  protected void sleepFor(Duration duration) {
    ClockProvider.setClock(Clock.fixed(ClockProvider.now().plus(duration), ZoneOffset.UTC));
  }

  @AfterEach
  void restoreTheClock() {
    ClockProvider.setClock(Clock.systemUTC());
  }

  @Override
  protected ExtensibleLockProvider getLockProvider() {
    return new HoldfastLockProvider(store, "locks/");
  }

  @Override
  protected void assertLocked(String name) {
    assertTrue(lockedUntil(name).isAfter(ClockProvider.now()));
  }

  @Override
  protected void assertUnlocked(String name) {
    assertFalse(lockedUntil(name).isAfter(ClockProvider.now()));
  }

  private static Instant lockedUntil(String name) {
    return endOf("locks/" + name);
  }

  private static Instant endOf(String key) {
    return Instant.parse(store.get(key).orElseThrow().value().asUtf8().split(" ", -1)[1]);
  }

  /** Returns a provider that runs the fault after each call of a method of its connection. */
  private static LockProvider withFault(String afterMethod, Runnable fault) {
    return withFault(Set.of(afterMethod), fault);
  }

  private static LockProvider withFault(Set<String> afterMethods, Runnable fault) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          Object result = method.invoke(store, arguments);
          if (afterMethods.contains(method.getName())) {
            fault.run();
          }
          return result;
        };
    return new HoldfastLockProvider(proxy(Connection.class, handler), "locks/");
  }

  @Test
  void aLostResponseLosesNoLock() {
    LockProvider provider =
        withFault(
            "txn",
            () -> {
              throw new HoldfastException(
                  ErrorState.OUTCOME_UNKNOWN, "lost", "", List.of(), 0, true, null);
            });
    provider.lock(lockConfig(LOCK_NAME1)).orElseThrow().unlock();
    assertUnlocked(LOCK_NAME1);
  }

  @Test
  void anAttemptThatAFailoverDelaysDoesNotRepeatTheRun() {
    LockConfiguration tick = lockConfig(LOCK_NAME1, Duration.ofMinutes(1), Duration.ofSeconds(1));
    getLockProvider().lock(tick).orElseThrow().unlock();
    assertEquals(
        Optional.empty(), withFault("range", () -> sleepFor(Duration.ofSeconds(3))).lock(tick));
  }

  @Test
  void aTimeoutIsRetriedWithinLockAtLeastFor() {
    AtomicInteger attempts = new AtomicInteger();
    LockProvider provider =
        withFault(
            "range",
            () -> {
              if (attempts.incrementAndGet() <= 3) {
                throw new HoldfastException(ErrorState.TIMED_OUT, "timed out");
              }
            });
    assertThrows(LockException.class, () -> provider.lock(lockConfig(LOCK_NAME1)));
    assertEquals(1, attempts.get());
    assertTrue(
        provider
            .lock(lockConfig(LOCK_NAME1, Duration.ofHours(1), Duration.ofHours(1)))
            .isPresent());
  }

  @Test
  @Timeout(60)
  void aRetryDoesNotWaitBeyondLockAtLeastFor() {
    AtomicInteger reads = new AtomicInteger();
    AsyncConnection silent =
        proxy(AsyncConnection.class, (proxy, method, arguments) -> new CompletableFuture<>());
    Connection unreachable =
        proxy(
            Connection.class,
            (proxy, method, arguments) -> {
              if (method.getName().equals("range")) {
                reads.incrementAndGet();
                throw new HoldfastException(ErrorState.TIMED_OUT, "timed out");
              }
              return method.getName().equals("async") ? silent : method.invoke(store, arguments);
            });
    LockProvider provider = new HoldfastLockProvider(unreachable, "locks/");
    LockConfiguration tick = lockConfig("waiting", Duration.ofMinutes(1), Duration.ofSeconds(1));
    String message = assertThrows(LockException.class, () -> provider.lock(tick)).getMessage();
    assertEquals("cannot acquire the lock waiting: timed out", message);
    assertEquals(1, reads.get(), "a blocking read waits for the whole request timeout");
  }

  @Test
  void eachWaitThatMayHaveDelayedOtherRunsIsLogged() {
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    Logger logger = (Logger) LoggerFactory.getLogger(HoldfastLockProvider.class);
    logger.addAppender(log);
    try {
      LockProvider slow = withFault("range", () -> sleepFor(Duration.ofSeconds(3)));
      Duration atMost = Duration.ofMinutes(1);
      SimpleLock rare = slow.lock(lockConfig("rare", atMost, Duration.ZERO)).orElseThrow();
      rare.extend(atMost, Duration.ZERO).orElseThrow().unlock();
      getLockProvider().lock(lockConfig("quick", atMost, Duration.ZERO)).orElseThrow().unlock();
    } finally {
      logger.detachAppender(log);
    }
    assertEquals(
        Collections.nCopies(3, "the job rare has waited 3000 ms for the store"),
        log.list.stream()
            .map(one -> one.getFormattedMessage().split(";", -1)[0])
            .filter(line -> line.startsWith("the job "))
            .toList());
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  @Test
  void aReleaseOutlastsAnOutage() {
    AtomicInteger failures = new AtomicInteger();
    LockProvider provider =
        withFault(
            "range",
            () -> {
              if (failures.getAndDecrement() > 0) {
                throw new HoldfastException(ErrorState.CONNECTION_FAILED, "refused");
              }
            });
    SimpleLock lock = provider.lock(lockConfig(LOCK_NAME1)).orElseThrow();
    failures.set(6);
    lock.unlock();
    Await.until(
        () -> !lockedUntil(LOCK_NAME1).isAfter(ClockProvider.now()),
        Duration.ofMinutes(2),
        () -> "the lock was not released");
  }

  @Test
  void anExpiredHolderDoesNotReleaseItsSuccessor() {
    SimpleLock expired = getLockProvider().lock(lockConfig(LOCK_NAME1)).orElseThrow();
    sleepFor(Duration.ofHours(1));
    assertTrue(getLockProvider().lock(lockConfig(LOCK_NAME1)).isPresent());
    expired.unlock();
    assertLocked(LOCK_NAME1);
  }

  @Test
  void anInterruptedJobReleasesItsLock() {
    SimpleLock lock = getLockProvider().lock(lockConfig(LOCK_NAME1)).orElseThrow();
    Thread.currentThread().interrupt();
    lock.unlock();
    assertTrue(Thread.interrupted());
    assertUnlocked(LOCK_NAME1);
  }

  @Test
  void jobsThatEndDuringAShutdownReleaseTheirLocks(@TempDir Path folder) throws Exception {
    String log;
    try (JavaProcess application =
        new JavaProcess(
            JavaProcess.OWN_JAVA,
            folder,
            List.of(
                "-cp",
                System.getProperty("java.class.path"),
                LongJobs.class.getName(),
                "--spring.application.name=long",
                "--spring.main.web-application-type=none",
                "--spring.lifecycle.timeout-per-shutdown-phase=100ms",
                "--holdfast.config.url=etcd://" + cluster.endpoints(),
                "--holdfast.config.startup-timeout=2m",
                "--holdfast.config.driver.requestTimeout=1m"))) {
      List.of("awaited", "interrupted", "endless")
          .forEach(job -> application.await("running " + job));
      log = application.stop();
    }
    String prefix = Coordination.of(store, "long", "default").prefix() + "shedlock/";
    assertFalse(endOf(prefix + "awaited").isAfter(Instant.now()), log);
    assertFalse(endOf(prefix + "interrupted").isAfter(Instant.now()), log);
    assertTrue(endOf(prefix + "endless").isAfter(Instant.now()), log);
    assertTrue(
        log.contains("cannot release the lock endless: the application stops while the job"), log);
  }

  @Test
  void runsAreCountedUnlessAnotherInstanceHasClaimedThem() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    Metrics.addRegistry(registry);
    try {
      store.put("locks/corrupt", "not a time");
      store.put("locks/ahead", "2999-01-01T00:00:00Z 2999-01-01T00:00:01Z token");
      assertThrows(LockException.class, () -> getLockProvider().lock(lockConfig("corrupt")));
      assertEquals(Optional.empty(), getLockProvider().lock(lockConfig("ahead")));
      SimpleLock taken = getLockProvider().lock(lockConfig("taken")).orElseThrow();
      assertEquals(Optional.empty(), getLockProvider().lock(lockConfig("taken")));
      taken.unlock();
      assertEquals(
          List.of("ahead clock 1.0", "corrupt error 1.0"),
          registry.find("holdfast.jobs.skipped").counters().stream()
              .filter(one -> one.count() > 0)
              .map(
                  one ->
                      one.getId().getTag("name")
                          + " "
                          + one.getId().getTag("reason")
                          + " "
                          + one.count())
              .sorted()
              .toList());
    } finally {
      Metrics.removeRegistry(registry);
    }
  }

  @Test
  void aClaimWithAnUnknownOutcomeDoesNotBlockLaterRuns() {
    AtomicInteger calls = new AtomicInteger();
    LockProvider provider =
        withFault(
            Set.of("range", "txn"),
            () -> {
              int call = calls.incrementAndGet();
              if (call >= 2 && call <= 4) {
                throw new HoldfastException(
                    ErrorState.TIMED_OUT, "lost", "", List.of(), 0, call == 2, null);
              }
            });
    assertThrows(LockException.class, () -> provider.lock(lockConfig("unknown")));
    Await.until(
        () -> !lockedUntil("unknown").isAfter(ClockProvider.now()),
        Duration.ofMinutes(1),
        () -> "the lock was not released");
  }

  @Test
  void anInvalidRecordNamesItsKey() {
    store.put("locks/edited", "not a time");
    assertEquals(
        "cannot acquire the lock edited: invalid job record in locks/edited; delete the key",
        assertThrows(LockException.class, () -> getLockProvider().lock(lockConfig("edited")))
            .getMessage());
  }
}
