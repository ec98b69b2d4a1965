package io.holdfast.driver.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.holdfast.api.etcdserverpb.PutRequest;
import io.holdfast.api.etcdserverpb.PutResponse;
import io.holdfast.api.mvccpb.KeyValue;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorReason;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.internal.Failure.Executed;
import io.holdfast.driver.internal.Failure.Next;
import io.holdfast.driver.testing.GeneratedPage;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Goes through the table of {@link Failure} on the wire, and holds {@code
 * docs/reference/settings.md} to it. Run with {@code -Dholdfast.docs.update=true} to regenerate the
 * tables.
 */
@Tag("unit")
class FailureTableTest {
  private FakeStore failing;
  private FakeStore sound;

  @BeforeEach
  void start() throws IOException {
    failing = FakeStore.start();
    sound = FakeStore.start();
  }

  @AfterEach
  void stop() throws InterruptedException {
    failing.close();
    sound.close();
  }

  /** The first request of a connection goes to the first address. */
  private Connection connect(String options) {
    return Drivers.connect("etcd://" + failing.endpoint() + "," + sound.endpoint() + options);
  }

  static Stream<Arguments> rows() {
    return Stream.of(Failure.values())
        .flatMap(failure -> failure.codes().stream().map(code -> Arguments.of(failure, code)));
  }

