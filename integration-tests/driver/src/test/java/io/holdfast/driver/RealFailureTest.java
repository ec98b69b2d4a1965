package io.holdfast.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.harness.RealStore;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a real member refuses, and what is said of it. */
@Tag("process")
@Tag("etcd")
class RealFailureTest {
  private static final KeyRange MANY = KeyRange.prefix("many/");
  private static RealStore store;

  @BeforeAll
  static void start() {
    store = RealStore.borrow();
  }

  @AfterAll
  static void stop() {
    if (store != null) {
      store.close();
    }
  }

  @Test
  void aWriteThatIsTooLargeIsKnownNotToBeExecuted() {
    try (Connection connection = Drivers.connect(store.url() + "?requestTimeout=30s")) {
      // The members' limit is 1.5 MiB, and above 2 MiB the message is not even received.
      for (int megabytes : new int[] {2, 3, 20}) {
        String value = "x".repeat(megabytes * 1_000_000);
        HoldfastException refused =
            assertThrows(HoldfastException.class, () -> connection.put("large", value));
        assertEquals(ErrorState.MESSAGE_TOO_LARGE, refused.errorState());
        assertFalse(refused.outcomeUnknown());
        assertTrue(
            refused.getMessage().contains("--max-request-bytes"), () -> refused.getMessage());
      }
      assertTrue(connection.get("large").isEmpty());
    }
  }

  @Test
  void aTransactionThatReadsTooMuchNamesTheLimit() {
    try (Connection connection = Drivers.connect(store.url() + "?requestTimeout=30s")) {
      // One more condition stands for the range itself.
      for (int key = 0; key < 127; key++) {
        connection.put("many/%03d".formatted(key), "");
      }
      assertEquals(127, readAllAndWrite(connection, "elsewhere"));
      connection.put("many/127", "");
      HoldfastException refused =
          assertThrows(HoldfastException.class, () -> readAllAndWrite(connection, "never written"));
      assertFalse(refused.outcomeUnknown());
      assertTrue(refused.getMessage().contains("--max-txn-ops"), () -> refused.getMessage());
      assertTrue(refused.getMessage().contains("inTransaction"), () -> refused.getMessage());
      assertTrue(connection.get("never written").isEmpty());
      int read = connection.inTransaction(view -> view.range(MANY).size());
      assertEquals(128, read);
    }
  }

  private static int readAllAndWrite(Connection connection, String key) {
    return connection.inTransaction(
        view -> {
          view.put(key, "1");
          return view.range(MANY).size();
        });
  }
}
