package io.holdfast.driver.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.InvalidUrlException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Passwords that change, and those who give them. */
@Tag("unit")
class CredentialsTest {
  private static final String PROVIDER =
      "credentialsProvider=io.holdfast.driver.internal.TestCredentials";

  @TempDir Path directory;
  private FakeMember member;

  @BeforeEach
  void start() throws IOException {
    member = FakeMember.start();
    member.password = "first";
  }

  @AfterEach
  void stop() throws InterruptedException {
    member.close();
  }

  private Connection connect(String options) {
    Properties properties = new Properties();
    // Machines that run tests may be slow.
    properties.setProperty("requestTimeout", "30s");
    return Drivers.connect("etcd://me@" + member.endpoint() + "?" + options, properties);
  }

  @Test
  void readsTheFileAgainWhenItsPasswordIsRefused() throws IOException {
    Path file = Files.writeString(directory.resolve("password"), "\ufefffirst\r\n");
    try (Connection connection = connect("passwordFile=" + file)) {
      connection.get("a");
      member.password = "second";
      member.token.incrementAndGet();
      HoldfastException refused = assertThrows(HoldfastException.class, () -> connection.get("a"));
      assertEquals("28000", refused.state());
      Files.writeString(file, "zwölf", StandardCharsets.ISO_8859_1);
      String notText =
          assertThrows(HoldfastException.class, () -> connection.get("a")).getMessage();
      assertTrue(notText.contains("not UTF-8 at line 1; save it as UTF-8"), notText);
      Files.writeString(file, "second\r\n", StandardCharsets.UTF_16);
      connection.get("a");
      assertEquals(2, member.ranges.get());
      Files.delete(file);
      member.token.incrementAndGet();
      HoldfastException missing = assertThrows(HoldfastException.class, () -> connection.get("a"));
      assertEquals("28000", missing.state());
      assertTrue(missing.getMessage().contains("does not exist"), missing.getMessage());
    }
  }

  @Test
  void aSignInThatEndsJustAfterTheDeadlineIsATimeout() {
    TestCredentials.source = () -> "first";
    try (Connection warmUp = connect(PROVIDER)) {
      warmUp.get("a");
    }
    // The provider is asked twice, because each answer must come within the request timeout.
    AtomicInteger asked = new AtomicInteger();
    TestCredentials.source =
        () -> {
          TimeUnit.SECONDS.sleep(2);
          return asked.getAndIncrement() == 0 ? "outdated" : "first";
        };
    try (Connection connection = connect(PROVIDER + "&requestTimeout=4s")) {
      HoldfastException late = assertThrows(HoldfastException.class, () -> connection.get("a"));
      assertEquals(ErrorState.TIMED_OUT, late.errorState(), late.getMessage());
      assertTrue(late.getMessage().contains("authentication did not finish"), late.getMessage());
    }
  }

  @Test
  void asksTheApplicationOnceMoreWhenThePasswordIsRefused() {
    AtomicInteger asked = new AtomicInteger();
    TestCredentials.source = () -> asked.incrementAndGet() == 1 ? "old" : "first";
    try (Connection connection = connect(PROVIDER)) {
      connection.get("a");
      connection.get("a");
      assertEquals(2, asked.get());
      TestCredentials.source = () -> "wr0ng" + asked.incrementAndGet();
      member.token.incrementAndGet();
      HoldfastException refused = assertThrows(HoldfastException.class, () -> connection.get("a"));
      assertEquals("28000", refused.state());
      assertFalse(refused.getMessage().contains("wr0ng"), refused.getMessage());
      assertEquals(4, asked.get());
    }
  }

  @Test
  void anApplicationThatThrowsOrGivesNothingIsNamed() {
    try (Connection connection = connect(PROVIDER)) {
      TestCredentials.source =
          () -> {
            throw new IllegalStateException("s3cret");
          };
      assertRefused(connection, "TestCredentials failed");
      TestCredentials.source =
          () -> {
            throw new StackOverflowError("s3cret");
          };
      assertRefused(connection, "TestCredentials failed");
      TestCredentials.source = () -> null;
      assertRefused(connection, "returned no password");
      TestCredentials.source = () -> "first";
      assertTrue(connection.get("a").isEmpty());
    }
  }

  private static void assertRefused(Connection connection, String words) {
    HoldfastException refused = assertThrows(HoldfastException.class, () -> connection.get("a"));
    assertEquals("28000", refused.state());
    assertTrue(refused.getMessage().contains(words), refused.getMessage());
    assertFalse(refused.getMessage().contains("s3cret"), refused.getMessage());
  }

  @Test
  void anApplicationThatBlocksForeverHoldsNothingUp() throws Exception {
    Semaphore asked = new Semaphore(0);
    Semaphore interrupted = new Semaphore(0);
    TestCredentials.source =
        () -> {
          asked.release();
          try {
            new CountDownLatch(1).await();
            return "";
          } catch (InterruptedException expected) {
            interrupted.release();
            throw expected;
          }
        };
    Connection connection = connect(PROVIDER + "&requestTimeout=300ms");
    HoldfastException late = assertThrows(HoldfastException.class, () -> connection.get("a"));
    assertTrue(late.getMessage().matches(".*(timed out|did not finish).*"), late.getMessage());
    assertTrue(interrupted.tryAcquire(30, TimeUnit.SECONDS), "the first thread still waits");
    connection.async().get("a");
    assertTrue(asked.tryAcquire(2, 30, TimeUnit.SECONDS), "nobody is asked again");
    connection.close();
    assertTrue(interrupted.tryAcquire(30, TimeUnit.SECONDS), "the second thread still waits");
  }

  @Test
  void aStoreThatIsDownIsToldAsSuch() throws Exception {
    member.stop();
    Path file = Files.writeString(directory.resolve("password"), "first");
    try (Connection connection = connect("requestTimeout=1s&passwordFile=" + file)) {
      HoldfastException failed = assertThrows(HoldfastException.class, () -> connection.get("a"));
      assertEquals("08001", failed.state());
      assertTrue(failed.getMessage().contains("refused"), failed.getMessage());
    }
  }

  @Test
  void refusesWhatDoesNotFitTogether() throws IOException {
    Path file = Files.writeString(directory.resolve("password"), "first");
    assertUnusable(PROVIDER + "&passwordFile=" + file, "one of them");
    assertUnusable("credentialsProvider=com.example.Vault", "internal.TestCredentials");
    assertUnusable("passwordFile=" + directory.resolve("none"), "cannot be read");
    Properties both = new Properties();
    both.setProperty("password", "s3cret");
    InvalidUrlException refused =
        assertThrows(
            InvalidUrlException.class,
            () -> Drivers.connect("etcd://me@127.0.0.1?passwordFile=" + file, both).close());
    assertTrue(refused.getMessage().contains("one of them"), refused.getMessage());
  }

  private void assertUnusable(String options, String words) {
    InvalidUrlException refused =
        assertThrows(InvalidUrlException.class, () -> connect(options).close());
    assertTrue(refused.getMessage().contains(words), refused.getMessage());
  }
}