  @ParameterizedTest
  @MethodSource("rows")
  void eachRowHoldsOnTheWire(Failure failure, Status.Code code) {
    String text = failure.text().isEmpty() ? "something else" : failure.text();
    failing.onPut = FakeStore.failing(code, text);
    failing.onRange = FakeStore.failing(code, text);
    boolean again = failure.next() == Next.ELSEWHERE || failure.next() == Next.LATER;
    try (Connection connection = connect("")) {
      if (again && failure.executed() == Executed.NO) {
        connection.put("a", "1");
        assertTrue(sound.puts.get() == 1 && failing.puts.get() >= 1);
      } else {
        HoldfastException told =
            assertThrows(HoldfastException.class, () -> connection.put("a", "1"));
        assertEquals(failure.executed() == Executed.PERHAPS, told.outcomeUnknown());
        assertEquals(toldOfWrites(failure), told.errorState());
        assertEquals(failure.reason(), told.reason());
        assertEquals(1, failing.puts.get() + sound.puts.get());
      }
    }
    try (Connection connection = connect("")) {
      if (again) {
        connection.get("a");
        assertTrue(sound.ranges.get() == 1 && failing.ranges.get() >= 1);
      } else {
        HoldfastException told = assertThrows(HoldfastException.class, () -> connection.get("a"));
        assertFalse(told.outcomeUnknown());
        assertEquals(failure.state(), told.errorState());
        assertEquals(1, failing.ranges.get() + sound.ranges.get());
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "UNAVAILABLE, etcdserver: rpc not supported for learner",
    "FAILED_PRECONDITION, etcdserver: rpc not supported for learner",
    "UNKNOWN, raft proposal dropped",
    "UNKNOWN, etcdserver: too many requests",
  })
  void writesThatWereNeverLoggedAreSentAgain(Status.Code code, String text) {
    failing.onPut = FakeStore.failing(code, text);
    try (Connection connection = connect("")) {
      for (int request = 0; request < 10; request++) {
        connection.put("a", "1");
      }
      assertEquals(10, sound.puts.get());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "PERMISSION_DENIED|holdfast: approval required (prod)|APPROVAL_REQUIRED|approval required (prod)",
        "INVALID_ARGUMENT|holdfast: schema violation (holdfast: approval required)|OTHER|schema violation (holdfast: approval required)",
        "FAILED_PRECONDITION|holdfast: draft conflict (a (b) changed)|OTHER|a (b) changed",
        "FAILED_PRECONDITION|etcdserver: root user does not exist|ROOT_USER_REQUIRED|root user does not exist",
      })
  void aRefusalHasAReasonAndASummary(
      Status.Code code, String text, ErrorReason reason, String summary) {
    failing.onPut = FakeStore.failing(code, text);
    try (Connection connection = connect("")) {
      HoldfastException refused =
          assertThrows(HoldfastException.class, () -> connection.put("a", "1"));
      assertEquals(reason, refused.reason());
      assertEquals(summary, refused.summary());
    }
  }

  @Test
  void aStoreOfRefusalsIsToldAsWhatItSays() {
    failing.onPut = FakeStore.failing(Status.Code.UNAVAILABLE, "etcdserver: no leader");
    sound.onPut = failing.onPut;
    try (Connection connection = connect("?requestTimeout=3s")) {
      connection.get("a");
      connection.get("a");
      HoldfastException told =
          assertThrows(HoldfastException.class, () -> connection.put("a", "1"));
      assertEquals(ErrorState.NO_LEADER, told.errorState());
      assertFalse(told.outcomeUnknown());
      assertEquals(2, told.endpoints().size());
    }
  }

  /**
   * Whenever their time ends, in a pause or close to an answer. The times are long enough for a
   * busy machine.
   */
  @Test
  @Tag("process")
  void writesRefusedToTheEndAreCertainNotToHaveHappened() {
    failing.onPut =
        (request, answer) ->
            CompletableFuture.delayedExecutor(400, TimeUnit.MILLISECONDS)
                .execute(
                    () ->
                        FakeStore.<PutRequest, PutResponse>failing(
                                Status.Code.UNAVAILABLE, "etcdserver: no leader")
                            .accept(request, answer));
    sound.onPut = failing.onPut;
    // The first request of a JVM is slow.
    try (Connection first = connect("?requestTimeout=60s")) {
      first.get("a");
    }
    for (int millis = 2_000; millis < 2_600; millis += 150) {
      try (Connection connection = connect("?backoffMax=50ms&requestTimeout=" + millis + "ms")) {
        connection.get("a");
        connection.get("a");
        HoldfastException told =
            assertThrows(HoldfastException.class, () -> connection.put("a", "1"));
        assertFalse(told.outcomeUnknown(), told::getMessage);
        assertEquals(ErrorState.NO_LEADER, told.errorState());
      }
    }
  }

  @Test
  void anAnswerThatIsTooLargeSaysNothingOfTheWrite() {
    failing.onPut =
        (request, answer) ->
            FakeStore.reply(
                answer,
                PutResponse.newBuilder()
                    .setPrevKv(
                        KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[100_000])))
                    .build());
    try (Connection connection = connect("?messageBytesMax=1000")) {
      HoldfastException told =
          assertThrows(HoldfastException.class, () -> connection.put("a", "1"));
      assertEquals(ErrorState.MESSAGE_TOO_LARGE, told.errorState());
      assertTrue(told.outcomeUnknown());
      assertEquals(1, failing.puts.get() + sound.puts.get());
    }
  }

  @Test
  void thePageShowsTheTable() throws IOException {
    GeneratedPage.marked("settings.md", "error states")
        .check(
            "| State | Name | Transient | Description |\n|---|---|---|---|\n"
                + Stream.of(ErrorState.values())
                    .map(FailureTableTest::row)
                    .collect(Collectors.joining()),
            Boolean.getBoolean("holdfast.docs.update"));
    GeneratedPage.marked("settings.md", "server errors")
        .check(
            "| Server message | gRPC code | Write executed | Retry | State | Reason |\n"
                + "|---|---|---|---|---|---|\n"
                + Stream.of(Failure.values())
                    .map(FailureTableTest::row)
                    .collect(Collectors.joining()),
            Boolean.getBoolean("holdfast.docs.update"));
  }

  private static ErrorState toldOfWrites(Failure failure) {
    return failure.executed() == Executed.PERHAPS && failure.state() == ErrorState.CONNECTION_LOST
        ? ErrorState.OUTCOME_UNKNOWN
        : failure.state();
  }

  private static String row(ErrorState state) {
    return "| `%s` | `%s` | %s | %s |\n"
        .formatted(state.code(), state.name(), state.isTransient() ? "yes" : "no", describe(state));
  }

  private static String row(Failure failure) {
    List<String> codes = failure.codes().stream().map(code -> "`" + code + "`").toList();
    return "| %s | %s | %s | %s | `%s` | %s |\n"
        .formatted(
            failure.text().isEmpty() ? "any other" : "`" + failure.text() + "`",
            String.join(", ", codes),
            failure.executed() == Executed.NO ? "no" : "possibly",
            switch (failure.next()) {
              case NEVER -> "no";
              case ELSEWHERE -> "failover";
              case LATER -> "after a backoff";
              case SIGNED_IN -> "after reauthenticating, if a user is set";
              case WITHOUT_USER -> "without authentication; logs one warning";
            },
            toldOfWrites(failure) == failure.state()
                ? failure.state().name()
                : failure.state() + "`; for writes, `" + toldOfWrites(failure),
            failure.reason() == ErrorReason.OTHER ? "" : "`" + failure.reason() + "`");
  }

  private static String describe(ErrorState state) {
    return switch (state) {
      case CONNECTION_FAILED -> "No endpoint accepted the request in time.";
      case CONNECTION_CLOSED -> "The application has closed the connection.";
      case CONNECTION_LOST -> "The connection to the endpoint was lost.";
      case MESSAGE_TOO_LARGE -> "The request or response exceeds a size limit.";
      case OUTCOME_UNKNOWN -> "A write was sent, but no response arrived.";
      case PROTOCOL_VIOLATION -> "The server's response is invalid.";
      case NOT_SUPPORTED -> "The server or driver does not support the request.";
      case INVALID_ARGUMENT -> "An argument, URL or property is invalid.";
      case INVALID_AUTHORISATION -> "The user name, password or token was rejected.";
      case PERMISSION_DENIED -> "The user lacks the required permission.";
      case TRANSACTION_CONFLICT -> "Every attempt conflicted with a concurrent write.";
      case TOO_MANY_REQUESTS -> "A rate limit or concurrency limit was reached.";
      case SPACE_EXCEEDED -> "A storage, memory or tenant quota is exhausted.";
      case WRONG_STATE -> "A precondition of the request is not met.";
      case TIMED_OUT -> "The request timed out, or the thread was interrupted.";
      case SERVER_ERROR -> "The server reported an internal error.";
      case DATA_CORRUPTED -> "Stored data is corrupt or cannot be decoded.";
      case BLOCKING_IN_CALLBACK -> "A blocking call was made on a callback thread.";
      case COMPACTED -> "The requested revision has been compacted.";
      case FUTURE_REVISION -> "The requested revision does not exist yet.";
      case STORE_REPLACED -> "A different store now responds at the same endpoints.";
      case LEASE_LOST -> "The lease has expired, was revoked or never existed.";
      case NO_LEADER -> "The cluster has no leader.";
      case SCHEMA_VIOLATION -> "The write violates a schema.";
    };
  }
}
